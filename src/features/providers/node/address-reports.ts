import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { instanceId, type ResourceId } from '../../../model/ids.ts';
import { isLeftAlone } from '../../../model/lease/outside.ts';
import { works } from '../../../model/status.ts';
import {
  addressOf,
  assignedAddresses,
  testingNodes,
  titleOf,
} from '../model/assigned-addresses.ts';
import type { ProviderAddress } from '../problems.ts';
import { findingKey, providers } from '../state.ts';
import { releasedUnder } from './own-duties.ts';

export function addressReports(state: ClusterState): readonly ProviderAddress[] {
  const { config } = state;
  if (config === undefined) return [];
  return assignedAddresses(config).map(({ id: resource, parameters }) => {
    const holder = holderOf(resource, state);
    const members = state.members().map(({ node }) => node);
    const standbys = testingNodes(config, resource, members).flatMap((node) => {
      const { finding } = state.sections.of(providers).get(findingKey(resource, node)) ?? {};
      const counts = state.member(node)?.presence === 'joined' && node !== holder?.node;
      return counts && finding?.trouble !== undefined ? [{ node, trouble: finding.trouble }] : [];
    });
    const address = addressOf(parameters);
    return { resource, address, provider: titleOf(parameters), holder, standbys };
  });
}

/** The destination is unknown until the node has read it since this start. */
function holderOf(resource: ResourceId, state: ClusterState): ProviderAddress['holder'] {
  const instance = instanceId(resource);
  const running = state
    .members()
    .flatMap(
      ({ node, presence }) => (presence === 'joined' && state.instance(instance, node)) || [],
    )
    .filter(works)
    .map((it) => ({ ...it, assignment: it.assignment ?? releasedUnder(state, instance, it.node) }))
    .find(({ assignment }) => assignment !== undefined);
  if (running === undefined) return undefined;
  const { node, assignment } = running;
  const known = state.sections.of(providers).get(findingKey(resource, node));
  const current = known?.finding.assignment === assignment ? known : undefined;
  return {
    node,
    destination: current?.finding.destination ?? { kind: 'unknown' },
    trouble: current?.finding.trouble,
    isContested: current?.finding.isContested,
    isLeftAlone: isLeftAlone(state.actingConfig, instance, node),
    sinceMs: current?.sinceMs ?? running.sinceMs,
  };
}
