import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import type { Texts } from '../../../model/kinds/parameters.ts';
import { chainTo } from '../../../model/resources/resource-settings.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { nodesThatMayRun } from '../../../model/rules/may-run.ts';
import { isProvider, providerTitles, SERVER_ATTRIBUTE } from '../model.ts';
import type { Target } from './protocol.ts';

/** All nodes share the rate limit of one token, so only the first ones test it. */
const TESTING_NODES_MAX = 7;

const known = new WeakMap<ClusterConfig, readonly PrimitiveConfig[]>();

/** The floating addresses that a provider assigns. */
export function assignedAddresses(config: ClusterConfig | undefined): readonly PrimitiveConfig[] {
  if (config === undefined) return [];
  const found = known.get(config) ?? allPrimitives(config).filter(isAssigned);
  known.set(config, found);
  return found;
}

export function isAssigned({ agent, parameters }: PrimitiveConfig): boolean {
  return kindOf(agent).setsAddresses === true && isProvider(parameters.via);
}

export function addressOf({ ip = '' }: Texts): string {
  return ip.trim().split('/')[0] ?? ip;
}

export function titleOf({ via }: Texts): string {
  return providerTitles[isProvider(via) ? via : 'program'];
}

/** The members that may get an address, and test the API in advance. */
export function testingNodes(
  config: ClusterConfig,
  resource: ResourceId,
  members: readonly NodeId[],
): readonly NodeId[] {
  const top = chainTo(config.resources, resource).at(-1);
  return top === undefined ? [] : nodesThatMayRun(config, top, members).slice(0, TESTING_NODES_MAX);
}

export function targetOf(
  { id, parameters }: PrimitiveConfig,
  config: ClusterConfig,
  node: NodeId,
): Target {
  const server = config.nodes[node]?.attributes[SERVER_ATTRIBUTE] ?? node;
  return { resource: id, parameters, server };
}
