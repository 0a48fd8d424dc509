import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { LabError } from './lab-error.ts';

/** Something that happened to an emulated machine, by qemu's name: `RESET`, `WATCHDOG`, `SHUTDOWN`, `STOP`, … */
export interface QemuEvent {
  readonly name: string;
  /** Real time since 1970, taken by qemu. */
  readonly atMs: number;
  readonly reason?: string | undefined;
}

interface Message {
  readonly id?: number;
  readonly return?: unknown;
  readonly error?: { readonly desc: string };
  readonly event?: string;
  readonly data?: { readonly reason?: string };
  readonly timestamp?: { readonly seconds: number; readonly microseconds: number };
}

/** A connection to a monitor of qemu (QMP). A monitor serves one at a time; the next one waits. */
export class QemuMonitor {
  /** Resolves after the last event. */
  readonly closed: Promise<void>;
  readonly #socket: Socket;
  readonly #waiting = new Map<number, (message: Message) => void>();
  #nextId = 0;

  private constructor(socket: Socket, onEvent: (event: QemuEvent) => void) {
    this.#socket = socket;
    this.closed = new Promise((resolve) => socket.once('close', () => resolve()));
    const lines = createInterface({ input: socket });
    lines.on('error', () => {}); // The connection closes then.
    lines.on('line', (line) => {
      const message = JSON.parse(line) as Message;
      const { id, event, timestamp, data } = message;
      if (id !== undefined) this.#waiting.get(id)?.(message);
      if (event === undefined || timestamp === undefined) return;
      const atMs = timestamp.seconds * 1000 + timestamp.microseconds / 1000;
      onEvent({ name: event, atMs, reason: data?.reason });
    });
  }

  static async open(
    path: string,
    onEvent: (event: QemuEvent) => void = () => {},
  ): Promise<QemuMonitor> {
    const socket = connect(path);
    await once(socket, 'connect').catch((cause: unknown) => {
      throw new LabError(`qemu does not answer at ${path}`, { cause });
    });
    const monitor = new QemuMonitor(socket, onEvent);
    await monitor.ask('qmp_capabilities');
    return monitor;
  }

  /** Throws LabError where qemu refuses the command, or ends. */
  async ask(command: string, values: Readonly<Record<string, unknown>> = {}): Promise<unknown> {
    const id = this.#nextId++;
    const answer = new Promise<Message>((resolve) => this.#waiting.set(id, resolve));
    this.#socket.write(`${JSON.stringify({ execute: command, arguments: values, id })}\n`);
    const message = await Promise.race([answer, this.closed]);
    this.#waiting.delete(id);
    if (message === undefined) throw new LabError(`qemu has ended before it answered ${command}`);
    if (message.error !== undefined) throw new LabError(`qemu: ${command}: ${message.error.desc}`);
    return message.return;
  }

  close(): void {
    this.#socket.destroy();
  }
}
