import { createSocket, type Socket } from 'node:dgram';
import { networkInterfaces } from 'node:os';
import { isIpv4 } from '../../../../model/network/ip-address.ts';
import { listenAddresses } from '../../../../model/network/listen-addresses.ts';
import { journal } from '../../../../runtime/journal.ts';
import { hostAddresses } from '../../../../runtime/service/listeners.ts';
import type { Answerer } from './answerer.ts';

/** Room for the questions that come while the process is busy. */
const receiveBytes = 1 << 20;

/** A UDP socket for each address, so that an answer comes from the address that was asked. */
export class Datagrams {
  readonly #answerer: Answerer;
  readonly #sockets = new Map<string, Socket>();
  /** Places that could not be used, which is reported once. */
  readonly #failed = new Set<string>();

  constructor(answerer: Answerer) {
    this.#answerer = answerer;
  }

  /** Call it again from time to time: floating addresses come and go. */
  follow(listen: readonly string[], port: number): void {
    const wanted = new Map(
      ownAddresses(listen).map((address) => [`${address} port ${port}`, address]),
    );
    for (const [place, socket] of this.#sockets) {
      if (wanted.has(place)) continue;
      socket.close();
      this.#sockets.delete(place);
    }
    for (const [place, address] of wanted) {
      if (!this.#sockets.has(place)) this.#open(place, address, port);
    }
  }

  close(): void {
    for (const socket of this.#sockets.values()) socket.close();
    this.#sockets.clear();
  }

  #open(place: string, address: string, port: number): void {
    const socket = createSocket({
      type: isIpv4(address) ? 'udp4' : 'udp6',
      recvBufferSize: receiveBytes,
      // Only addresses are given here, and looking them up takes as long as the answer.
      lookup: (host, _, found) => found(null, host, isIpv4(host) ? 4 : 6),
    });
    this.#sockets.set(place, socket);
    socket.on('error', ({ message }) => {
      if (this.#sockets.get(place) === socket) this.#sockets.delete(place);
      socket.close();
      if (!this.#failed.has(place))
        journal('error', `cannot listen on ${place} for DNS: ${message}`);
      this.#failed.add(place);
    });
    socket.on('listening', () => this.#failed.delete(place));
    socket.on('message', (bytes, client) => {
      this.#answerer.answer({ bytes, transport: 'datagram', from: client.address }, (message) => {
        // The next answer uses the same memory. A client that cannot be reached asks again.
        socket.send(Buffer.from(message), client.port, client.address, () => {});
      });
    });
    socket.bind(port, address);
  }
}

/** Each address by itself, also where the settings say `0.0.0.0` or `::`. */
function ownAddresses(listen: readonly string[]): readonly string[] {
  const present = hostAddresses();
  const all = (): readonly string[] => listenAddresses(Object.keys(networkInterfaces()), present);
  const found = listenAddresses(listen, present).flatMap((address) => {
    if (address === '::') return all();
    return address === '0.0.0.0' ? all().filter(isIpv4) : [address];
  });
  return [...new Set(found)];
}
