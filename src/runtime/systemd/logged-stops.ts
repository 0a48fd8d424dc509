import { runProgram } from '../run-program.ts';
import { isOver, type Unit } from './unit.ts';

/** The repair of a crash waits for the answer. */
const JOURNAL_MS = 3000;

/**
 * Completes `wasStopped` for a unit that has ended while no agent received the signals. systemd logs each job that changes a unit,
 * so after a crash the last one is a start. Without a journal, the end counts as a crash.
 */
export async function withLoggedStop(unit: Unit): Promise<Unit> {
  if (unit.wasStopped || !isOver(unit)) return unit;
  const matches = [
    '_PID=1',
    `UNIT=${unit.id}`,
    ...['start', 'restart', 'stop'].map((it) => `JOB_TYPE=${it}`),
  ];
  const { stdout } = await runProgram(
    ['journalctl', '--quiet', '--boot', '--lines=1', '--output=export', ...matches],
    { timeoutMs: JOURNAL_MS },
  );
  return { ...unit, wasStopped: /^JOB_TYPE=stop$/m.test(stdout) };
}
