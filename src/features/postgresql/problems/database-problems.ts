import type { StatusReport } from '../../../api/requests.ts';
import { problem, type StatusProblem } from '../../../api/status-problem.ts';
import { viewOf } from '../../../api/view/cluster-view.ts';
import type { InstanceView } from '../../../api/view/instance-view.ts';
import { isOutdated } from '../../../api/view/seen-status.ts';
import { instanceId, isExclusive, primitiveOf } from '../../../model/ids.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';
import { listText } from '../../../model/reason-text.ts';
import { partId } from '../model/database.ts';
import type { CopyRow, DatabaseReport } from '../model/database-report.ts';
import { riskTexts } from '../model/risks.ts';
import { impasseProblem, isTended } from './impasse-problems.ts';

/** The databases of which this node knows the present state. */
export function currentDatabases(status: StatusReport): readonly DatabaseReport[] {
  const { databases = [], facts } = status;
  return databases.length === 0 || facts.disarmed !== undefined || isOutdated(status)
    ? []
    : databases;
}

export function databaseProblems(
  database: DatabaseReport,
  status: StatusReport,
): readonly StatusProblem[] {
  return [
    impasseProblem(database, status) ?? primaryProblem(database, status) ?? [],
    ...database.copies.map((copy) => (copy.isStarted ? (copyProblem(database, copy) ?? []) : [])),
    ...wipedCopies(database, status).map(({ node }) => {
      const { name } = database;
      const text = `${name} on ${node} was stopped by hand, and has no data to start with`;
      return problem('warning', 'copy-blocked', name, text, reinitOf(name, node));
    }),
    ...database.copies.flatMap((copy) => riskProblems(database, copy)),
    ...differenceProblems(database, status.facts.level ?? 1),
    restartProblem(database) ?? [],
  ].flat();
}

function primaryProblem(database: DatabaseReport, status: StatusReport): StatusProblem | undefined {
  const { name, copies, withoutReplica } = database;
  const primary = copies.find(({ role, isStarted }) => role === 'primary' && isStarted);
  if (primary === undefined) return undefined;
  if (primary.state !== 'primary') {
    const is =
      primary.state === 'stopped' || primary.state === 'starting' ? primary.state : 'not a primary';
    const text = `${name} accepts no writes: it is promoted on ${primary.node}, but the server there is ${is}`;
    return problem('critical', 'primary-down', name, text, logsOf(database));
  }
  if (primary.missesAddress) {
    const text = `clients cannot reach ${name}: listen_addresses on ${primary.node} does not include its address. Remove that setting, and restart the server`;
    return problem('critical', 'primary-down', name, text);
  }
  const hasReplica = copies.some((it) => it.isSynchronous && it.state === 'streaming');
  if (primary.commitsHang && (hasReplica || withoutReplica === 'continue')) {
    const text = `commits of ${name} hang on ${primary.node}, because no replica confirms them`;
    return problem('critical', 'commits-hang', name, text, logsOf(database));
  }
  if (hasReplica) return undefined;
  const resting = copies.find(({ node }) => node !== primary.node && status.nodes[node]?.standby);
  const online = resting && `holdfast node online ${resting.node}`;
  if (withoutReplica === 'continue') {
    const text = `${name} has no replica: new commits are only on ${primary.node}, and it cannot fail over`;
    return problem('warning', 'no-replica', name, text, online);
  }
  const text = `commits of ${name} are blocked until it has a replica (without-replica: wait)`;
  const alone = `if one copy is enough for now: holdfast resource set ${name} with.without-replica=continue`;
  return problem('critical', 'no-replica', name, text, online ?? alone);
}

/** What keeps a copy from its next step. */
export function copyProblem(
  database: DatabaseReport,
  { node, state, trouble, isOutdated, lacksRoom }: CopyRow,
): StatusProblem | undefined {
  const { name } = database;
  if (state === 'blocked') {
    const text = `${name} on ${node} cannot become a replica: ${trouble}. If you copy it again from the primary, its present data is kept in a directory beside the new data`;
    return problem('warning', 'copy-blocked', name, text, reinitOf(name, node));
  }
  if (trouble === undefined) return undefined;
  if (lacksRoom) {
    const text = `${name} on ${node} needs a full copy, and keeps its present data until that is complete: ${trouble}`;
    const next = `free some room there; or, to delete that data first: ${reinitOf(name, node)} --discard`;
    return problem('warning', 'copy-blocked', name, text, next);
  }
  const isPending = isOutdated && (state === 'streaming' || state === 'primary');
  const text = `${name} on ${node}${isPending ? ' has not applied its settings' : ''}: ${trouble}`;
  // A mistyped name stays in the configuration when it is set again correctly, and holds up all later changes.
  const unknown = /rejects the settings: unrecognized configuration parameter "(\w+)"/.exec(
    trouble,
  );
  const next = unknown ? `holdfast resource set ${name} settings.${unknown[1]}=` : logsOf(database);
  return problem('warning', 'copy-trouble', name, text, next);
}

function riskProblems({ name }: DatabaseReport, copy: CopyRow): readonly StatusProblem[] {
  const { node, role, risks = [], missingSlots } = copy;
  const problems = risks.flatMap((risk) => {
    const severity = risk.kind === 'locale' && role === 'primary' ? 'critical' : 'warning';
    const next =
      risk.kind === 'closed'
        ? `holdfast resource set ${name} with.clients=${risk.names.join()}`
        : undefined;
    return riskTexts(risk, name, node).map((text) =>
      problem(severity, 'database-risk', name, text, next),
    );
  });
  if (missingSlots === undefined || copy.state !== 'streaming') return problems;
  const text = `${name} on ${node} does not have the logical slot ${listText(missingSlots)} yet, so its promotion would lose it. PostgreSQL synchronizes a slot while its consumer is running`;
  return [...problems, problem('warning', 'slot-unsynchronized', name, text)];
}

/** While new settings go from copy to copy, the copies differ on purpose. */
function differenceProblems(
  { name, primary, copies }: DatabaseReport,
  level: number,
): readonly StatusProblem[] {
  if (copies.some((it) => it.isOutdated)) return [];
  // Equal values would not help for a setting that is a trouble in itself.
  const isNamed = (setting: string): boolean =>
    copies.some((it) => it.trouble?.startsWith(`${setting} is `));
  return copies
    .map((copy) => ({ ...copy, differences: copy.differences.filter((it) => !isNamed(it)) }))
    .filter(({ differences }) => differences.length > 0)
    .map(({ node, differences }) => {
      const isCopied = level >= SAFE_DEFAULTS_LEVEL && differences.join() === 'pg_hba.conf';
      const remedy = isCopied
        ? 'It gets that file as soon as the primary has read it without an error'
        : 'Make them equal on both nodes';
      const text = `${name} on ${node} differs from the primary on ${primary} in ${listText(differences)}, so clients may fail after a failover. ${remedy}`;
      return problem('warning', 'replica-differs', name, text);
    });
}

function restartProblem({ name, copies }: DatabaseReport): StatusProblem | undefined {
  const due = copies.filter((it) => it.pendingRestart.length > 0 && !it.isOutdated);
  if (due.length === 0) return undefined;
  const settings = [...new Set(due.flatMap(({ pendingRestart }) => pendingRestart))];
  const text = `${name} needs a restart on ${listText(due.map(({ node }) => node))} to apply ${listText(settings)}`;
  return problem('warning', 'restart-pending', name, text, `holdfast resource restart ${name}`);
}

/** The replicas that systemctl cannot start again. */
function wipedCopies(database: DatabaseReport, status: StatusReport): readonly InstanceView[] {
  if (database.primary === undefined || !isTended(database.name, status)) return [];
  const { replicaSets } = status.facts;
  const set = replicaSets?.find((it) => it.resource === partId(database, 'server'));
  return viewOf(status).instances.filter(({ instance, node, degraded }) => {
    const { data, state } = set?.copies[node] ?? {};
    return (
      degraded?.isStoppedByHand &&
      primitiveOf(instance) === set?.resource &&
      data === 'none' &&
      state === 'stopped'
    );
  });
}

function reinitOf(name: string, node: string): string {
  return `holdfast resource reinit ${name} ${node}`;
}

function logsOf({ name }: DatabaseReport): string {
  return `holdfast logs --resource=${name}`;
}

/** Whether a general problem only repeats one of a database, or proposes a command that its parts refuse. */
export function isReplaced({ code, about = '' }: StatusProblem, status: StatusReport): boolean {
  return (status.databases ?? []).some((database) => {
    const isPart = database.parts.includes(primitiveOf(instanceId(about)));
    if (code === 'resource-stopped' || code === 'resource-unmanaged') return isPart;
    if ((!isPart && about !== database.name) || currentDatabases(status).length === 0) return false;
    if (
      code === 'not-promoted' ||
      (code === 'resource-not-running' && isExclusive(instanceId(about)))
    )
      return impasseProblem(database, status) !== undefined;
    if (code === 'stopped-by-hand')
      return wipedCopies(database, status).some((it) => it.instance === about);
    if (code !== 'resource-unfit') return false;
    const node = viewOf(status).instances.find((it) => it.instance === about && it.unfit)?.node;
    return database.copies.some(
      (it) => it.node === node && it.isStarted && copyProblem(database, it),
    );
  });
}
