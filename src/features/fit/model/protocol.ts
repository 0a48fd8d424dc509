import type { PrimitiveConfig } from '../../../model/config.ts';
import type { InstanceId } from '../../../model/ids.ts';
import { PortProtocol } from '../../../model/port-protocol.ts';
import type { FitConfig } from '../../../model/resources/fitness.ts';
import type { FitSample } from './fit-finding.ts';

/** A copy on this node whose conditions are to be checked. */
export interface FitCheck extends Pick<PrimitiveConfig, 'agent' | 'parameters'> {
  readonly instance: InstanceId;
  readonly assignment: number;
  readonly fit: FitConfig;
  /** Whether there is a promoted copy that a replica should be connected to. */
  readonly hasPrimary: boolean;
  /** Such a copy is on another site. */
  readonly isPrimaryElsewhere?: boolean;
}

export interface FitAnswer extends Pick<FitCheck, 'instance' | 'assignment'> {
  readonly sample: FitSample;
}

/** The node asks for a measurement of a copy; the port answers each once. */
export const fitProtocol: PortProtocol<FitCheck, FitAnswer> = new PortProtocol('fit');
