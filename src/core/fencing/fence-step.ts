import {
  type FenceDevice,
  type FenceRequest,
  type FencingConfig,
  isPending,
  levelsFor,
  STORM_WINDOW_MS,
  tryUnderWay,
} from '../../model/fencing/fencing.ts';
import type { NodeId } from '../../model/ids.ts';
import type { MemberStatus } from '../../model/status.ts';

/** The next step of a request. */
export type FenceStep =
  | {
      readonly kind: 'try';
      readonly action: 'off' | 'on';
      readonly rounds: number;
      readonly level: number;
      readonly device: FenceDevice;
    }
  /** A try is in progress. */
  | { readonly kind: 'under-way' }
  /** Every device of a level has confirmed that the node is off. */
  | { readonly kind: 'proven' }
  /** All rounds have failed, or no device can be tried. */
  | { readonly kind: 'failed'; readonly reason: string }
  | { readonly kind: 'over' }
  | { readonly kind: 'nothing' };

/** The round and level that a request has reached. */
interface Place {
  readonly rounds: number;
  readonly level: number;
  /** Devices of the level that have confirmed "off". */
  readonly off: readonly string[];
}

/**
 * Goes through rounds and levels: all devices of a level one after the other; after a failure the next level; after the
 * last level the next round. A level with a device that no node can run at present is skipped.
 */
export function nextStep(
  request: FenceRequest,
  fencing: FencingConfig,
  canRun: (device: FenceDevice) => boolean,
): FenceStep {
  if (request.phase !== 'open' && request.phase !== 'proven') return { kind: 'nothing' };
  if (tryUnderWay(request) !== undefined) return { kind: 'under-way' };
  if (request.phase === 'proven') return stepOn(request, fencing, canRun);
  const levels = levelsFor(fencing, request.node);
  const isUsable = (level: readonly FenceDevice[]): boolean =>
    level.length > 0 && level.every(canRun);
  if (levels.length === 0) return { kind: 'failed', reason: 'no fence device can fence it' };
  const here: Place = request.levelFailed ? nextPlace(request, levels.length) : request;
  const usable = placesFrom(here, levels.length).find(({ level }) => isUsable(levels[level] ?? []));
  if (usable === undefined) {
    return { kind: 'failed', reason: 'no reachable node can run a fence device for it' };
  }
  const { rounds, level, off } = usable;
  if (rounds >= fencing.attempts) return { kind: 'failed', reason: failureText(request) };
  const device = levels[level]?.find(({ id }) => !off.includes(id));
  if (device === undefined) return { kind: 'proven' };
  return { kind: 'try', action: 'off', rounds, level, device };
}

function nextPlace({ rounds, level }: Place, levels: number): Place {
  const isLast = level + 1 >= levels;
  return { rounds: isLast ? rounds + 1 : rounds, level: isLast ? 0 : level + 1, off: [] };
}

/** This place and the following ones, each level once. */
function placesFrom(place: Place, levels: number): readonly Place[] {
  const places = [place.level < levels ? place : nextPlace(place, levels)];
  for (let i = 1; i < levels; i += 1) places.push(nextPlace(places[i - 1] ?? place, levels));
  return places;
}

/** After the proof, `reboot` switches the power on again: one try for each device, as nothing waits for it. */
function stepOn(
  request: FenceRequest,
  fencing: FencingConfig,
  canRun: (device: FenceDevice) => boolean,
): FenceStep {
  if (request.action === 'off') return { kind: 'over' };
  const device = fencing.devices.find(
    (item) =>
      request.off.includes(item.id) &&
      !request.on.includes(item.id) &&
      // Such a device blocks access to storage. The node unfences itself when it has joined, because only then is it
      // certain that nothing of its former incarnation still runs.
      item.unfences !== true &&
      item.disks === undefined && // The host was reset, and boots by itself.
      canRun(item),
  );
  if (device === undefined) return { kind: 'over' };
  const { rounds, level } = request;
  return { kind: 'try', action: 'on', rounds, level, device };
}

/** The reason of the latest failure of each device. */
function failureText({ tries }: FenceRequest): string {
  const newest = new Map<string, string>();
  for (const { device, end } of tries) {
    if (end !== undefined && !end.succeeded) newest.set(device, end.reason);
  }
  return [...newest].map(([device, reason]) => `${device}: ${reason}`).join('; ');
}

/**
 * Requests that wait because the cluster has fenced too many nodes recently: a dead network switch must not lead to the
 * fencing of every node. A node that is back no longer counts, and a request by a user is never held back.
 */
export function heldByStorm(
  requests: readonly FenceRequest[],
  fencing: FencingConfig,
  members: readonly MemberStatus[],
  wallMs: number,
): readonly FenceRequest[] {
  const limit = fencing.stormLimit ?? Math.max(1, Math.floor((members.length - 1) / 2));
  const own = requests.filter(({ cause }) => cause.kind !== 'asked');
  const begun = new Set<NodeId>();
  for (const { node, tries, atMs } of own) {
    const isBack = members.some((item) => item.node === node && item.presence === 'joined');
    // The wall clock may have been set back since: a request with a time far in the future must not hold back others.
    const isOfLate = Math.abs(wallMs - atMs) < STORM_WINDOW_MS;
    if (tries.length > 0 && isOfLate && !isBack) begun.add(node);
  }
  const waiting = own.filter(
    (request) => request.tries.length === 0 && isPending(request) && !begun.has(request.node),
  );
  return waiting.slice(Math.max(0, limit - begun.size));
}
