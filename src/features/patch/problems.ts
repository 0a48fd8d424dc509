import type { FeatureStatus } from '../../api/feature-status.ts';
import { problem } from '../../api/status-problem.ts';
import type { NodeId } from '../../model/ids.ts';
import { DOWN_TEXT, type PatchStep, stepTexts } from './model.ts';

/** A patch that is not complete. Its command and output are for administrators only, so they are not here. */
export interface PatchStatus {
  readonly node: NodeId;
  readonly step: PatchStep;
  /** Numbers of nodes. */
  readonly done: number;
  readonly total: number;
  /** Why it does not continue. */
  readonly stopped?: string;
  /** The node has failed during its turn. */
  readonly isDown?: boolean | undefined;
}

declare module '../../api/requests.ts' {
  interface StatusReport {
    readonly patch?: PatchStatus;
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly patch: PatchProblemCode;
  }
}

type PatchProblemCode = 'patch-stopped';

export const featureStatus: FeatureStatus<PatchProblemCode> = {
  problems({ patch }) {
    if (patch?.stopped === undefined) return [];
    const { node, done, total, stopped } = patch;
    const text = `the patch has stopped at ${node}, after ${done} of ${total} nodes: ${stopped}`;
    const next = 'after a repair: holdfast cluster patch --resume';
    return [problem('warning', 'patch-stopped', node, text, next)];
  },
  line({ patch }) {
    if (patch === undefined || patch.stopped !== undefined) return undefined;
    const doing = patch.isDown ? DOWN_TEXT : stepTexts[patch.step];
    return `Patch: ${patch.node} ${doing} (node ${patch.done + 1} of ${patch.total})`;
  },
  meanings: { 'patch-stopped': '`cluster patch` has stopped at a problem, and waits for you.' },
};
