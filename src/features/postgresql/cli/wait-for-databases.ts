import type { StatusReport } from '../../../api/requests.ts';
import type { SettledChange } from '../../../cli/feature-commands.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { type Unfinished, waitForCopies } from '../../copies/cli/wait-for-copies.ts';
import type { CopyRow, DatabaseReport } from '../model/database-report.ts';
import { copyProgress, copyState, isServing } from '../problems/copy-views.ts';
import { copyProblem } from '../problems/database-problems.ts';
import { impasseProblem, isTended } from '../problems/impasse-problems.ts';

/** Every change waits for a primary that it has taken away. Only a change of the database itself waits for the replicas. */
export async function waitForDatabases(
  client: Pick<ControlClient, 'status'>,
  { before, status, isFile, waitMs }: SettledChange,
): Promise<boolean> {
  const awaitedIn = (now: StatusReport): readonly Unfinished[] =>
    (now.databases ?? []).flatMap((database) => {
      const { name, settingsId, primary, copies } = database;
      const old = before.databases?.find((it) => it.name === name);
      const wasStopped = old?.copies.every((it) => !it.isStarted);
      const isNamed = isFile || wasStopped || old?.settingsId !== settingsId;
      if (!isTended(name, now) || (!isNamed && old?.primary === undefined)) return [];
      if (primary === undefined) return awaitedPrimary(database, now);
      return copies
        .filter(({ node, isStarted }) => isStarted && !now.nodes[node]?.maintenance)
        .filter(
          (it) => isNamed || (it.node === primary && primary !== old?.primary && !isServing(it)),
        )
        .flatMap((copy) => awaitedCopy(database, copy));
    });
  if (awaitedIn(status).length === 0) return false;
  const head = status.configVersion === before.configVersion ? '' : 'the change was made, but ';
  await waitForCopies(client, waitMs, awaitedIn, { head, progress: copyProgress });
  return true;
}

/** Other reasons than the data are left to the general result of the change. */
function awaitedPrimary(database: DatabaseReport, status: StatusReport): readonly Unfinished[] {
  const problem = impasseProblem(database, status);
  if (problem !== undefined)
    return [
      { text: problem.text, obstacle: problem.severity === 'critical' ? problem : undefined },
    ];
  const isComing = status.assignments.some(
    ({ resource, role }) => role === 'promoted' && database.parts.includes(resource),
  );
  return isComing ? [{ text: `${database.name} has no primary yet` }] : [];
}

export function awaitedCopy(database: DatabaseReport, copy: CopyRow): readonly Unfinished[] {
  const lack = lackOf(copy);
  const text = `${database.name} on ${copy.node}: ${lack}`;
  return lack === undefined ? [] : [{ text, obstacle: copyProblem(database, copy) }];
}

function lackOf(copy: CopyRow): string | undefined {
  if (!isServing(copy)) return copyState(copy);
  if (copy.role === 'replica' && !copy.isSynchronous) return 'catching up';
  return copy.isOutdated ? 'applying its settings' : undefined;
}
