import { mkdirSync, readdirSync, renameSync, rmdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { textHash } from '../../base/text-hash.ts';
import { type InstanceId, instanceId } from '../../model/ids.ts';
import type { GateNumber } from '../../model/lease/gate-number.ts';
import {
  isPopulated,
  killGroup,
  makeGroup,
  processesBelow,
  removeGroup,
  writeControl,
} from './control-group.ts';
import { cellFileName } from './control-group-gate.ts';
import { type Descendants, startsNothing } from './descendants.ts';
import { EscapedCell } from './escaped-cell.ts';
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
import { isDying } from './harmless.ts';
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
 * Gates without control groups, for an ordinary user or a read-only hierarchy: directories, and a mark that processes inherit.
 *
 * The mark is the soft limit on file locks (RLIMIT_LOCKS), which Linux has ignored since 2.4. It is kept through fork,
 * exec and setsid, daemons do not reset it, and every user can read it in `/proc/PID/limits`. A launcher first sets the
 * mark, then checks that the directory of its cell exists, and only then becomes the program of the agent. Shutting the
 * gate first renames its directory and then searches for marked processes, so each launcher either sees that the gate
 * is shut or is found.
 *
 * Weaker than control groups: processes are killed one by one, so a process that forks faster than `/proc` can be read
 * survives longer. su(1) and runuser(1) reset the limit, so such processes are found only as `Descendants`: in a user
 * namespace by their environment, which `su -` clears. A search takes about 30 µs for each process of the host.
 */
export class MarkerGate implements Gate {
  readonly kind = 'marked-processes';
  readonly containerScope: undefined;
  readonly #root: string;
  readonly #descendants: Descendants | undefined;

  /** @param root directory for the gates, in memory and cleared at boot (`/run`) */
  constructor(root: string, descendants?: Descendants) {
    this.#descendants = descendants;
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
    for (const pid of this.#processes(gate)) putDownProcess(pid, signal);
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
    return [...this.#processes(gate), ...outside].map(describeProcess);
  }

  areHarmless(gate: GateNumber, controlGroups: readonly string[]): boolean {
    const left = [...this.#processes(gate), ...controlGroups.flatMap(processesBelow)];
    return left.every(isDying);
  }

  #processes(gate: GateNumber): readonly number[] {
    // In this order, because a launcher has left its trace before it can lose its limit.
    const marked = markedProcesses(gate);
    const descendants = this.#descendants?.of(({ place }) => place === gateName(gate)) ?? [];
    return [...new Set([...marked, ...descendants])];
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
    return new MarkerCell(directory, gate, instance, this.#descendants);
  }

  cellsOf(instance: InstanceId): readonly Cell[] {
    const places: (GateNumber | undefined)[] = [undefined, ...this.gates()];
    return places.flatMap((gate) => {
      const above = join(this.#directory(gate), instance);
      return list(above).map(
        (name) => new MarkerCell(join(above, name), gate, instance, this.#descendants),
      );
    });
  }

  escaped(instance: InstanceId): Cell | undefined {
    if (this.#descendants === undefined) return undefined;
    const cell = new EscapedCell(instance, this.#descendants, () =>
      this.cellsOf(instance).flatMap((inside) => inside.processes()),
    );
    return cell.remove() ? undefined : cell;
  }

  hasUnits(instance: InstanceId): boolean {
    return this.#descendants?.hasUnits((trace) => trace.instance === instance) ?? false;
  }

  releaseUnits(instance: InstanceId): readonly string[] {
    return this.#descendants?.releaseUnits((trace) => trace.instance === instance) ?? [];
  }

  forget(instance: InstanceId): boolean {
    if (!this.cellsOf(instance).every((cell) => cell.remove())) return false;
    const gates = [undefined, ...this.gates()].map(this.#directory);
    return gates.every((directory) => removeGroup(join(directory, instance)));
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
  readonly #descendants: Descendants | undefined;

  constructor(
    directory: string,
    gate: GateNumber | undefined,
    instance: InstanceId,
    descendants: Descendants | undefined,
  ) {
    this.#descendants = descendants;
    this.#directory = directory;
    this.gate = gate;
    this.instance = instance;
    this.name = basename(directory);
    this.fileName = cellFileName(gate, instance, this.name);
    this.#mark = markOf(gate) + (textHash(`${instance}/${this.name}`) % marksPerGate);
  }

  enter(argv: readonly string[], isMarked: boolean = true): readonly [string, ...string[]] {
    const openPath = this.gate === undefined ? undefined : join(this.#directory, '../..');
    const isTraced = isMarked && !startsNothing.test(this.name);
    const mark = isTraced ? this.#descendants?.mark(this.fileName, openPath) : undefined;
    const script = [enterLine, mark ?? '', ordinaryLimits, 'shift; exec "$@"'].join('\n');
    return ['/bin/sh', '-c', script, this.#directory, String(this.#mark), ...argv];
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

/** `$0` is the cell's directory, `$1` its mark. The option of dash is `-w`, that of bash and BusyBox `-x`. */
const enterLine = `{ ulimit -S -w "$1" 2>/dev/null || ulimit -S -x "$1"; } && [ -d "$0" ] || { echo '${gateShutText}' >&2; exit ${gateShutCode}; }`;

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
