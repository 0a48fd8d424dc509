import type { NodeMachine } from '../core/node/node-machine.ts';
import type { DiskMessage, NoGrant } from '../heart/channel-messages.ts';
import { type DiskDuty, slotPlace } from '../model/fencing/fence-disk.ts';
import { type FenceRun, type FenceRunResult, tryUnderWay } from '../model/fencing/fencing.ts';
import type { NodeId } from '../model/ids.ts';
import { FenceAgents } from '../runtime/fence/fence-agents.ts';
import type { DiskRuns } from './disk-runs.ts';

export interface FenceDevicesOptions {
  readonly self: NodeId;
  readonly clusterId: string;
  readonly node: () => Pick<NodeMachine, 'state' | 'raft'>;
  readonly toHeart: (message: DiskMessage) => void;
}

/** Runs the fence devices of both kinds: programs, and shared disks, whose code is loaded at their first use. */
export class FenceDevices {
  readonly agents: FenceAgents = new FenceAgents();
  readonly #options: FenceDevicesOptions;
  #disks: Promise<DiskRuns> | undefined;
  /** The index of the log that the heart knows. */
  #reported = -1;

  constructor(options: FenceDevicesOptions) {
    this.#options = options;
  }

  /** Answers once, unless the run is cancelled. */
  run(run: FenceRun, done: (result: FenceRunResult) => void): void {
    if (run.disk === undefined) return this.agents.run(run, done);
    this.#disks ??= import('./disk-runs.ts').then(({ DiskRuns }) => new DiskRuns(this.#options));
    void this.#disks.then((disks) => disks.run(run, done));
  }

  cancel(run: number): void {
    this.agents.cancel(run);
    void this.#disks?.then((disks) => disks.cancel(run));
  }

  heartSays(answer: NoGrant): void {
    void this.#disks?.then((disks) => disks.heartSays(answer));
  }

  /** Informs the heart about its slot. Also called before each stop plan, so it knows of a resource before its start. */
  look(): void {
    const { state, raft } = this.#options.node();
    if (raft.condition !== 'whole') return; // The state may have an order of long ago.
    if (state.fencing.disksSince === undefined || state.index === this.#reported) return;
    this.#reported = state.index;
    this.#options.toHeart({ kind: 'disk-duty', duty: dutyOf(state, this.#options.self) });
    void this.#disks?.then((disks) => disks.look());
  }

  close(): void {
    this.agents.close();
    void this.#disks?.then((disks) => disks.close());
  }
}

export function dutyOf(state: NodeMachine['state'], self: NodeId): DiskDuty {
  const fencing = state.disarmed?.phase === 'on' ? undefined : state.config?.fencing;
  const place = slotPlace(fencing, state.fencing, self);
  const request = state.fencing.requests.find((item) => {
    const open = item.node === self && item.phase === 'open' ? tryUnderWay(item) : undefined;
    return open !== undefined && open.device === place?.device;
  });
  const hasResources =
    state.instancesOn(self).some(({ role }) => role !== 'stopped') ||
    [...state.orders()].some(({ node }) => node === self) ||
    state.hasUnprobed(self);
  const member = state.member(self);
  const left = member?.presence === 'left' ? member.incarnation : undefined;
  return { index: state.index, place, hasResources, left, ordered: request?.incarnation };
}
