import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isAlive, processStat, readText } from './proc.ts';

/** The guards of this node that are running, oldest first. There are several only while a heart takes over. */
export function runningGuards(runDirectory: string): readonly number[] {
  return (readText(pathIn(runDirectory)) ?? '').split('\n').flatMap((line) => {
    const [pid = 0, startTime = 0] = line.split(' ').map(Number);
    return pid > 1 && isAlive(pid, startTime) ? pid : [];
  });
}

export function recordGuard(runDirectory: string, pid: number): void {
  const lines = [...runningGuards(runDirectory), pid].map(
    (item) => `${item} ${processStat(item)?.startTime}\n`,
  );
  writeFileSync(pathIn(runDirectory), lines.join(''), { mode: 0o600 });
}

/** Whether a guard runs that systemd would not kill together with holdfast.service. */
export function hasGuard(runDirectory: string): boolean {
  return runningGuards(runDirectory).some(
    (pid) => !/^0::.*\/holdfast\.service$/m.test(readText(`/proc/${pid}/cgroup`) ?? ''),
  );
}

function pathIn(runDirectory: string): string {
  return join(runDirectory, 'guard-processes');
}
