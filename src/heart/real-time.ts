import { setPriority } from 'node:os';
import { isRealTime } from '../runtime/gate/proc.ts';
import { journal } from '../runtime/journal.ts';
import { runProgram } from '../runtime/run-program.ts';

/** Without it the heart would miss its deadlines: a busy host may take its time. */
const timeoutMs = 60_000;

/**
 * Puts this process under the real-time scheduler, so that heartbeats go on while everything else wants the processors.
 * Its children inherit that: Node waits in `spawn` until the child executes its program, and a child with ordinary
 * priority would get to that up to a second later on a busy host. What is not urgent leaves it by `inOrdinaryTime`.
 * Where real time is not allowed, a high priority must do.
 */
export async function becomeRealTime(): Promise<void> {
  const argv = ['chrt', '--all-tasks', '--rr', '--pid', '1', String(process.pid)];
  const isUrgent = isRealTime(process.pid) === true; // A restart: only its other threads are left, and the lease does not wait.
  const done = runProgram(argv, { timeoutMs }).then(({ exitCode }) => {
    if (exitCode === 0) return;
    try {
      setPriority(-20);
      journal('notice', 'heart: real-time priority is not permitted; running at nice -20');
    } catch {
      journal(
        'warning',
        'heart: a higher priority is not permitted; with a high CPU load this node may seem lost',
      );
    }
  });
  if (!isUrgent) await done;
}

/** For a shell: it and the program that replaces it run in real time, where that is allowed and `chrt` is found. */
export const enterRealTime = 'chrt --rr --pid 1 $$ 2>/dev/null';

/** A command that runs in real time, whatever starts it. */
export function inRealTime(command: readonly string[]): readonly string[] {
  return ['/bin/sh', '-c', `${enterRealTime}; exec "$@"`, 'sh', ...command];
}

/** A command that does not take over the real-time priority of this process. */
export function inOrdinaryTime(command: readonly string[]): readonly string[] {
  return ['/bin/sh', '-c', 'chrt --other --pid 0 $$ 2>/dev/null; exec "$@"', 'sh', ...command];
}
