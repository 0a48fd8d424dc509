import { type AgentSpec, agentName } from '../../agents/agent-spec.ts';
import type { KnownAgent } from '../../agents/known-agent.ts';
import { knownAgent } from '../../agents/known-agents.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../config.ts';
import type { NodeId } from '../../ids.ts';
import { kindOf } from '../../kinds/kinds.ts';
import { isLinkLocal } from '../../network/address-identity.ts';
import { readAddressList } from '../../network/address-list.ts';
import { areApart } from '../../network/link-local-uses.ts';
import { networkOf } from '../../network/networks.ts';
import { allPrimitives } from '../../resources/resources.ts';
import type { LateProblem } from '../problem-at.ts';

/** The addresses at which the nodes of a running cluster listen. */
export type NodeAddresses = readonly {
  readonly node: NodeId;
  readonly addresses: readonly { readonly host: string }[];
}[];

/** The parameters in which an agent takes a floating address, and its device. */
function parametersOf(agent: AgentSpec): KnownAgent['address'] {
  return kindOf(agent).setsAddresses ? ['ip', 'device'] : knownAgent(agentName(agent))?.address;
}

/** An address that a resource moves from node to node. */
export interface FloatingAddress {
  readonly id: string;
  readonly path: readonly string[];
  readonly address: string;
}

/**
 * Floating addresses that two resources have, or that belong to a node. Not a part of `readConfig`: a stored
 * configuration that an earlier version has accepted must still load. What the configuration of `before` has already
 * is no obstacle to other changes.
 */
export function addressProblems(
  config: ClusterConfig,
  members: NodeAddresses,
  before?: ClusterConfig,
): readonly LateProblem[] {
  const former = before === undefined ? [] : addressProblems(before, members);
  const known = new Set(former.map(textOf));
  const owners = ownersOf(config, members);
  const all = allPrimitives(config).flatMap((primitive) =>
    floatingOf(primitive).map((floating) => ({ ...floating, primitive })),
  );
  const byAddress = Map.groupBy(all, ({ address }) => keyOf(address));
  // Of a range the first address stands for all.
  const found = new Map<string, LateProblem>();
  for (const { id, path, address, primitive } of all) {
    if (found.has(id)) continue;
    const owner = owners.get(keyOf(address));
    const other = byAddress
      .get(keyOf(address))
      ?.find((it) => it.id !== id && !areApart(address, primitive, it.primitive));
    if (owner !== undefined) {
      const message = `${address} is the address of the node ${owner}`;
      found.set(id, { path, message, hint: 'use a free address' });
    } else if (other !== undefined) {
      const message = `${address} is also the address of the resource ${other.id}`;
      const hint = isLinkLocal(address)
        ? 'both need the agent address, each with its own `device`, and no common `mac-device`'
        : 'an address can be in one resource only';
      found.set(id, { path, message, hint });
    }
  }
  return [...found.values()].filter((problem) => !known.has(textOf(problem)));
}

function textOf({ path, message }: LateProblem): string {
  return `${path.join('.')} ${message}`;
}

/** The addresses that are on a network, by resources of each class that knows them. */
export function floatingAddresses(
  config: Pick<ClusterConfig, 'resources'>,
): readonly FloatingAddress[] {
  return allPrimitives(config).flatMap(floatingOf);
}

/** The owners by address: the node that listens there, as the file says or else the cluster. */
function ownersOf({ nodes }: ClusterConfig, members: NodeAddresses): ReadonlyMap<string, string> {
  const listed = Object.entries(nodes).map(([node, { links = [] }]) => ({ node, links }));
  const known = members.map(({ node, addresses }) => ({
    node: String(node),
    links: nodes[node]?.links ?? addresses,
  }));
  return new Map(
    [...listed, ...known].flatMap(({ node, links }) =>
      links.map(({ host }) => [keyOf(host), node] as const),
    ),
  );
}

/** Whether it puts an address on a network. Behind a load balancer each server has its address on the loopback device. */
export function isFloatingAddress({ agent, parameters }: PrimitiveConfig): boolean {
  const [, deviceName] = parametersOf(agent) ?? [];
  const isRouted = kindOf(agent).setsAddresses && parameters.via !== undefined;
  return isRouted || (deviceName !== undefined && parameters[deviceName] !== 'lo');
}

function floatingOf(primitive: PrimitiveConfig): readonly FloatingAddress[] {
  const { id, agent, parameters } = primitive;
  const [name] = parametersOf(agent) ?? [];
  if (name === undefined || !isFloatingAddress(primitive)) return [];
  const list = readAddressList(parameters[name] ?? '');
  if (typeof list === 'string') return [];
  const path = ['resources', id, 'with', name];
  return list.map((text) => ({ id, path, address: text.split('/')[0] ?? text }));
}

/** One spelling for each address. */
export function keyOf(address: string): string {
  return networkOf(address, address.includes(':') ? 128 : 32);
}
