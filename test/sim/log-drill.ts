import type { LogCondition } from '../../src/core/raft/contract.ts';
import type { Entry } from '../../src/core/raft/entry.ts';
import { type DiskImage, readImage } from './disk-image.ts';
import type { PlanWishes } from './fault-plan.ts';
import type { Host } from './host.ts';
import { between, forkPrng } from './random-streams.ts';
import type { Simulation } from './simulation.ts';

/**
 * Faults of a disk that only its peers can notice. They strike a cluster that has recovered: in a storm the peers may lose what
 * they know, which is the stated limit of R18.
 */
export const logDrills = ['return from a snapshot', 'other history'] as const;

export type LogDrill = (typeof logDrills)[number];

const NOTICED_MS = 20_000;
const REPAIRED_MS = 30_000;

/** The drills of a seed: those that were asked for, or each in a tenth of the seeds. */
export function drawLogDrills(
  seed: number,
  { kinds, damagesLogs }: PlanWishes,
): readonly LogDrill[] {
  const prng = forkPrng(seed, 'log drills');
  return logDrills.filter(
    (drill) => kinds?.includes(drill) ?? (damagesLogs !== false && prng.chance(0.1)),
  );
}

/** Strikes one of at least three voters. Returns false if the run has failed. */
export function runLogDrill(
  drill: LogDrill,
  simulation: Simulation,
  voters: readonly Host[],
): boolean {
  const prng = forkPrng(simulation.seed, drill);
  const host = prng.pick(voters);
  const becomes = (condition: LogCondition, withinMs: number): boolean => {
    const isThere = (): boolean => (host.disk.image.condition ?? 'whole') === condition;
    if (simulation.waitFor(withinMs, isThere, 10)) return true;
    const kind = condition === 'whole' ? 'liveness' : 'safety';
    if (simulation.failure === undefined) {
      simulation.fail(
        kind,
        'log-condition',
        `${drill}: the log of ${host.id} is not ${condition} after ${withinMs} ms`,
      );
    }
    return false;
  };
  simulation.note(`${drill} (${host.id})`);
  const snapshot = imageOf(host);
  const cleanup = {
    kind: 'cleanup',
    resource: undefined,
    node: undefined,
    by: 'operator',
  } as const;
  simulation.request(host.index, cleanup, () => {});
  if (!simulation.runFor(between(prng, 2000, 5000))) return false;
  host.powerOff();
  host.disk.image = drill === 'other history' ? falsified(imageOf(host)) : snapshot;
  simulation.queue.after(between(prng, 100, 6000), () => host.powerOn());
  if (!becomes(drill === 'other history' ? 'differs' : 'damaged', NOTICED_MS)) return false;
  // The remedy. A fence device may have restarted the host before.
  if (drill === 'other history')
    simulation.queue.after(between(prng, 100, 5000), () => host.restart(500));
  return becomes('whole', REPAIRED_MS);
}

export function imageOf({ disk }: Host): DiskImage {
  const state = readImage(disk.image);
  return { ...state, entries: [...state.entries] };
}

/** The last committed entry of a new leader is a millisecond later. Index and term are the same, so only the hash shows it. */
export function falsified(image: DiskImage): DiskImage {
  const last = image.entries.findLast((entry) => entry.index <= image.commit && isLead(entry));
  const entries = image.entries.map((entry) =>
    entry === last && isLead(entry)
      ? { ...entry, command: { ...entry.command, atMs: entry.command.atMs + 1 } }
      : entry,
  );
  return { ...image, entries };
}

function isLead(entry: Entry): entry is Entry & { readonly command: { readonly atMs: number } } {
  return entry.kind === 'command' && (entry.command as { readonly kind: string }).kind === 'lead';
}
