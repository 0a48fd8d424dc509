import type { InstanceId, NodeId } from '../ids.ts';
import { fenceDeviceSettings, fencingSettings } from '../settings/fencing.ts';
import { type Complete, complete } from '../settings/setting.ts';

/** What people wrote about fencing: the devices and how they are used. */
export interface FencingConfig extends Complete<typeof fencingSettings> {
  /** The devices, in the order in which they were written. */
  readonly devices: readonly FenceDevice[];
  /**
   * For a node: levels, tried in this order; all devices of one level must succeed. A node without an entry: each
   * device that can fence it is a level of its own, in the written order.
   */
  readonly levels: Readonly<Record<string, readonly (readonly string[])[]>>;
}

export type FenceAction = FencingConfig['action'];

export interface FenceDevice
  extends Omit<Complete<typeof fenceDeviceSettings>, 'timeoutMs' | 'checkEveryMs'> {
  readonly id: string;
  /** Name of the program (`fence_ipmilan`), or its absolute path; `DISK_AGENT` if the device has `disks`. */
  readonly agent: string;
  readonly targets: readonly FenceTarget[];
  /** The device itself said which these are, when the configuration was written. */
  readonly asksNodes?: true | undefined;
  readonly timeoutMs: number;
  /** Undefined: never. */
  readonly checkEveryMs: number | undefined;
}

export interface FenceTarget {
  readonly node: NodeId;
  /** What the device calls the node: an outlet, a virtual machine; undefined: it has one target alone. */
  readonly plug: string | undefined;
}

export const fenceDefaults: Complete<typeof fencingSettings> &
  Pick<Complete<typeof fenceDeviceSettings>, 'checkEveryMs'> & { readonly timeoutMs: number } = {
  ...complete(fencingSettings, {}),
  checkEveryMs: complete(fenceDeviceSettings, {}).checkEveryMs,
  timeoutMs: 20_000,
};

/** Time for a device after which no other one is tried: boards and clouds may need most of a minute. */
const LAST_DEVICE_TIMEOUT_MS = 60_000;

/**
 * The time of a device whose configuration gives none. Where another device waits for its turn, a slow one only delays
 * it; otherwise nothing is gained by giving up early.
 */
export function usualTimeoutMs(
  id: string,
  {
    devices,
    levels,
  }: {
    readonly devices: readonly Pick<FenceDevice, 'id' | 'asksNodes' | 'targets'>[];
    readonly levels: FencingConfig['levels'];
  },
): number {
  const named = devices
    .filter(({ asksNodes }) => asksNodes !== true)
    .flatMap(({ targets }) => targets.map(({ node }): string => node));
  // Devices that list their nodes themselves may fence every node, those that are named nowhere too.
  const nodes = new Set([...named, ...Object.keys(levels), '']);
  const isFollowed = [...nodes].some((node) => {
    const able = devices.filter(
      (device) => device.asksNodes === true || device.targets.some((item) => item.node === node),
    );
    const order = levelsOf(node, levels) ?? able.map((device) => [device.id]);
    const at = order.findIndex((level) => level.includes(id));
    return at >= 0 && at + 1 < order.length;
  });
  return isFollowed ? fenceDefaults.timeoutMs : LAST_DEVICE_TIMEOUT_MS;
}

/** The levels that are written for a node, whatever its name is. */
function levelsOf(
  node: string,
  levels: FencingConfig['levels'],
): FencingConfig['levels'][string] | undefined {
  return Object.hasOwn(levels, node) ? levels[node] : undefined;
}

export const noFencing: FencingConfig = {
  devices: [],
  levels: {},
  ...complete(fencingSettings, {}),
};

/** The limit for fencing counts the requests of this time. */
export const STORM_WINDOW_MS = 60_000;

/** Why a node is to be fenced. */
export type FenceCause =
  | { readonly kind: 'lost' }
  | { readonly kind: 'stop-failed'; readonly instance: InstanceId }
  /** `action`: the operation that has failed, or `exit`. Since feature level 12. */
  | { readonly kind: 'on-fail'; readonly instance: InstanceId; readonly action: string }
  | { readonly kind: 'asked' };

/** Facts about fencing in the replicated state, the same on every node. */
export interface FencingStatus {
  /** The requests that are not over, and the newest that are; oldest first. */
  readonly requests: readonly FenceRequest[];
  /** The newest look of each node at each device. */
  readonly checks: readonly FenceCheck[];
  /** Index of the newest wish for a check of all devices now. */
  readonly checkAsked: number;
  /** For each device of disks: the index since which it has them and its slots. Absent until there was such a device. */
  readonly disksSince?: Readonly<Record<string, number>>;
}

/**
 * open: devices are tried. proven: the node is off, confirmed by a device or an operator. failed: every round failed;
 * retried later. over: the fencing is complete. void: its incarnation ended in another way.
 *
 *   open --off--> proven --on again, or nothing more to do--> over
 *    ↑  \--all rounds in vain--> failed --later, or asked--> open
 *    \--join, leave, confirm: void
 */
export type FencePhase = 'open' | 'proven' | 'failed' | 'over' | 'void';

export interface FenceRequest {
  readonly id: number;
  readonly node: NodeId;
  /** The incarnation to fence; 0: the node is not a member now. */
  readonly incarnation: number;
  readonly action: FenceAction;
  readonly cause: FenceCause;
  readonly by: string;
  readonly atMs: number;
  readonly phase: FencePhase;
  /** When the phase began. */
  readonly sinceMs: number;
  /** Number of failed rounds through all levels. */
  readonly rounds: number;
  /** The level that is tried, from 0. */
  readonly level: number;
  /** Whether a device of this level failed since the level began. */
  readonly levelFailed: boolean;
  /** Devices of this level that are proven off. */
  readonly off: readonly string[];
  /** After the proof: devices that are on again, or gave that up. */
  readonly on: readonly string[];
  /** The newest tries, oldest first; at most the last may be without an end. */
  readonly tries: readonly FenceTry[];
}

/** One run of one device, ordered by the leader and made by a node. */
export interface FenceTry {
  /** Grows within the request. */
  readonly number: number;
  readonly device: string;
  readonly action: 'off' | 'on';
  readonly runner: NodeId;
  readonly runnerIncarnation: number;
  readonly atMs: number;
  /** Undefined while it is under way. */
  readonly end: FenceTryEnd | undefined;
}

export interface FenceTryEnd {
  readonly succeeded: boolean;
  readonly reason: string;
  readonly atMs: number;
}

/** What a node saw when it asked a device. */
export interface FenceCheck {
  readonly device: string;
  readonly runner: NodeId;
  readonly succeeded: boolean;
  readonly reason: string;
  readonly atMs: number;
  /** When it last went well; undefined: never. */
  readonly provenAtMs: number | undefined;
  /** Index of the wish that it answers, or 0. */
  readonly asked: number;
  /** Grows with each look of this node, so that a second copy is known. */
  readonly report: number;
}

/** One run of a fence agent's program on this node. */
export interface FenceRun {
  readonly id: number;
  readonly device: string;
  readonly agent: string;
  readonly action: 'off' | 'on' | 'status' | 'monitor';
  readonly parameters: Readonly<Record<string, string>>;
  readonly secrets: Readonly<Record<string, string>>;
  /** The node that it is about; undefined: the device itself. */
  readonly target: NodeId | undefined;
  /** The configured name of the node on the device. */
  readonly plug: string | undefined;
  readonly timeoutMs: number;
  /** Set if the device consists of disks. `incarnation`: that of the request. `isWithoutLog`: in the race of two voters. */
  readonly disk?: { readonly incarnation: number; readonly isWithoutLog: boolean };
}

/** What came of it. Exit codes of fence agents: 0 done, or on; 2 with `status`: off; anything else: an error. */
export interface FenceRunResult {
  readonly status: 'done' | 'timed-out' | 'refused';
  readonly exitCode: number;
  /** One line for people, without secrets. */
  readonly reason: string;
  /** For `status`: the power as the agent printed it (`Status: OFF`); undefined: it printed none. */
  readonly power?: 'on' | 'off' | undefined;
  /** The device has no query of the power status: it succeeds only if it knows that the node is off. */
  readonly hasNoStatus?: true;
}

export const noFencingStatus: FencingStatus = { requests: [], checks: [], checkAsked: 0 };

/** Number of finished requests kept, and of attempts kept for each. */
export const FENCE_HISTORY_KEPT = 50;
export const FENCE_TRIES_KEPT = 20;

/** The agent that waits for the message of a crashed kernel. */
export const KDUMP_AGENT = 'fence_kdump';

export function canFence(device: FenceDevice, node: NodeId): boolean {
  return device.targets.some((target) => target.node === node);
}

/** Whether any device names the node among its targets. */
export function canBeFenced(fencing: FencingConfig | undefined, node: NodeId): boolean {
  return fencing?.devices.some((device) => canFence(device, node)) === true;
}

/** The name of a node on the device. Devices that unfence use the node name by default. */
export function plugOf({ targets, unfences }: FenceDevice, node: NodeId): string | undefined {
  const plug = targets.find((target) => target.node === node)?.plug;
  return plug ?? (unfences === true ? node : undefined);
}

/** Whether a node looks at the device from time to time: it may have to run it one day. */
export function mayLookAt(device: FenceDevice, runner: NodeId): boolean {
  return (
    (device.runners === undefined || device.runners.includes(runner)) &&
    device.targets.some(({ node }) => node !== runner)
  );
}

/** The levels for a node, in their order; empty: no device can fence it. */
export function levelsFor(
  fencing: FencingConfig | undefined,
  node: NodeId,
): readonly (readonly FenceDevice[])[] {
  if (fencing === undefined) return [];
  const able = fencing.devices.filter((device) => canFence(device, node));
  const written = levelsOf(node, fencing.levels);
  if (written === undefined) return able.map((device) => [device]);
  return written.map((names) =>
    names.flatMap((name) => able.filter((device) => device.id === name)),
  );
}

/** The try of a request that has no end yet. */
export function tryUnderWay(request: FenceRequest): FenceTry | undefined {
  const last = request.tries.at(-1);
  return last?.end === undefined ? last : undefined;
}

/** The request after its open try has ended. */
export function withTryEnd(request: FenceRequest, open: FenceTry, end: FenceTryEnd): FenceRequest {
  const { device, action } = open;
  const isOff = action === 'off';
  return {
    ...request,
    tries: request.tries.map((item) => (item === open ? { ...open, end } : item)),
    levelFailed: isOff && !end.succeeded,
    off: isOff && end.succeeded ? [...request.off, device] : request.off,
    on: isOff ? request.on : [...request.on, device],
  };
}

/** The request with one more try, at a place among its rounds and levels. */
export function withTry(
  request: FenceRequest,
  { rounds, level }: Pick<FenceRequest, 'rounds' | 'level'>,
  next: FenceTry,
): FenceRequest {
  const sameLevel = request.rounds === rounds && request.level === level;
  return {
    ...request,
    rounds,
    level,
    levelFailed: false,
    off: sameLevel || next.action === 'on' ? request.off : [],
    tries: [...request.tries, next].slice(-FENCE_TRIES_KEPT),
  };
}

/**
 * Whether the node of that incarnation is about to lose its power: it stops its resources immediately, and does not come back
 * before that is decided.
 */
export function isBeingFenced(status: FencingStatus, node: NodeId, incarnation: number): boolean {
  return status.requests.some(
    (request) =>
      request.node === node &&
      request.incarnation === incarnation &&
      (request.phase === 'proven' || tryUnderWay(request)?.action === 'off'),
  );
}

/** Whether it shows that nothing of the incarnation has power any more. */
export function isProofOf(request: FenceRequest, node: NodeId, incarnation: number): boolean {
  const { phase } = request;
  const isMeant = request.node === node && request.incarnation === incarnation && incarnation > 0;
  return isMeant && (phase === 'proven' || phase === 'over');
}

/** Whether the cluster still means to do something about it. */
export function isPending({ phase }: FenceRequest): boolean {
  return phase === 'open' || phase === 'proven' || phase === 'failed';
}
