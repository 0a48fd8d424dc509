import { unstoppable } from '../model/lease/unstoppable.ts';
import { SAFE_DEFAULTS_LEVEL } from '../model/levels.ts';
import type { Remedy } from '../model/quorum/survival.ts';
import { listText } from '../model/reason-text.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** Resources that a node which is cut off cannot stop, and that no fence device covers. */
export function unstoppableProblems(status: StatusReport): readonly StatusProblem[] {
  const { fencing, nodes, facts } = status;
  const unfenceable = fencing?.unfenceable.filter((node) => nodes[node]?.role !== 'witness');
  const known = facts.members.filter(({ presence }) => presence !== 'left');
  const found = known.length > 1 ? unstoppable(status, unfenceable?.length === 0, facts) : [];
  const [first] = found;
  if (first === undefined) return [];
  const names = listText(found.map(({ resource }) => resource));
  const why = `${[...new Set(found.map((it) => it.why))].join('; ')}, and a node that is cut off does not stop it`;
  if ((facts.level ?? 1) < SAFE_DEFAULTS_LEVEL) {
    const text = `split brain is possible: after a network partition two nodes may run ${names}, because ${why}`;
    return [problem('note', 'unstoppable', first.resource, text, 'holdfast help protection')];
  }
  const setting = (text: string): string => `holdfast resource set ${first.resource} ${text}`;
  const remedies: readonly Remedy[] = [
    { text: 'add a fence device for each node', command: 'holdfast fence create --help' },
    { text: 'to confirm each failover by hand', command: setting('needs=fencing') },
    { text: 'if it may run twice', command: setting('accept-split-brain=true') },
  ];
  const text = `there is no automatic failover for ${names}, because ${why}`;
  return [
    { ...problem('warning', 'unstoppable', first.resource, text, remedies[0]?.command), remedies },
  ];
}
