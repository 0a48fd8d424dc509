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

/** Both units of the package in one: it waits for the file, then runs the service until the file is gone. */
const script = `ulimit -n "$(ulimit -Hn)"; until [ -e "$1" ]; do sleep 0.1; done; mkdir -p -m 755 "$3"; exec nice -n "$5" "$0" $4 "$2" "$1"`;

function unitText(service: OwnProcess): string {
  return readFileSync(join(projectRoot, `packaging/holdfast-${service}.service`), 'utf8');
}

/** The flags of Node.js in the unit of the package. */
function nodeFlags(service: OwnProcess): string {
  return /^ExecStart=\S+((?: --\S+)*)/m.exec(unitText(service))?.[1] ?? '';
}

/** `Nice=` in the unit of the package. */
export function nicenessOf(service: OwnProcess): number {
  return Number(/^Nice=(\S+)/m.exec(unitText(service))?.[1] ?? 0);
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
      String(nicenessOf(service)),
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
