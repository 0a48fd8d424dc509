import { reasonText } from '../model/reason-text.ts';
import { disruptionReason, presentDisruption } from '../model/standing/disruption.ts';
import { lastNodeText, sparedText } from '../model/standing/harm.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** Why voluntary stops would be refused now. These are notes, because each fault has a problem of its own. */
export function guardProblems({
  lastNodes = [],
  spared = [],
  facts,
  wallMs,
  settled,
}: StatusReport): readonly StatusProblem[] {
  const holder = presentDisruption(facts, wallMs);
  const found = (settled ? lastNodes : []).map((last) => {
    const next = `holdfast why ${last.resource} --all-nodes`;
    return problem('note', 'last-node', last.resource, lastNodeText(last), next);
  });
  found.push(...spared.map((it) => problem('note', 'not-evicted', it.node, sparedText(it))));
  if (holder === undefined) return found;
  const text = `${reasonText(disruptionReason(holder))}, so other commands that stop resources wait for at most a minute`;
  return [...found, problem('note', 'guard-held', undefined, text, undefined)];
}
