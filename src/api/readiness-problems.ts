import { type NodeId, primitiveOf, type ResourceId } from '../model/ids.ts';
import { allowsNode, dataTies } from '../model/local-data/data-ties.ts';
import { easiestNode } from '../model/next-step.ts';
import { fileLacks } from '../model/readiness/file-readiness.ts';
import { lackNotices, lacksAbout, lacksOf, type NodeLack } from '../model/readiness/lacks.ts';
import type { Reason } from '../model/reason.ts';
import { chainTo } from '../model/resources/resource-settings.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';
import { viewOf } from './view/cluster-view.ts';

/** Nodes on which resources could not start if they had to. */
export function readinessProblems(lacks: readonly NodeLack[]): readonly StatusProblem[] {
  return lackNotices(lacks).map(({ resource, text, next }) =>
    problem('warning', 'node-not-ready', resource, text, next),
  );
}

/** The repair of the nodes that are barred for what they lack. A cleanup does not help before it, and is not needed after it. */
export function repairOf(causes: readonly Reason[], status: StatusReport): string | undefined {
  const [cause] = causes;
  const first =
    cause?.rule === 'no-node' ? easiestNode(cause.refusals, cause.resource)?.causes[0] : cause;
  if (
    first?.rule !== 'unusable' &&
    first?.rule !== 'too-many-failures' &&
    first?.rule !== 'backs-off'
  )
    return undefined;
  const lacks = lacksAbout(lacksThatMatter(status), (id) => id === first.resource);
  const own = lacks.find(({ node }) => node === first.node);
  return lackNotices(lacks.filter(({ text }) => text === own?.text))[0]?.next;
}

/** All that nodes lack. Those of `files` have problems of their own. */
export function lacksThatMatter(status: StatusReport): readonly NodeLack[] {
  return [...hostLacks(status), ...fileLacks(status, status.facts.members)];
}

/** The lacks, without resources that are stopped on purpose, have started on that node after all, or have their data elsewhere. */
export function hostLacks(status: StatusReport): readonly NodeLack[] {
  const { facts, assignments } = status;
  const lacks = lacksOf(facts.members);
  if (lacks.length === 0) return [];
  const wanted = new Set(
    assignments
      .filter(({ reason }) => reason.rule !== 'intended-stop')
      .map(({ resource }) => resource),
  );
  const running = new Set(
    viewOf(status)
      .instances.filter(({ last }) => last !== 'stopped')
      .map(({ instance, node }) => `${primitiveOf(instance)} ${node}`),
  );
  const ties = dataTies(status, facts).filter(({ user }) => !user.isUnique);
  const hasData = (id: ResourceId, node: NodeId): boolean => {
    const unit = ties.length === 0 ? undefined : chainTo(status.resources, id).at(-1)?.id;
    return ties.every((tie) => tie.user.unit !== unit || allowsNode(tie, node));
  };
  return lacksAbout(
    lacks,
    (id, node) => wanted.has(id) && !running.has(`${id} ${node}`) && hasData(id, node),
  );
}
