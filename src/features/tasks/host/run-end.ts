import { counted } from '../../../model/reason-text.ts';
import type { TaskRunEnd } from '../model.ts';

const REASON_MAX = 200;

/** How a run has ended. `cause`: why it was ended from outside. `killed`: processes that its command has left running. */
export function endOf(
  exitCode: number | undefined,
  cause: TaskRunEnd['outcome'] | undefined,
  output: string,
  durationMs: number,
  killed: number,
): TaskRunEnd {
  const last = output.trimEnd().split('\n').at(-1) ?? '';
  const line = last.replace(/\p{C}/gu, ' ').trim().slice(0, REASON_MAX);
  if (cause !== undefined) {
    const words = cause === 'timed-out' ? 'it took longer than its timeout' : 'it was ended';
    return { outcome: cause, reason: line === '' ? words : `${words}: ${line}`, durationMs };
  }
  if (exitCode === undefined) {
    return { outcome: 'interrupted', reason: 'its processes were killed', durationMs };
  }
  const outcome = exitCode === 0 ? 'done' : 'failed';
  const said = exitCode === 0 || line !== '' ? line : `exit code ${exitCode}`;
  const left = `${counted(killed, 'background process was', 'background processes were')} killed`;
  const reason = killed === 0 ? said : said === '' ? left : `${left}; ${said}`;
  return { outcome, exitCode, reason, durationMs };
}
