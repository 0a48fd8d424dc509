import type { RaftConfiguration } from '../../../core/raft/entry.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { ServiceMember } from './contract.ts';

/** This number of voters survives a failure: above it, none waits for a replacement that does not answer. */
const safeVoters = 3;

/**
 * The next step from the present members of the group to those of the configuration, or undefined if there is none. New
 * ones first get the log, then a vote; one vote changes at a time. A voter that answers keeps its vote until its
 * replacement has caught up, and for as long as the others have no majority without it: a change counts from the moment
 * at which it is in the log, so one that cannot be committed would stop the group.
 */
export function nextMembers(
  present: RaftConfiguration,
  wanted: readonly ServiceMember[],
  isUp: (node: NodeId) => boolean,
): RaftConfiguration | undefined {
  const { voters, learners } = present;
  const known = new Set([...voters, ...learners]);
  const names = new Set(wanted.map(({ node }) => node));
  const added = wanted.map(({ node }) => node).filter((node) => !known.has(node));
  const staying = learners.filter((node) => names.has(node));
  if (added.length > 0 || staying.length < learners.length) {
    return { voters, learners: [...staying, ...added] };
  }
  const voting = new Set(wanted.filter(({ votes }) => votes).map(({ node }) => node));
  const next = learners.find((node) => voting.has(node) && isUp(node));
  const leavers = voters.filter((node) => !voting.has(node));
  const restUp = voters.filter(isUp).length - 1;
  const mayShrink =
    next === undefined &&
    voters.length > Math.min(voting.size, safeVoters) &&
    restUp * 2 > voters.length - 1;
  const leaver = leavers.find((node) => !isUp(node)) ?? (mayShrink ? leavers[0] : undefined);
  if (leaver !== undefined && voters.length > 1) {
    return {
      voters: voters.filter((node) => node !== leaver),
      learners: names.has(leaver) ? [...learners, leaver] : learners,
    };
  }
  if (next === undefined) return undefined;
  return { voters: [...voters, next], learners: learners.filter((node) => node !== next) };
}
