import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '../../src/programs/run-program.ts';
import type { Host } from '../lab/host.ts';

/** Where the processes of holdfast on a host spend their time, by process and library. JavaScript is `[JIT]`. */
export async function profileOf(host: Host, seconds: number): Promise<string> {
  const file = join(mkdtempSync(join(tmpdir(), 'holdfast-perf-')), 'perf.data');
  const script = `set -e
    pids=$(pgrep -d, --ns "$1" --nslist net -f '/(heart|agent)[.]js|^ip |^perl ')
    perf record -q -g -e cpu-clock -F 5000 -o "$2" -p "$pids" -- sleep "$3"
    perf report -q -i "$2" --no-children -g none --sort pid,dso --percent-limit 0.5 | grep .`;
  const argv = ['sh', '-c', script, 'sh', String(host.pid), file, String(seconds)];
  const { stdout, stderr } = await runProgram(argv, { timeoutMs: (seconds + 60) * 1000 });
  return `profile of ${host.name}; more with: perf report -i ${file}\n${stdout}${stderr}`;
}
