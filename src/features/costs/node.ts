import { cached } from '../../base/cached.ts';
import { type Instant, msBetween } from '../../base/instant.ts';
import { isInterrupted, type NodeContext } from '../../core/node/context.ts';
import type { FeatureNode } from '../../core/node/feature-node.ts';
import type { PendingProposals } from '../../core/node/log/pending-proposals.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import { isCostNews } from '../../core/store/costs.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { healthChecks, questionKey } from '../../model/health/health-checks.ts';
import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import type { OperationResult } from '../../model/operation.ts';
import type { Measurement } from '../../model/patience/restart-cost.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import type { Order } from '../../model/status.ts';
import { costProtocol } from './model.ts';

export const featureNode: FeatureNode = { part: ({ proposals }) => new CostMeter(proposals) };

/** A first answer after a longer time comes from a repair, not from the end of a start. */
const SILENT_MAX_MS = 600_000;

/** A start on this node after which the service has not answered yet. */
interface Started {
  readonly assignment: number;
  readonly at: Instant;
  /** The time until it was last seen silent, and the health checks that it had then. */
  silence?: { readonly ms: number; readonly questions: string };
}

/** Reports the time from a start to the first answer, and resources that hold much memory. */
class CostMeter implements NodePart {
  readonly #proposals: PendingProposals;
  readonly #started = new Map<ResourceId, Started>();

  constructor(proposals: PendingProposals) {
    this.#proposals = proposals;
  }

  carriedOut({ id, action, instance }: Order, _: OperationResult, { now }: NodeContext): void {
    if (action === 'start') this.#started.set(primitiveOf(instance), { assignment: id, at: now });
    if (action === 'stop') this.#started.delete(primitiveOf(instance));
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const sign = costProtocol.answerIn(input);
    if (sign === undefined) return;
    const { resource } = sign;
    if (sign.kind === 'large') return this.#report(resource, { kind: 'large' }, context);
    const started = this.#started.get(resource);
    if (started === undefined || isInterrupted(context)) return;
    const questions = questionsTo(resource, context.state);
    if (sign.kind === 'silent') {
      started.silence = { ms: Math.round(msBetween(started.at, context.now)), questions };
      return;
    }
    this.#started.delete(resource);
    const { assignment, silence = { ms: 0, questions } } = started;
    // A check that passes only after its change was wrong before.
    if (silence.questions !== questions || silence.ms > SILENT_MAX_MS) return;
    const time = { ms: silence.ms, isOverloaded: sign.isOverloaded };
    this.#report(resource, { kind: 'answer', assignment, ...time }, context);
  }

  #report(resource: ResourceId, measurement: Measurement, context: NodeContext): void {
    const command = { kind: 'cost', resource, measurement, atMs: context.wallMs } as const;
    const isKnown = (state: ClusterState): boolean => !isCostNews(state, command);
    if (isKnown(context.state)) return;
    this.#proposals.add(`cost ${resource} ${measurement.kind}`, command, isKnown, context.now);
  }
}

const checksByServer = cached((config: ClusterConfig) =>
  Map.groupBy(healthChecks(config), ({ server }) => server),
);

function questionsTo(resource: ResourceId, { config }: ClusterState): string {
  const checks = config && checksByServer(config).get(resource);
  return (checks ?? []).map(questionKey).join();
}
