import { ChangedResources } from '../../core/node/changed-resources.ts';
import type { NodeContext } from '../../core/node/context.ts';
import type { FeatureNode } from '../../core/node/feature-node.ts';
import type { PendingProposals } from '../../core/node/log/pending-proposals.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import { type InstanceId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import {
  areSameHazards,
  hazardProtocol,
  hazardsOf,
  type InstanceHazards,
} from '../../model/lease/hazards.ts';
import { HAZARD_LEVEL } from '../../model/levels.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';

export const featureNode: FeatureNode = { part: ({ proposals }) => new HazardReports(proposals) };

/** Puts the hazards that the host has found into the log, for the instances that this node owns. */
class HazardReports implements NodePart {
  readonly #proposals: PendingProposals;
  readonly #found = new Map<ResourceId, Map<InstanceId, InstanceHazards>>();
  readonly #changes = new ChangedResources();

  constructor(proposals: PendingProposals) {
    this.#proposals = proposals;
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const found = hazardProtocol.answerIn(input);
    if (found === undefined) return;
    const id = primitiveOf(found.instance);
    this.#found.set(id, (this.#found.get(id) ?? new Map()).set(found.instance, found));
    this.#proposals.drop(`hazards ${found.instance}`);
    this.#report(found, context);
  }

  advance(context: NodeContext): void {
    const { state, self } = context;
    for (const id of this.#changes.take(state) ?? this.#found.keys()) {
      const copies = this.#found.get(id);
      if (copies === undefined) continue;
      for (const [instance, found] of copies) {
        if (state.lastRun(instance, self) === undefined) copies.delete(instance);
        else this.#report(found, context);
      }
      if (copies.size === 0) this.#found.delete(id);
    }
  }

  #report(found: InstanceHazards, { state, self, wallMs, now }: NodeContext): void {
    const isSettled = (later: ClusterState): boolean =>
      areSameHazards(hazardsOf(later, found.instance), found) ||
      later.level < HAZARD_LEVEL ||
      later.member(self)?.presence !== 'joined' ||
      later.instance(found.instance, self)?.assignment === undefined;
    if (isSettled(state)) return;
    const command = { kind: 'hazards', ...found, node: self, atMs: wallMs } as const;
    this.#proposals.add(`hazards ${found.instance}`, command, isSettled, now);
  }
}
