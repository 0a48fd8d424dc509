import { inCauseOrder } from '../model/cause-order.ts';
import type { ResourceConfig } from '../model/config.ts';
import type { NodeId, ResourceId } from '../model/ids.ts';
import { nextStep } from '../model/next-step.ts';
import type { Placement } from '../model/plan.ts';
import type { Reason } from '../model/reason.ts';
import { reasonText } from '../model/reason-text.ts';
import { chainTo } from '../model/resources/resource-settings.ts';
import type { FaultKind } from '../model/standing/fault-kinds.ts';
import { barsOf } from './obstacles.ts';

/** Whether a node could run something, and what keeps it from there. */
export interface NodeVerdict {
  readonly node: NodeId;
  readonly score: number;
  readonly possible: boolean;
  readonly chosen: boolean;
  /** The kind of its worst fault; absent: it has none. */
  readonly fault?: FaultKind;
  /** The reasons that exclude it, in the fixed order; for a possible node the reasons for and against it. */
  readonly causes: readonly Reason[];
  readonly text: string;
  /** The command that ends the first cause. */
  readonly command: string | undefined;
}

/** The nodes that were weighed for an instance, best first. `resources`: the configuration's. */
export function explainNodes(
  placement: Placement,
  resources: readonly ResourceConfig[],
): readonly NodeVerdict[] {
  const chain = chainTo(resources, placement.resource).map(({ id }) => id);
  return placement.candidates.map((candidate): NodeVerdict => {
    const { node, score } = candidate;
    const bars = inCauseOrder(barsOf(candidate).filter((reason) => isOwnBar(chain, reason)));
    const [fault] = candidate.faults ?? [];
    const chosen = node === placement.node;
    const against = chosen ? undefined : candidate.faults?.map(({ reason }) => reason);
    const causes = bars.length > 0 ? bars : (against ?? candidate.reasons);
    const text = [...new Set(causes.map(reasonText))].join(', and ');
    const command = firstCommand(bars, placement.resource);
    const possible = chosen || bars.length === 0;
    return {
      node,
      score,
      possible,
      chosen,
      causes,
      text,
      command,
      ...(fault && { fault: fault.kind }),
    };
  });
}

/** Members of a group move together, and the preferences of dependents are their own: neither excludes a node. */
function isOwnBar(chain: readonly ResourceId[], reason: Reason): boolean {
  if (reason.rule === 'group') return false;
  return reason.rule !== 'colocation' || chain.includes(reason.dependent);
}

function firstCommand(causes: readonly Reason[], resource: ResourceId): string | undefined {
  for (const cause of causes) {
    const step = nextStep(cause, resource);
    if (step !== undefined) return step.command;
  }
  return undefined;
}
