import { connect, type Socket } from 'node:net';
import { refuseInDryRun } from '../../../client/dry-run.ts';
import { accessProof } from '../model/access.ts';
import { op } from '../tree/operations.ts';
import { byteStringOf, textOf, WireReader, WireWriter } from '../tree/wire.ts';
import { ConnectionError, TreeError } from './tree-error.ts';

export interface TreeServer {
  readonly host: string;
  readonly port: number;
  /** The `accessKey` of this program, for a server of this cluster. */
  readonly key?: string | undefined;
}

const writes: ReadonlySet<number> = new Set([
  op.create,
  op.create2,
  op.createContainer,
  op.createTtl,
  op.delete,
  op.setData,
  op.setAcl,
  op.multi,
  op.reconfig,
]);

/** The kinds of events, by their numbers from 1 on. */
const eventKinds = ['created', 'deleted', 'changed', 'children'] as const;

export interface TreeEvent {
  readonly kind: (typeof eventKinds)[number];
  readonly path: string;
}

interface Pending {
  readonly path: string;
  readonly answered: (record: WireReader, zxid: number) => void;
  readonly failed: (error: Error) => void;
}

const CONNECT_MS = 5000;
const SESSION_MS = 15_000;
/** Servers close connections that send more. */
const FRAME_MAX_BYTES = 64 * 2 ** 20;
const eventXid = -1;
const pingXid = -2;
const authXid = -4;

/**
 * One session on one server, by the protocol of ZooKeeper. Requests are answered in their order, so many can be under way.
 * When the connection ends the session ends as well, after its timeout.
 */
export class TreeConnection {
  readonly #socket: Socket;
  readonly #server: string;
  readonly #pending: Pending[] = [];
  readonly #reader = new WireReader();
  #onEvent: (event: TreeEvent) => void = () => {};
  #onEnd: (error: Error) => void = () => {};
  #received: Buffer = Buffer.alloc(0);
  #nextXid = 1;
  #ended: Error | undefined;
  #pings: NodeJS.Timeout | undefined;
  #password = '';
  #provedKey: string | undefined;

  private constructor(socket: Socket, server: TreeServer) {
    this.#socket = socket;
    this.#server = `${server.host}:${server.port}`;
    socket.setNoDelay(true);
    socket.on('data', (bytes) => this.#receive(bytes));
    socket.on('error', (error) => this.#end(error.message));
    socket.on('close', () => this.#end('it has closed the connection'));
  }

  /** Rejects with a `ConnectionError` if the server does not answer, or has no quorum. */
  static open(
    server: TreeServer,
    withinMs: number = CONNECT_MS,
    sessionMs: number = SESSION_MS,
  ): Promise<TreeConnection> {
    return new Promise((resolve, reject) => {
      const connection = new TreeConnection(connect(server), server);
      const timer = setTimeout(() => connection.#end('it does not answer'), withinMs);
      const failed = (error: Error): void => {
        clearTimeout(timer);
        reject(error);
      };
      const answered = (record: WireReader): void => {
        clearTimeout(timer);
        record.int();
        const timeoutMs = record.int();
        if (timeoutMs <= 0) return connection.#end('it refused the session');
        connection.#pings = setInterval(() => connection.#ping(), timeoutMs / 3);
        record.long();
        connection.#password = record.data() ?? '';
        connection.prove(server.key);
        resolve(connection);
      };
      connection.#pending.push({ path: '', answered, failed });
      const out = new WireWriter();
      out.int(0);
      out.long(0);
      out.int(sessionMs);
      out.long(0);
      out.data('\0'.repeat(16));
      out.bool(false);
      connection.#send(out);
    });
  }

  /** Called for each event of a watch. */
  set onEvent(listener: (event: TreeEvent) => void) {
    this.#onEvent = listener;
  }

  /** Called once if the connection ends by itself. */
  set onEnd(listener: (error: Error) => void) {
    this.#onEnd = listener;
    if (this.#ended !== undefined) listener(this.#ended);
  }

  /**
   * Sends a request, and reads the record of its answer. `path`: for messages. `zxid`: number of the last change that the
   * answer takes into account. Rejects with a `TreeError` or a `ConnectionError`.
   */
  ask<T>(
    operation: number,
    path: string,
    write: (out: WireWriter) => void,
    read: (record: WireReader, zxid: number) => T,
  ): Promise<T> {
    const xid = operation === op.auth ? authXid : this.#nextXid;
    if (operation !== op.auth) this.#nextXid += 1;
    return new Promise((resolve, reject) => {
      if (writes.has(operation)) refuseInDryRun('change the tree');
      if (this.#ended !== undefined) return reject(this.#ended);
      const answered: Pending['answered'] = (record, zxid) => resolve(read(record, zxid));
      this.#pending.push({ path, answered, failed: reject });
      this.#request(xid, operation, write);
    });
  }

  /** Proves an identity of the scheme `digest`: `NAME:PASSWORD`. */
  authenticate(user: string): Promise<void> {
    const write = (out: WireWriter): void => {
      out.int(0);
      out.data('digest');
      out.data(byteStringOf(user));
    };
    return this.ask(op.auth, '', write, () => {});
  }

  /** Shows the server that this program has a key, without sending the key. It counts for all later requests. */
  prove(key: string | undefined): void {
    if (key === undefined || key === this.#provedKey) return;
    this.#provedKey = key;
    // A server accepts every such password. If the connection fails, so does the next request.
    this.authenticate(accessProof(key, this.#password)).catch(() => {});
  }

  /** Ends the session, with its ephemeral nodes. */
  async close(): Promise<void> {
    this.#onEnd = () => {};
    if (this.#ended === undefined) {
      await this.ask(
        op.closeSession,
        '',
        () => {},
        () => {},
      ).catch(() => {});
    }
    this.#end('closed');
  }

  /** Ends the connection without waiting for the server. Open requests fail with this reason. */
  abandon(reason: string): void {
    this.#end(reason);
  }

  #ping(): void {
    this.#request(pingXid, op.ping, () => {});
  }

  #request(xid: number, operation: number, write: (out: WireWriter) => void): void {
    const out = new WireWriter();
    out.int(xid);
    out.int(operation);
    write(out);
    this.#send(out);
  }

  #send(body: WireWriter): void {
    const frame = new WireWriter(body.length + 4);
    frame.int(body.length);
    frame.append(body);
    this.#socket.write(frame.take());
  }

  #receive(bytes: Buffer): void {
    this.#received = this.#received.length === 0 ? bytes : Buffer.concat([this.#received, bytes]);
    let at = 0;
    while (this.#received.length - at >= 4) {
      const length = this.#received.readInt32BE(at);
      if (length < 0 || length > FRAME_MAX_BYTES)
        return this.#end('it does not speak this protocol');
      if (this.#received.length - at - 4 < length) break;
      this.#frame(this.#reader.reset(this.#received, at + 4, at + 4 + length));
      at += 4 + length;
    }
    this.#received = this.#received.subarray(at);
  }

  #frame(record: WireReader): void {
    // The answer to the connect request has no header.
    if (this.#pings === undefined) return this.#pending.shift()?.answered(record, 0);
    const xid = record.int();
    const zxid = record.long();
    const error = record.int();
    if (xid === eventXid) {
      const kind = eventKinds[record.int() - 1];
      record.int();
      if (kind !== undefined) this.#onEvent({ kind, path: textOf(record.text()) });
    } else if (xid !== pingXid) {
      const request = this.#pending.shift();
      if (error === 0) request?.answered(record, zxid);
      else request?.failed(new TreeError(error, request.path));
    }
  }

  #end(reason: string): void {
    if (this.#ended !== undefined) return;
    this.#ended = new ConnectionError(`${this.#server}: ${reason}`);
    clearInterval(this.#pings);
    this.#socket.destroy();
    for (const { failed } of this.#pending.splice(0)) failed(this.#ended);
    this.#onEnd(this.#ended);
  }
}
