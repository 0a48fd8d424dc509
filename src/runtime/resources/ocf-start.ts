import {
  awaitsPrimaryText,
  needsReinitText,
  pgsqlCopy,
} from '../../features/postgresql/model/pgsql-agent.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import { journal } from '../journal.ts';
import { UserPaths, unlessHanging } from '../user-paths/user-paths.ts';
import { ocf, result } from './result.ts';

/** What a start needs of the node. */
export interface StartTools {
  /** Runs the agent once. */
  readonly perform: (operation: Operation) => Promise<OperationResult>;
  /** Whether an operation of the instance has left a process or a systemd unit behind. */
  readonly hasLeftovers: () => boolean;
  readonly signal: AbortSignal;
}

/** Exit codes with which agents refuse a host or their parameters. */
const refusals: readonly number[] = [
  ocf.badArguments,
  ocf.noPermission,
  ocf.notInstalled,
  ocf.notConfigured,
];

/** The start of a resource with an OCF agent. The status `not-installed` says that nothing began, so no stop follows. */
export async function startByAgent(start: Operation, tools: StartTools): Promise<OperationResult> {
  const endsAt = performance.now() + start.timeoutMs;
  const inTime = (operation: Operation): Promise<OperationResult> => {
    const timeoutMs = Math.max(1, Math.round(endsAt - performance.now()));
    return tools.perform({ ...operation, timeoutMs });
  };
  const unlocked = await unlockFormerPrimary(start, tools.signal);
  if (typeof unlocked === 'object') return unlocked;
  const answer = await (unlocked ? inTime(start) : tools.perform(start));
  if (answer.status !== 'done' || !refusals.includes(answer.exitCode)) return answer;
  const isUnbegun = (await isRefusedInAdvance(start, answer, inTime)) && !tools.hasLeftovers();
  return isUnbegun ? { ...answer, status: 'not-installed' } : answer;
}

/**
 * The exit code alone does not say that an agent has done nothing: it may miss a program after half of its work. But
 * agents validate before they begin. So the validation must fail with the same words, and a probe must find nothing.
 */
async function isRefusedInAdvance(
  start: Operation,
  { exitCode, reason }: OperationResult,
  perform: StartTools['perform'],
): Promise<boolean> {
  const valid = await perform({ ...start, action: 'validate-all' });
  if (valid.status !== 'done' || valid.exitCode !== exitCode || valid.reason !== reason)
    return false;
  const meta = { ...start.meta, interval: '0' };
  const probe = await perform({ ...start, action: 'monitor', meta });
  const absent: readonly number[] = [ocf.notRunning, ocf.notInstalled];
  return probe.status === 'done' && absent.includes(probe.exitCode);
}

/**
 * Removes the lock of a former primary of PostgreSQL if the present one has all its data.
 * @returns whether there was a lock, or the result of a start that must not begin
 */
async function unlockFormerPrimary(
  { instance, agent, parameters, timeoutMs }: Operation,
  signal: AbortSignal,
): Promise<boolean | OperationResult> {
  const copy = pgsqlCopy(agent, parameters);
  if (copy === undefined) return false;
  const { lockFile } = copy;
  const paths = new UserPaths(timeoutMs, signal);
  if ((await paths.stat(lockFile).catch(unlessHanging)) === undefined) return false;
  const begun = performance.now();
  const { compareWithPrimary } = await import('../../features/postgresql/host/former-primary.ts');
  const found = await compareWithPrimary(copy, signal);
  if (found.kind !== 'contained') {
    const text = (found.kind === 'differs' ? needsReinitText : awaitsPrimaryText)(found.why);
    return result('not-installed', ocf.error, text, performance.now() - begun);
  }
  await paths.run(lockFile, ['rm', '-f', '--', lockFile]);
  const proof = `the primary at ${copy.primaryHost} has all its WAL, up to the shutdown at ${found.position}`;
  journal('notice', `${instance}: removed PGSQL.lock, because ${proof}`);
  return true;
}
