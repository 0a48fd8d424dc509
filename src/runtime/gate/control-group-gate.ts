import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { assert } from '../../base/assert.ts';
import { type InstanceId, instanceId } from '../../model/ids.ts';
import type { GateNumber } from '../../model/lease/gate-number.ts';
import {
  childGroups,
  isPopulated,
  killGroup,
  makeGroup,
  processesBelow,
  removeEmptyBelow,
  writeControl,
} from './control-group.ts';
import { type Descendants, startsNothing } from './descendants.ts';
import { EscapedCell } from './escaped-cell.ts';
import { killUnit } from './freezer.ts';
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
import { describeProcess, readText } from './proc.ts';
import { putDownProcess } from './put-down-process.ts';
import { markedBySlack } from './timer-slack.ts';

const sharedName = 'shared';
/** An empty group that shutting removes before all else. */
const openName = '.open';
const lookAgainMs = 200;

/**
 * Gates as control groups: `ROOT/GATE/INSTANCE/CELL`, and `ROOT/shared/INSTANCE/CELL` for
 * what is in no gate.
 *
 * Why nothing gets in late: the agent makes a new cell for each operation, and only that
 * operation's launcher ever enters it, by itself, before it becomes the agent's program. Shutting
 * writes `cgroup.max.descendants` = 0, so no cell can be made any more; then every empty cell is
 * removed, so a launcher that has not entered yet fails; a cell that cannot be removed is one whose
 * launcher is inside. From then on processes only come by fork, and `cgroup.kill` is atomic against
 * fork. The gate counts as down only when its own directory could be removed.
 *
 * Cells of containers lie in a second tree, `SCOPE/holdfast/GATE/INSTANCE/CELL` (ADR 118). The agent makes its groups, so it
 * cannot be shut. There a launcher enters its cell and then checks that the gate is open, and the heart shuts the gate and then
 * kills the cells: each launcher either sees that the gate is shut or is killed.
 *
 * A process can be moved out of its group by another program (logind, a container engine). So whatever descends from an
 * operation is looked for in all of the host, and ends with the gate as well.
 */
export class ControlGroupGate implements Gate {
  readonly kind = 'control-groups';
  readonly containerScope: string | undefined;
  readonly #root: string;
  /** `#root`, then the root in the scope. */
  readonly #roots: readonly string[];
  readonly #descendants: Descendants;
  /** The last searches for escaped processes, of gates that are being stopped. */
  readonly #looks = new Map<
    GateNumber,
    { readonly signal: PutDownSignal; readonly atMs: number }
  >();
  /** The groups of units that have got SIGTERM since a gate has opened, each with its gate. */
  readonly #terminated = new Map<string, GateNumber>();

  constructor(root: string, descendants: Descendants, containerScope?: string) {
    this.containerScope = containerScope;
    this.#root = root;
    this.#roots = containerScope === undefined ? [root] : [root, join(containerScope, 'holdfast')];
    this.#descendants = descendants;
    assert(makeGroup(join(root, sharedName)), `cannot create control groups in ${root}`);
  }

  sharedGroup(instance: InstanceId): string {
    return join(this.#directory(undefined), instance);
  }

  open(gate: GateNumber): void {
    const directory = this.#directory(gate);
    const made = makeGroup(directory) && writeControl(directory, 'cgroup.max.descendants', 'max');
    assert(made && makeGroup(join(directory, openName)), `the gate ${directory} cannot be opened`);
    this.#looks.delete(gate);
    this.#terminated.clear();
  }

  putDown(
    gate: GateNumber,
    signal: PutDownSignal,
    controlGroups: readonly string[],
  ): readonly string[] {
    const directories = this.#directories(gate);
    writeControl(this.#directory(gate), 'cgroup.max.descendants', '0');
    for (const directory of directories) removeEmptyBelow(directory);
    this.signalGroups(gate, signal, [...directories, ...controlGroups]);
    const left = this.#leftInGroups(gate, controlGroups);
    if (left.length > 0 && !this.#isLookDue(gate, signal)) return left;
    const escaped = this.escapedFrom(gate, controlGroups);
    for (const pid of escaped) putDownProcess(pid, signal);
    // Processes that were found count as remaining even if they have ended by now: one may have forked, so the next
    // search must find none.
    return [...left, ...escaped.map(describeProcess)];
  }

  /** A unit gets SIGTERM only once: the processes that appear in it afterwards are the commands of its stop. */
  signalGroups(gate: GateNumber, signal: PutDownSignal, groups: readonly string[]): void {
    for (const group of groups) {
      if (signal === 'kill') killUnit(group);
      if (signal === 'kill' || this.#terminated.get(group) === gate) continue;
      if (this.#roots.every((root) => !group.startsWith(`${root}/`)))
        this.#terminated.set(group, gate);
      for (const pid of processesBelow(group)) putDownProcess(pid, signal);
    }
  }

  /**
   * The look for processes that have escaped goes through all of `/proc`. While the groups still hold processes, it comes
   * once for each signal, and now and then for SIGKILL: a process that hangs in a group must not save one that has escaped.
   */
  #isLookDue(gate: GateNumber, signal: PutDownSignal): boolean {
    const last = this.#looks.get(gate);
    const atMs = performance.now();
    const isRecent = signal === 'term' || atMs - (last?.atMs ?? 0) < lookAgainMs;
    if (last?.signal === signal && isRecent) return false;
    this.#looks.set(gate, { signal, atMs });
    return true;
  }

  left(gate: GateNumber, controlGroups: readonly string[]): readonly string[] {
    const left = this.#leftInGroups(gate, controlGroups);
    return left.length > 0 ? left : this.escapedFrom(gate, controlGroups).map(describeProcess);
  }

  #leftInGroups(gate: GateNumber, controlGroups: readonly string[]): readonly string[] {
    const directories = this.#directories(gate);
    const inside = directories.flatMap(processesBelow).map(describeProcess);
    const outside = controlGroups.flatMap(processesBelow).map(describeProcess);
    if (inside.length === 0 && this.#isShut(this.#directory(gate))) {
      // A process is just ending.
      const busy = directories.find((directory) => !removeEmptyBelow(directory));
      if (busy !== undefined) return [`control group ${busy} is not empty yet`, ...outside];
    }
    return [...inside, ...outside];
  }

  areHarmless(gate: GateNumber, controlGroups: readonly string[]): boolean {
    const inside = [...this.#directories(gate), ...controlGroups].flatMap(processesBelow);
    return inside.every(isDying) && this.escapedFrom(gate, controlGroups).every(isDying);
  }

  /** Linux has a freezer for these groups since 5.2. */
  get canFreeze(): boolean {
    return existsSync(join(this.#root, 'cgroup.freeze'));
  }

  /** Escaped descendants of processes in the gate, in its units, and in the given control groups of holdfast. */
  escapedFrom(
    gate: GateNumber,
    controlGroups: readonly string[],
    isMeant: (instance: string) => boolean = () => true,
  ): readonly number[] {
    const descendants = this.#descendants.of(
      ({ place, instance }) =>
        (place === gateName(gate) && isMeant(instance)) ||
        (place === sharedName && controlGroups.includes(this.sharedGroup(instanceId(instance)))),
    );
    const hasUnits = controlGroups.some((group) => !this.#isOwn(group));
    const found = hasUnits ? [...descendants, ...markedBySlack(gate)] : descendants;
    if (found.length === 0) return found;
    const inside = new Set([...this.#directories(gate), ...controlGroups].flatMap(processesBelow));
    return found.filter((pid) => !inside.has(pid));
  }

  /** Where `putDown` looks, for the guard, which does the same without Node.js. */
  places(
    gate: GateNumber,
    controlGroups: readonly string[],
  ): Readonly<Record<'gateGroups' | 'ownGroups' | 'unitGroups' | 'traces', readonly string[]>> {
    const ownGroups = controlGroups.filter((group) => this.#isOwn(group));
    return {
      gateGroups: this.#directories(gate),
      ownGroups,
      unitGroups: controlGroups.filter((group) => !this.#isOwn(group)),
      traces: [
        this.#descendants.pathPrefix(gateName(gate)),
        ...ownGroups.map((group) => this.#descendants.pathPrefix(sharedName, basename(group))),
      ],
    };
  }

  gates(): readonly number[] {
    const names = new Set(this.#roots.flatMap(childGroups).map((group) => basename(group)));
    return [...names].map(gateNumberOf).filter((gate) => gate !== undefined);
  }

  makeCell(
    gate: GateNumber | undefined,
    instance: InstanceId,
    name: string,
    isInScope: boolean = false,
  ): Cell | undefined {
    const [own = '', inScope = own] = this.#directories(gate);
    if (isInScope) {
      const isOpen = gate === undefined || existsSync(this.pathWhileOpen(gate));
      if (!isOpen || !makeGroup(dirname(inScope)) || !makeGroup(inScope)) return undefined;
    }
    const above = join(isInScope ? inScope : own, instance);
    const directory = join(above, name);
    if (!makeGroup(above) || !makeGroup(directory)) return undefined;
    return this.#cell(directory, gate, instance);
  }

  #cell(directory: string, gate: GateNumber | undefined, instance: InstanceId): Cell {
    const openPath = gate === undefined ? undefined : this.pathWhileOpen(gate);
    const place = { directory, openPath, isInScope: !this.#isOwn(directory) };
    return new ControlGroupCell(place, gate, instance, this.#descendants);
  }

  cellsOf(instance: InstanceId): readonly Cell[] {
    const places: (GateNumber | undefined)[] = [undefined, ...this.gates()];
    return places.flatMap((gate) =>
      this.#directories(gate)
        .flatMap((directory) => childGroups(join(directory, instance)))
        .map((directory) => this.#cell(directory, gate, instance)),
    );
  }

  escaped(instance: InstanceId): Cell | undefined {
    const cell = new EscapedCell(instance, this.#descendants, () =>
      this.cellsOf(instance).flatMap((inside) => inside.processes()),
    );
    return cell.remove() ? undefined : cell;
  }

  hasUnits(instance: InstanceId): boolean {
    return this.#descendants.hasUnits((trace) => trace.instance === instance);
  }

  releaseUnits(instance: InstanceId): readonly string[] {
    return this.#descendants.releaseUnits((trace) => trace.instance === instance);
  }

  forget(instance: InstanceId): boolean {
    const gates = [undefined, ...this.gates()].flatMap(this.#directories);
    const groups = gates.map((directory) => join(directory, instance));
    if (groups.some(isPopulated) || this.escaped(instance) !== undefined) return false;
    return groups.every(removeEmptyBelow);
  }

  instances(): readonly InstanceId[] {
    const gates = [undefined, ...this.gates()].flatMap(this.#directories);
    const names = gates.flatMap(childGroups).map((directory) => basename(directory));
    return [...new Set(names)].filter((name) => name !== openName).map(instanceId);
  }

  pathWhileOpen(gate: GateNumber): string {
    return join(this.#directory(gate), openName);
  }

  /** Whether it is one of ours, not that of a systemd unit. */
  #isOwn(group: string): boolean {
    return group.startsWith(`${this.#root}/`);
  }

  #isShut(directory: string): boolean {
    const most = readText(join(directory, 'cgroup.max.descendants'));
    return most === undefined || most.trim() === '0';
  }

  readonly #directory = (gate: GateNumber | undefined): string => join(this.#root, placeName(gate));

  readonly #directories = (gate: GateNumber | undefined): readonly string[] =>
    this.#roots.map((root) => join(root, placeName(gate)));
}

function placeName(gate: GateNumber | undefined): string {
  return gate === undefined ? sharedName : gateName(gate);
}

interface CellPlace {
  readonly directory: string;
  /** Exists while its gate is open; undefined outside of all gates. */
  readonly openPath: string | undefined;
  readonly isInScope: boolean;
}

class ControlGroupCell implements Cell {
  readonly name: string;
  readonly instance: InstanceId;
  readonly gate: GateNumber | undefined;
  readonly fileName: string;
  readonly eventsFile: string;
  readonly #directory: string;
  readonly #place: CellPlace;
  readonly #descendants: Descendants;

  constructor(
    place: CellPlace,
    gate: GateNumber | undefined,
    instance: InstanceId,
    descendants: Descendants,
  ) {
    const { directory } = place;
    this.#directory = directory;
    this.#place = place;
    this.#descendants = descendants;
    this.gate = gate;
    this.instance = instance;
    this.name = basename(directory);
    this.fileName = cellFileName(gate, instance, this.name);
    this.eventsFile = join(directory, 'cgroup.events');
  }

  enter(argv: readonly string[], isMarked: boolean = true): readonly [string, ...string[]] {
    const { openPath, isInScope } = this.#place;
    const check = isInScope && openPath !== undefined ? [`[ -d '${openPath}' ] || ${refusal}`] : [];
    const isTraced = isMarked && !startsNothing.test(this.name);
    const mark = isTraced ? [this.#descendants.mark(this.fileName, openPath)] : [];
    const script = [enterLine, ...check, ...mark, ordinaryLimits, 'exec "$@"'].join('\n');
    return ['/bin/sh', '-c', script, join(this.#directory, 'cgroup.procs'), ...argv];
  }

  processes(): readonly number[] {
    return processesBelow(this.#directory);
  }

  kill(): void {
    killGroup(this.#directory);
  }

  remove(): boolean {
    return !isPopulated(this.#directory) && removeEmptyBelow(this.#directory);
  }
}

const refusal = `{ echo '${gateShutText}' >&2; exit ${gateShutCode}; }`;
/** `$0` is the file that takes the process in. */
const enterLine = `echo 0 >"$0" || ${refusal}`;

export function cellFileName(
  gate: GateNumber | undefined,
  instance: InstanceId,
  name: string,
): string {
  return `${placeName(gate)},${instance},${name}`;
}
