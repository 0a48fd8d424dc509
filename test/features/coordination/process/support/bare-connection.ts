import { connect, type Socket } from 'node:net';

/** A connection without a client's library: sends bytes as they are, and keeps what comes. */
export class BareConnection {
  readonly #socket: Socket;
  readonly #chunks: Buffer[] = [];
  readonly #ended: Promise<void>;

  /** `to`: a port of this host, or a connection with TLS. */
  constructor(to: number | Socket) {
    this.#socket = typeof to === 'number' ? connect(to, '127.0.0.1') : to;
    this.#socket.on('data', (chunk) => this.#chunks.push(chunk as Buffer));
    this.#socket.on('error', () => {});
    this.#ended = new Promise((resolve) => this.#socket.once('close', () => resolve()));
  }

  send(bytes: Buffer | string): void {
    this.#socket.write(bytes);
  }

  /** A body with its length before it. */
  sendFrame(body: Buffer): void {
    const length = Buffer.alloc(4);
    length.writeInt32BE(body.length);
    this.send(Buffer.concat([length, body]));
  }

  get received(): Buffer {
    return Buffer.concat(this.#chunks);
  }

  /** All that came until the other end closed the connection. */
  async untilClosed(): Promise<Buffer> {
    await this.#ended;
    return this.received;
  }

  close(): void {
    this.#socket.destroy();
  }
}

/** The answer to a four-letter word. */
export async function ask(port: number, word: string): Promise<string> {
  const connection = new BareConnection(port);
  connection.send(word);
  return (await connection.untilClosed()).toString();
}
