import { basename, dirname, join } from 'node:path';
import type { InstanceId } from '../../model/ids.ts';
import { hasSystemd } from '../has-systemd.ts';
import { runProgram } from '../run-program.ts';
import {
  isPopulated,
  makeGroup,
  processesBelow,
  removeGroup,
  writeControl,
} from './control-group.ts';
import type { Gate } from './gate.ts';
import { describeProcess } from './proc.ts';

/** A service may fork while its processes are moved, so they are listed again, up to this many times. */
const ROUNDS_MAX = 20;

/**
 * Moves processes into a control group until `list` names none outside it. They notice nothing of that.
 * @returns why one is left
 */
export function moveProcesses(list: () => readonly number[], group: string): string | undefined {
  for (let round = 0; ; round += 1) {
    const inside = new Set(processesBelow(group));
    const left = list().filter((pid) => !inside.has(pid));
    const [first] = left;
    if (first === undefined) return undefined;
    if (round === ROUNDS_MAX) return `${describeProcess(first)} cannot be moved to ${group}`;
    for (const pid of left) writeControl(group, 'cgroup.procs', String(pid));
  }
}

/** The place of the processes of a released instance. With systemd it is a scope, so that they outlast the unit of holdfast. */
export class ReleasedGroup {
  readonly #directory: string;
  readonly #isScope: boolean;

  private constructor(directory: string, isScope: boolean) {
    this.#directory = directory;
    this.#isScope = isScope;
  }

  /** Undefined on a host without control groups. */
  static of(gate: Pick<Gate, 'sharedGroup'>, instance: InstanceId): ReleasedGroup | undefined {
    const shared = gate.sharedGroup(instance);
    if (shared === undefined) return undefined;
    const root = dirname(dirname(shared));
    const [, slice, unit] = /^(.*\.slice)\/([\w-]+)\.service\/holdfast$/.exec(root) ?? [];
    return slice !== undefined && hasSystemd()
      ? new ReleasedGroup(join(slice, `${unit}-released-${instance}.scope`), true)
      : new ReleasedGroup(join(root, 'released', instance), false);
  }

  processes(): readonly number[] {
    return processesBelow(this.#directory);
  }

  /** @returns why a process is left outside */
  async take(list: () => readonly number[]): Promise<string | undefined> {
    if (this.#isScope && !isPopulated(this.#directory)) {
      // The scope exists as long as it has a process: first this shell, which brings in the others.
      const input = `for pid; do echo "$pid" >'${this.#directory}/cgroup.procs'; done; true`;
      const end = await runProgram(
        [
          'systemd-run',
          '--scope',
          '--quiet',
          '--collect',
          `--unit=${basename(this.#directory)}`,
          `--slice=${basename(dirname(this.#directory))}`,
          '--description=holdfast, a resource that it has released',
          '--property=TasksMax=infinity',
          'sh',
          '-s',
          ...list().map(String),
        ],
        { input },
      );
      if (end.exitCode !== 0) return `systemd makes no scope for it: ${end.stderr.trim()}`;
    } else if (!this.#isScope) {
      for (const group of [dirname(this.#directory), this.#directory]) makeGroup(group);
    }
    return moveProcesses(list, this.#directory);
  }

  /** systemd removes an empty scope by itself. */
  tidy(): void {
    if (!this.#isScope) removeGroup(this.#directory);
  }
}
