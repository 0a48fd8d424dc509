import { rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import type { WitnessAnswer, WitnessRequest } from './witness-protocol.ts';

/** A request is a token and some addresses. */
const REQUEST_BYTES_MAX = 16_384;
const REQUEST_MS = 5000;

/** Answers the commands of root, and of the user of this process, on this machine. */
export class WitnessSocket {
  readonly #path: string;
  readonly #answer: (request: WitnessRequest) => Promise<WitnessAnswer>;
  readonly #server: Server;

  constructor(path: string, answer: (request: WitnessRequest) => Promise<WitnessAnswer>) {
    this.#path = path;
    this.#answer = answer;
    this.#server = createServer((socket) => this.#serve(socket));
  }

  async listen(): Promise<void> {
    rmSync(this.#path, { force: true });
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#server.once('error', reject);
    const before = process.umask(0o177);
    this.#server.listen(this.#path, () => resolve());
    process.umask(before); // The socket is created before `listen` returns.
    await promise;
  }

  close(): void {
    this.#server.close();
  }

  #serve(socket: Socket): void {
    let text = '';
    socket.setEncoding('utf8');
    socket.setTimeout(REQUEST_MS, () => socket.destroy());
    socket.on('error', () => socket.destroy());
    socket.on('data', (more: string) => {
      text += more;
      if (text.length > REQUEST_BYTES_MAX) socket.destroy();
      const end = text.indexOf('\n');
      if (end < 0) return;
      socket.pause();
      socket.setTimeout(0);
      void this.#answerLine(text.slice(0, end)).then((answer) =>
        socket.end(`${JSON.stringify(answer)}\n`),
      );
    });
  }

  async #answerLine(line: string): Promise<WitnessAnswer> {
    try {
      return await this.#answer(JSON.parse(line) as WitnessRequest);
    } catch (error) {
      const { code, hint, message } = error as Error & { code?: string; hint?: string };
      return { kind: 'error', code: code ?? 'internal', message, hint };
    }
  }
}
