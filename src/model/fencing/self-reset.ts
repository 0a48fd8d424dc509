import type { ClusterEvent } from '../event.ts';
import type { NodeId } from '../ids.ts';
import type { FormerBoot, ResetNote } from './reset-note.ts';

/** A reset at night is still shown on the next working day. */
export const RESET_SHOWN_MS: number = 24 * 3_600_000;

/** A host has reset itself. The time of the event is that of its next boot. */
export interface SelfReset {
  readonly kind: 'node-reset';
  readonly reason: string;
  /** `fault`: it had to. `asked`: by an operator. `unknown`: it may also have lost its power. Only a fault is a warning. */
  readonly cause: 'fault' | 'asked' | 'unknown';
}

/** The last reset of a member because of a fault. */
export interface LastReset {
  readonly atMs: number;
  readonly reason: string;
}

export function selfResetText(node: NodeId, { cause, reason }: SelfReset): string {
  return `${node} ${cause === 'unknown' ? 'went down without a shutdown' : 'reset itself'}: ${reason}`;
}

/** Why a boot has ended, by its note and by what the cluster has done meanwhile. */
export function selfResetOf(
  node: NodeId,
  { note, isByWatchdog }: FormerBoot,
  history: readonly ClusterEvent[],
): SelfReset {
  const kind = 'node-reset';
  const { reason, isAsked, watchdog } = note;
  const order = diskOrder(node, note, history);
  if (order?.cause === 'asked') return order;
  if (reason !== undefined) return { kind, cause: isAsked === true ? 'asked' : 'fault', reason };
  if (isByWatchdog) {
    const why = 'the host hung, or holdfast was stopped by a signal';
    return { kind, cause: 'fault', reason: `its watchdog ${watchdog} has run out: ${why}` };
  }
  const others = 'a power failure, a crash or fencing';
  const unknown = `its watchdog ${watchdog} was armed, and reports no reset; not every driver can, so it was either the watchdog or ${others}`;
  return order ?? { kind, cause: 'unknown', reason: unknown };
}

/**
 * An order on a fence disk leaves no time for a note. It is also written for a host that is dead already, so it only
 * counts if the host was alive: it has noted the end of its lease, or the cluster had not lost it.
 */
function diskOrder(
  node: NodeId,
  { disk, isCutOff }: ResetNote,
  history: readonly ClusterEvent[],
): SelfReset | undefined {
  if (disk === undefined) return undefined;
  const own = history
    .filter(({ index, what }) => index > disk.incarnation && 'node' in what && what.node === node)
    .map(({ what }) => what);
  const joinedAt = own.findIndex(({ kind }) => kind === 'node-joined');
  const events = joinedAt < 0 ? own : own.slice(0, joinedAt);
  const order = events.find((what) => what.kind === 'fence-begun' && what.device === disk.device);
  if (order?.kind !== 'fence-begun') return undefined;
  const first = events.find(({ kind }) => kind === 'node-lost' || kind === 'fence-wanted');
  const wanted = first?.kind === 'fence-wanted' && first.cause.kind !== 'lost' ? first : undefined;
  const fenced = `${order.runner} has fenced this node with the device ${disk.device}`;
  const kind = 'node-reset';
  if (wanted?.cause.kind === 'asked')
    return { kind, cause: 'asked', reason: `${fenced}, as ${wanted.by} had asked` };
  if (wanted !== undefined && 'instance' in wanted.cause) {
    const what = wanted.cause.kind === 'stop-failed' ? 'did not stop' : 'had failed';
    return { kind, cause: 'fault', reason: `${wanted.cause.instance} ${what}, and ${fenced}` };
  }
  if (isCutOff !== true) return undefined;
  return { kind, cause: 'fault', reason: `it had lost its lease, and ${fenced}` };
}
