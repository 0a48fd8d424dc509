import { mkdirSync, readdirSync, renameSync, rmdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { textHash } from '../../base/text-hash.ts';
import type { GateNumber } from '../../model/gate-number.ts';
import { type InstanceId, instanceId } from '../../model/ids.ts';
import {
  isPopulated,
  killGroup,
  makeGroup,
  processesBelow,
  writeControl,
} from './control-group.ts';
import { cellFileName } from './control-group-gate.ts';
import {
  type Cell,
  type Gate,
  gateName,
  gateNumberOf,
  gateShutCode,
  gateShutText,
  ordinaryLimits,
  type PutDownSignal,
} from './gate.ts';
import {
  allProcesses,
  describeProcess,
  hasEnded,
  processStat,
  readText,
  signalProcess,
} from './proc.ts';
import { putDownProcess } from './put-down-process.ts';

/** Marks of one gate: those from `markOf(gate)` up to this many more. */
const marksPerGate = 2 ** 21;

/**
 * Gates without control groups, for an ordinary user: directories, and a mark that processes inherit.
 *
 * The mark is the soft limit on file locks (RLIMIT_LOCKS), which Linux has ignored since 2.4. It is kept through fork,
 * exec and setsid, daemons do not reset it, and every user can read it in `/proc/PID/limits`. A launcher first sets the
 * mark, then checks that the directory of its cell exists, and only then becomes the program of the agent. Shutting the
 * gate first renames its directory and then searches for marked processes, so each launcher either sees that the gate
 * is shut or is found.
 *
 * Weaker than control groups: processes are killed one by one, so a process that forks faster than `/proc` can be read
 * survives longer. A program that sets this limit itself, or runs as another user, is not found. A search takes about
 * 30 µs for each process of the host.
 */
export class MarkerGate implements Gate {
  readonly kind = 'marked-processes';
  readonly containerScope: undefined;
  readonly #root: string;

  /** @param root directory for the gates, in memory and cleared at boot (`/run`) */
  constructor(root: string) {
    this.#root = root;
    mkdirSync(join(root, 'shared'), { recursive: true, mode: 0o700 });
  }

  sharedGroup(): undefined {
    return undefined;
  }

  open(gate: GateNumber): void {
    mkdirSync(this.#directory(gate), { recursive: true, mode: 0o700 });
  }

  putDown(
    gate: GateNumber,
    signal: PutDownSignal,
    controlGroups: readonly string[],
  ): readonly string[] {
    this.#shut(gate);
    for (const pid of markedProcesses(gate)) putDownProcess(pid, signal);
    for (const group of controlGroups) {
      if (signal === 'kill') {
        writeControl(group, 'cgroup.freeze', '1');
        killGroup(group);
      } else {
        for (const pid of processesBelow(group)) putDownProcess(pid, signal);
      }
    }
    return this.left(gate, controlGroups);
  }

  left(gate: GateNumber, controlGroups: readonly string[]): readonly string[] {
    const outside = controlGroups.filter(isPopulated).flatMap(processesBelow);
    return [...markedProcesses(gate), ...outside].map(describeProcess);
  }

  gates(): readonly number[] {
    return list(this.#root)
      .map(gateNumberOf)
      .filter((gate) => gate !== undefined);
  }

  makeCell(gate: GateNumber | undefined, instance: InstanceId, name: string): Cell | undefined {
    const above = join(this.#directory(gate), instance);
    const directory = join(above, name);
    if (!makeGroup(above) || !makeGroup(directory)) return undefined;
    return new MarkerCell(directory, gate, instance);
  }

  cellsOf(instance: InstanceId): readonly Cell[] {
    const places: (GateNumber | undefined)[] = [undefined, ...this.gates()];
    return places.flatMap((gate) => {
      const above = join(this.#directory(gate), instance);
      return list(above).map((name) => new MarkerCell(join(above, name), gate, instance));
    });
  }

  /** The mark is found wherever a process is, so none is outside its cell. */
  escaped(): undefined {
    return undefined;
  }

  hasUnits(): boolean {
    return false;
  }

  /** Units have no mark. */
  releaseUnits(): readonly string[] {
    return [];
  }

  instances(): readonly InstanceId[] {
    const gates = [join(this.#root, 'shared'), ...this.gates().map(this.#directory)];
    return [...new Set(gates.flatMap(list))].map(instanceId);
  }

  pathWhileOpen(gate: GateNumber): string {
    return this.#directory(gate);
  }

  #shut(gate: GateNumber): void {
    const away = join(this.#root, `shut-${gateName(gate)}`);
    rmSync(away, { recursive: true, force: true });
    try {
      renameSync(this.#directory(gate), away);
      rmSync(away, { recursive: true, force: true });
    } catch {
      // It was shut before.
    }
  }

  readonly #directory = (gate: GateNumber | undefined): string =>
    join(this.#root, gate === undefined ? 'shared' : gateName(gate));
}

class MarkerCell implements Cell {
  readonly name: string;
  readonly instance: InstanceId;
  readonly gate: GateNumber | undefined;
  readonly fileName: string;
  readonly eventsFile: string | undefined = undefined;
  readonly #directory: string;
  readonly #mark: number;

  constructor(directory: string, gate: GateNumber | undefined, instance: InstanceId) {
    this.#directory = directory;
    this.gate = gate;
    this.instance = instance;
    this.name = basename(directory);
    this.fileName = cellFileName(gate, instance, this.name);
    this.#mark = markOf(gate) + (textHash(`${instance}/${this.name}`) % marksPerGate);
  }

  enter(argv: readonly string[]): readonly [string, ...string[]] {
    return ['/bin/sh', '-c', enterScript, this.#directory, String(this.#mark), ...argv];
  }

  processes(): readonly number[] {
    return allProcesses().filter((pid) => lockLimit(pid) === this.#mark && isRunning(pid));
  }

  kill(): void {
    for (const pid of this.processes()) signalProcess(pid, 'SIGKILL');
  }

  remove(): boolean {
    if (this.processes().length > 0) return false;
    try {
      rmdirSync(this.#directory);
    } catch {
      // The gate was shut meanwhile, and its cells went with it.
    }
    return true;
  }
}

/** `$0` is the cell's directory, `$1` its mark. */
const enterScript = [
  `ulimit -S -w "$1" && [ -d "$0" ] || { echo '${gateShutText}' >&2; exit ${gateShutCode}; }`,
  ordinaryLimits,
  'shift; exec "$@"',
].join('\n');

function markOf(gate: GateNumber | undefined): number {
  const incarnation = gate === undefined ? -1 : Math.abs(gate);
  return (2 * (incarnation + 2) + (gate !== undefined && gate < 0 ? 1 : 0)) * marksPerGate;
}

function markedProcesses(gate: GateNumber): number[] {
  const first = markOf(gate);
  return allProcesses().filter((pid) => {
    const limit = lockLimit(pid);
    if (limit === undefined || limit < first || limit >= first + marksPerGate) return false;
    return isRunning(pid);
  });
}

/** A process that has ended keeps its limits until its parent reads its exit code. */
function isRunning(pid: number): boolean {
  const stat = processStat(pid);
  return stat !== undefined && !hasEnded(stat);
}

function lockLimit(pid: number): number | undefined {
  const soft = /^Max file locks +(\d+)/m.exec(readText(`/proc/${pid}/limits`) ?? '')?.[1];
  return soft === undefined ? undefined : Number(soft);
}

function list(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
