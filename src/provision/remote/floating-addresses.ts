import { type ClusterConfig, defaultNode } from '../../model/config.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { readAddressList } from '../../model/network/address-list.ts';
import { networkOf } from '../../model/network/networks.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import type { Fault } from './fault.ts';
import type { SurveyedHost } from './preflight.ts';

/**
 * Floating addresses that no network of a host holds: it could never have them. Of one that no host can have, the
 * configuration is at fault, and nothing is begun.
 */
export function floatingFaults(
  config: ClusterConfig,
  hosts: readonly SurveyedHost[],
): readonly Fault[] {
  const workers = hosts.filter(
    ({ node }) => (config.nodes[node] ?? defaultNode).role !== 'witness',
  );
  return allPrimitives(config).flatMap(({ id, agent, parameters }): readonly Fault[] => {
    if (!kindOf(agent).setsAddresses) return [];
    const list = readAddressList(parameters.ip ?? '');
    const taken = typeof list === 'string' ? [] : takenFaults(id, list, hosts);
    // With a device in the configuration, or a route to it, the host needs no network there.
    if (taken.length > 0 || (parameters.device ?? parameters.via) !== undefined) return taken;
    // Of several the first stands for all; invalid addresses are reported when the configuration is read.
    const address = typeof list === 'string' ? undefined : list[0]?.split('/')[0];
    if (address === undefined) return [];
    const lacking = workers.filter((host) => !holds(host, address));
    const severity = lacking.length === workers.length ? 'fault' : 'warning';
    return lacking.map(({ host }) => ({
      host,
      severity,
      topic: 'address',
      text: `has no network that holds ${address}, the address of the resource ${id}`,
      fix: 'write a free address of its network into the configuration',
    }));
  });
}

/** An address that a host has itself cannot move to another one. */
function takenFaults(
  id: string,
  list: readonly string[],
  hosts: readonly SurveyedHost[],
): readonly Fault[] {
  const wanted = new Set(list.map((text) => text.split('/')[0]));
  return hosts.flatMap(({ host, facts }) => {
    const own = facts.addresses.find(({ address }) => wanted.has(address));
    if (own === undefined) return [];
    const text = `has ${own.address} itself, which is the address of the resource ${id}`;
    const fix = 'write an address that no host has into the configuration';
    return [{ host, severity: 'fault', topic: 'address', text, fix }];
  });
}

function holds({ facts }: SurveyedHost, address: string): boolean {
  return facts.addresses.some(
    (own) =>
      own.address.includes(':') === address.includes(':') &&
      networkOf(own.address, own.prefix) === networkOf(address, own.prefix),
  );
}
