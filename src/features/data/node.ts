import type { NodeContext } from '../../core/node/context.ts';
import type { FeatureNode } from '../../core/node/feature-node.ts';
import type { PendingProposals } from '../../core/node/log/pending-proposals.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import { type NodeId, primitiveOf } from '../../model/ids.ts';
import { dataTieOf, ownerOf } from '../../model/local-data/data-ties.ts';
import { dataUsers } from '../../model/local-data/data-users.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import { type DataSighting, dataProtocol } from './model.ts';

export const featureNode: FeatureNode = { part: ({ proposals }) => new DataReports(proposals) };

/** Puts the directories that the host has found into the log. */
class DataReports implements NodePart {
  readonly #proposals: PendingProposals;

  constructor(proposals: PendingProposals) {
    this.#proposals = proposals;
  }

  answered(input: PortAnswer, { state, self, wallMs, now }: NodeContext): void {
    const seen = dataProtocol.answerIn(input);
    if (seen === undefined) return;
    const key = `data ${seen.instance}`;
    this.#proposals.drop(key); // Only the newest report counts.
    if (!isNews(state, self, seen)) return;
    const command = { kind: 'data-found', ...seen, node: self, atMs: wallMs } as const;
    this.#proposals.add(key, command, (later) => !isNews(later, self, seen), now);
  }
}

/** Whether the log lacks the directories, or has no node for a resource that must stay on one. */
function isNews(state: ClusterState, self: NodeId, { instance, paths }: DataSighting): boolean {
  const isOwner =
    state.instance(instance, self)?.assignment !== undefined &&
    state.member(self)?.presence === 'joined';
  const { config, dataFacts: facts } = state;
  const user = config && isOwner ? dataUsers(config, facts).get(primitiveOf(instance)) : undefined;
  if (config === undefined || !user?.isOnHost) return false;
  const { found = [], places = [] } = facts.data ?? {};
  const known = found.find(({ resource }) => resource === user.id)?.paths;
  const isPresumed = known === undefined && user.written.length + user.tied.length > 0;
  if (isPresumed || (known ?? []).join('\0') !== paths.join('\0')) return true;
  const owner = ownerOf(user, instance);
  const isPlaced = places.some((it) => it.owner === owner);
  return user.tied.length > 0 && !isPlaced && dataTieOf(config, facts, instance) === undefined;
}
