import { sortedBy, sortedTexts } from '../../base/order.ts';
import * as registry from '../../features/kinds.ts';
import type { AgentMetadata } from '../agents/agent-metadata.ts';
import type { AgentSpec } from '../agents/agent-spec.ts';
import { unitName } from '../agents/unit-name.ts';
import { address } from './address.ts';
import { check } from './check.ts';
import { fence } from './fence.ts';
import type { ResourceKind } from './kind.ts';
import { lsb } from './lsb.ts';
import { ocf } from './ocf.ts';
import { builtInMetadata } from './parameters.ts';
import { process } from './process.ts';
import { systemd } from './systemd.ts';

/** The kinds of the core and of the features, by name. */
export const resourceKinds: readonly ResourceKind[] = sortedBy<ResourceKind>(
  [address, check, fence, lsb, ocf, process, systemd, ...Object.values(registry)],
  ({ name }) => name,
);

/** The agents that are part of holdfast and have a name of one word. */
export const nativeAgents: readonly string[] = resourceKinds
  .filter(({ parameters }) => parameters !== undefined)
  .map(({ name }) => name);

/** The kinds of features, for lists in messages: `container`. */
export const featureKindsText: string = sortedTexts(
  Object.values(registry).flatMap(({ name, isInternal }) => (isInternal ? [] : name)),
).join(', ');

const byName = new Map<string, ResourceKind>(resourceKinds.map((kind) => [kind.name, kind]));

export function kindNamed(name: string): ResourceKind | undefined {
  return byName.get(name);
}

/** A kind that only a newer version has is a kind about which nothing is known. */
export function kindOf(agent: AgentSpec): ResourceKind {
  return byName.get(agent.kind) ?? { name: agent.kind };
}

/** The systemd unit that runs a resource, as the configuration names it. */
export function unitOf(agent: AgentSpec): string | undefined {
  return kindOf(agent).unit?.(agent);
}

/** The same as systemd names it: `nginx.service`. */
export function fullUnitOf(agent: AgentSpec): string | undefined {
  const unit = unitOf(agent);
  return unit === undefined ? undefined : unitName(unit);
}

/** The metadata of an agent that does not describe itself; undefined for those that do. */
export function declaredMetadata(agent: AgentSpec): AgentMetadata | undefined {
  const kind = kindOf(agent);
  const { name, summary, parameters } = kind;
  const own = kind.metadata?.(agent);
  if (own !== undefined || summary === undefined) return own;
  return builtInMetadata({ name, version: '1', summary }, parameters);
}
