import { readFile } from 'node:fs/promises';
import { primitiveOf } from '../../model/ids.ts';
import { instanceOfGroup } from '../gate/group-instance.ts';
import { runProgram } from '../run-program.ts';

/** A TCP socket of this host that accepts connections. */
export interface Listener {
  /** `0.0.0.0:80`, `[::]:80`; `*:80` for both families. */
  readonly address: string;
  /** The resource or the unit that has it open; undefined: something else. */
  readonly holder: string | undefined;
}

/** The listening sockets of this host. The kernel is asked for these only, so connections cost nothing. */
export class HostListeners {
  /** The listeners by inode. */
  #known: ReadonlyMap<string, Listener> = new Map();

  /** Undefined: ss(8) does not work. */
  async look(): Promise<readonly Listener[] | undefined> {
    const plain = await socketsBy('-Hltne');
    // For the processes ss reads all open files of the host: only when a socket is new.
    const sockets =
      plain?.every(({ inode }) => this.#known.has(inode)) === false
        ? await socketsBy('-Hltnep')
        : plain;
    if (sockets === undefined) return undefined;
    const found = new Map<string, Listener>();
    for (const socket of sockets) {
      const { inode, address } = socket;
      found.set(inode, this.#known.get(inode) ?? { address, holder: await holderOf(socket) });
    }
    this.#known = found;
    return [...found.values()];
  }
}

export interface ListedSocket {
  readonly address: string;
  readonly inode: string;
  readonly pids: readonly number[];
  /** The control group in which it was made; ss cannot name it inside a container. */
  readonly group: string;
}

async function socketsBy(options: string): Promise<readonly ListedSocket[] | undefined> {
  const { exitCode, stdout } = await runProgram(['ss', options]);
  return exitCode === 0 ? readSockets(stdout) : undefined;
}

export function readSockets(text: string): readonly ListedSocket[] {
  return text.split('\n').flatMap((line) => {
    const local = line.trim().split(/\s+/)[3];
    const inode = / ino:(\d+)/.exec(line)?.[1];
    if (local === undefined || inode === undefined) return [];
    const pids = [...line.matchAll(/,pid=(\d+),/g)].map(([, pid]) => Number(pid));
    // A socket that is bound to a device has its name after the address.
    const address = local.replace(/%[^:\]]*/, '');
    return [{ address, inode, pids, group: / cgroup:(\S+)/.exec(line)?.[1] ?? '' }];
  });
}

/** A socket unit has no process but systemd. */
export async function holderOf({ pids, group }: ListedSocket): Promise<string | undefined> {
  const pid = pids.find((item) => item !== 1);
  const groups =
    pid === undefined ? '' : await readFile(`/proc/${pid}/cgroup`, 'utf8').catch(() => '');
  const path = /^0::(.*)$/m.exec(groups)?.[1] ?? group;
  const instance = instanceOfGroup(path);
  return instance === undefined
    ? /\/([^/]+\.(?:service|socket))$/.exec(path)?.[1]
    : primitiveOf(instance);
}

export function portOf(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1));
}

/** Whether the kernel refuses a socket at one address while another one listens at the other. */
export function isConflict(a: string, b: string): boolean {
  if (portOf(a) !== portOf(b)) return false;
  const hosts = [a, b].map((address) => address.slice(0, address.lastIndexOf(':')));
  if (hosts[0] === hosts[1] || hosts.includes('*')) return true;
  const isSameFamily = a.startsWith('[') === b.startsWith('[');
  return isSameFamily && (hosts.includes('0.0.0.0') || hosts.includes('[::]'));
}
