import type { Host } from '../lab/host.ts';

/** Ticks of /proc/PID/stat: 100 a second on Linux, whatever the kernel's own clock. */
export const tickMs = 10;
const programs = 'heart[.](js|ts)|agent[.]js|daemon/main[.]ts';

/** A process of holdfast on a host. */
export interface NodeProcess {
  readonly pid: string;
  readonly name: string;
  readonly pssKb: number;
  readonly ticks: number;
  /** How often its threads have gone to sleep. Other work on the machine hardly changes that. */
  readonly wakeUps: number;
}

/** With the ticks of children that have ended, such as monitors. */
export function processesOf(host: Host): Promise<readonly NodeProcess[]> {
  return listed(host, `pgrep -f '${programs}'`);
}

/** On a booted machine: all processes of a unit, whatever their names. */
export function unitProcessesOf(host: Host, unit: string): Promise<readonly NodeProcess[]> {
  const group = `/sys/fs/cgroup$(systemctl show -P ControlGroup ${unit} | grep . || echo /none)`;
  return listed(host, `find ${group} -name cgroup.procs -exec cat {} +`);
}

/**
 * The memory of these processes if no other host shared their pages, kB. A booted machine has its own files of holdfast,
 * so PSS is exact for them. Libraries are those of the common image: each counts once, with the most that a process uses.
 */
export async function memoryAloneKb(
  host: Host,
  processes: readonly NodeProcess[],
): Promise<number> {
  const files = processes.map(({ pid }) => `/proc/${pid}/smaps`);
  const { stdout } = await host.exec(['cat', ...files]);
  const libraries = new Map<string, number>();
  let ownKb = 0;
  for (const mapping of stdout.split(/^(?=[\da-f]+-[\da-f]+ )/m)) {
    const [, , offset, , , path = ''] = (mapping.split('\n', 1)[0] ?? '').split(/ +/);
    const kb = (field: string): number =>
      Number(new RegExp(`^${field}: +(\\d+)`, 'm').exec(mapping)?.[1] ?? 0);
    if (!path.startsWith('/usr/') || path.startsWith('/usr/lib/holdfast/')) {
      ownKb += kb('Pss');
      continue;
    }
    const key = `${path} ${offset}`;
    ownKb += kb('Anonymous');
    libraries.set(key, Math.max(libraries.get(key) ?? 0, kb('Rss') - kb('Anonymous')));
  }
  return libraries.values().reduce((total, kb) => total + kb, ownKb);
}

async function listed(host: Host, pids: string): Promise<readonly NodeProcess[]> {
  const script = `for pid in $(${pids}); do
    pss=$(sed -n 's/^Pss: *\\([0-9]*\\) kB/\\1/p' /proc/$pid/smaps_rollup) || continue
    name=$(tr '\\0' ' ' </proc/$pid/cmdline | grep -oE 'heart|agent|daemon' | tail -1)
    wakes=$(awk '/^voluntary_ctxt/ { n += $2 } END { print n + 0 }' /proc/$pid/task/*/status)
    echo "$pid $pss $wakes \${name:-$(tr ' ' _ </proc/$pid/comm)} $(sed 's/.*) //' /proc/$pid/stat)"
  done`;
  const text = await host.execOrThrow(['/bin/bash', '-c', script]);
  return text
    .trim()
    .split('\n')
    .filter((line) => line !== '' && !line.includes('/bin/bash'))
    .map(readProcess);
}

/** Fields from `state` on (proc_pid_stat(5)): utime, stime, cutime, cstime are the 12th to 15th. */
function readProcess(line: string): NodeProcess {
  const [pid = '', pss, wakeUps, name = '', ...stat] = line.split(' ');
  const ticks = stat.slice(11, 15).reduce((total, field) => total + Number(field), 0);
  return { pid, name, pssKb: Number(pss), ticks, wakeUps: Number(wakeUps) };
}
