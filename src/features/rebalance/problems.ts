import type { FeatureStatus } from '../../api/feature-status.ts';
import { problem } from '../../api/status-problem.ts';
import { isOutdated } from '../../api/view/seen-status.ts';
import type { NodeId } from '../../model/ids.ts';

/** A node has nothing to do, while another one runs several resources that nothing keeps there. */
export interface Imbalance {
  readonly idle: NodeId;
  readonly busy: NodeId;
  readonly resources: number;
}

declare module '../../api/requests.ts' {
  interface StatusReport {
    readonly imbalance?: Imbalance;
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly rebalance: RebalanceProblemCode;
  }
}

type RebalanceProblemCode = 'node-idle';

export const featureStatus: FeatureStatus<RebalanceProblemCode> = {
  problems(status) {
    if (status.imbalance === undefined || isOutdated(status)) return [];
    const { idle, busy, resources } = status.imbalance;
    const text = `${idle} has nothing to do, and ${busy} runs ${resources} resources that could move; to spread them: holdfast rebalance`;
    return [problem('note', 'node-idle', idle, text, 'holdfast rebalance')];
  },
  meanings: { 'node-idle': 'a node has nothing to do, while another one runs several resources.' },
};
