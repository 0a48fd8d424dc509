import type { PolicyInput } from '../input.ts';
import { INFINITE } from '../scores.ts';
import { compareNames } from '../texts.ts';
import type { Cluster } from './cluster.ts';
import { type Draft, type DraftResource, newDraft } from './draft.ts';
import { Failures } from './fail-count.ts';
import { readInstances } from './instances.ts';
import { NodeSet } from './node-set.ts';
import { readNodeStates } from './node-status.ts';
import { buildNodes } from './nodes.ts';
import { buildResources } from './resources.ts';

/** The first stage: reads the present state from configuration and status. */
export function readCluster(input: PolicyInput): Cluster {
  const draft = newDraft(input);
  buildNodes(draft);
  buildResources(draft);
  readNodeStates(draft);
  const failures = new Failures(draft);
  readInstances(draft);
  readBans(draft);
  if (input.isAllKnown === true) markAllKnown(draft);
  const nodes = draft.nodes.toSorted((a, b) => compareNames(a.name, b.name));
  for (const [rank, node] of nodes.entries()) node.rank = rank;
  const { all, byId, clearing, demands, hasFenceDevice, hasRemoteNodes } = draft;
  const { isQuorate, nodeByName, options, resources, suspects, usesUnfencing, wishes } = draft;
  return {
    input,
    options,
    isQuorate,
    nodes,
    nodesByIndex: draft.nodes,
    nodeByName,
    resources,
    all,
    byId,
    hasFenceDevice,
    usesUnfencing,
    hasRemoteNodes,
    failures,
    wishes,
    clearing,
    demands,
    suspects,
  };
}

function markAllKnown(draft: Draft): void {
  const everywhere = new NodeSet();
  for (const node of draft.nodes) everywhere.add(node);
  for (const resource of draft.all) resource.knownOn.addAll(everywhere);
}

/** Each by the id of an instance, or of the primitive for all its instances. */
function readBans(draft: Draft): void {
  const bans = draft.input.bans ?? [];
  if (bans.length === 0) return;
  const byName = new Map(bans.map(({ resource }) => [resource, new Set<DraftResource>()]));
  for (const resource of draft.all) {
    if (resource.kind !== 'primitive') continue;
    byName.get(resource.id)?.add(resource);
    byName.get(resource.config.id)?.add(resource);
  }
  for (const { resource: name, node: at, score = -INFINITE, reason, isHabit } of bans) {
    const node = draft.nodeByName.get(at);
    if (node === undefined) continue;
    for (const resource of byName.get(name) ?? []) {
      const own = { resource, node, score, reason };
      draft.wishes.push(isHabit === true ? { ...own, isConditional: true } : own);
    }
  }
}
