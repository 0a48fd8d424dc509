import type { Operation, OperationResult } from '../../model/operation.ts';
import { ocf } from './result.ts';

/** What a start needs of the node. */
export interface StartTools {
  /** Runs the agent once. */
  readonly perform: (operation: Operation) => Promise<OperationResult>;
  /** Whether an operation of the instance has left a process or a systemd unit behind. */
  readonly hasLeftovers: () => boolean;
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
  const answer = await tools.perform(start);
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
