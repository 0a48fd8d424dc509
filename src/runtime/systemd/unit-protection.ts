import { unitRefusal } from '../../model/agents/refused-units.ts';
import type { GateNumber } from '../../model/lease/gate-number.ts';
import type { Lack } from '../../model/readiness/lacks.ts';
import { journal } from '../journal.ts';
import { pause } from '../resources/command.ts';
import { WorkQueue } from '../work-queue.ts';
import { EarlyTies } from './early-ties.ts';
import { type Patience, patienceOf } from './patience.ts';
import { NoAnswer, withPatience } from './systemd-connection.ts';
import { isDown } from './unit.ts';
import { type Family, otherNames, unitsOf } from './unit-family.ts';
import type { UnitTable } from './unit-table.ts';
import { dropInName, type UnitTies } from './unit-ties.ts';

/** Full names of units, each with the gate that has to be open when it starts; undefined: none. */
export type UnitGates = ReadonlyMap<string, GateNumber | undefined>;

export interface UnitProtectionOptions {
  readonly table: Pick<UnitTable, 'read' | 'setResources'>;
  readonly ties: UnitTies;
  readonly loadedUnits: (patience: Patience) => Promise<ReadonlySet<string>>;
  /** Makes systemd read its files again. */
  readonly reload: (patience: Patience) => Promise<void>;
  /** Whether the cluster runs the unit here. */
  readonly isFollowed: (unit: string) => boolean;
  /** The unit is down, and no longer in the configuration. */
  readonly onReleased: (unit: string) => void;
}

const answerMs = 20_000;
const retryMs = 1_000;
/** The time is as long as systemctl(1) waits: generators may take 90 s, and systemd as long again. */
const reloadMs = 180_000;

/**
 * Which systemd units may start on this node: those of the configuration only by an order of the cluster, with their
 * families (docs/dev/adr/0041).
 */
export class UnitProtection {
  readonly #options: UnitProtectionOptions;
  readonly #early: EarlyTies;
  /** All units of the configuration; undefined until they are known. */
  #known: UnitGates | undefined;
  /** Units that this process has started, stopped or probed: their permits are right. */
  readonly #ruled = new Set<string>();
  /** Names that were reported because they cannot be protected. */
  readonly #reported = new Set<string>();
  /** The reason for each unit that the last preparation could not tie. */
  #refused: ReadonlyMap<string, string> = new Map();
  /** For each main unit that this process has tied: its gate, and the other units that need its permit. */
  readonly #tied = new Map<
    string,
    { readonly gate: GateNumber | undefined; readonly others: readonly string[] }
  >();
  /** Units whose additions systemd forgets at its next reload. */
  readonly #untied = new Set<string>();
  #reloading: Promise<void> | undefined;
  /** A reload can take seconds, and all changes of that time share the next one. */
  readonly #reloads = new WorkQueue();

  /** systemd has not read all additions yet. */
  #isStale = false;

  constructor(options: UnitProtectionOptions) {
    this.#options = options;
    this.#early = new EarlyTies(options.ties, options.loadedUnits);
  }

  /** An operation waits for this before it asks systemd about its unit. */
  untilLoadable(unit: string): Promise<void> | undefined {
    return this.#early.untilLoadable(unit);
  }

  /**
   * Protects all units of the configuration before they are started, and releases all others. A unit that systemd refuses
   * is reported and leaves the others protected. While systemd does not answer this is tried again, until the next call.
   */
  async prepare(units: UnitGates): Promise<void> {
    this.#known = units;
    this.#options.table.setResources(units.keys());
    this.invite(this.#options.ties.invited); // This ends the invitations of a former agent.
    await this.#early.tie(units, () => this.#known === units);
    for (let isFirst = true; this.#known === units; isFirst = false) {
      const { refused, silence } = await this.#tryPrepare(units);
      this.#refused = refused;
      for (const [unit, words] of refused) this.#report(unit, words);
      if (silence === undefined) {
        if (!isFirst) journal('notice', 'agent: systemd answers again: its units are protected');
        return;
      }
      if (isFirst && this.#known === units) {
        const risk = 'units of the cluster may start on this node without an order until it does';
        journal('warning', `agent: systemd does not answer (${silence}): ${risk}`);
      }
      await pause(retryMs);
    }
  }

  invite(units: readonly string[]): void {
    try {
      this.#options.ties.invite(units);
    } catch (error) {
      journal('warning', `agent: the permits of systemd units cannot be changed: ${error}`);
    }
  }

  close(): void {
    this.#known = undefined;
  }

  #isConfigured(unit: string): boolean {
    return this.#known?.has(unit) === true;
  }

  /** Whether a unit of the configuration has been tied, so that it should run only with a permit. */
  isProtected(unit: string): boolean {
    return this.#isConfigured(unit) && this.#tied.has(unit);
  }

  /** Why a unit of the configuration could start on this node without an order, and what to do about it. */
  whyUnprotected(name: string, family: Family | undefined): Pick<Lack, 'text' | 'fix'> | undefined {
    const { ties } = this.#options;
    if (family === undefined || !this.#isConfigured(name) || ties.isReleased(name))
      return undefined;
    const effect = 'so it can start here while another node runs it';
    const refusal = this.#refused.get(name);
    if (refusal !== undefined && !ties.hasAddition(name)) {
      const text = `the drop-in for ${name} cannot be written (${refusal}), ${effect}`;
      return { text, fix: 'remove the cause, then run: systemctl restart holdfast' };
    }
    const loose = unitsOf(family).find((it) => ties.hasAddition(it.id) && ties.isOverridden(it));
    if (loose === undefined) return undefined;
    return {
      text: `a drop-in of ${loose.id} removes the assertions of holdfast, ${effect}`,
      fix: `find the empty Assert…= line, or a second ${dropInName}, with \`systemctl cat ${loose.id}\`, remove it, and run: systemctl daemon-reload`,
    };
  }

  /** Whether the unit ran before it was tied, and the cluster has never looked at it, as on a witness with an nginx of its own. */
  isForeign(unit: string): boolean {
    const { ties } = this.#options;
    return (
      this.isProtected(unit) &&
      !this.#ruled.has(unit) &&
      ties.isPermitted(unit) &&
      !ties.hasStarted(unit)
    );
  }

  /** Before a start by the cluster. Returns the family as it is when systemd has read all additions, which may reveal more members. */
  async tie(known: Family, gate: GateNumber | undefined, patience: Patience): Promise<Family> {
    const { table } = this.#options;
    const needsReload = this.#isStale || unitsOf(known).some((unit) => unit.needsReload);
    let family = known;
    for (let isFirst = true; this.#tie(family, gate) || (isFirst && needsReload); isFirst = false) {
      await this.#reload(patience);
      family = await table.read(family.name, patience);
    }
    return family;
  }

  /** From now on the unit and its family may start while the gate is open. */
  permit(unit: string): void {
    this.#ruled.add(unit);
    this.#options.ties.permit(unit);
  }

  /** The table has news of a family, which may have gained or lost a member. */
  follow(family: Family): void {
    const tied = this.#tied.get(family.name);
    if (tied === undefined || tied.others.join() === otherNames(family).join()) return;
    if (this.#tieOthers(family.name, otherNames(family), tied.gate)) this.#reloadSoon();
  }

  /** systemctl(1) only says "Assertion failed", and no setting of a unit changes that text. So the journal gives the reason. */
  explainRefusal(unit: string): void {
    const { ties } = this.#options;
    if (
      !ties.hasAddition(unit) ||
      [unit, ...ties.wholesOf(unit)].some((it) => ties.isPermitted(it))
    )
      return;
    const why = 'holdfast decides where it runs, and does not run it on this node at the moment';
    journal('warning', `agent: the start of ${unit} was refused: ${why}; see holdfast status`);
  }

  /** From now on the unit and its parts start only by an order. */
  revoke(unit: string): void {
    this.#ruled.add(unit);
    this.#options.ties.revoke(unit);
  }

  /** The additions of a unit that was stopped are as they should be, also where an administrator has removed them. */
  async stopped(family: Family, patience: Patience): Promise<void> {
    const { name } = family;
    this.#options.ties.setReleased(name, false);
    const isChanged = this.#isConfigured(name)
      ? this.#tie(family, this.#known?.get(name))
      : await this.#release(name, patience);
    if (isChanged) await this.#reload(patience);
  }

  /** The cluster is disarmed: the unit and its family are the administrator's, or another manager's, until the next `prepare`. */
  async free(unit: string, patience: Patience): Promise<void> {
    this.#known = undefined;
    this.#ruled.delete(unit);
    this.#options.ties.setReleased(unit, false);
    if (this.#options.ties.endBootTies()) this.#isStale = true;
    if (this.#untieFamily(unit) || this.#isStale) await this.#reload(patience);
  }

  /** In maintenance the unit and its family are the administrator's on this node, until they are tied again. */
  async releaseHere(unit: string, patience: Patience): Promise<void> {
    this.#options.ties.setReleased(unit, true);
    if (this.#untieFamily(unit) || this.#isStale) await this.#reload(patience);
  }

  /** Protects a released unit that is down. False: it was started before systemd had read that, and stays released. */
  async takeBack(known: Family, patience: Patience): Promise<boolean> {
    const { name } = known;
    let isTied = false;
    try {
      await this.tie(known, this.#known?.get(name), patience);
      isTied = isDown((await this.#options.table.read(name, patience, 0)).main);
      return isTied;
    } finally {
      if (!isTied) await this.releaseHere(name, patience);
    }
  }

  /** These units, which resource agents have started, run on for others: their starts depend on no gate any more. */
  abandon(units: readonly string[]): void {
    const { ties } = this.#options;
    const isNeeded = (unit: string): boolean =>
      [unit, ...ties.wholesOf(unit)].some((it) => this.#isConfigured(it));
    const free = units.filter((unit) => !isNeeded(unit) && this.#untie(unit));
    if (free.length > 0) this.#reloadSoon();
  }

  async #tryPrepare(units: UnitGates): Promise<{
    readonly refused: ReadonlyMap<string, string>;
    readonly silence: string | undefined;
  }> {
    const { table, ties } = this.#options;
    const refused = new Map<string, string>();
    let silence: string | undefined;
    const each = async (
      names: Iterable<string>,
      step: (unit: string, patience: Patience) => Promise<boolean>,
    ): Promise<void> => {
      if (silence !== undefined) return;
      const patience = patienceOf(answerMs);
      const steps = [...names].map(async (unit) => {
        try {
          if (await step(unit, patience)) this.#isStale = true;
        } catch (error) {
          const words = error instanceof Error ? error.message : String(error);
          if (error instanceof NoAnswer) silence = words;
          else refused.set(unit, words);
        }
      });
      await Promise.all(steps);
    };
    // A family is right only once the real names of all other resources are known.
    await each(units.keys(), (unit, patience) => table.read(unit, patience).then(() => false));
    await each(units.keys(), async (unit, patience) => {
      const family = await table.read(unit, patience);
      return this.#known === units && this.#tieAhead(family, units.get(unit));
    });
    await each(ties.tied(), (unit, patience) => this.#release(unit, patience));
    if (silence === undefined && this.#known === units && ties.endBootTies()) this.#isStale = true;
    if (this.#isStale && silence === undefined) {
      await this.#reload(patienceOf(reloadMs)).catch((error: unknown) => {
        silence = error instanceof Error ? error.message : String(error);
      });
    }
    // The drop-ins of the boot also leave marks, for units that this agent has never tied.
    if (silence === undefined && this.#known === units) {
      for (const unit of ties.skipped())
        if (!units.has(unit) && !ties.hasAddition(unit)) ties.takeSkip(unit);
    }
    return { refused, silence };
  }

  /** Once for each unit: this is tried with every change of the configuration. */
  #report(unit: string, words: string): void {
    if (this.#reported.has(unit)) return;
    this.#reported.add(unit);
    journal('warning', `agent: the systemd unit ${unit} cannot be protected: ${words}`);
  }

  /**
   * Protects units before the cluster has probed them. An administrator or the script of a package may still restart
   * units that the cluster runs here, or that ran before.
   * @returns whether anything changed
   */
  #tieAhead(family: Family, gate: GateNumber | undefined): boolean {
    const { ties, isFollowed } = this.#options;
    const { name, members } = family;
    if (ties.isReleased(name)) return false;
    const isNew = !ties.isTied(name, gate) || this.#early.has(name);
    const isChanged = this.#tie(family, gate);
    const runs = members.some(({ unit }) => !isDown(unit)) && !ties.hasEndedWithLease(name);
    const isOwn = isFollowed(name) || !this.#ruled.has(name);
    if (isNew && runs && isOwn) ties.permit(name);
    return isChanged;
  }

  #tie(family: Family, gate: GateNumber | undefined): boolean {
    const isChanged = this.#tieOthers(family.name, otherNames(family), gate);
    const isUnread = this.#early.cameTooLate(family);
    return this.#options.ties.tie(family.name, gate) || isChanged || isUnread;
  }

  /** A unit can be in several families, such as the service of two timers. */
  #tieOthers(name: string, others: readonly string[], gate: GateNumber | undefined): boolean {
    const { ties } = this.#options;
    const touched = new Set([...(this.#tied.get(name)?.others ?? []), ...others]);
    this.#tied.set(name, { gate, others });
    const changed = [...touched].filter((unit) => {
      if (this.#isConfigured(unit)) return false;
      const wholes = [...this.#tied.keys()]
        .filter((it) => this.#tied.get(it)?.others.includes(unit))
        .sort();
      if (wholes.length === 0) return this.#untie(unit);
      const gates = wholes.map((it) => this.#tied.get(it)?.gate);
      return ties.tiePart(unit, wholes, gates.includes(undefined) ? undefined : gates[0]);
    });
    return changed.length > 0;
  }

  /**
   * Takes the additions back where the configuration does not know the unit any more. While it runs it keeps them: the heart
   * may have to end it, and it must not come back then. Another member keeps its addition as long as its main unit.
   * @returns whether anything changed
   */
  async #release(unit: string, patience: Patience): Promise<boolean> {
    const { table, ties, onReleased } = this.#options;
    const isNeeded = (name: string): boolean => this.#known?.has(name) !== false;
    if (isNeeded(unit) || !ties.hasAddition(unit)) return false;
    const wholes = ties.wholesOf(unit);
    if (wholes.some((whole) => isNeeded(whole) || ties.hasAddition(whole))) return false;
    if (wholes.length > 0) return this.#untie(unit);
    // An earlier release may have tied a unit that never stops, such as dbus.service.
    const mayGo = unitRefusal(unit) || isDown((await table.read(unit, patience, 0)).main);
    if (!mayGo || isNeeded(unit)) return false;
    onReleased(unit);
    return this.#untieFamily(unit);
  }

  /** An earlier agent may have tied members that systemd has unloaded since. */
  #untieFamily(unit: string): boolean {
    const { ties } = this.#options;
    const isChanged = this.#tieOthers(unit, [], undefined);
    this.#tied.delete(unit);
    const left = ties
      .tied()
      .filter((it) => !this.#tied.has(it) && ties.wholesOf(it).join() === unit);
    return [unit, ...left].filter((it) => this.#untie(it)).length > 0 || isChanged;
  }

  #untie(unit: string): boolean {
    if (!this.#options.ties.hasAddition(unit)) return false;
    this.#options.ties.untie(unit);
    this.#untied.add(unit);
    return true;
  }

  /** If the reload fails, the next preparation repeats it. */
  #reloadSoon(): void {
    this.#isStale = true;
    this.#reload(patienceOf(reloadMs)).catch(() => {});
  }

  /**
   * Several starts at a time share one reload that begins after all of them have written. It goes on when the first of
   * them is cancelled or has no time left.
   */
  #reload(patience: Patience): Promise<void> {
    this.#reloading ??= this.#reloads.run(async () => {
      await pause(0);
      this.#reloading = undefined;
      this.#isStale = false;
      try {
        const untied = [...this.#untied];
        await this.#options.reload(patienceOf(reloadMs));
        for (const unit of untied) if (this.#untied.delete(unit)) this.#options.ties.tidy(unit);
      } catch (error) {
        this.#isStale = true;
        throw error;
      }
    });
    return withPatience(this.#reloading, patience);
  }
}
