import {
  CALLER_GONE_MS,
  COMMAND_WAIT_MAX_MS,
  type HostCommandQuestion,
  type HostCommandState,
  unknownCommand,
} from '../../api/host-commands.ts';
import { commandPlace } from '../../runtime/gate/command-place.ts';
import type { Gate } from '../../runtime/gate/gate.ts';
import { HostCommand } from './host-command.ts';

interface Known {
  readonly command: HostCommand;
  /** When its caller last asked about it. */
  askedMs: number;
}

/** More would only compete for the host. */
const RUNNING_MAX = 16;
const LOOK_MS = 1000;
/** Callers may ask for a result again whose answer was lost. */
const RESULT_KEPT_MS = 30_000;

/** The commands of administrators on this host. */
export class HostCommands {
  readonly #gate: Gate;
  readonly #node: string;
  readonly #known = new Map<number, Known>();
  #timer: NodeJS.Timeout | undefined;

  constructor(gate: Gate, node: string) {
    this.#gate = gate;
    this.#node = node;
  }

  /** Throws with the reason if it cannot begin. */
  begin({ command, argv, timeoutMs }: HostCommandQuestion & { kind: 'begin-command' }): void {
    const running = [...this.#known.values()].filter((it) => it.command.state.kind === 'running');
    if (running.length >= RUNNING_MAX) {
      throw new Error(`${RUNNING_MAX} commands of administrators already run there`);
    }
    // Without control groups the name is the mark of the processes, and several nodes may share a machine.
    const cell = this.#gate.makeCell(undefined, commandPlace, `run-${command}-${this.#node}`);
    if (cell === undefined) throw new Error('no control group can be made');
    const environment = { HOLDFAST_NODE: this.#node };
    try {
      const begun = new HostCommand({ argv, timeoutMs, cell, environment });
      this.#known.set(command, { command: begun, askedMs: performance.now() });
    } catch (error) {
      cell.remove(); // Such as E2BIG.
      throw error;
    }
    this.#timer ??= setInterval(() => this.#look(), LOOK_MS);
  }

  async state(number: number, waitMs: number): Promise<HostCommandState> {
    const known = this.#known.get(number);
    if (known === undefined) return unknownCommand;
    known.askedMs = performance.now();
    const state = await known.command.stateAfter(Math.min(waitMs, COMMAND_WAIT_MAX_MS));
    known.askedMs = performance.now();
    return state;
  }

  end(number: number): void {
    this.#known.get(number)?.command.end('interrupted');
  }

  /** This process ends. */
  close(): void {
    clearInterval(this.#timer);
    for (const { command } of this.#known.values()) {
      if (command.state.kind === 'running') command.kill();
    }
  }

  /** Ends the commands whose callers are gone, and forgets results. */
  #look(): void {
    const now = performance.now();
    for (const [number, { command, askedMs }] of this.#known) {
      const unaskedMs = now - askedMs;
      if (command.state.kind === 'ended' && unaskedMs > RESULT_KEPT_MS) this.#known.delete(number);
      if (unaskedMs > CALLER_GONE_MS) command.end('abandoned');
    }
    if (this.#known.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}
