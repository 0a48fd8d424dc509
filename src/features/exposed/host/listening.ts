import { keyOf } from '../../../model/config-file/checks/check-addresses.ts';
import { allHoldersOf, listeningSockets, type Socket } from '../../../runtime/kernel/sockets.ts';
import { holderOf } from '../../../runtime/readiness/listeners.ts';
import type { BoundSocket } from '../model/binding.ts';

/** A TCP socket that listens, or a UDP socket without a peer. */
export interface Listening extends BoundSocket {
  /** A socket at `::` that takes no IPv4 clients. */
  readonly isV6Only?: boolean;
  /** The resource or unit that has it open. */
  readonly holder: string | undefined;
  /** Connections in its accept queue. */
  readonly waiting: number;
}

/** From here on the kernel chooses ports for a moment, as for FTP and RPC, and for the clients of UDP. */
export const EPHEMERAL_PORT = 32_768;

/** Lists the listening sockets of this host with their accept queues. */
export class ListeningSockets {
  #holders: ReadonlyMap<number, string | undefined> = new Map();
  #last: { readonly key: string; readonly list: readonly Listening[] } = { key: '', list: [] };

  /** Returns the same array as before if nothing has changed. Undefined: the kernel does not list its sockets. */
  list(): Promise<readonly Listening[] | undefined> {
    return this.#list().catch(() => undefined);
  }

  async #list(): Promise<readonly Listening[]> {
    const sockets = await allSockets();
    const key = sockets.map((socket) => `${socket.inode} ${waitingAt(socket)}`).join();
    if (key === this.#last.key) return this.#last.list;
    this.#holders = await this.#holdersOf(sockets);
    const list = sockets.map((socket): Listening => {
      const { protocol, address, port, isV6Only, inode } = socket;
      const holder = this.#holders.get(inode);
      return { protocol, address, port, isV6Only, holder, waiting: waitingAt(socket) };
    });
    this.#last = { key, list };
    return list;
  }

  /**
   * The search for a holder reads all open files of the host. Resolvers and FTP servers open sockets all the time, so such a
   * socket gets the holder of an older one from the same cgroup instead.
   */
  async #holdersOf(sockets: readonly Socket[]): Promise<ReadonlyMap<number, string | undefined>> {
    const holders = new Map<number, string | undefined>();
    const byGroup = new Map<bigint | undefined, string>();
    for (const { inode, cgroupId } of sockets.filter((it) => this.#holders.has(it.inode))) {
      const holder = this.#holders.get(inode);
      holders.set(inode, holder);
      if (cgroupId !== undefined && holder !== undefined) byGroup.set(cgroupId, holder);
    }
    const fresh = sockets.filter(({ inode }) => !holders.has(inode));
    const isPassing = ({ protocol, port, cgroupId }: Socket): boolean =>
      port >= EPHEMERAL_PORT || (protocol === 'udp' && port > 1023 && byGroup.has(cgroupId));
    for (const { inode, cgroupId } of fresh) holders.set(inode, byGroup.get(cgroupId));
    if (fresh.every(isPassing)) return holders;
    const unknown = sockets.filter((it) => !this.#holders.get(it.inode));
    const pids = await allHoldersOf(unknown);
    for (const socket of unknown)
      holders.set(socket.inode, await holderOf(socket, pids.get(socket.inode) ?? []));
    return holders;
  }
}

async function allSockets(): Promise<readonly Socket[]> {
  const tcp = await listeningSockets('tcp');
  // A kernel may lack the module udp_diag.
  const udp = await listeningSockets('udp').catch((): readonly Socket[] => []);
  return [...tcp, ...udp.filter(({ port }) => port < EPHEMERAL_PORT)];
}

function waitingAt({ protocol, receiveQueue }: Socket): number {
  return protocol === 'tcp' ? receiveQueue : 0;
}

/** Whether a socket gets the packets to an address. */
export function covers({ address: bound, isV6Only }: Listening, address: string): boolean {
  const isIpv6 = address.includes(':');
  if (bound === '::') return isIpv6 || !isV6Only;
  if (bound === '0.0.0.0') return !isIpv6;
  return isIpv6 ? bound.includes(':') && keyOf(bound) === keyOf(address) : bound === address;
}
