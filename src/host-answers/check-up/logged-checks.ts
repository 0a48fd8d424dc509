import type { LoggedChecks } from '../../api/host-check-up.ts';
import { USER_AGENT } from '../../runtime/checks/ask-http.ts';
import { runProgram } from '../../runtime/run-program.ts';
import type { OwnService } from './own-services.ts';

/** The logs are watched for this time, so old lines do not count. */
const WATCH_S = 1;
const LOGS_MAX = 16;
/** Programs read the files, because a log may be on a file server that hangs. */
const limit = { timeoutMs: 3000 };
/** Such a path needs no quotes in a command. */
const plainPath = /^[\w./-]+$/;

/** Prints the descriptor and the path of each log that these processes have open. */
const listScript = `for pid; do
  ls -ln "/proc/$pid/fd" | sed -n "s|.* \\([0-9]*\\) -> \\(/.*log\\)\\$|/proc/$pid/fd/\\1 \\2|p"
done`;

/** Counts the new lines of the open file $1 that contain $2. Reading a pipe would take its data away. */
const countScript = `[ -f "$1" ] && size=$(stat -Lc %s "$1") || exit
sleep ${WATCH_S}
tail -c "+$((size + 1))" "$1" | grep -acF "$2"`;

/**
 * Prints the `access_log` lines of /etc/nginx, if process $1 is an nginx with these files, and a `map` may be added in conf.d:
 * nginx refuses `map_hash_…` after the first one.
 */
const nginxScript = `tr '\\0' ' ' <"/proc/$1/cmdline" | sed 's| -c /etc/nginx/nginx.conf||' | grep -v ' -[cp] ' | grep -q '^nginx: .* process .*nginx' &&
cmp -s "/proc/$1/root/etc/nginx/nginx.conf" /etc/nginx/nginx.conf &&
grep -qE '^\\s*include\\s+(/etc/nginx/)?conf.d/[*].conf;' /etc/nginx/nginx.conf &&
! grep -RqE '^\\s*map_hash_' /etc/nginx &&
grep -rE '^[^#]*access_log\\s' /etc/nginx`;

/** The logs of these services that get a line for each health check. A log with a buffer is usually missed. */
export async function loggedChecks(
  services: readonly OwnService[],
): Promise<readonly LoggedChecks[]> {
  const found = await Promise.all(
    (await openLogs(services)).map(async ({ resource, pid, descriptor, file }) => {
      if (!(Number(await shell(countScript, descriptor, USER_AGENT)) > 0)) return [];
      return [{ resource, file, nginxFiles: await nginxFilesOf(pid, file) }];
    }),
  );
  return found.flat();
}

interface OpenLog extends Pick<LoggedChecks, 'resource' | 'file'> {
  readonly pid: string;
  readonly descriptor: string;
}

/** Each file once, with the first process that has it open. */
async function openLogs(services: readonly OwnService[]): Promise<readonly OpenLog[]> {
  const owners = new Map(services.flatMap((it) => it.pids.map((pid) => [`${pid}`, it.resource])));
  if (owners.size === 0) return [];
  const stdout = await shell(listScript, ...owners.keys());
  const logs = new Map<string, OpenLog>();
  for (const [, descriptor = '', pid = '', file = ''] of stdout.matchAll(
    /^(\/proc\/(\d+)\/fd\/\d+) (.*)$/gm,
  )) {
    const resource = owners.get(pid);
    if (resource === undefined || logs.has(file) || /error[^/]*$/.test(file)) continue;
    logs.set(file, { resource, pid, descriptor, file });
  }
  return [...logs.values()].slice(0, LOGS_MAX);
}

async function nginxFilesOf(pid: string, log: string): Promise<readonly string[]> {
  const lines = (await shell(nginxScript, pid))
    .split('\n')
    .filter((line) => /access_log\s+([^\s;]+)[^;]*;/.exec(line)?.[1] === log);
  const files = [...new Set(lines.map((line) => line.slice(0, line.indexOf(':'))))];
  // A second condition would replace the first.
  const hasCondition = lines.some((line) => /\sif=/.test(line));
  return !hasCondition && [log, ...files].every((path) => plainPath.test(path)) ? files : [];
}

async function shell(script: string, ...words: readonly string[]): Promise<string> {
  return (await runProgram(['/bin/sh', '-c', script, 'sh', ...words], limit)).stdout;
}
