import { dirname, join } from 'node:path';
import { makeGroup, processesBelow, writeControl } from '../../../runtime/gate/control-group.ts';
import type { Cell, Gate } from '../../../runtime/gate/gate.ts';
import { readText } from '../../../runtime/gate/proc.ts';
import { podman, podmanError } from './podman.ts';

/** Creates the networks of podman that containers name. A network stays, because it costs nothing without containers. */
export class Networks {
  readonly #asked = new Map<string, Promise<string | undefined>>();

  /** @returns why the network cannot be created; undefined: it exists */
  ensure(name: string): Promise<string | undefined> {
    const answer = this.#asked.get(name) ?? create(name);
    this.#asked.set(name, answer);
    return answer;
  }

  /** After a failed start: an administrator may have removed the network. */
  forget(name: string): void {
    this.#asked.delete(name);
  }
}

async function create(name: string): Promise<string | undefined> {
  if ((await podman(['network', 'exists', name])).exitCode === 0) return undefined;
  const { exitCode, stderr } = await podman(['network', 'create', name]);
  if (exitCode === 0) return undefined;
  return `the network ${name} cannot be created: ${podmanError(stderr) ?? 'podman has failed'}`;
}

/**
 * The DNS server of podman serves all containers of the host. Without systemd it is a child of the first start that needs
 * it, and would end with that container: this moves it beside the gates.
 */
export function releaseNameServer(gate: Gate, cell: Cell): void {
  const shared = gate.sharedGroup(cell.instance);
  if (shared === undefined || cell.eventsFile === undefined) return;
  const beside = join(shared, '../..', 'container-dns');
  // Only podman's own helpers are in `runtime`, no process of the container.
  for (const pid of processesBelow(join(dirname(cell.eventsFile), 'runtime'))) {
    if (readText(`/proc/${pid}/comm`) !== 'aardvark-dns\n' || !makeGroup(beside)) continue;
    writeControl(beside, 'cgroup.procs', String(pid));
  }
}
