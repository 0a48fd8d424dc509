import { createServer, type Server, type Socket } from 'node:net';
import type { Answerer } from './answerer.ts';
import { headerBytes } from './read-query.ts';

const connectionsMax = 1000;
const connectionsOfHostMax = 100;
/** RFC 7766 leaves it to the server. */
const idleMs = 10_000;
/** A client that does not read its answers gets no more of them. */
const unreadBytesMax = 1 << 20;

/** Questions and answers by TCP, each with its length before it. */
export class Streams {
  readonly #answerer: Answerer;
  readonly #hosts = new Map<string, Set<Socket>>();
  #count = 0;

  constructor(answerer: Answerer) {
    this.#answerer = answerer;
  }

  /** A server for one address, not listening yet. */
  server(): Server {
    return createServer((socket) => this.#accept(socket));
  }

  close(): void {
    for (const sockets of this.#hosts.values()) for (const socket of sockets) socket.destroy();
  }

  #accept(socket: Socket): void {
    const from = socket.remoteAddress ?? '';
    const sockets = this.#hosts.get(from) ?? new Set();
    if (this.#count >= connectionsMax || sockets.size >= connectionsOfHostMax) {
      socket.destroy();
      return;
    }
    this.#hosts.set(from, sockets.add(socket));
    this.#count += 1;
    socket.on('close', () => {
      this.#count -= 1;
      sockets.delete(socket);
      if (sockets.size === 0) this.#hosts.delete(from);
    });
    socket.on('error', () => {});
    socket.setTimeout(idleMs, () => socket.destroy());
    socket.setNoDelay(true);
    this.#read(socket, from);
  }

  #read(socket: Socket, from: string): void {
    let rest: Buffer = Buffer.alloc(0);
    socket.on('data', (chunk) => {
      const received = Buffer.concat([rest, chunk as Buffer]);
      let at = 0;
      while (received.length - at >= 2) {
        const length = received.readUInt16BE(at);
        if (length < headerBytes) {
          socket.destroy();
          return;
        }
        if (received.length - at - 2 < length) break;
        const bytes = received.subarray(at + 2, at + 2 + length);
        this.#answerer.answer({ bytes, transport: 'stream', from }, (answer) =>
          write(socket, answer),
        );
        at += 2 + length;
      }
      rest = received.subarray(at);
    });
  }
}

function write(socket: Socket, message: Buffer): void {
  if (socket.destroyed) return;
  const framed = Buffer.allocUnsafe(2 + message.length);
  framed.writeUInt16BE(message.length);
  framed.set(message, 2);
  socket.write(framed);
  if (socket.writableLength > unreadBytesMax) socket.destroy();
}
