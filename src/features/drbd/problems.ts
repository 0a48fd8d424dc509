import type { FeatureStatus } from '../../api/feature-status.ts';
import { problem } from '../../api/status-problem.ts';
import { listText } from '../../model/reason-text.ts';
import { bannedResources } from './model/bans.ts';

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly drbd: DrbdProblemCode;
  }
}

type DrbdProblemCode = 'drbd-outdated';

export const featureStatus: FeatureStatus<DrbdProblemCode> = {
  problems(status) {
    return bannedResources(status, status.facts).map(({ primitive: { id }, drbd, current }) => {
      const nodes = listText(current);
      const working = status.facts.members.find(
        ({ node, presence }) => presence === 'joined' && current.includes(node),
      );
      if (working !== undefined) {
        const text = `${id} has its current data only on ${nodes}: no other node is promoted until DRBD has synchronized it`;
        const next = `on ${working.node}: drbdadm status ${drbd}`;
        return problem('warning', 'drbd-outdated', id, text, next);
      }
      const text = `${id} is not promoted, because its current data is only on ${nodes}`;
      const next = `start ${nodes}; or, to lose the newest writes: holdfast fence drbd-override ${drbd} NODE`;
      return problem('critical', 'drbd-outdated', id, text, next);
    });
  },
  meanings: {
    'drbd-outdated': 'DRBD has written without a peer, so that peer must not be promoted.',
  },
};
