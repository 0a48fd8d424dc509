import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';

const commands: Readonly<Record<string, string>> = {
  log: 'journalctl -o short-precise',
  events: 'holdfast events --lines 1000',
  status: 'holdfast status',
};

/** Writes the output of a shell command on a host into a file. A host that does not answer leaves the error there. */
export async function saveOutput(file: string, host: Host, line: string): Promise<void> {
  if (host.state !== 'on') return;
  const text = await host
    .exec(['sh', '-c', line], { timeoutMs: 60_000 })
    .then(({ stdout, stderr }) => stdout + stderr, String);
  writeFileSync(file, text);
}

/** Saves the journal, the events and the status of each host that is on. */
export async function saveLogs(directory: string, hosts: readonly Host[]): Promise<void> {
  mkdirSync(directory, { recursive: true });
  await Promise.all(
    hosts.flatMap((host) =>
      Object.entries(commands).map(([ending, line]) =>
        saveOutput(join(directory, `${host.name}.${ending}`), host, line),
      ),
    ),
  );
}

/** Call it after a test, before its lab goes down. Hosts that the test has switched off are started for their journals. */
export async function keepLogsOfFailure(
  { task }: Pick<TestContext, 'task'>,
  hosts: readonly Host[] = [],
): Promise<void> {
  if (task.result?.state !== 'fail' || hosts.length === 0) return;
  const name = task.fullName.replaceAll(/[^\w.]+/g, '-').slice(0, 200);
  const directory = join(projectRoot, '.cache/failures', name);
  await saveLogs(directory, hosts);
  const off = hosts.filter(({ state }) => state === 'off');
  await Promise.allSettled(off.map((host) => host.powerOn()));
  await saveLogs(directory, off);
  console.error(`The journals and events of the hosts are in ${directory}.`);
}
