import { constants } from 'node:os';
import { addressOf, call, inNamespace, KernelError, tryCall } from './libc.ts';

export const families = { unix: 1, ipv4: 2, ipv6: 10, netlink: 16, packet: 17 } as const;
export const SOL_SOCKET = 1;
const types = { datagram: 2, raw: 3 } as const;
const SOCK_NONBLOCK = 0x800;
const SOCK_CLOEXEC = 0x8_0000;
const SO_ATTACH_FILTER = 26;

/** Calls on the new socket never wait for data or room, and no child process inherits it. */
export function openSocket(
  family: keyof typeof families,
  type: keyof typeof types,
  protocol: number,
  namespace?: string,
): number {
  const flags = types[type] | SOCK_NONBLOCK | SOCK_CLOEXEC;
  return inNamespace(namespace, () => call('socket', families[family], flags, protocol));
}

/** Returns whether the kernel has accepted it. */
export function setOption(socket: number, level: number, name: number, value: Buffer): boolean {
  return tryCall('setsockopt', socket, level, name, value, value.length) === 0;
}

/** The next datagram, which is valid until `buffer` is used again. Undefined: none is waiting. */
export function receive(socket: number, buffer: Buffer): Buffer | undefined {
  const length = tryCall('recv', socket, buffer, buffer.length, 0);
  if (length === -constants.errno.EAGAIN) return undefined;
  if (length < 0) throw new KernelError(-length);
  return buffer.subarray(0, length);
}

/** Numbers of 32 bits, in the host's byte order. */
export function words(...values: readonly number[]): Buffer {
  return Buffer.from(Uint32Array.from(values).buffer);
}

/** The byte at an offset of a datagram has one of these values. */
export type ByteTest = readonly [offset: number, values: readonly number[]];

/** Has the kernel keep only the datagrams that pass all tests, or drop exactly those. This saves the process from waking up. */
export function filterSocket(
  socket: number,
  what: 'keep' | 'drop',
  tests: readonly ByteTest[],
): void {
  const LOAD_BYTE = 0x30;
  const JUMP_IF_EQUAL = 0x15;
  const RETURN = 0x06;
  const step = (code: number, value: number, yes = 0, no = 0): Buffer =>
    words(code | (yes << 16) | (no << 24), value);
  const [passed, failed] = what === 'keep' ? [0xffff_ffff, 0] : [0, 0xffff_ffff];
  const steps = tests.flatMap(([offset, values]) => [
    step(LOAD_BYTE, offset),
    ...values.map((value, at) => step(JUMP_IF_EQUAL, value, values.length - at)),
    step(RETURN, failed),
  ]);
  const program = Buffer.concat([...steps, step(RETURN, passed)]);
  const description = Buffer.alloc(16);
  description.writeBigUInt64LE(addressOf(program), 8);
  description.writeUInt16LE(program.length / 8);
  call('setsockopt', socket, SOL_SOCKET, SO_ATTACH_FILTER, description, description.length);
  program.fill(0); // This use keeps the program from being collected before the call.
}
