import { agentName } from '../../../model/agents/agent-spec.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { changeSettings } from '../../../model/config-file/edits/edit-parts.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';

/** Parameters of IPaddr2 that the agent `address` has too, or that only tune its announcements. */
const usual = /^(?:ip|cidr_netmask|nic|arp_(?:interval|count|bg|sender))$/;

/**
 * Gives the usual IPaddr2 resources the agent `address`. Pacemaker stops them on a node without a quorum; the end of a
 * lease removes only the addresses of that agent.
 */
export function withLeasedAddresses(
  text: string,
  config: ClusterConfig,
): { readonly text: string; readonly changed: readonly string[] } {
  const cloned = allPrimitives({
    ...config,
    resources: config.resources.filter(({ kind }) => kind === 'clone'),
  });
  const simple = allPrimitives(config).filter(
    ({ id, agent, parameters, variants, template }) =>
      /^ocf:heartbeat:IPaddr2?$/.test(agentName(agent)) &&
      Object.keys(parameters).every((name) => usual.test(name)) &&
      /^[0-9a-f.:]+$/i.test(parameters.ip ?? '') &&
      /^\d*$/.test(parameters.cidr_netmask ?? '') &&
      parameters.nic?.includes(':') !== true &&
      (variants ?? []).length === 0 &&
      template === undefined &&
      !cloned.some((copy) => copy.id === id),
  );
  const edited = simple.reduce((before, { id, parameters: { ip, cidr_netmask: prefix, nic } }) => {
    const value = { ip: prefix ? `${ip}/${prefix}` : ip, ...(nic ? { device: nic } : {}) };
    return changeSettings(
      before,
      ['resources', id],
      [
        { key: 'agent', path: ['agent'], value: 'address' },
        { key: 'with', path: ['with'], value },
      ],
    );
  }, text);
  return { text: edited, changed: simple.map(({ id }) => id) };
}
