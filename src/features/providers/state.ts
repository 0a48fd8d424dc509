import { canonicalJson } from '../../base/canonical-json.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import type { Texts } from '../../model/kinds/parameters.ts';
import { PROVIDERS_LEVEL } from '../../model/levels.ts';
import { applied, unchanged } from '../../model/outcome.ts';
import type { Section } from '../../sections/section.ts';
import { addressOf, assignedAddresses, titleOf } from './model/assigned-addresses.ts';
import type { NodeFinding } from './model.ts';

export interface DatedFinding {
  readonly finding: NodeFinding;
  readonly sinceMs: number;
}

/** By `findingKey`. */
export type Findings = Map<string, DatedFinding>;

/** What each node has found out at the providers of addresses. No decision depends on it. */
export const providers: Section<Findings, NodeFinding, DatedFinding> = {
  name: 'providers',
  level: PROVIDERS_LEVEL,
  requests: {},

  empty: () => new Map(),
  apply(state, finding, { config, atMs, record }) {
    const { resource, node } = finding;
    const address = assignedAddresses(config).find(({ id }) => id === resource);
    if (address === undefined || isKnown(state, finding)) return unchanged;
    const key = findingKey(resource, node);
    const text = newsOf(state.get(key)?.finding, finding, address.parameters);
    if (text !== undefined) record({ kind: 'provider-news', resource, node, text });
    if (isEmpty(finding)) state.delete(key);
    else state.set(key, { finding, sinceMs: atMs });
    return applied;
  },
  save: (state) => [...state.values()],
  load(state, items): void {
    for (const item of items) state.set(findingKey(item.finding.resource, item.finding.node), item);
  },
  configured(state, { config }): void {
    const ids = new Set(assignedAddresses(config).map(({ id }) => id));
    for (const [key, { finding }] of state) if (!ids.has(finding.resource)) state.delete(key);
  },
  removed(state, node): void {
    for (const [key, { finding }] of state) if (finding.node === node) state.delete(key);
  },
};

export function findingKey(resource: ResourceId, node: NodeId): string {
  return `${resource} ${node}`;
}

/** Whether the finding would change nothing. */
export function isKnown(state: Findings, finding: NodeFinding): boolean {
  const known = state.get(findingKey(finding.resource, finding.node))?.finding;
  return known === undefined ? isEmpty(finding) : canonicalJson(known) === canonicalJson(finding);
}

function isEmpty({ destination, trouble }: NodeFinding): boolean {
  return destination.kind === 'unknown' && trouble === undefined;
}

/** The steps of an ordinary move are no news, except for the last one. */
function newsOf(
  before: NodeFinding | undefined,
  { node, assignment, destination, trouble }: NodeFinding,
  parameters: Texts,
): string | undefined {
  const provider = titleOf(parameters);
  const address = addressOf(parameters);
  const wasHere = before?.assignment === assignment && before.destination.kind === 'here';
  if (destination.kind === 'here' && !wasHere) return `${provider} sends ${address} to ${node}`;
  if (destination.kind === 'elsewhere' && wasHere) {
    return `${provider} no longer sends ${address} to ${node}`;
  }
  if ((trouble === undefined) === (before?.trouble === undefined)) return undefined;
  if (trouble !== undefined) return `the calls of ${node} to ${provider} fail: ${trouble}`;
  return before?.assignment === assignment ? `${node} reaches ${provider} again` : undefined;
}
