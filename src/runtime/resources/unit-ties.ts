import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import type { GateNumber } from '../../model/lease/gate-number.ts';
import type { Gate } from '../gate/gate.ts';
import { timerSlackNs } from '../gate/timer-slack.ts';
import { removeIfEmpty } from '../remove-if-empty.ts';

/** The file in `UNIT.d` with which a unit is tied to the cluster. */
export const dropInName = '50-holdfast.conf';

/** The text of that file, with lines for its section `[Unit]`. */
export function dropInText(lines: readonly string[]): string {
  const heading = '# Written by holdfast, which decides where this unit runs.';
  return [heading, '[Unit]', ...lines, ''].join('\n');
}

/** The unit starts only while there is such a file. */
export function needsPath(path: string): string {
  return `AssertPathExists=${path}`;
}

/** Begins the line that names the whole unit in the text of a part. */
export const partMark = '# Part of ';

/** The size of a permit says what it is for, because a size needs no room in a full directory. */
const permitSizes = { ordered: 0, started: 1, invited: 2 } as const;

export interface UnitTiesOptions {
  readonly gate: Pick<Gate, 'pathWhileOpen'>;
  /** Where units of this boot get their additions. */
  readonly unitDirectory: string;
  /** Where the permits are, in memory. */
  readonly permitDirectory: string;
}

/**
 * Keeps a unit of the cluster from starting where the cluster does not run it: an addition to the unit for this boot,
 * with conditions that hold only while the gate is open and there is a permit, a file that the node makes for its own
 * starts. So `systemctl start`, a timer, `Requires=` of another unit and the scripts of a package start nothing twice.
 */
export class UnitTies {
  readonly #options: UnitTiesOptions;
  #invited: readonly string[] = [];

  constructor(options: UnitTiesOptions) {
    this.#options = options;
    mkdirSync(options.permitDirectory, { recursive: true, mode: 0o700 });
  }

  hasAddition(unit: string): boolean {
    return this.#present(unit) !== undefined;
  }

  /** Whether the addition is as it should be. */
  isTied(unit: string, gate: GateNumber | undefined): boolean {
    return this.#present(unit) === this.#text(unit, gate);
  }

  /**
   * Writes the addition; systemd has to read it. A permit of another gate ends: it was for an incarnation that is over.
   * @returns whether anything changed
   */
  tie(unit: string, gate: GateNumber | undefined): boolean {
    if (this.isTied(unit, gate)) return false;
    this.revoke(unit);
    this.#write(unit, this.#text(unit, gate));
    return true;
  }

  /**
   * The same for a part of a unit (`PartOf=`): it needs the permit of the whole, so it starts only where the cluster runs
   * that. While there is a permit systemd may restart it.
   */
  tiePart(unit: string, whole: string, gate: GateNumber | undefined): boolean {
    const lines = [`${partMark}${whole}`, ...this.#conditions(whole, gate), ...serviceLines(gate)];
    const text = dropInText(lines);
    if (this.#present(unit) === text) return false;
    this.#write(unit, text);
    return true;
  }

  /** The unit of which this one was tied as a part. */
  wholeOf(unit: string): string | undefined {
    const lines = this.#present(unit)?.split('\n') ?? [];
    return lines.find((line) => line.startsWith(partMark))?.slice(partMark.length);
  }

  /** Takes the addition back. */
  untie(unit: string): void {
    rmSync(join(this.#directory(unit), dropInName), { force: true });
    this.revoke(unit);
    removeIfEmpty(this.#directory(unit));
  }

  tied(): readonly string[] {
    return readdirSync(this.#options.unitDirectory)
      .filter((name) => existsSync(join(this.#options.unitDirectory, name, dropInName)))
      .map((name) => name.slice(0, -'.d'.length));
  }

  permit(unit: string): void {
    writeFileSync(this.#permit(unit), '');
  }

  /** Notes for the next agent that the permitted start is complete. */
  noteStarted(unit: string): void {
    if (this.#size(unit) !== undefined) truncateSync(this.#permit(unit), permitSizes.started);
  }

  hasStarted(unit: string): boolean {
    return this.#size(unit) === permitSizes.started;
  }

  /** Ends the permit for the cluster's own start. An invitation remains. */
  revoke(unit: string): void {
    if (!this.#invited.includes(unit)) return rmSync(this.#permit(unit), { force: true });
    this.permit(unit);
    truncateSync(this.#permit(unit), permitSizes.invited);
  }

  get invited(): readonly string[] {
    return this.#invited;
  }

  /** Exactly these units may start although the cluster does not run them here. */
  invite(units: readonly string[]): void {
    this.#invited = units;
    for (const unit of new Set([...readdirSync(this.#options.permitDirectory), ...units])) {
      if (!this.isPermitted(unit)) this.revoke(unit);
    }
  }

  /** Whether the cluster runs or starts the unit here. */
  isPermitted(unit: string): boolean {
    const size = this.#size(unit);
    return size === permitSizes.ordered || size === permitSizes.started;
  }

  #size(unit: string): number | undefined {
    return statSync(this.#permit(unit), { throwIfNoEntry: false })?.size;
  }

  /**
   * systemd itself never restarts the unit. At shutdown it is stopped after holdfast, which stops it in its own order
   * first. The target is between them so that a restart of holdfast does not wait for the unit.
   */
  #text(unit: string, gate: GateNumber | undefined): string {
    const order = ['Before=before-holdfast.target', 'StartLimitIntervalSec=0'];
    const service = serviceLines(gate, ['Restart=no']);
    return dropInText([...order, ...this.#conditions(unit, gate), ...service]);
  }

  #conditions(unit: string, gate: GateNumber | undefined): readonly string[] {
    const open = gate === undefined ? undefined : this.#options.gate.pathWhileOpen(gate);
    return [...(open === undefined ? [] : [open]), this.#permit(unit)].map(needsPath);
  }

  #write(unit: string, text: string): void {
    mkdirSync(this.#directory(unit), { recursive: true });
    writeFileSync(join(this.#directory(unit), dropInName), text);
  }

  #present(unit: string): string | undefined {
    const path = join(this.#directory(unit), dropInName);
    return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  }

  #directory(unit: string): string {
    return join(this.#options.unitDirectory, `${unit}.d`);
  }

  #permit(unit: string): string {
    return join(this.#options.permitDirectory, unit);
  }
}

/** The lines with the mark by which the heart finds processes that leave the unit's control group. */
function serviceLines(
  gate: GateNumber | undefined,
  others: readonly string[] = [],
): readonly string[] {
  const mark = gate === undefined ? [] : [`TimerSlackNSec=${timerSlackNs(gate)}`];
  const lines = [...others, ...mark];
  return lines.length === 0 ? [] : ['[Service]', ...lines];
}
