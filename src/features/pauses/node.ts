import { Basis } from '../../base/basis.ts';
import type { NodeContext } from '../../core/node/context.ts';
import type { FeatureNode } from '../../core/node/feature-node.ts';
import type { PendingProposals } from '../../core/node/log/pending-proposals.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import type { InstanceId } from '../../model/ids.ts';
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
  readonly #found = new Map<InstanceId, InstanceHazards>();
  readonly #basis = new Basis();

  constructor(proposals: PendingProposals) {
    this.#proposals = proposals;
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const found = hazardProtocol.answerIn(input);
    if (found === undefined) return;
    this.#found.set(found.instance, found);
    this.#proposals.drop(`hazards ${found.instance}`);
    this.#report(found, context);
  }

  advance(context: NodeContext): void {
    const { state, self } = context;
    if (!this.#basis.isNew(state, state.changed)) return;
    for (const [instance, found] of this.#found) {
      if (state.lastRun(instance, self) === undefined) this.#found.delete(instance);
      else this.#report(found, context);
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
