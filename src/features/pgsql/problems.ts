import type { FeatureStatus } from '../../api/feature-status.ts';
import { lacksPrimary } from '../../api/primary-problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { isOutdated } from '../../api/view/seen-status.ts';
import type { NodeId } from '../../model/ids.ts';
import { listText } from '../../model/reason-text.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';
import { SYNCHRONOUS } from './model/data-status.ts';
import { type GuardedDatabase, guardedDatabases, nodesWith } from './model/promotion-guard.ts';

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly pgsql: PgsqlProblemCode;
  }
}

type PgsqlProblemCode = 'replica-behind' | 'commits-missing';

export const featureStatus: FeatureStatus<PgsqlProblemCode> = {
  problems(status) {
    if (status.facts.disarmed !== undefined || isOutdated(status)) return [];
    return guardedDatabases(status, status.facts).flatMap((database) => {
      const [primary] = nodesWith('promoted', status.facts, database.resource);
      return (primary ? noFailover(database, primary) : noPromotion(database, status)) ?? [];
    });
  },
  meanings: {
    'replica-behind':
      'No replica of PostgreSQL is known to have all confirmed commits, so none would replace the primary.',
    'commits-missing':
      'PostgreSQL has no primary, because each running replica may lack confirmed commits.',
  },
};

function noFailover(
  { resource, caughtUp, barred, statuses }: GuardedDatabase,
  primary: NodeId,
): StatusProblem | undefined {
  if (caughtUp !== undefined || barred.length === 0) return undefined;
  const replica = barred.find((node) => statuses.get(node) === SYNCHRONOUS);
  const why =
    replica === undefined
      ? 'it has no synchronous replica'
      : `its synchronous replica on ${replica} has not caught up yet`;
  const text = `${resource} cannot fail over: ${why}. Keep the primary on ${primary} running`;
  return problem('warning', 'replica-behind', resource, text);
}

/** Undefined: the database has a primary, or lacks one for another reason. */
export function noPromotion(
  { resource, complete, barred }: GuardedDatabase,
  status: StatusReport,
): StatusProblem | undefined {
  const running = nodesWith('started', status.facts, resource);
  const isComing = status.assignments.some(
    (it) => it.resource === resource && it.node !== undefined && !barred.includes(it.node),
  );
  const isDown = chainTo(status.resources, resource).some((it) => lacksPrimary(status, it));
  if (!isDown || isComing || running.length === 0) return undefined;
  const where = complete.length === 0 ? '' : ` that are on ${listText(complete)}`;
  const text = `${resource} is not promoted, because ${listText(running)} may lack confirmed commits${where}`;
  return problem('critical', 'commits-missing', resource, text, wayOut(resource, complete, status));
}

function wayOut(resource: string, complete: readonly NodeId[], status: StatusReport): string {
  const force = `holdfast resource force-promote ${resource}`;
  const member = status.facts.members.find(
    ({ node, presence }) => presence === 'joined' && complete.includes(node),
  );
  if (member !== undefined && status.nodes[member.node]?.standby === true)
    return `holdfast node online ${member.node}`;
  if (complete.length === 0) return `if you accept their loss: ${force}`;
  const first = member ? `let ${resource} run on ${member.node}` : `start ${complete.join(' or ')}`;
  return `${first}; or, to accept their loss: ${force}`;
}
