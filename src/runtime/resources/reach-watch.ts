import { type ChildProcess, type ChildProcessByStdio, spawn } from 'node:child_process';
import { connect, type Socket } from 'node:net';
import type { Readable } from 'node:stream';
import type { ReachTarget } from '../../model/network/reach-targets.ts';
import { journal } from '../journal.ts';

const PING_INTERVAL_MS = 500;
/** More rarely: each one is a line in the log of some services. */
const CONNECT_INTERVAL_MS = 1000;
/** After two lost packets, and a part of the third interval, a target does not answer. */
const INTERVALS_MAX = 2.5;
const LOOK_MS = 250;

/** Asks one target again and again. */
interface Probe {
  readonly silentMs: number;
  /** The time on the monotonic clock; at first the time of its start. */
  readonly answeredAt: number;
  readonly hasAnswered: boolean;
  /** This host cannot send pings, which shows nothing about its network. */
  readonly isUnable: boolean;
  close(): void;
}

/** Whether this host reaches one of several addresses; undefined: unknown. */
export class ReachWatch {
  readonly #onChange: () => void;
  readonly #prefixCommand: readonly string[];
  #probes: readonly Probe[] = [];
  #timer: NodeJS.Timeout | undefined;
  #reaches: boolean | undefined;
  #isPending = false;

  constructor(onChange: () => void, prefixCommand: readonly string[] = []) {
    this.#onChange = onChange;
    this.#prefixCommand = prefixCommand;
  }

  get reaches(): boolean | undefined {
    return this.#reaches;
  }

  /** The targets have had no time yet to answer or to be silent. */
  get isPending(): boolean {
    return this.#isPending;
  }

  follow(targets: readonly ReachTarget[]): void {
    this.close();
    this.#reaches = undefined;
    this.#isPending = targets.length > 0;
    this.#probes = targets.map(({ address, port }) =>
      port === undefined ? new Ping(address, this.#prefixCommand) : new Connect(address, port),
    );
    if (this.#isPending) this.#timer = setInterval(() => this.#look(), LOOK_MS).unref();
  }

  close(): void {
    clearInterval(this.#timer);
    for (const probe of this.#probes) probe.close();
    this.#probes = [];
  }

  #look(): void {
    const now = performance.now();
    const able = this.#probes.filter(({ isUnable }) => !isUnable);
    const isRecent = ({ answeredAt, silentMs }: Probe): boolean => now - answeredAt < silentMs;
    const answers = able.some((probe) => probe.hasAnswered && isRecent(probe));
    if (!answers && able.some(isRecent)) return; // Too early to say.
    const reaches = able.length === 0 ? undefined : answers;
    if (!this.#isPending && reaches === this.#reaches) return;
    this.#isPending = false;
    this.#reaches = reaches;
    this.#onChange();
  }
}

/** One long-lived ping(8): no process for each packet. It ends with this one, at its next line. */
class Ping implements Probe {
  readonly silentMs: number = PING_INTERVAL_MS * INTERVALS_MAX;
  answeredAt: number = performance.now();
  hasAnswered = false;
  isUnable = false;
  readonly #command: readonly string[];
  #child: ChildProcess | undefined;
  #restart: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(address: string, prefixCommand: readonly string[]) {
    const options = ['-n', '-O', '-i', String(PING_INTERVAL_MS / 1000)];
    this.#command = [...prefixCommand, 'ping', ...options, address];
    this.#start();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#restart);
    this.#child?.kill();
  }

  #start(): void {
    const [file = '', ...argv] = this.#command;
    const env = { ...process.env, LC_ALL: 'C' };
    let child: ChildProcessByStdio<null, Readable, Readable>;
    try {
      child = spawn(file, argv, { stdio: ['ignore', 'pipe', 'pipe'], env });
    } catch {
      this.#startLater(); // No memory for it now (ENOMEM).
      return;
    }
    this.#child = child;
    child.unref();
    let errors = '';
    child.stdout.setEncoding('latin1').on('data', (text: string) => {
      if (!text.includes(' bytes from ')) return;
      this.answeredAt = performance.now();
      this.hasAnswered = true;
      this.isUnable = false;
    });
    child.stderr.setEncoding('latin1').on('data', (text: string) => {
      errors = `${errors}${text}`.slice(-200);
    });
    child.once('error', (error) => this.#ended(error.message));
    child.once('close', () => this.#ended(errors.trim()));
  }

  /** ping(8) ends if there is no route, or if it is missing or not permitted. */
  #ended(error: string): void {
    if (this.#isClosed || this.#child === undefined) return;
    this.#child = undefined;
    const isUnable = !/unreachable|no route|cannot assign/i.test(error);
    if (isUnable && !this.isUnable) {
      journal('warning', `agent: addresses of the option reach are not checked: ${error}`);
    }
    this.isUnable = isUnable;
    this.#startLater();
  }

  #startLater(): void {
    this.#restart = setTimeout(() => this.#start(), PING_INTERVAL_MS).unref();
  }
}

/** Opens a TCP connection and closes it again. */
class Connect implements Probe {
  readonly silentMs: number = CONNECT_INTERVAL_MS * INTERVALS_MAX;
  answeredAt: number = performance.now();
  hasAnswered = false;
  readonly isUnable = false;
  readonly #timer: NodeJS.Timeout;
  #socket: Socket | undefined;

  constructor(host: string, port: number) {
    const ask = (): void => {
      this.#socket?.destroy();
      const socket = connect({ host, port });
      this.#socket = socket.unref();
      socket.once('connect', () => {
        this.answeredAt = performance.now();
        this.hasAnswered = true;
        socket.destroy();
      });
      socket.once('error', () => {}); // No answer.
    };
    this.#timer = setInterval(ask, CONNECT_INTERVAL_MS).unref();
    ask();
  }

  close(): void {
    clearInterval(this.#timer);
    this.#socket?.destroy();
  }
}
