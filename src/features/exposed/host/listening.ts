import { keyOf } from '../../../model/config-file/checks/check-addresses.ts';
import { isLoopback } from '../../../model/network/ip-address.ts';
import { holderOf, portOf, readSockets } from '../../../runtime/readiness/listeners.ts';
import { runProgram } from '../../../runtime/run-program.ts';

/** A listening socket that other hosts can reach. */
export interface Listening {
  /** An address, `0.0.0.0`, `::`, or `*` for both versions of IP. */
  readonly host: string;
  readonly port: number;
  /** The resource or unit that has it open. */
  readonly holder: string | undefined;
  /** Connections in its accept queue. */
  readonly waiting: number;
}

/** From here on the kernel chooses ports for a moment, as for FTP and RPC. */
const EPHEMERAL_PORT = 32_768;

/** Lists the listening sockets of this host with their accept queues. */
export class ListeningSockets {
  #holders: ReadonlyMap<string, string | undefined> = new Map();

  /** Undefined: ss(8) does not work. */
  async list(): Promise<readonly Listening[] | undefined> {
    const plain = await socketsBy('-Hltne');
    // For the processes ss reads all open files of the host: only when a socket is new.
    const isNew = plain?.some(({ inode }) => !this.#holders.has(inode)) === true;
    const sockets = isNew ? await socketsBy('-Hltnep') : plain;
    if (sockets === undefined) return undefined;
    const holders = new Map<string, string | undefined>();
    for (const socket of sockets) {
      holders.set(socket.inode, this.#holders.get(socket.inode) ?? (await holderOf(socket)));
    }
    this.#holders = holders;
    return sockets.map(({ inode, host, port, waiting }) => {
      return { host, port, waiting, holder: holders.get(inode) };
    });
  }
}

async function socketsBy(options: string) {
  const { exitCode, stdout } = await runProgram(['ss', options]);
  if (exitCode !== 0) return undefined;
  return stdout.split('\n').flatMap((line) =>
    readSockets(line).flatMap((socket) => {
      const host = socket.address.replace(/^\[|\]?:\d+$/g, '').replace(/^::ffff:(?=\d+\.)/, '');
      const port = portOf(socket.address);
      const waiting = Number(line.trim().split(/\s+/)[1]);
      return isLoopback(host) || port >= EPHEMERAL_PORT ? [] : [{ ...socket, host, port, waiting }];
    }),
  );
}

/** Whether a socket gets the connections to an address. */
export function covers({ host }: Listening, address: string): boolean {
  const any = address.includes(':') ? '::' : '0.0.0.0';
  return host === '*' || keyOf(host) === keyOf(address) || host === any;
}
