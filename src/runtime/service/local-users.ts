import type { Socket } from 'node:net';
import { type AccessRole, accessRoles, groupOf } from '../../model/security/access.ts';
import { NetlinkSocket } from '../kernel/netlink-socket.ts';
import { ownerOfSocket } from '../kernel/sockets.ts';
import { fileMark } from '../pki/secure-files.ts';
import { runProgram } from '../run-program.ts';
import { WorkQueue } from '../work-queue.ts';
import { SocketOwners } from './socket-owners.ts';
import { unixPeerOf } from './unix-peer.ts';

/** Groups that come from a directory server change without a sign on this host. */
const GROUPS_MS = 30_000;

type Groups = readonly string[];

/** The highest role that these Unix groups give on a port that every user may read. */
export function roleOfGroups(groups: Groups): AccessRole {
  return accessRoles.findLast((role) => groups.includes(groupOf(role))) ?? 'view';
}

/** Finds the Unix groups of the user behind a connection from this host, by the loopback device or a Unix socket. */
export class LocalUsers {
  readonly #ids = new WeakMap<Socket, Promise<number | undefined>>();
  readonly #table = new SocketOwners();
  #netlink: NetlinkSocket | undefined;
  /** The kernel is asked one question at a time. */
  readonly #questions = new WorkQueue();
  readonly #groups = new Map<number, { readonly age: string; readonly names: Promise<Groups> }>();

  /** Changes when `groupsOf` may give other answers. */
  get age(): string {
    return `${fileMark('/etc/group')} ${Math.floor(performance.now() / GROUPS_MS)}`;
  }

  /** Root and the user of this process count as members of the group of the role `admin`. Never rejects. */
  async groupsOf(socket: Socket): Promise<Groups> {
    const id = this.#ids.get(socket) ?? this.#idOf(socket);
    this.#ids.set(socket, id);
    const uid = await id;
    if (uid === undefined) return [];
    if (uid === 0 || uid === process.geteuid?.()) return [groupOf('admin')];
    const known = this.#groups.get(uid);
    const age = this.age;
    if (known?.age === age) return await known.names;
    const names = groupNames(uid, known?.names);
    this.#groups.set(uid, { age, names });
    return await names;
  }

  async #idOf(socket: Socket): Promise<number | undefined> {
    const { remoteAddress, remotePort: port, localAddress, localPort: peerPort } = socket;
    if (!remoteAddress || !localAddress || !port || !peerPort) return unixPeerOf(socket);
    const plain = (text: string): string => text.replace(/^::ffff:/, '');
    const ends = { address: plain(remoteAddress), port, peer: plain(localAddress), peerPort };
    const answer = this.#questions.run(() => {
      this.#netlink ??= new NetlinkSocket('sockets');
      return ownerOfSocket(this.#netlink, ends);
    });
    // A kernel without sock_diag(7) still has the table of all sockets, which takes much longer to read.
    return await answer.catch(() => this.#table.of(socket));
  }
}

/** Another process asks, because a directory server may hang. The user then keeps the groups that it had. */
async function groupNames(uid: number, before: Promise<Groups> | undefined): Promise<Groups> {
  const { kind, stdout } = await runProgram(['id', '-Gn', String(uid)], { timeoutMs: 3000 });
  return kind === 'exited' ? stdout.trim().split(' ') : ((await before) ?? []);
}
