import type { GateNumber } from '../../model/lease/gate-number.ts';
import { journal } from '../journal.ts';
import { pause } from './command.ts';
import { isDown, type SystemdBus, type UnitState } from './systemd-bus.ts';
import { NoAnswer, type Patience, patienceOf, withPatience } from './systemd-connection.ts';
import type { UnitTies } from './unit-ties.ts';

/** Full names of units, each with the gate that has to be open when it starts; undefined: none. */
export type UnitGates = ReadonlyMap<string, GateNumber | undefined>;

export interface UnitProtectionOptions {
  readonly bus: Pick<SystemdBus, 'loadUnit' | 'unitState' | 'partsOf' | 'reload'>;
  readonly ties: UnitTies;
  /** Whether the cluster runs the unit with this object path here. */
  readonly isFollowed: (path: string) => boolean;
  /** A unit of the configuration: its starts by others are reported from now on. */
  readonly watch: (unit: string, path: string) => Promise<void>;
  readonly unwatch: (path: string) => Promise<void>;
  /** How long systemd may take to answer. Default: 20 s. */
  readonly answerMs?: number;
}

const answerMs = 20_000;
const retryMs = 1_000;
/** The time is as long as systemctl(1) waits: generators may take 90 s, and systemd as long again. */
const reloadMs = 180_000;

/**
 * Which systemd units may start on this node: those of the configuration only by an order of the cluster, with their
 * parts (docs/dev/adr/0041).
 */
export class UnitProtection {
  readonly #options: UnitProtectionOptions;
  /** All units of the configuration; undefined until they are known. */
  #known: UnitGates | undefined;
  /** Units that this process has started, stopped or probed: their permits are right. */
  readonly #ruled = new Set<string>();
  /** Names that were reported because they cannot be protected. */
  readonly #reported = new Set<string>();
  #reloading: Promise<void> | undefined;
  /** systemd has not read all additions yet. */
  #isStale = false;

  constructor(options: UnitProtectionOptions) {
    this.#options = options;
  }

  /**
   * Protects all units of the configuration before they are started, and releases all others. A unit that systemd refuses
   * is reported and leaves the others protected. While systemd does not answer this is tried again, until the next call.
   */
  async prepare(units: UnitGates): Promise<void> {
    this.#known = units;
    this.invite(this.#options.ties.invited); // This ends the invitations of a former agent.
    for (let isFirst = true; this.#known === units; isFirst = false) {
      const { refused, silence } = await this.#tryPrepare(units);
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

  /** Before a start by the cluster: from now on the unit and its parts may start while the gate is open. */
  async permit(
    unit: string,
    state: UnitState,
    parts: readonly UnitState[],
    gate: GateNumber | undefined,
    patience: Patience,
  ): Promise<void> {
    const isChanged = this.#tie(unit, parts, gate);
    this.#ruled.add(unit);
    this.#options.ties.permit(unit);
    if (isChanged || state.needsReload) await this.#reload(patience);
  }

  /** systemctl(1) only says "Assertion failed", and no setting of a unit changes that text. So the journal gives the reason. */
  explainRefusal(unit: string): void {
    const { ties } = this.#options;
    if (!ties.hasAddition(unit) || ties.isPermitted(ties.wholeOf(unit) ?? unit)) return;
    const why = 'holdfast decides where it runs, and does not run it on this node';
    journal('warning', `agent: the start of ${unit} was refused: ${why}; see holdfast status`);
  }

  /** From now on the unit and its parts start only by an order. */
  revoke(unit: string): void {
    this.#ruled.add(unit);
    this.#options.ties.revoke(unit);
  }

  /** The additions of a unit that was stopped are as they should be, also where an administrator has removed them. */
  async stopped(unit: string, parts: readonly UnitState[], patience: Patience): Promise<void> {
    const isChanged =
      this.#known?.has(unit) === true
        ? this.#tie(unit, parts, this.#known.get(unit))
        : await this.#release(unit, patience);
    if (isChanged) await this.#reload(patience);
  }

  /** The cluster is disarmed: the unit and its parts are the administrator's, or another manager's, until the next `prepare`. */
  async free(unit: string, parts: readonly UnitState[], patience: Patience): Promise<void> {
    const { ties } = this.#options;
    this.#known = undefined;
    this.#ruled.delete(unit);
    const tied = [unit, ...parts.map(({ id }) => id)].filter((name) => ties.hasAddition(name));
    for (const name of tied) ties.untie(name);
    if (tied.length > 0 || this.#isStale) await this.#reload(patience);
  }

  /** These units, which resource agents have started, run on for others: their starts depend on no gate any more. */
  abandon(units: readonly string[]): void {
    const { ties } = this.#options;
    const isNeeded = (unit: string | undefined): boolean =>
      unit !== undefined && this.#known?.has(unit) === true;
    const free = units.filter(
      (unit) => ties.hasAddition(unit) && !isNeeded(unit) && !isNeeded(ties.wholeOf(unit)),
    );
    for (const unit of free) ties.untie(unit);
    // If it fails, the next preparation repeats it.
    if (free.length > 0) this.#reload(patienceOf(reloadMs)).catch(() => {});
  }

  async #tryPrepare(units: UnitGates): Promise<{
    readonly refused: ReadonlyMap<string, string>;
    readonly silence: string | undefined;
  }> {
    const { bus, ties, watch } = this.#options;
    const refused = new Map<string, string>();
    let silence: string | undefined;
    const each = async (
      names: Iterable<string>,
      step: (unit: string, patience: Patience) => Promise<boolean>,
    ): Promise<void> => {
      if (silence !== undefined) return;
      const patience = patienceOf(this.#options.answerMs ?? answerMs);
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
    await each(units.keys(), (unit, patience) => this.#tieAhead(unit, units.get(unit), patience));
    await each(ties.tied(), (unit, patience) => this.#release(unit, patience));
    if (this.#isStale && silence === undefined) {
      await this.#reload(patienceOf(reloadMs)).catch((error: unknown) => {
        silence = error instanceof Error ? error.message : String(error);
      });
    }
    await each(units.keys(), async (unit, patience) => {
      await watch(unit, await bus.loadUnit(unit, patience));
      return false;
    });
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
  async #tieAhead(
    unit: string,
    gate: GateNumber | undefined,
    patience: Patience,
  ): Promise<boolean> {
    const { bus, ties, isFollowed } = this.#options;
    const path = await bus.loadUnit(unit, patience);
    const state = await bus.unitState(path, patience);
    const parts = await bus.partsOf(state, patience);
    const isNew = !ties.isTied(unit, gate);
    const isChanged = this.#tie(unit, parts, gate);
    const runs = [state, ...parts].some((one) => !isDown(one));
    const isOwn = isFollowed(path) || !this.#ruled.has(unit);
    if (isNew && runs && isOwn) ties.permit(unit);
    return isChanged;
  }

  /** A part that is also a resource of the cluster has its own permit. */
  #tie(unit: string, parts: readonly UnitState[], gate: GateNumber | undefined): boolean {
    const { ties } = this.#options;
    const areChanged = parts
      .filter(({ id }) => this.#known?.has(id) !== true)
      .map(({ id }) => ties.tiePart(id, unit, gate));
    return ties.tie(unit, gate) || areChanged.includes(true);
  }

  /**
   * Takes the additions back where the configuration does not know the unit any more. While it runs it keeps them: the heart
   * may have to end it, and it must not come back then. A part keeps its addition as long as the whole unit.
   * @returns whether anything changed
   */
  async #release(unit: string, patience: Patience): Promise<boolean> {
    const { bus, ties, unwatch } = this.#options;
    const whole = ties.wholeOf(unit);
    const isNeeded = (name: string): boolean => this.#known?.has(name) !== false;
    if (isNeeded(unit) || !ties.hasAddition(unit)) return false;
    if (whole !== undefined && (isNeeded(whole) || ties.hasAddition(whole))) return false;
    const path = await bus.loadUnit(unit, patience);
    const state = await bus.unitState(path, patience);
    if (!isDown(state)) return false;
    const parts = await bus.partsOf(state, patience);
    await unwatch(path);
    ties.untie(unit);
    await Promise.all(parts.map(({ id }) => this.#release(id, patience)));
    return true;
  }

  /**
   * Several starts at a time share one reload that begins after all of them have written. It goes on when the first of
   * them is cancelled or has no time left.
   */
  #reload(patience: Patience): Promise<void> {
    this.#reloading ??= pause(0).then(async () => {
      this.#reloading = undefined;
      this.#isStale = false;
      try {
        await this.#options.bus.reload(patienceOf(reloadMs));
      } catch (error) {
        this.#isStale = true;
        throw error;
      }
    });
    return withPatience(this.#reloading, patience);
  }
}
