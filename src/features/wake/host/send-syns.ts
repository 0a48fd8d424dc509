import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';

/** The ends of a connection, without the port of this host. */
export interface SynTarget {
  readonly address: string;
  readonly peer: string;
  readonly peerPort: number;
}

interface TcpHandle {
  bind(address: string, port: number): number;
  bind6(address: string, port: number, flags: number): number;
  connect(request: object, address: string, port: number): number;
  connect6(request: object, address: string, port: number): number;
  close(): void;
}

interface TcpBinding {
  readonly TCP: new (type: number) => TcpHandle;
  readonly TCPConnectWrap: new () => { oncomplete: unknown };
  readonly constants: { readonly SOCKET: number };
}

/**
 * Makes the kernel send one SYN to each target, and closes each socket before the next one. Nothing is sent if this host does
 * not have the address, or no route to the peer.
 *
 * It uses the handles below `net.Socket`: 10 000 of those take twice the time and 25 MB. The package brings its own Node.js, so
 * the binding is that of the tests. Threads run the text of this function, so it names nothing else of this file.
 */
export function sendSyns(port: number, targets: readonly SynTarget[]): void {
  const internal = process as unknown as { binding(name: string): TcpBinding };
  const { TCP, TCPConnectWrap, constants } = internal.binding('tcp_wrap');
  for (const { address, peer, peerPort } of targets) {
    const handle = new TCP(constants.SOCKET);
    const request = new TCPConnectWrap();
    request.oncomplete = Boolean; // It is always cancelled.
    if (address.includes(':')) {
      // Without a device, libuv takes the first one of the host for a link-local peer.
      const scoped = peer + address.replace(/^[^%]*/, '');
      if (handle.bind6(address, port, 0) === 0) handle.connect6(request, scoped, peerPort);
    } else if (handle.bind(address, port) === 0) handle.connect(request, peer, peerPort);
    handle.close();
  }
}

/** A thread starts in the time of about half as many segments. */
const SEGMENTS_PER_THREAD = 2500;
const THREADS_MAX = 4;

const threadText = `const { parentPort } = process.getBuiltinModule('node:worker_threads');
parentPort.once('message', ({ port, targets }) => (${sendSyns})(port, targets));`;

/** A further thread for one batch of segments. Each takes about 25 µs, most of it in the kernel. */
export class SynThread {
  readonly #worker = new Worker(threadText, { eval: true, name: 'wake', execArgv: [] });
  readonly #ended = new Promise((resolve) =>
    this.#worker.on('error', () => {}).on('exit', resolve),
  );

  /** As many as are of use beside the calling thread. */
  static forSegments(count: number): readonly SynThread[] {
    const all = Math.min(count / SEGMENTS_PER_THREAD, availableParallelism(), THREADS_MAX);
    return Array.from({ length: Math.floor(all) - 1 }, () => new SynThread());
  }

  /** Settles when the thread has ended, also if it has failed. */
  async send(port: number, targets: readonly SynTarget[]): Promise<void> {
    this.#worker.postMessage({ port, targets });
    await this.#ended;
  }

  close(): void {
    void this.#worker.terminate();
  }
}
