import type { CloneConfig } from '../model/config.ts';
import { listText } from '../model/reason-text.ts';
import { primitivesOf } from '../model/resources/resources.ts';
import { spanText } from '../model/text/duration.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';
import { viewOf } from './view/cluster-view.ts';

/** Clones with `replace-after` that have more or fewer copies than they should have. */
export function copyProblems(status: StatusReport): readonly StatusProblem[] {
  return status.resources.flatMap((clone): readonly StatusProblem[] => {
    if (clone.kind !== 'clone' || clone.replaceAfterMs === undefined) return [];
    const { id, max = 0 } = clone;
    const next = `holdfast why ${id}`;
    const running = countRunning(clone, status);
    if (running > max) {
      const text = `${id} has ${running} copies instead of ${max} until the new one is fit`;
      return [problem('note', 'copies-differ', id, text, next)];
    }
    const awaited = status.assignments
      .map(({ reason }) => reason)
      .find((reason) => reason.rule === 'copy-awaited' && reason.resource === id);
    if (awaited?.rule !== 'copy-awaited') return [];
    const { nodes, untilMs } = awaited;
    if (untilMs === undefined) {
      const text = `no copy of ${id} runs. Its data is on ${listText(nodes)}: the cluster starts no copy on another node, because it would have no data`;
      return [problem('critical', 'resource-not-running', id, text, next)];
    }
    const left = spanText(Math.max(0, untilMs - status.wallMs));
    const text = `${id} has ${running} of ${max} copies: another node gets a new one if ${listText(nodes)} does not return within ${left}`;
    return [problem('warning', 'copies-differ', id, text, next)];
  });
}

function countRunning(clone: CloneConfig, status: StatusReport): number {
  const [first] = primitivesOf(clone);
  const joined = new Set(
    status.facts.members.filter(({ presence }) => presence === 'joined').map(({ node }) => node),
  );
  return viewOf(status)
    .of(first?.id ?? '')
    .filter(({ node, last }) => last !== 'stopped' && joined.has(node)).length;
}
