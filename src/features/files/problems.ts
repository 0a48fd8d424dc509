import type { FeatureStatus } from '../../api/feature-status.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { namesText } from '../../model/readiness/lacks.ts';

/** Something that the checks of `files` have found on a working node. */
export interface NodeFileFinding {
  readonly resource: ResourceId;
  readonly node: NodeId;
  readonly code: FileProblemCode;
  readonly text: string;
  /** Clients get the service from this node. */
  readonly serves: boolean;
}

declare module '../../api/requests.ts' {
  interface StatusReport {
    readonly fileFindings?: readonly NodeFileFinding[] | undefined;
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly files: FileProblemCode;
  }
}

type FileProblemCode =
  | 'files-test-fails'
  | 'files-differ'
  | 'package-differs'
  | 'certificate-expires';

export const featureStatus: FeatureStatus<FileProblemCode> = {
  problems({ fileFindings = [] }) {
    const same = Map.groupBy(fileFindings, ({ resource, code, text, serves }) =>
      JSON.stringify([resource, text, serves && code !== 'certificate-expires']),
    );
    return [...same.values()].flatMap(problemOf);
  },
  meanings: {
    'files-test-fails': 'the `test` in `files` of a resource fails on a node.',
    'files-differ': 'a node has other files for a resource than the one that serves it.',
    'package-differs': 'nodes have different versions of the package of a unit with `files`.',
    'certificate-expires': 'a certificate in `files` of a resource expires soon, or has expired.',
  },
};

function problemOf(same: readonly NodeFileFinding[]): readonly StatusProblem[] {
  const nodes = namesText(same.map(({ node }) => node).toSorted());
  return same.slice(0, 1).map(({ resource, code, text, serves }) => {
    if (code === 'certificate-expires') {
      const next = `after its renewal on one node, there: holdfast files push ${resource}`;
      return problem('warning', code, resource, `${resource} on ${nodes}: ${text}`, next);
    }
    const head = serves
      ? `${resource} runs on ${nodes}, but`
      : `${resource} is not ready on ${nodes}:`;
    return problem('warning', code, resource, `${head} ${text}`, `holdfast files diff ${resource}`);
  });
}
