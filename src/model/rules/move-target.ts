import { INFINITY_SCORE } from '../config.ts';
import type { NodeId } from '../ids.ts';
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
