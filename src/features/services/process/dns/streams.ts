import { createServer, type Server, type Socket } from 'node:net';
import { Admission, type Guest, WAITING_BYTES } from '../../../../runtime/service/admission.ts';
import { RareJournal } from '../../../../runtime/service/rare-journal.ts';
import type { Answerer } from './answerer.ts';
import { headerBytes } from './read-query.ts';

const places = { all: 2000, address: 100 };
/** RFC 7766 leaves it to the server. */
const idleMs = 10_000;
/** A client that does not read its answers gets no more of them. */
const unreadBytesMax = 1 << 20;

/** Questions and answers by TCP, each with its length before it. */
export class Streams {
  readonly #answerer: Answerer;
  readonly #admission = new Admission({
    name: 'DNS',
    places: () => places,
    journal: new RareJournal(),
  });

  constructor(answerer: Answerer) {
    this.#answerer = answerer;
  }

  /** A server for one address, not listening yet. */
  server(): Server {
    return createServer((socket) => this.#accept(socket));
  }

  close(): void {
    this.#admission.closeAll();
  }

  #accept(socket: Socket): void {
    const guest = this.#admission.admit(socket);
    if (typeof guest === 'string') {
      socket.destroy();
      return;
    }
    socket.on('error', () => {});
    socket.setTimeout(idleMs, () => socket.destroy());
    socket.setNoDelay(true);
    this.#read(guest);
  }

  #read(guest: Guest): void {
    const { socket } = guest;
    const from = socket.remoteAddress ?? '';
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
      // An idle connection costs memory too, and one that was just used is the last to be closed.
      if (at > 0) guest.hold(0);
      guest.hold(WAITING_BYTES + rest.length + socket.writableLength);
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
