import { programPath, runProgram } from '../run-program.ts';
import { ignoredRoutes, type Route, readRoute } from './route.ts';

const env = { PATH: `${process.env.PATH ?? programPath}:${programPath}` };

/**
 * The routes of all tables and both families. Throws if the list is incomplete.
 * @param ip the program ip(8) with its first arguments
 */
export async function listRoutes(ip: readonly string[]): Promise<readonly Route[]> {
  const script = `{ "$@" -o route show table all && echo end; } | grep -avE '${ignoredRoutes}'`;
  const { stdout, stderr } = await runProgram(['/bin/sh', '-c', script, 'sh', ...ip], { env });
  if (!stdout.endsWith('end\n')) throw new Error(stderr.trim() || 'ip route gave no complete list');
  return stdout.split('\n').flatMap((line) => readRoute(line) ?? []);
}

/** Runs each command in an `ip` of its own, so that one with a syntax error does not prevent the others. */
export async function changeRoutes(
  ip: readonly string[],
  commands: readonly string[],
): Promise<void> {
  if (commands.length === 0) return;
  const script = 'set -f; while read -r command; do "$@" $command; done';
  const input = `${commands.join('\n')}\n`;
  await runProgram(['/bin/sh', '-c', script, 'sh', ...ip], { env, input });
}
