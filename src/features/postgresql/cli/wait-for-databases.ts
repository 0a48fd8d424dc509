import type { StatusReport } from '../../../api/requests.ts';
import type { StatusProblem } from '../../../api/status-problem.ts';
import type { SettledChange } from '../../../cli/feature-commands.ts';
import { UserError } from '../../../cli/user-error.ts';
import { UpdateWatch } from '../../../cli/waiting/update-watch.ts';
import { poll } from '../../../cli/waiting/wait-until-settled.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { CopyRow, DatabaseReport } from '../model/database-report.ts';
import { copyProgress, copyState, isServing } from '../problems/copy-views.ts';
import { copyProblem } from '../problems/database-problems.ts';
import { impasseProblem, isTended } from '../problems/impasse-problems.ts';

/** A node tries a failed step again each second, and its report may be from before the change. */
const LASTING_MS = 5000;

/** Something that a command waits for. */
export interface Unfinished {
  readonly text: string;
  /** It ends the wait if it lasts. */
  readonly obstacle?: StatusProblem | undefined;
}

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
  await waitForCopies(client, waitMs, awaitedIn, head);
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

/** Waits until nothing is awaited. The time begins again with each step that is new, because a large copy needs any time. */
export async function waitForCopies(
  client: Pick<ControlClient, 'status'>,
  waitMs: number,
  awaitedIn: (status: StatusReport) => readonly Unfinished[],
  head: string = '',
): Promise<void> {
  const [watch, seen] = [new UpdateWatch(), new Set<string>()];
  let texts: readonly string[] = [];
  let stuckSinceMs: number | undefined;
  const look = (now: StatusReport | undefined): 'done' | 'progress' | undefined => {
    if (now === undefined) return undefined;
    watch.see(now, copyProgress(now));
    const awaited = awaitedIn(now);
    const [obstacle] = awaited.flatMap((it) => it.obstacle ?? []);
    stuckSinceMs = obstacle && (stuckSinceMs ?? now.wallMs);
    if (obstacle && now.wallMs - (stuckSinceMs ?? 0) >= LASTING_MS)
      throw new UserError('unsatisfied', head + obstacle.text, obstacle.next);
    texts = awaited.map((it) => it.obstacle?.text ?? it.text);
    if (awaited.length === 0) return 'done';
    const known = seen.size;
    for (const { text } of awaited) seen.add(text);
    return seen.size > known ? 'progress' : undefined;
  };
  const late = (): UserError =>
    new UserError(
      'timeout',
      [`no progress within ${waitMs / 1000} s; pending:`, ...texts].join('\n'),
      'holdfast status',
    );
  try {
    for (;;) if ((await poll(client, waitMs, look, late)) === 'done') return;
  } finally {
    watch.end();
  }
}
