/** The TCP and UDP sockets of this host, by sock_diag(7). */

import { readdirSync, readlinkSync } from 'node:fs';
import { constants } from 'node:os';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { familyOf, ipBytes, ipText } from './address-bytes.ts';
import { KernelError } from './libc.ts';
import { Attributes, attribute } from './netlink-messages.ts';
import { type NetlinkSocket, withNetlink } from './netlink-socket.ts';
import { families, words } from './socket-calls.ts';

/** The position is the kernel's number. A UDP socket without a peer is in the state `close`. */
const states = [
  '',
  'established',
  'syn-sent',
  'syn-recv',
  'fin-wait-1',
  'fin-wait-2',
  'time-wait',
  'close',
  'close-wait',
  'last-ack',
  'listen',
  'closing',
] as const;

export type SocketState = Exclude<(typeof states)[number], ''>;

export interface Socket {
  readonly protocol: 'tcp' | 'udp';
  readonly state: SocketState;
  /** `0.0.0.0` and `::` stand for all addresses. An IPv4 address of an IPv6 socket is given as IPv4. */
  readonly address: string;
  readonly port: number;
  readonly peer: string;
  readonly peerPort: number;
  /** A listening socket at `::` that takes no IPv4 clients. */
  readonly isV6Only: boolean;
  /** The device that it is bound to, or 0. */
  readonly deviceIndex: number;
  readonly inode: number;
  /** The inode of the cgroup in which it was made; undefined before Linux 5.8. */
  readonly cgroupId: bigint | undefined;
  readonly receiveQueue: number;
  readonly sendQueue: number;
  /** With `withTimes`: how often its oldest segment has timed out, and the time since it last sent data, got data, and got any acknowledgement. */
  readonly retransmits?: number | undefined;
  readonly sentAgoMs?: number | undefined;
  readonly receivedAgoMs?: number | undefined;
  readonly acknowledgedAgoMs?: number | undefined;
}

export interface SocketQuestion {
  readonly protocol: Socket['protocol'];
  readonly states: readonly SocketState[];
  /** Only sockets with one of these local addresses. */
  readonly addresses?: readonly string[];
  readonly withTimes?: boolean;
}

const SOCK_DIAG_BY_FAMILY = 20;
const SOCK_DESTROY = 21;
const protocols = { tcp: 6, udp: 17 } as const;
const DIAG = { info: 2, v6Only: 11, cgroup: 21 };
/** The kernel compares each socket with each address of its filter, so with more of them this process selects. */
const FILTERED_MAX = 16;

export function listeningSockets(protocol: Socket['protocol']): Promise<readonly Socket[]> {
  return listSockets({ protocol, states: [protocol === 'tcp' ? 'listen' : 'close'] });
}

export function listSockets(question: SocketQuestion): Promise<readonly Socket[]> {
  return withNetlink('sockets', (netlink) => find(netlink, question, (socket) => socket));
}

/** The user who has one end of a TCP connection open. Rejects with a `KernelError` if there is no such socket. */
export function ownerOfSocket(
  netlink: NetlinkSocket,
  { address, port, peer, peerPort }: Pick<Socket, 'address' | 'port' | 'peer' | 'peerPort'>,
): Promise<number | undefined> {
  const body = Buffer.alloc(56);
  body.set([familyOf(address), protocols.tcp]);
  body.writeUInt16BE(port, 8);
  body.writeUInt16BE(peerPort, 10);
  body.set(ipBytes(address), 12);
  body.set(ipBytes(peer), 28);
  body.fill(0xff, 48); // Any cookie.
  return netlink.get({ type: SOCK_DIAG_BY_FAMILY, flags: 0, body }, (answer) => {
    // A socket that its program has closed shows the user 0, and the kernel falls back on a listener with that port.
    const { state, inode } = decodeSocket('tcp', answer);
    return inode === 0 || state === 'listen' ? undefined : answer.readUInt32LE(64);
  });
}

/** Resets TCP connections. A kernel without INET_DIAG_DESTROY leaves them open. */
export function resetSockets(
  question: SocketQuestion,
  isMeant: (socket: Socket) => boolean,
): Promise<void> {
  return withNetlink('sockets', async (netlink) => {
    const bodies = await find(netlink, question, (socket, body) => {
      const header = Buffer.of(body[0] ?? 0, protocols[question.protocol], 0, 0, 0, 0, 0, 0);
      return isMeant(socket) ? Buffer.concat([header, body.subarray(4, 52)]) : undefined;
    });
    await netlink.change(bodies.map((body) => ({ type: SOCK_DESTROY, flags: 0, body })));
  });
}

async function find<T>(
  netlink: NetlinkSocket,
  { protocol, states: wanted, addresses, withTimes = false }: SocketQuestion,
  take: (socket: Socket, body: Buffer) => T | undefined,
): Promise<readonly T[]> {
  const bits = wanted.reduce((sum, state) => sum | (1 << states.indexOf(state)), 0);
  const filter = addresses && addresses.length <= FILTERED_MAX ? filterOf(addresses) : undefined;
  const own = addresses && new Set(addresses);
  const decode = (body: Buffer): T | undefined => {
    const socket = decodeSocket(protocol, body);
    return own?.has(socket.address) === false ? undefined : take(socket, body);
  };
  const found: T[][] = [];
  for (const family of own?.size === 0 ? [] : [families.ipv4, families.ipv6]) {
    const header = Buffer.of(family, protocols[protocol], withTimes ? 1 << (DIAG.info - 1) : 0, 0);
    const body = Buffer.concat([header, words(bits), Buffer.alloc(48), attribute(1, filter)]);
    const list = netlink.list(SOCK_DIAG_BY_FAMILY, body, decode);
    found.push(await (family === families.ipv6 ? list.catch(ifWithoutIpv6) : list));
  }
  return found.flat();
}

function ifWithoutIpv6(error: unknown): never[] {
  if (error instanceof KernelError && error.errno === constants.errno.ENOENT) return [];
  throw error;
}

/** A program for the kernel. After each comparison that holds, a jump leads exactly to the end, which accepts the socket. */
function filterOf(addresses: readonly string[]): Buffer {
  const JUMP = 1;
  const SOURCE = 7;
  const ANY_PORT = -1;
  const step = (code: number, yes: number, no: number): number => code | (yes << 8) | (no << 16);
  return addresses.reduceRight((rest, address) => {
    const bytes = ipBytes(address);
    const length = 12 + bytes.length;
    const place = familyOf(address) | ((8 * bytes.length) << 8);
    const comparison = words(step(SOURCE, length, length + 4), place, ANY_PORT);
    const jump = rest.length === 0 ? [] : [words(step(JUMP, 4, 4 + rest.length))];
    return Buffer.concat([comparison, bytes, ...jump, rest]);
  }, Buffer.alloc(0));
}

/** Throws a `RangeError` if the message is cut off. */
export function decodeSocket(protocol: Socket['protocol'], body: Buffer): Socket {
  const addressAt = (at: number): string => {
    if (body[0] === families.ipv4) return ipText(body.subarray(at, at + 4));
    const isMapped = body.readBigUInt64BE(at) === 0n && body.readUInt32BE(at + 8) === 0xffff;
    return ipText(body.subarray(isMapped ? at + 12 : at, at + 16));
  };
  const all = new Attributes(body.subarray(72));
  const info = protocol === 'tcp' ? all.bytes(DIAG.info) : undefined;
  return {
    protocol,
    state: states[body[1] ?? 0] || 'close',
    address: addressAt(8),
    port: body.readUInt16BE(4),
    peer: addressAt(24),
    peerPort: body.readUInt16BE(6),
    isV6Only: all.number(DIAG.v6Only) === 1,
    deviceIndex: body.readUInt32LE(40),
    receiveQueue: body.readUInt32LE(56),
    sendQueue: body.readUInt32LE(60),
    inode: body.readUInt32LE(68),
    cgroupId: all.bytes(DIAG.cgroup)?.readBigUInt64LE(),
    sentAgoMs: info?.readUInt32LE(44),
    receivedAgoMs: info?.readUInt32LE(52),
    acknowledgedAgoMs: info?.readUInt32LE(56),
    retransmits: info?.[2],
  };
}

/** For each of the sockets that one of these processes has open, the first such process, by inode. */
export function holdersOf(
  sockets: readonly Pick<Socket, 'inode'>[],
  pids: Iterable<number>,
): ReadonlyMap<number, number> {
  const wanted = new Set(sockets.map(({ inode }) => inode));
  const holders = new Map<number, number>();
  for (const pid of pids) {
    for (const inode of socketsOf(pid)) if (wanted.delete(inode)) holders.set(inode, pid);
    if (wanted.size === 0) break;
  }
  return holders;
}

/** Other work gets the event loop after this many open files. */
const FILES_PER_TURN = 500;

/** All processes of the host that have these sockets open, by inode. It reads every open file of the host. */
export async function allHoldersOf(
  sockets: readonly Socket[],
): Promise<ReadonlyMap<number, readonly number[]>> {
  const holders = new Map(sockets.map(({ inode }): [number, number[]] => [inode, []]));
  let files = 0;
  for (const pid of sockets.length === 0 ? [] : readdirSync('/proc').map(Number).filter(Boolean)) {
    for (const inode of socketsOf(pid)) {
      holders.get(inode)?.push(pid);
      if (++files % FILES_PER_TURN === 0) await nextTurn();
    }
  }
  return holders;
}

/** The inode of each open file that is a socket, and NaN for each other one. */
function* socketsOf(pid: number): Iterable<number> {
  const unlessGone = <T>(read: () => T): T | undefined => {
    try {
      return read();
    } catch {
      return undefined;
    }
  };
  for (const name of unlessGone(() => readdirSync(`/proc/${pid}/fd`)) ?? []) {
    const target = unlessGone(() => readlinkSync(`/proc/${pid}/fd/${name}`)) ?? '';
    yield Number(/^socket:\[(\d+)\]$/.exec(target)?.[1]);
  }
}
