import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { FEATURE_LEVEL, heartLevelVariable } from '../model/version.ts';
import { awakeTimeMs, pageFaults, processorWaitMs } from '../runtime/gate/proc.ts';
import { journal } from '../runtime/journal.ts';
import { LocalChannel } from '../runtime/net/local-channel.ts';
import type { ChannelFromAgent, ChannelToAgent } from './channel-messages.ts';

/** Between two looks whether it gets a processor, until it works. After that each ping is one. */
const lookMs = 500;
/** Shorter waits are usual. */
const leastWaitMs = 50;
/** An idle process has a few page faults too, from its garbage collector. */
const leastFaults = 64;
/** An agent is busy if it is awake for this share of at least this time. */
const busyShare = 0.75;
const loadMs = 200;
/** The time from the end of its channel to its own end. */
const endMs = 500;

export interface AgentProcessCallbacks {
  /** The agent's process id; undefined where it could not be made. */
  readonly onStart: (pid: number | undefined) => void;
  /** The agent was ready to run for `ms` and got no processor. */
  readonly onWaited: (ms: number) => void;
  /** The agent is silent, and has loaded code or data since the last look. */
  readonly onLoading: () => void;
  readonly onBusy: () => void;
  readonly onUp: () => void;
  readonly onMessage: (message: ChannelFromAgent) => void;
  /** `exitCode`: undefined where a signal ended it. */
  readonly onDown: (exitCode: number | undefined) => void;
}

/** The agent as the heart's child, which runs as long as the heart: started, spoken to, killed. */
export class AgentProcess {
  readonly #argv: readonly string[];
  readonly #environment: Readonly<Record<string, string>>;
  readonly #callbacks: AgentProcessCallbacks;
  #child: ChildProcess | undefined;
  #channel: LocalChannel<ChannelToAgent, ChannelFromAgent> | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** How long the process has waited for a processor since its start, at the last look. */
  #waitedMs = 0;
  /** It has sent a message since the last look. */
  #hasSpoken = false;
  /** Its page faults at the last progress of the present silence. */
  #faults: number | undefined;
  #load = { atMs: 0, awakeMs: 0 };

  constructor(
    argv: readonly string[],
    environment: Readonly<Record<string, string>>,
    callbacks: AgentProcessCallbacks,
  ) {
    this.#argv = argv;
    this.#environment = environment;
    this.#callbacks = callbacks;
  }

  start(): void {
    const [program = process.execPath, ...args] = this.#argv;
    const child = spawn(program, args, {
      stdio: ['ignore', 'inherit', 'inherit', 'pipe'],
      env: { ...process.env, ...this.#environment, [heartLevelVariable]: String(FEATURE_LEVEL) },
    });
    this.#child = child;
    this.#callbacks.onStart(child.pid);
    child.on('error', (error) => journal('error', `agent: cannot be started: ${error.message}`));
    child.on('exit', (code, signal) => this.#ended(child, code, signal));
    const channel = new LocalChannel<ChannelToAgent, ChannelFromAgent>(
      child.stdio[3] as unknown as Socket,
      {
        onMessage: (message) => {
          if (this.#child !== child) return;
          clearInterval(this.#timer);
          this.#hasSpoken = true;
          this.#callbacks.onMessage(message);
        },
        // The process reports its end; an agent that only closes its channel, or does not read, is killed.
        onClose: (end) => {
          if (end !== 'closed') {
            journal('warning', `agent: its channel is ${end}`);
            child.kill('SIGKILL');
          } else {
            // It is about to end, or has closed only its channel.
            setTimeout(() => child.kill('SIGKILL'), endMs).unref();
          }
        },
      },
    );
    this.#channel = channel;
    this.#waitedMs = 0;
    this.#faults = undefined;
    this.#timer = setInterval(() => this.#look(), lookMs).unref();
    this.#callbacks.onUp();
  }

  send(message: ChannelToAgent): void {
    if (message.kind === 'ping') this.#look();
    if (message.kind === 'view') this.#channel?.sendNewest(message);
    else this.#channel?.send(message);
  }

  /** The agent, and only it: what it started lives in its own sessions and goes on. */
  kill(): void {
    this.#child?.kill('SIGKILL');
  }

  /** Asks it to end by itself. */
  terminate(): void {
    this.#child?.kill('SIGTERM');
  }

  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  /** Call it with each heartbeat, so that it needs no timer. */
  lookAtLoad(): void {
    const before = this.#load;
    const atMs = performance.now();
    const pid = this.#child?.pid;
    if (pid === undefined || atMs - before.atMs < loadMs) return;
    const awakeMs = awakeTimeMs(pid);
    this.#load = { atMs, awakeMs };
    if (awakeMs - before.awakeMs >= busyShare * (atMs - before.atMs)) this.#callbacks.onBusy();
  }

  #look(): void {
    const { pid } = this.#child ?? {};
    if (pid === undefined) return;
    this.#lookAtWaits(pid);
    const before = this.#faults;
    const faults = this.#hasSpoken ? undefined : pageFaults(pid);
    this.#hasSpoken = false;
    const isLoading =
      before !== undefined && faults !== undefined && faults >= before + leastFaults;
    if (isLoading || before === undefined || faults === undefined) this.#faults = faults;
    if (isLoading) this.#callbacks.onLoading();
  }

  #lookAtWaits(pid: number): void {
    const waitedMs = processorWaitMs(pid);
    if (waitedMs === undefined) return;
    const newMs = waitedMs - this.#waitedMs;
    this.#waitedMs = waitedMs;
    if (newMs > leastWaitMs) this.#callbacks.onWaited(newMs);
  }

  #ended(child: ChildProcess, code: number | null, signal: NodeJS.Signals | null): void {
    if (this.#child !== child) return;
    this.#child = undefined;
    clearInterval(this.#timer);
    this.#channel?.close();
    this.#channel = undefined;
    if (code !== 0) journal('warning', `agent: ended with ${signal ?? `exit code ${code}`}`);
    this.#callbacks.onDown(code ?? undefined);
  }
}
