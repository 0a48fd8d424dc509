import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { op } from '../../../src/features/coordination/tree/operations.ts';
import {
  byteStringOf,
  WireReader,
  WireWriter,
} from '../../../src/features/coordination/tree/wire.ts';
import type { Request } from '../../features/coordination/tree/requests.ts';
import type { Answer } from '../../features/coordination/tree/test-server.ts';

const special: ReadonlyMap<number, number> = new Map([
  [op.ping, -2],
  [op.auth, -4],
  [op.setWatches, -8],
  [op.setWatches2, -8],
]);

const answerMaxMs = 20_000;

/** A client of ZooKeeper's protocol that sends what it is given, one request after the other. */
export class WireClient {
  readonly #socket: Socket;
  readonly #waiting: ((frame: Buffer) => void)[] = [];
  #received: Buffer = Buffer.alloc(0);
  #xid = 0;
  /** Bodies of events, without the header. */
  readonly events: Buffer[] = [];
  session = 0n;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
  }

  static async open(port: number): Promise<WireClient> {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    socket.setNoDelay(true);
    const client = new WireClient(socket);
    const out = new WireWriter();
    out.int(0);
    out.long(0);
    out.int(40_000);
    out.long(0);
    out.data('\0'.repeat(16));
    out.bool(false);
    const answer = await client.#exchange(out.take());
    client.session = answer.readBigInt64BE(8);
    return client;
  }

  async send({ operation, record }: Request): Promise<Answer> {
    this.#xid += 1;
    const xid = special.get(operation) ?? this.#xid;
    const out = new WireWriter();
    out.int(xid);
    out.int(operation);
    out.copy(record);
    const answer = await this.#exchange(out.take());
    const header = new WireReader().reset(answer);
    if (header.int() !== xid) throw new Error('the answer belongs to another request');
    return { zxid: header.long(), error: header.int(), record: answer.subarray(16) };
  }

  async authenticate(credential: string): Promise<void> {
    const out = new WireWriter();
    out.int(0);
    out.data('digest');
    out.data(byteStringOf(credential));
    const { error } = await this.send({ operation: op.auth, record: out.take() });
    if (error !== 0) throw new Error(`authentication failed: ${error}`);
  }

  /** All events of earlier changes are here when it returns. */
  async ping(): Promise<void> {
    await this.send({ operation: op.ping, record: Buffer.alloc(0) });
  }

  async close(): Promise<void> {
    await this.send({ operation: op.closeSession, record: Buffer.alloc(0) });
    this.#socket.destroy();
  }

  #exchange(body: Buffer): Promise<Buffer> {
    const length = Buffer.alloc(4);
    length.writeInt32BE(body.length);
    this.#socket.write(Buffer.concat([length, body]));
    return new Promise((resolve, reject) => {
      const fail = (): void => reject(new Error('the server does not answer'));
      const timer = setTimeout(fail, answerMaxMs);
      this.#socket.once('close', fail);
      this.#waiting.push((frame) => {
        clearTimeout(timer);
        this.#socket.off('close', fail);
        resolve(frame);
      });
    });
  }

  #receive(chunk: Buffer): void {
    this.#received = Buffer.concat([this.#received, chunk]);
    while (this.#received.length >= 4) {
      const end = 4 + this.#received.readInt32BE();
      if (this.#received.length < end) return;
      const frame = this.#received.subarray(4, end);
      this.#received = this.#received.subarray(end);
      if (frame.readInt32BE() === -1) this.events.push(frame.subarray(16));
      else this.#waiting.shift()?.(frame);
    }
  }
}
