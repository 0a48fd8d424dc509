import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';
import type { Host } from '../lab/host.ts';

/** Restarts holdfast on a booted machine, so that perf(1) finds the names of its JavaScript functions. */
export async function nameFunctions(host: Host): Promise<void> {
  const flags = '--perf-basic-prof-only-functions --interpreted-frames-native-stack';
  const script = `set -e; place=/run/systemd/system/holdfast.service.d; mkdir -p $place
    printf '[Service]\\nEnvironment="NODE_OPTIONS=${flags}"\\n' >$place/perf.conf
    systemctl daemon-reload; systemctl restart holdfast`;
  await host.execOrThrow(['sh', '-c', script], { timeoutMs: 60_000 });
}

/** Where the processes of holdfast on a host spend their time: by process and library, and by function with all that it calls. */
export async function profileOf(host: Host, seconds: number): Promise<string> {
  const file = join(mkdtempSync(join(tmpdir(), 'holdfast-perf-')), 'perf.data');
  const script = `set -e
    pids=$(pgrep -d, --ns "$1" --nslist net -f '/(heart|agent)[.]js')
    perf record -q -g -e cpu-clock -F 5000 -o "$2" -p "$pids" -- sleep "$3"
    perf report -q -i "$2" --no-children -g none --sort pid,dso --percent-limit 0.5 | grep .
    perf report -q -i "$2" --children -g none --sort pid,sym --percent-limit 1.5 | grep -F JS: | tr -s ' ' | cut -c1-150`;
  const argv = ['sh', '-c', script, 'sh', String(host.pid), file, String(seconds)];
  const { stdout, stderr } = await runProgram(argv, { timeoutMs: (seconds + 60) * 1000 });
  return `profile of ${host.name}; more with: perf report -i ${file}\n${stdout}${stderr}`;
}
