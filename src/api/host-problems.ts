import { type LastReset, RESET_SHOWN_MS } from '../model/fencing/self-reset.ts';
import type { NodeId } from '../model/ids.ts';
import { weaknessesIn } from '../model/nodes/weaknesses.ts';
import { namesText } from '../model/readiness/lacks.ts';
import { spanText } from '../model/text/duration.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** Hosts that have reset themselves recently. */
export function resetProblems(status: StatusReport): readonly StatusProblem[] {
  const { facts, self, ownReset, wallMs } = status;
  const isRecent = (reset: LastReset | undefined): reset is LastReset =>
    reset !== undefined && Math.abs(wallMs - reset.atMs) < RESET_SHOWN_MS;
  const textOf = (node: NodeId, { atMs, reason }: LastReset): string =>
    `${node} reset itself and booted ${spanText(Math.max(0, wallMs - atMs))} ago: ${reason}`;
  const logged = facts.members.flatMap(({ node, reset }) => {
    if (!isRecent(reset)) return [];
    const text = `${textOf(node, reset)}. This warning ends after a day, or with a cleanup`;
    return [
      problem('warning', 'node-reset', node, text, `holdfast resource cleanup --node ${node}`),
    ];
  });
  // No command could end a warning about a reset that the log does not have.
  return isRecent(ownReset)
    ? [...logged, problem('note', 'node-reset', self, textOf(self, ownReset))]
    : logged;
}

/** One note for all nodes with the same weakness. It is no warning, because the owner of a container may have no remedy. */
export function weaknessProblems({ facts }: StatusReport): readonly StatusProblem[] {
  const all = facts.members.flatMap(({ node, presence, attributes }) =>
    presence === 'joined' ? weaknessesIn(attributes).map((item) => ({ ...item, node })) : [],
  );
  return [...Map.groupBy(all, ({ text }) => text).values()].flatMap((group) => {
    const nodes = namesText(group.map(({ node }) => node));
    return group
      .slice(0, 1)
      .map(({ node, text, fix }) =>
        problem('note', 'host-weaker', node, `on ${nodes}, ${text}`, `on ${nodes}: ${fix}`),
      );
  });
}
