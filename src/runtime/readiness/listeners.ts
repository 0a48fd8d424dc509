import { readdir, readFile, stat } from 'node:fs/promises';
import { primitiveOf } from '../../model/ids.ts';
import { instanceOfGroup } from '../gate/group-instance.ts';
import { allHoldersOf, listeningSockets, type Socket } from '../kernel/sockets.ts';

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
  #known: ReadonlyMap<number, Listener> = new Map();

  /** Undefined: the kernel does not list its sockets. */
  async look(): Promise<readonly Listener[] | undefined> {
    const sockets = await listeningSockets('tcp').catch(() => undefined);
    if (sockets === undefined) return undefined;
    // That reads all open files of the host, so it is done only for new sockets.
    const pids = await allHoldersOf(sockets.filter(({ inode }) => !this.#known.has(inode)));
    const found = new Map<number, Listener>();
    for (const socket of sockets) {
      const { inode } = socket;
      const known = this.#known.get(inode);
      const holder = known ? known.holder : await holderOf(socket, pids.get(inode) ?? []);
      found.set(inode, { address: listenerText(socket), holder });
    }
    this.#known = found;
    return [...found.values()];
  }
}

/** As `Listener.address` has it. */
export function listenerText({ address, port, isV6Only }: Socket): string {
  if (address === '::' && !isV6Only) return `*:${port}`;
  return address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
}

/** The resource or unit of the processes that have a socket open. A socket unit has no process but systemd. */
export async function holderOf(
  { cgroupId }: Pick<Socket, 'cgroupId'>,
  pids: readonly number[],
): Promise<string | undefined> {
  const pid = pids.find((item) => item !== 1);
  if (pid === undefined) return await socketUnitOf(cgroupId);
  const groups = await readFile(`/proc/${pid}/cgroup`, 'utf8').catch(() => '');
  const path = /^0::(.*)$/m.exec(groups)?.[1] ?? '';
  const instance = instanceOfGroup(path);
  return instance === undefined
    ? /\/([^/]+\.(?:service|socket))$/.exec(path)?.[1]
    : primitiveOf(instance);
}

/** systemd makes the socket of a unit in that unit's cgroup. */
async function socketUnitOf(cgroupId: bigint | undefined): Promise<string | undefined> {
  const slice = '/sys/fs/cgroup/system.slice';
  for (const name of cgroupId === undefined ? [] : await readdir(slice).catch(() => [])) {
    if (!name.endsWith('.socket')) continue;
    const found = await stat(`${slice}/${name}`, { bigint: true }).catch(() => undefined);
    if (found?.ino === cgroupId) return name;
  }
  return undefined;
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
