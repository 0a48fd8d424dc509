import { type Unstoppable, unstoppable } from '../model/unstoppable.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** Resources that two nodes may run after a network partition. */
export function unstoppableProblems(status: StatusReport): readonly StatusProblem[] {
  const known = status.facts.members.filter(({ presence }) => presence !== 'left');
  const found = known.length > 1 ? unstoppableOf(status) : [];
  const [first] = found;
  if (first === undefined) return [];
  const names = found.map(({ resource }) => resource).join(', ');
  const whys = new Set(found.map(({ why }) => why));
  const why = whys.size === 1 ? first.why : [...whys].join('; ');
  const text = `split brain is possible: after a network partition two nodes may run ${names}, because ${why}, and the end of the lease does not stop it`;
  return [problem('note', 'unstoppable', first.resource, text, 'holdfast help protection')];
}

function unstoppableOf(status: StatusReport): readonly Unstoppable[] {
  const { fencing, nodes } = status;
  const unfenceable = fencing?.unfenceable.filter((node) => nodes[node]?.role !== 'witness');
  return unstoppable(status, unfenceable?.length === 0);
}
