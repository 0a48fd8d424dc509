import { INFINITY_SCORE } from '../config.ts';
import type { NodeId, ResourceId } from '../ids.ts';
import type { Candidate, Placement } from '../plan.ts';

/** The node for a move that names none. A ban against endless moves holds back only the cluster itself. */
export function moveTarget({ node: present, candidates }: Placement): NodeId | undefined {
  const isPossible = ({ score, terms = [] }: Candidate): boolean => {
    const bans = terms.filter((term) => term.score <= -INFINITY_SCORE);
    const isOnlyHeld = bans.length > 0 && bans.every(({ reason }) => reason.rule === 'no-rest');
    return score > -INFINITY_SCORE || isOnlyHeld;
  };
  return candidates.find((candidate) => candidate.node !== present && isPossible(candidate))?.node;
}

/** The resource to whose node a rule binds this one. A move takes it along, so its target is that of both. */
export function movesWith({ candidates }: Placement): ResourceId | undefined {
  const [primary] = candidates
    .flatMap(({ terms = [] }) => terms)
    .flatMap(({ score, reason }) =>
      score <= -INFINITY_SCORE && reason.rule === 'colocation' && reason.score > 0
        ? [reason.primary]
        : [],
    );
  return primary;
}
