import { close } from 'node:fs';
import { macBytes } from './address-bytes.ts';
import { call, tryCall, whileReadable } from './libc.ts';
import {
  type ByteTest,
  families,
  filterSocket,
  openSocket,
  receive,
  words,
} from './socket-calls.ts';

export const etherTypes = { ipv4: 0x0800, arp: 0x0806, ipv6: 0x86dd } as const;

/** A frame without its header, which the kernel writes for the kind of device. */
export interface Packet {
  readonly type: number;
  /** A hardware address. */
  readonly to: string;
  readonly payload: Buffer;
}

const SOL_PACKET = 263;
const PACKET_ADD_MEMBERSHIP = 1;
const PACKET_MR_UNICAST = 3;
/** Only the beginning of a longer packet is read. */
const PACKET_BYTES = 256;

/** Sends and receives frames below IP (packet(7)). It needs CAP_NET_RAW. All methods throw a `KernelError`. */
export class PacketSocket {
  readonly #socket: number;
  #endWait: (() => void) | undefined;

  constructor(namespace?: string) {
    this.#socket = openSocket('packet', 'datagram', 0, namespace);
  }

  send(deviceIndex: number, { type, to, payload }: Packet): void {
    const place = linkAddress(deviceIndex, type, macBytes(to));
    call('sendto', this.#socket, payload, payload.length, 0, place, place.length);
  }

  /** Reports the packets of one type that arrive at a device and pass the tests. Call it once. */
  listen(
    deviceIndex: number,
    type: number,
    tests: readonly ByteTest[],
    on: (payload: Buffer) => void,
  ): void {
    filterSocket(this.#socket, 'keep', tests);
    const place = linkAddress(deviceIndex, type, Buffer.alloc(0));
    call('bind', this.#socket, place, place.length);
    const buffer = Buffer.alloc(PACKET_BYTES);
    const next = (): Buffer | undefined => {
      try {
        return receive(this.#socket, buffer);
      } catch {
        return undefined; // The device has gone down.
      }
    };
    this.#endWait = whileReadable(this.#socket, () => {
      for (let payload = next(); payload; payload = this.#endWait && next()) on(payload);
    });
  }

  /** Makes a device accept the frames for another hardware address, until the socket is closed. */
  accept(deviceIndex: number, mac: string): boolean {
    const bytes = macBytes(mac);
    const kind = words(deviceIndex, PACKET_MR_UNICAST | (bytes.length << 16));
    const request = Buffer.concat([kind, bytes], 16);
    return (
      tryCall('setsockopt', this.#socket, SOL_PACKET, PACKET_ADD_MEMBERSHIP, request, 16) === 0
    );
  }

  /** The kernel needs tens of milliseconds for this, so it is left to the thread pool. */
  close(): void {
    this.#endWait?.();
    this.#endWait = undefined;
    close(this.#socket, () => {});
  }
}

/** A `sockaddr_ll`. InfiniBand's addresses have 20 bytes, and the kernel accepts a longer structure for them. */
function linkAddress(deviceIndex: number, type: number, mac: Buffer): Buffer {
  const header = words(families.packet, deviceIndex, mac.length << 24);
  header.writeUInt16BE(type, 2);
  return Buffer.concat([header, mac], Math.max(20, header.length + mac.length));
}
