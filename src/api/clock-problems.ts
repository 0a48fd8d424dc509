import { AGREED_CLOCK_LEVEL } from '../model/levels.ts';
import { CLOCKS_AGREE_MS, SYNCHRONIZE_CLOCK } from '../model/nodes/time-sync.ts';
import { clockDifferenceText } from '../model/text/duration.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** `holdfast doctor` measures the clocks more exactly, and reports smaller differences. */
export const CLOCK_WARNING_MS = 10_000;

/** Nodes whose wall clock differs from that of most others. */
export function clockProblems(status: StatusReport): readonly StatusProblem[] {
  const { self, peers, raft } = status;
  const followsLeader = (byMs: number): boolean =>
    (status.facts.level ?? 1) < AGREED_CLOCK_LEVEL || Math.abs(byMs) < CLOCKS_AGREE_MS;
  const known = peers.flatMap(({ node, heard, clockAheadMs: aheadMs }) =>
    heard && aheadMs !== undefined ? [{ node, aheadMs }] : [],
  );
  const clocks = [{ node: self, aheadMs: 0 }, ...known].sort((a, b) => a.aheadMs - b.aheadMs);
  const [first, second] = clocks;
  if (first === undefined || second === undefined) return [];
  if (clocks.length === 2) {
    const byMs = second.aheadMs - first.aheadMs;
    if (byMs < CLOCK_WARNING_MS) return [];
    const followed = followsLeader(byMs)
      ? `the clock of the leader, ${raft.leader ?? 'once there is one'}`
      : 'one of the two, possibly the wrong one';
    const text =
      `the clock of ${second.node} is ${clockDifferenceText(byMs)} ahead of that of ${first.node}: ` +
      `tasks and rules with dates follow ${followed}`;
    return [problem('warning', 'clocks-differ', undefined, text, `on both: ${SYNCHRONIZE_CLOCK}`)];
  }
  const usualMs = clocks[Math.floor((clocks.length - 1) / 2)]?.aheadMs ?? 0;
  return clocks.flatMap(({ node, aheadMs }) => {
    const byMs = aheadMs - usualMs;
    if (Math.abs(byMs) < CLOCK_WARNING_MS) return [];
    const side = byMs > 0 ? 'ahead of' : 'behind';
    const effect =
      node === raft.leader && followsLeader(byMs)
        ? `tasks and rules with dates follow that clock, because ${node} is the leader`
        : 'times in its logs are misleading';
    const text = `the clock of ${node} is ${clockDifferenceText(byMs)} ${side} those of the other nodes: ${effect}`;
    return [problem('warning', 'clocks-differ', node, text, `on ${node}: ${SYNCHRONIZE_CLOCK}`)];
  });
}
