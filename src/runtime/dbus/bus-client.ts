import { createConnection, type Socket } from 'node:net';
import {
  type BusMessage,
  decodeMessage,
  encodeCall,
  type MethodCall,
  messageBytes,
  messageType,
  prefixBytes,
} from './bus-message.ts';
import { MalformedMessage } from './value-reader.ts';

/** The bus itself, as the receiver of a call. */
export const busDriver = {
  destination: 'org.freedesktop.DBus',
  path: '/org/freedesktop/DBus',
  interface: 'org.freedesktop.DBus',
} as const;

const greetingBytesMax = 1024;
const serialMax = 0xffff_ffff;

/** A socket of D-Bus: that of a bus, or that of one program (`direct`). */
export interface BusSocket {
  readonly path: string;
  readonly direct: boolean;
}

/** The error with which a call was answered. */
export class BusError extends Error {
  override readonly name = 'BusError';
  /** For example `org.freedesktop.DBus.Error.ServiceUnknown`. */
  readonly errorName: string;

  constructor(errorName: string, message: string) {
    super(message);
    this.errorName = errorName;
  }
}

export interface BusSignal {
  readonly path: string;
  readonly member: string;
  readonly body: readonly unknown[];
}

export interface BusEvents {
  readonly onSignal: (signal: BusSignal) => void;
  /** Called once, also after `close`. */
  readonly onClose: () => void;
}

/** A reply or a signal with its arguments. */
interface Received extends BusMessage {
  readonly body: readonly unknown[];
}

/**
 * One connection of D-Bus, which calls methods and receives signals (ADR 71). It offers no methods itself. Calls may be made
 * immediately: they wait for the authentication.
 */
export class BusClient {
  readonly #socket: Socket;
  readonly #place: BusSocket;
  readonly #events: BusEvents;
  /** Calls without an answer, by their serial. */
  readonly #pending = new Map<number, (outcome: Received | Error) => void>();
  /** Calls that wait for the authentication; undefined after it. */
  #heldBack: Buffer[] | undefined = [];
  #chunks: Buffer[] = [];
  #chunkBytes = 0;
  /** The chunks are joined and read when they have this many bytes. */
  #neededBytes = 0;
  #serial = 0;
  #failure: Error | undefined;

  constructor(place: BusSocket, events: BusEvents) {
    this.#place = place;
    this.#events = events;
    this.#socket = createConnection(place.path);
    this.#socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    this.#socket.on('error', (error) => this.#fail(error));
    this.#socket.on('close', () => {
      this.#fail(new Error('D-Bus closed the connection'));
      events.onClose();
    });
    // The other end compares this number with the user that the kernel reports for the socket.
    const user = Buffer.from(String(process.geteuid?.())).toString('hex');
    this.#socket.write(`\0AUTH EXTERNAL ${user}\r\n`);
    // A bus demands this as the first call, and ends the connection at the next one if it has failed.
    if (!place.direct) this.#send({ ...busDriver, member: 'Hello' });
  }

  /** Resolves with the values of the reply. Rejects with a `BusError`, or with another error if there is no answer. */
  call(call: MethodCall, timeoutMs: number, signal?: AbortSignal): Promise<readonly unknown[]> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    if (signal?.aborted === true) return Promise.reject(new Error('cancelled'));
    if (call.args?.some((text) => text.includes('\0'))) {
      // The other end would close the connection, with the calls of all others.
      const message = `an argument of ${call.member} contains a NUL character`;
      return Promise.reject(new BusError('org.freedesktop.DBus.Error.InvalidArgs', message));
    }
    const { promise, resolve, reject } = Promise.withResolvers<readonly unknown[]>();
    const serial = this.#send(call);
    const settle = (outcome: Received | Error): void => {
      this.#pending.delete(serial);
      clearTimeout(timer);
      signal?.removeEventListener('abort', cancel);
      if (outcome instanceof Error) reject(outcome);
      else if (outcome.type === messageType.reply) resolve(outcome.body);
      else reject(new BusError(outcome.errorName, String(outcome.body[0] ?? outcome.errorName)));
    };
    const cancel = (): void => settle(new Error('cancelled'));
    const timer = setTimeout(
      () => settle(new Error(`no answer to ${call.member} within ${timeoutMs} ms`)),
      timeoutMs,
    );
    signal?.addEventListener('abort', cancel);
    this.#pending.set(serial, settle);
    return promise;
  }

  /** Ends the connection. Calls without an answer fail. */
  close(): void {
    this.#fail(new Error('the connection to D-Bus was closed'));
  }

  #send(call: MethodCall): number {
    this.#serial = (this.#serial % serialMax) + 1;
    const bytes = encodeCall(call, this.#serial);
    if (this.#heldBack === undefined) this.#socket.write(bytes);
    else this.#heldBack.push(bytes);
    return this.#serial;
  }

  /** The first reason counts. */
  #fail(error: Error): void {
    this.#failure ??= error;
    this.#socket.destroy();
    for (const settle of this.#pending.values()) settle(this.#failure);
  }

  #receive(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#chunkBytes += chunk.length;
    if (this.#chunkBytes < this.#neededBytes) return;
    let rest: Buffer = Buffer.concat(this.#chunks);
    try {
      if (this.#heldBack !== undefined) rest = this.#readGreeting(rest, this.#heldBack);
      if (this.#heldBack === undefined) rest = this.#readMessages(rest);
    } catch (error) {
      if (!(error instanceof MalformedMessage)) throw error;
      this.#fail(new Error(`${this.#place.path} sent a malformed message: ${error.message}`));
    }
    this.#chunks = [rest];
    this.#chunkBytes = rest.length;
  }

  /** Reads the answer to `AUTH` (specification, "Authentication Protocol"). Returns the bytes behind it. */
  #readGreeting(bytes: Buffer, calls: readonly Buffer[]): Buffer {
    const end = bytes.indexOf('\r\n');
    if (end < 0 && bytes.length > greetingBytesMax)
      throw new MalformedMessage('a line is too long');
    if (end < 0) return bytes;
    if (bytes.toString('latin1', 0, end).startsWith('OK ')) {
      this.#heldBack = undefined;
      this.#socket.write(Buffer.concat([Buffer.from('BEGIN\r\n'), ...calls]));
    } else {
      this.#fail(new Error(`${this.#place.path} refuses the authentication of this user`));
    }
    return bytes.subarray(end + 2);
  }

  /** Delivers all whole messages. Returns the bytes behind them. */
  #readMessages(bytes: Buffer): Buffer {
    for (let rest = bytes; ; rest = rest.subarray(this.#neededBytes)) {
      this.#neededBytes = rest.length < prefixBytes ? prefixBytes : messageBytes(rest);
      if (rest.length < this.#neededBytes || this.#failure !== undefined) return rest;
      this.#deliver(decodeMessage(rest.subarray(0, this.#neededBytes)));
    }
  }

  #deliver(message: BusMessage): void {
    const { type, path, member, readBody } = message;
    if (type === messageType.reply || type === messageType.error) {
      this.#pending.get(message.replySerial)?.({ ...message, body: readBody() });
    } else if (type === messageType.signal && (this.#place.direct || message.destination === '')) {
      // A bus applies the match rules, which name the sender, only to broadcasts. Every user may address a signal to this one.
      this.#events.onSignal({ path, member, body: readBody() });
    }
  }
}
