import type { PrimitiveConfig } from '../../src/model/config.ts';
import type { InstanceId } from '../../src/model/ids.ts';

export type Definition = Pick<PrimitiveConfig, 'agent' | 'parameters'>;

/** The service that a definition starts, whatever the name of its resource is. Two hosts must not run it simultaneously. */
export function serviceOf({ agent, parameters }: Definition): string {
  if (agent.kind === 'address') return addressService(parameters.ip ?? '');
  if (agent.kind === 'systemd') return `unit ${agent.unit}`;
  if (agent.kind === 'process') return `program ${parameters.command?.split(' ')[0]}`;
  return `daemon ${parameters.config}`;
}

export function addressService(ip: string): string {
  return `address ${ip}`;
}

/**
 * The mark by which an operation finds its service, as in `src/runtime/resources`: a `process` by the record of its
 * instance, all others by their unit, address or configuration file.
 */
export function handleOf(instance: InstanceId, definition: Definition): string {
  return definition.agent.kind === 'process' ? `record ${instance}` : serviceOf(definition);
}

/** The first name of a resource: simulated users rename `db` to `db-7`. */
export function familyOf(name: string): string {
  return name.replace(/(-\d+)?(:\d+)?~*$/, '');
}
