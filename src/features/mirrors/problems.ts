import type { FeatureStatus } from '../../api/feature-status.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { spanText } from '../../model/text/duration.ts';
import type { Progress } from './model/progress.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** Those of which this cluster has the original or a copy. Undefined: the configuration has no `mirrors:`. */
    readonly mirrors?: readonly MirrorStatus[];
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly mirrors: MirrorProblemCode;
  }
}

type MirrorProblemCode = 'mirror-behind' | 'mirror-blocked';

export interface MirrorStatus extends Partial<Omit<Progress, 'state'>> {
  readonly mirror: string;
  readonly from: string;
  /** `tree /app`, or `keys shop/`. */
  readonly data: string;
  /** `stopped`: the node that made the copy is gone, and no other one has taken over yet. */
  readonly state: Progress['state'] | 'original' | 'stopped';
}

export const featureStatus: FeatureStatus<MirrorProblemCode> = {
  problems: ({ mirrors = [], wallMs }) => mirrors.flatMap((it) => problemOf(it, wallMs) ?? []),
  meanings: {
    'mirror-behind':
      'the copy of data of another site is incomplete, or lacks the changes of more than 10 s. It catches up by itself when both coordination services and the line work.',
    'mirror-blocked':
      'this site has data of its own where a mirror would put its copy. Nothing is copied, and that data is read-only. Save it with `holdfast tree export` and let the mirror overwrite it, or remove the mirror from the configuration.',
  },
};

/** How far a mirror is, in a few words. */
export function mirrorText({ state, lagMs = 0, asOfMs }: MirrorStatus, wallMs: number): string {
  switch (state) {
    case 'original':
      return 'original';
    case 'current':
      return `at most ${lagMs < 1000 ? `${lagMs} ms` : spanText(lagMs)} behind`;
    case 'behind':
      return asOfMs === undefined ? 'not complete yet' : `${spanText(wallMs - asOfMs)} behind`;
    case 'stopped':
      return 'waiting for a node';
    case 'has-own-data':
      return 'blocked by own data';
  }
}

function problemOf(status: MirrorStatus, wallMs: number): StatusProblem | undefined {
  const { mirror, from, data, state, trouble } = status;
  if (state === 'original' || state === 'current') return undefined;
  if (state === 'has-own-data') {
    const text = `mirror ${mirror} does not copy from ${from}, because that would delete the data of this site in ${data}`;
    return problem('warning', 'mirror-blocked', mirror, text, `holdfast site overwrite ${mirror}`);
  }
  const why = trouble === undefined ? '' : `: ${trouble}`;
  const text = `the copy of ${data} from ${from} is ${mirrorText(status, wallMs)}${why}`;
  return problem('warning', 'mirror-behind', mirror, text, 'holdfast site status');
}
