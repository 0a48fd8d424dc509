import type { FenceAction, FencingStatus } from '../model/fencing/fencing.ts';
import type { NodeId } from '../model/ids.ts';

/** Fencing as `status` and the `fence` commands show it; without the parameters of the devices. */
export interface FencingReport {
  readonly devices: readonly FenceDeviceReport[];
  readonly action: FenceAction;
  /** Nodes of the cluster that no device can fence. */
  readonly unfenceable: readonly NodeId[];
  readonly status: FencingStatus;
  /** Requests that the storm brake holds back. */
  readonly held: readonly number[];
}

export interface FenceDeviceReport {
  readonly id: string;
  readonly agent: string;
  /** Set if the device consists of shared disks. */
  readonly disks?: readonly string[];
  readonly nodes: readonly NodeId[];
  /** Members that look at it from time to time. */
  readonly runners: readonly NodeId[];
  readonly checkEveryMs: number | undefined;
}
