import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Lab } from '../../lab/lab.ts';
import { nodePath } from '../../lab/project.ts';

/** A value in XDR (RFC 4506): a number of 32 or 64 bits, a string, or bytes without their length. */
export type Xdr = number | bigint | string | Buffer;

/** The user and the group of all requests. */
export const nfsUser = 1000;

const answerMaxMs = 5000;
const lastFragment = 0x8000_0000;

/** Bytes with their length before them. */
export function opaque(bytes: Buffer): Buffer {
  return encode([bytes.length, bytes, Buffer.alloc(-bytes.length & 3)]);
}

function encode(values: readonly Xdr[]): Buffer {
  return Buffer.concat(
    values.map((value) => {
      if (typeof value === 'string') return opaque(Buffer.from(value));
      if (Buffer.isBuffer(value)) return value;
      const digits = typeof value === 'bigint' ? 16 : 8;
      return Buffer.from(value.toString(16).padStart(digits, '0'), 'hex');
    }),
  );
}

export class XdrReader {
  #rest: Buffer;

  constructor(bytes: Buffer) {
    this.#rest = bytes;
  }

  bytes(length: number): Buffer {
    const bytes = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length + (-length & 3));
    return bytes;
  }

  number(): number {
    return this.bytes(4).readUInt32BE();
  }

  opaque(): Buffer {
    return this.bytes(this.number());
  }
}

/** The server has answered with an error of RFC 8881, section 15.1. */
export class NfsError extends Error {
  readonly status: number;

  constructor(status: number) {
    super(`NFS error ${status}`);
    this.status = status;
  }
}

/** A connection of NFS 4.1 from outside the cluster, for one request at a time. */
export class NfsConnection {
  /** Holds the socket, because only another process can be in the network of the client. */
  readonly #relay: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown>;
  #received: Buffer = Buffer.alloc(0);
  #requests = 0;

  constructor(lab: Lab, address: string) {
    const relay = `process.stdin.pipe(net.connect(2049, '${address}')).pipe(process.stdout)`;
    const { argv, env } = lab.outsideCommand('client', [nodePath, '-e', relay], 'nfs');
    const [file = '', ...args] = argv;
    this.#relay = spawn(file, args, { env });
    this.#relay.stdin.on('error', () => {});
    this.#relay.stderr.resume();
    this.#relay.stdout.on('data', (data: Buffer) => {
      this.#received = Buffer.concat([this.#received, data]);
    });
    this.#closed = once(this.#relay, 'close');
  }

  /** Sends operations as one COMPOUND. The reader is at the first result. */
  async compound(operations: readonly (readonly Xdr[])[]): Promise<XdrReader> {
    this.#requests += 1;
    const call = 0;
    const rpcVersion = 2;
    const program = 100_003;
    const version = 4;
    const procedure = 1;
    const credentials = [1, opaque(encode([0, 'client', nfsUser, nfsUser, 0])), 0, 0];
    const request = encode([
      ...[this.#requests, call, rpcVersion, program, version, procedure, ...credentials],
      ...['', 1, operations.length, ...operations.flat()],
    ]);
    this.#relay.stdin.write(encode([lastFragment + request.length, request]));
    const answer = new XdrReader(await this.#record());
    answer.bytes(24); // The header of an accepted call.
    const status = answer.number();
    if (status !== 0) throw new NfsError(status);
    answer.opaque(); // The tag.
    answer.number(); // The number of results.
    return answer;
  }

  async close(): Promise<void> {
    this.#relay.kill('SIGKILL');
    await this.#closed;
  }

  /** Answers are short, so each is one fragment. */
  async #record(): Promise<Buffer> {
    const signal = AbortSignal.timeout(answerMaxMs);
    for (;;) {
      const received = this.#received;
      const end = received.length < 4 ? Infinity : 4 + received.readUInt32BE() - lastFragment;
      if (received.length >= end) {
        this.#received = received.subarray(end);
        return received.subarray(4, end);
      }
      await once(this.#relay.stdout, 'data', { signal });
    }
  }
}
