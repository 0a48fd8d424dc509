import { closeSync, read, write } from 'node:fs';
import { promisify } from 'node:util';
import { KernelError } from './libc.ts';
import {
  Attributes,
  encodeMessage,
  type Message,
  messageFlags,
  messagesIn,
} from './netlink-messages.ts';
import { openSocket, receive, setOption, words } from './socket-calls.ts';

export const netlinkProtocols = { route: 0, sockets: 4, netfilter: 12 } as const;

const NLMSG_ERROR = 2;
const NLMSG_DONE = 3;
const NLM_F_DUMP_INTR = 0x10;
const SOL_NETLINK = 270;
const NETLINK_CAP_ACK = 10;
const NETLINK_EXT_ACK = 11;
const NETLINK_GET_STRICT_CHK = 12;
/** The errors of this many requests fit into the default buffer of a socket. */
const BATCH_MAX = 100;
/** The kernel sends at most 32 KiB at a time, unless one message is longer. */
export const DATAGRAM_BYTES: number = 64 * 1024;
/** A list that changes while the kernel writes it is asked for again. It fails only when both of these are used up. */
const LISTS_MAX = 20;
const LISTS_MS = 5000;

const readAsync = promisify(read);
const writeAsync = promisify(write);

/**
 * Requests to the kernel, one at a time. The kernel carries a request out inside write(2), and continues a list inside read(2). Both
 * can wait for its lock of the network, so they run in Node's thread pool. Close the socket after a rejection that is no `KernelError`.
 */
export class NetlinkSocket {
  readonly #socket: number;
  readonly #buffer = Buffer.allocUnsafeSlow(DATAGRAM_BYTES);

  constructor(protocol: keyof typeof netlinkProtocols, namespace?: string) {
    this.#socket = openSocket('netlink', 'raw', netlinkProtocols[protocol], namespace);
    for (const option of [NETLINK_CAP_ACK, NETLINK_EXT_ACK, NETLINK_GET_STRICT_CHK])
      setOption(this.#socket, SOL_NETLINK, option, words(1));
  }

  /** Carries out the requests in order, and continues after a failure. Returns the errors by position. */
  async change(requests: readonly Message[]): Promise<ReadonlyMap<number, KernelError>> {
    const errors = new Map<number, KernelError>();
    for (let first = 0; first < requests.length; first += BATCH_MAX) {
      const batch = requests.slice(first, first + BATCH_MAX);
      await this.#write(batch.map((request, at) => encodeMessage(request, first + at)));
      // Only failures are answered, and those answers are complete when the write returns.
      for (const message of this.#waiting()) {
        const error = errorIn(message);
        if (error !== undefined) errors.set(message.sequence, error);
      }
    }
    return errors;
  }

  /** The answer to a request for one object. Rejects with the kernel's error. */
  async get<T>(request: Message, decode: (body: Buffer) => T): Promise<T> {
    await this.#write([encodeMessage(request, 0)]);
    const [message] = this.#waiting();
    if (message === undefined) throw new Error('the kernel has not answered');
    const error = errorIn(message);
    if (error !== undefined) throw error;
    return decode(message.body);
  }

  /**
   * `decode` must copy what it keeps. It can leave an item out, so a list of a million routes needs no memory.
   * Rejects if every attempt is interrupted by a change, because such a list can lack items that did not change.
   */
  async list<T>(type: number, body: Buffer, decode: (body: Buffer) => T | undefined): Promise<T[]> {
    const until = performance.now() + LISTS_MS;
    for (let lists = 0; lists < LISTS_MAX || performance.now() < until; lists += 1) {
      await this.#write([encodeMessage({ type, flags: messageFlags.dump, body }, 0)]);
      const { items, isTorn } = await this.#readList(decode);
      if (!isTorn) return items;
    }
    throw new Error('its list changes faster than it can be read');
  }

  close(): void {
    closeSync(this.#socket);
  }

  async #readList<T>(
    decode: (body: Buffer) => T | undefined,
  ): Promise<{ readonly items: T[]; readonly isTorn: boolean }> {
    const items: T[] = [];
    for (let isTorn = false; ; ) {
      const { bytesRead } = await readAsync(this.#socket, this.#buffer, 0, DATAGRAM_BYTES, null);
      for (const message of messagesIn(this.#buffer.subarray(0, bytesRead))) {
        const error = errorIn(message);
        if (error !== undefined) throw error;
        isTorn ||= (message.flags & NLM_F_DUMP_INTR) !== 0;
        if (message.type === NLMSG_DONE) return { items, isTorn };
        const item = decode(message.body);
        if (item !== undefined) items.push(item);
      }
    }
  }

  async #write(messages: readonly Buffer[]): Promise<void> {
    await writeAsync(this.#socket, Buffer.concat(messages));
  }

  *#waiting(): Iterable<Message & { readonly sequence: number }> {
    for (;;) {
      const datagram = receive(this.#socket, this.#buffer);
      if (datagram === undefined) return;
      yield* messagesIn(datagram);
    }
  }
}

/** For one question to the kernel. */
export async function withNetlink<T>(
  protocol: keyof typeof netlinkProtocols,
  work: (netlink: NetlinkSocket) => Promise<T>,
): Promise<T> {
  const netlink = new NetlinkSocket(protocol);
  try {
    return await work(netlink);
  } finally {
    netlink.close();
  }
}

function errorIn({ type, body }: Message): KernelError | undefined {
  const errno = type === NLMSG_ERROR || type === NLMSG_DONE ? -body.readInt32LE(0) : 0;
  if (errno <= 0) return undefined;
  // An error repeats the header of its request before the explanation.
  const explanation = new Attributes(body.subarray(type === NLMSG_ERROR ? 20 : 4)).text(1);
  return new KernelError(errno, explanation);
}
