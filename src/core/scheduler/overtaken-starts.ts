import type { InstanceId } from '../../model/ids.ts';
import type { Reason } from '../../model/reason.ts';
import type { InstanceStatus } from '../../model/status.ts';
import { isActive } from './facts.ts';
import { firstsOf, type Link, readLinks } from './links.ts';
import type { Situation } from './situation.ts';

/**
 * The instances that must restart because something that they need was restarted while they were starting, each with that
 * dependency. The policy misses these: it sees a starting instance as stopped, and afterwards it sees both running.
 */
export function overtakenStarts(
  situation: Situation,
  statuses: readonly InstanceStatus[],
): ReadonlyMap<InstanceId, Reason> {
  const found = new Map<InstanceId, Reason>();
  const marked = statuses.filter((it) => it.startedAfterOrder !== undefined);
  if (marked.length === 0) return found;
  const { ofThen } = readLinks(situation);
  for (const { instance: id, node, assignment = Infinity, startedAfterOrder = 0 } of marked) {
    const instance = situation.instances.find((it) => it.id === id);
    const at = situation.nodeIndex.get(node);
    if (instance === undefined || at === undefined) continue;
    const link = ofThen.get(instance.part)?.find((it) => {
      const starts = firstsOf(it, instance, at)
        .flatMap(({ locals }) => locals.filter(isActive))
        .map((local) => local.assignment ?? 0);
      // One copy of a clone that has kept running is enough.
      const areNewer = starts.every((start) => assignment < start && start <= startedAfterOrder);
      return starts.length > 0 && areNewer && forcesRestart(situation, it);
    });
    if (link !== undefined) found.set(id, link.reason);
  }
  return found;
}

function forcesRestart({ rules }: Situation, { symmetrical, reason }: Link): boolean {
  const rule = reason.rule === 'order' ? rules.find(({ id }) => id === reason.id) : undefined;
  return symmetrical && (rule?.kind !== 'order' || (rule.thenAction ?? 'start') === 'start');
}
