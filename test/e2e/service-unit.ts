import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../lab/host.ts';
import { nodePath, projectRoot } from '../lab/project.ts';
import type { Unit } from '../lab/unit.ts';
import { builtPrograms } from './programs.ts';

/** A service of the whole cluster that runs in a process of its own on each node. */
export type OwnProcess = 'coordination' | 'discovery';

/** What the agent writes, and the path unit of the package waits for. */
export function settingsFileOf(service: OwnProcess): string {
  return `/run/holdfast/${service}/service.json`;
}

/**
 * The start of a shell script: its session gets the share of `CPUWeight=20` in the unit of the package, a fifth of the usual
 * one. Linux may weigh whole sessions (`autogroup`) or single processes.
 */
export const yieldProcessor =
  '[ ! -e /proc/self/autogroup ] || echo 7 > /proc/self/autogroup; renice -n 7 $$ > /dev/null;';

/** Both units of the package in one: it waits for the file, then runs the service until the file is gone. */
const script = `${yieldProcessor} ulimit -n "$(ulimit -Hn)"; until [ -e "$1" ]; do sleep 0.1; done; mkdir -p -m 755 "$3"; exec "$0" $4 "$2" "$1"`;

/** The flags of Node.js in the unit of the package. */
function nodeFlags(service: OwnProcess): string {
  const unit = readFileSync(join(projectRoot, `packaging/holdfast-${service}.service`), 'utf8');
  return /^ExecStart=\S+((?: --\S+)*)/m.exec(unit)?.[1] ?? '';
}

export async function serviceUnit(service: OwnProcess): Promise<Unit> {
  const program = join(await builtPrograms(), `${service}.js`);
  const settings = settingsFileOf(service);
  return {
    name: `holdfast-${service}`,
    argv: [
      '/bin/sh',
      '-c',
      script,
      nodePath,
      settings,
      program,
      `/run/holdfast-${service}`,
      nodeFlags(service),
    ],
    restart: 'always',
    restartDelayMs: 200,
  };
}

/** Starts the unit now and with the power of the host. `others`: what else starts with it. */
export async function startService(
  host: Host,
  service: OwnProcess,
  others: readonly Unit[],
): Promise<void> {
  const unit = await serviceUnit(service);
  host.enableUnits([...others, unit]);
  await host.startUnit(unit);
}
