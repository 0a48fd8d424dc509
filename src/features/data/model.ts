import type { InstanceId } from '../../model/ids.ts';
import type { DataSize } from '../../model/local-data/data-status.ts';
import { PortProtocol } from '../../model/port-protocol.ts';

/** All directories in which an instance on this node is known to keep data on a local disk, sorted. */
export interface DataSighting {
  readonly instance: InstanceId;
  readonly paths: readonly string[];
}

/** The port repeats its answer after each look. There are no calls. */
export const dataProtocol: PortProtocol<never, DataSighting> = new PortProtocol('data');

export interface UnitWish {
  readonly unit: string;
  /** Undefined: the node has to find its data. */
  readonly directory?: string | undefined;
}

export interface UnitCopy extends DataSize {
  readonly directories: readonly string[];
  readonly wasRunning: boolean;
}
