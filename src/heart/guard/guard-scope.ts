import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inNewScope } from '../../runtime/gate/new-scope.ts';
import { runProgram } from '../../runtime/run-program.ts';

/**
 * Moves a process into a scope of systemd, which is made unless a former guard still holds it. A scope cannot be restarted, and this
 * one waits for no other job.
 * @returns why that has failed
 */
export async function enterScope(scope: string, pid: number): Promise<string | undefined> {
  const processes = join(scope, 'cgroup.procs');
  try {
    await writeFile(processes, `${pid}`, { flag: 'r+' });
    return undefined;
  } catch {
    const { exitCode, stderr } = await runProgram(
      [...inNewScope(scope, 'guard of the lease', ['DefaultDependencies=no']), 'tee', processes],
      { input: `${pid}`, timeoutMs: 3000 },
    );
    return exitCode === 0 ? undefined : stderr.trim() || 'systemd does not answer';
  }
}
