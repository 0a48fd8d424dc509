/* Which copies the scheduler may try to promote. Safety does not rest on this file: each candidate must still win its election. */

import { type NodeId, primitiveOf } from '../../../../model/ids.ts';
import { type InstanceStatus, works } from '../../../../model/status.ts';
import { type Around, hostsOf, isJoined } from '../../../copies/model/hosts.ts';
import { compareTips, kinship, type Lineage, type Tip } from './lineage.ts';
import type { ReplicaSet } from './replica-set.ts';
import { areEnough } from './rule.ts';

/** Why no copy can be promoted. */
export type Impasse = {
  /**
   * unheard: these nodes have not said yet whether they have data. rivals: each of them has data of its own. no-origin: they have
   * only replicas. away: confirmed commits may be on these nodes alone.
   */
  readonly kind: 'unheard' | 'rivals' | 'no-origin' | 'away';
  readonly nodes: readonly NodeId[];
};

export type Prospect = Impasse | { readonly kind: 'open'; readonly nodes: readonly NodeId[] };

export function prospectOf(set: ReplicaSet, around: Around): Prospect {
  if (set.forced !== undefined) return { kind: 'open', nodes: [set.forced] };
  if (set.origin === undefined) return founders(set, around);
  const present = set.members.filter((node) => canVote(set, node, around));
  const sources = present.filter((node) => copyOn(set, node, around) !== undefined);
  const sealOf = (node: NodeId): Tip | undefined => set.election?.seals[node];
  const voters = set.members.filter((node) => present.includes(node) || sealOf(node));
  const nodes = present.filter((node) => {
    const own = sealOf(node);
    const tip = own && (sourceFor(set, own, sources)?.tip ?? own);
    const votes = voters.filter((it) => !tip || compareTips(sealOf(it) ?? tip, tip) <= 0);
    return areEnough(set, votes);
  });
  // Those that were too slow take turns, so that a preferred copy cannot keep all others from the role.
  const turnOf = (node: NodeId): number => set.election?.late?.indexOf(node) ?? -1;
  const turn = Math.min(...nodes.filter((it) => sources.includes(it)).map(turnOf));
  if (nodes.length > 0) return { kind: 'open', nodes: nodes.filter((it) => turnOf(it) <= turn) };
  return { kind: 'away', nodes: set.members.filter((node) => !sources.includes(node)) };
}

/** The best of these sealed copies from which one with this tip can fetch more, with the lineage of its data. */
export function sourceFor(
  set: ReplicaSet,
  own: Tip,
  nodes: readonly NodeId[],
): { readonly node: NodeId; readonly tip: Tip; readonly lineage: Lineage } | undefined {
  const upTo = ({ term }: Tip): Lineage =>
    set.lineage.slice(0, set.lineage.findIndex((it) => it.term === term) + 1);
  return betterThan(set, own, nodes)
    .map((it) => ({ ...it, lineage: upTo(it.tip) }))
    .find(({ lineage }) => kinship(upTo(own), own.position, lineage).kind === 'prefix');
}

/** The sealed copies among these that have more, the best first. */
export function betterThan(
  { election }: ReplicaSet,
  own: Tip,
  nodes: readonly NodeId[],
): readonly { readonly node: NodeId; readonly tip: Tip }[] {
  return nodes
    .map((node) => ({ node, tip: election?.seals[node] ?? own }))
    .filter(({ tip }) => compareTips(tip, own) > 0)
    .toSorted((a, b) => compareTips(b.tip, a.tip));
}

function canVote(set: ReplicaSet, node: NodeId, around: Around): boolean {
  const report = set.copies[node];
  if (!report?.counts || !isJoined(node, around)) return false;
  if (report.sealsStopped) return true;
  // A server that never comes up must not hide the impasse from the administrator.
  if (set.election?.late) return report.state !== 'stopped' && report.state !== 'starting';
  const isOut =
    around.config.nodes[node]?.standby || statusOn(set, node, around)?.degraded?.isStoppedByHand;
  return !isOut || report.state !== 'stopped';
}

function founders({ copies }: ReplicaSet, around: Around): Prospect {
  const all = hostsOf(around);
  const having = (data: string): readonly NodeId[] =>
    all.filter((node) => (copies[node]?.data ?? 'unknown') === data);
  if (having('unknown').length > 0) return { kind: 'unheard', nodes: having('unknown') };
  const filled = having('some');
  if (filled.length === 0 && having('empty').length > 0)
    return { kind: 'open', nodes: having('empty') };
  const origins = filled.filter((node) => copies[node]?.isOrigin);
  const identities = new Set(filled.map((node) => copies[node]?.identity));
  if (identities.size > 1) return { kind: 'rivals', nodes: filled };
  if (origins.length === 0) return { kind: 'no-origin', nodes: filled };
  return { kind: origins.length === 1 ? 'open' : 'rivals', nodes: origins };
}

function statusOn(
  { resource }: ReplicaSet,
  node: NodeId,
  { status }: Pick<Around, 'status'>,
): InstanceStatus | undefined {
  return status.instances.find(
    (it) => it.node === node && it.role !== 'stopped' && primitiveOf(it.instance) === resource,
  );
}

/** The working copy of a member. */
export function copyOn(
  set: ReplicaSet,
  node: NodeId,
  around: Pick<Around, 'status'>,
): InstanceStatus | undefined {
  const found = statusOn(set, node, around);
  return found && works(found) && isJoined(node, around) ? found : undefined;
}

/** The holder of the last term, while it works as the primary. */
export function servingNode(set: ReplicaSet, around: Pick<Around, 'status'>): NodeId | undefined {
  const node = set.election === undefined ? set.primary?.node : undefined;
  return node && copyOn(set, node, around)?.role === 'promoted' ? node : undefined;
}
