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
import {
  allowCommands,
  endCommands,
  hasCommandPermit,
  hasEndedWithLease,
  removeCommandPermit,
} from './command-permits.ts';
import { HoldFiles } from './hold-files.ts';
import { typeOf, type Unit } from './unit.ts';
import { type Family, otherNames } from './unit-family.ts';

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

/**
 * Begins the line that names the main units in the text of another member of their families. Releases up to feature level 27 write
 * `# Part of`. They do not know this mark, so after a downgrade they remove the additions that they would not keep current.
 */
export const partMark = '# Belongs to ';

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
  readonly holds: HoldFiles;
  readonly #options: UnitTiesOptions;
  #invited: readonly string[] = [];

  constructor(options: UnitTiesOptions) {
    this.#options = options;
    this.holds = new HoldFiles(this.#ofRun(''), options.unitDirectory);
    for (const directory of [options.permitDirectory, this.#ofRun('')])
      mkdirSync(directory, { recursive: true, mode: 0o700 });
  }

  hasAddition(unit: string): boolean {
    return this.#present(unit) !== undefined;
  }

  additionPath(unit: string): string {
    return join(this.#directory(unit), dropInName);
  }

  /** Whether systemd has read an addition and yet needs no permit, because another file has replaced or emptied the assertions. */
  isOverridden({ dropIns, asserted = [] }: Unit): boolean {
    const hasRead = dropIns.some(
      (it) => it.endsWith(`/${dropInName}`) && !it.includes('/generator/'),
    );
    return hasRead && !asserted.some((it) => it.startsWith(`${this.#options.permitDirectory}/`));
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
    this.setReleased(unit, false);
    this.#write(unit, this.#text(unit, gate), gate);
    return true;
  }

  /**
   * The same for another member of families: it needs the permit of one of their main units, so it starts only where the
   * cluster runs that. While there is a permit systemd may restart it.
   */
  tiePart(unit: string, wholes: readonly string[], gate: GateNumber | undefined): boolean {
    const mark = `${partMark}${wholes.join(' ')}`;
    const text = dropInText([
      mark,
      ...this.#conditions(wholes, gate),
      ...this.#serviceLines(unit, gate),
    ]);
    if (this.#present(unit) === text) return false;
    this.#write(unit, text, gate);
    return true;
  }

  /** The main units for which this one was tied. */
  wholesOf(unit: string): readonly string[] {
    return (
      /^# (?:Belongs to|Part of) (.+)$/m.exec(this.#present(unit) ?? '')?.[1]?.split(' ') ?? []
    );
  }

  /** Takes the addition back. */
  untie(unit: string): void {
    rmSync(this.additionPath(unit), { force: true });
    this.revoke(unit);
    removeIfEmpty(this.#directory(unit));
    // Until its next reload systemd still reads the file.
    allowCommands(this.#ofRun(unit));
  }

  /** Whether maintenance has released the unit on this node, so that it starts without a permit. That outlasts the agent. */
  isReleased(unit: string): boolean {
    return existsSync(this.#ofRun(`${unit}.released`)) && !this.hasAddition(unit);
  }

  setReleased(unit: string, isReleased: boolean): void {
    if (isReleased) writeFileSync(this.#ofRun(`${unit}.released`), '');
    else rmSync(this.#ofRun(`${unit}.released`), { force: true });
  }

  /** Removes the files of a unit that was untied, after systemd has forgotten its addition. */
  tidy(unit: string): void {
    if (this.hasAddition(unit)) return;
    removeCommandPermit(this.#ofRun(unit));
    rmSync(this.#ofRun(`${unit}.servers`), { force: true });
    this.takeSkip(unit);
  }

  /** The units that packaging/ask-start has marked to be skipped. */
  skipped(): readonly string[] {
    const directory = this.#skip('');
    return existsSync(directory) ? readdirSync(directory) : [];
  }

  commandPermits(family: Family, except: readonly string[] = []): readonly string[] {
    return [family.name, ...otherNames(family)]
      .filter((unit) => !except.includes(unit))
      .map((unit) => this.#ofRun(unit));
  }

  allowCommands(family: Family): void {
    for (const permit of this.commandPermits(family)) allowCommands(permit);
  }

  endCommands(family: Family): void {
    for (const permit of this.commandPermits(family)) endCommands(permit);
  }

  hasEndedWithLease(unit: string): boolean {
    // An earlier release may have started the unit since then. Its additions do not name the file.
    const permit = this.#ofRun(unit);
    return hasEndedWithLease(permit) && this.#obeysPermit(unit);
  }

  #obeysPermit(unit: string): boolean {
    const text = this.#present(unit);
    return text !== undefined && (!text.includes('[Service]') || text.includes('EnvironmentFile='));
  }

  /** Notes for the next agent what does the work in one run of a unit. systemd does not remember that a wrapper had processes. */
  noteServers(unit: string, invocation: string, servers: ReadonlySet<string>): void {
    try {
      writeFileSync(this.#ofRun(`${unit}.servers`), [invocation, ...servers].join('\n'));
    } catch {
      // A full run directory must not fail a service.
    }
  }

  serversOf(unit: string, invocation: string): ReadonlySet<string> {
    const [noted, ...servers] = textIn(this.#ofRun(`${unit}.servers`))?.split('\n') ?? [];
    return new Set(noted === invocation ? servers : []);
  }

  tied(): readonly string[] {
    return readdirSync(this.#options.unitDirectory)
      .filter((name) => existsSync(join(this.#options.unitDirectory, name, dropInName)))
      .map((name) => name.slice(0, -'.d'.length));
  }

  permit(unit: string): void {
    writeFileSync(this.#permit(unit), '');
    this.takeSkip(unit);
  }

  /** Returns whether packaging/ask-start has marked the start of a unit to be skipped, and removes the mark. */
  takeSkip(unit: string): boolean {
    if (!existsSync(this.#skip(unit))) return false;
    rmSync(this.#skip(unit), { force: true });
    return true;
  }

  /**
   * From the next reload on, packaging/holdfast-generator no longer writes the drop-ins that have held the units back since the boot.
   * @returns whether that reload is needed
   */
  endBootTies(): boolean {
    const mark = `${this.#options.permitDirectory}-tied`;
    if (existsSync(mark)) return false;
    writeFileSync(mark, '');
    return true;
  }

  /** Notes for the next agent that the permitted start is complete. */
  noteStarted(unit: string): void {
    if (this.#size(unit) !== undefined) truncateSync(this.#permit(unit), permitSizes.started);
  }

  hasStarted(unit: string): boolean {
    return this.#size(unit) === permitSizes.started;
  }

  /** Ends the permit for the cluster's own start. An invitation remains, and so does the hold of a released unit. */
  revoke(unit: string): void {
    if (!this.isReleased(unit)) this.holds.end(unit);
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
    const service = this.#serviceLines(unit, gate, ['Restart=no']);
    return dropInText([...order, ...this.#conditions([unit], gate), ...service]);
  }

  #conditions(units: readonly string[], gate: GateNumber | undefined): readonly string[] {
    const open = gate === undefined ? undefined : this.#options.gate.pathWhileOpen(gate);
    // Of the conditions that begin with `|`, one is enough.
    const permits = units.map((unit) => `${units.length > 1 ? '|' : ''}${this.#permit(unit)}`);
    const needs = [...(open === undefined ? [] : [open]), ...permits].map(needsPath);
    return [...(units.length === 1 ? units.flatMap((it) => this.#question(it)) : []), ...needs];
  }

  /** A start without a permit asks first, and may be skipped. Safety rests on the assertions alone (docs/dev/adr/0041). */
  #question(unit: string): readonly string[] {
    const asker = `ask-holdfast@${unit}.service`;
    return [`Wants=${asker}`, `After=${asker}`, `ConditionPathExists=!${this.#skip(unit)}`];
  }

  #skip(unit: string): string {
    return join(`${this.#options.permitDirectory}-skipped`, unit);
  }

  /** The mark by which the heart finds processes that leave the unit's cgroup, and the command permit. */
  #serviceLines(
    unit: string,
    gate: GateNumber | undefined,
    others: readonly string[] = [],
  ): readonly string[] {
    // systemd takes the path for a pattern, and escaped names contain backslashes.
    const permit = this.#ofRun(unit).replaceAll('\\', '?');
    const gated =
      gate === undefined
        ? []
        : [`TimerSlackNSec=${timerSlackNs(gate)}`, `EnvironmentFile=${permit}`];
    const lines = typeOf(unit) === 'service' ? [...others, ...gated] : [];
    return lines.length === 0 ? [] : ['[Service]', ...lines];
  }

  #write(unit: string, text: string, gate: GateNumber | undefined): void {
    // The commands of a unit that runs already, or needs no lease any more, must keep working.
    const permit = this.#ofRun(unit);
    if (gate === undefined || !this.#obeysPermit(unit) || !hasCommandPermit(permit))
      allowCommands(permit);
    mkdirSync(this.#directory(unit), { recursive: true });
    writeFileSync(this.additionPath(unit), text);
  }

  #present(unit: string): string | undefined {
    return textIn(this.additionPath(unit));
  }

  #directory(unit: string): string {
    return join(this.#options.unitDirectory, `${unit}.d`);
  }

  #permit(unit: string): string {
    return join(this.#options.permitDirectory, unit);
  }

  /** A file about the present run of a unit. Its directory is beside that of the permits, in which each name is a unit. */
  #ofRun(name: string): string {
    return join(`${this.#options.permitDirectory}-runs`, name);
  }
}

function textIn(path: string): string | undefined {
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}
