import { type Patience, patienceOf } from './patience.ts';
import type { SystemdBus } from './systemd-bus.ts';
import { NoAnswer, withPatience } from './systemd-connection.ts';
import { isDown, isWorking, type Unit } from './unit.ts';
import {
  type Family,
  type FamilySource,
  isServiceOrTrigger,
  readFamily,
  unitsOf,
} from './unit-family.ts';

export interface UnitTableOptions {
  readonly bus: Pick<
    SystemdBus,
    | 'loadUnit'
    | 'unitState'
    | 'changedAtUs'
    | 'unitSettings'
    | 'wholesOf'
    | 'keepLoaded'
    | 'letUnload'
  >;
  /** A family was read. `isAsked`: by a caller of `read`, and not because of a signal. */
  readonly onRead: (family: Family, isAsked: boolean) => void;
}

interface Row {
  /** The newest answer, or the question that is under way. */
  answer?: Promise<Unit> | undefined;
  /** When that question was sent. */
  askedMs: number;
  last?: { readonly unit: Unit; readonly reloads: number };
  /** The families for which it was read. */
  readonly users: Set<string>;
}

const answerMs = 20_000;
/** A family may never come to rest, as with a busy socket. */
const readsMax = 3;
/** A few properties change without a signal, such as whether the unit is enabled. */
const trustedMs = 60_000;
/** After a reload this many families are read together, and the others in turn. */
const rereadsMax = 8;

/**
 * What this node knows about the units of the cluster (docs/dev/adr/0156). A unit is read once, and again after a signal about it.
 *
 * Invariant: every value is an answer of systemd. While systemd does not answer, `last` keeps the previous family, and has none
 * for a unit that was never read.
 */
export class UnitTable {
  readonly #options: UnitTableOptions;
  /** Object paths by name. An alias has the path of its unit. */
  readonly #paths = new Map<string, string>();
  readonly #rows = new Map<string, Row>();
  readonly #families = new Map<string, { readonly family: Family; readonly askedMs: number }>();
  /** The families that signals keep current. */
  readonly #tracked = new Set<string>();
  readonly #outdated = new Set<string>();
  /** For each family: how many operations are working on it. */
  readonly #busy = new Map<string, number>();
  readonly #refreshing = new Set<string>();
  /** Units and templates that are tied to no other unit. */
  readonly #unrelated = new Set<string>();
  #resources: ReadonlySet<string> = new Set();
  #reloads = 0;

  constructor(options: UnitTableOptions) {
    this.#options = options;
  }

  last(name: string): Family | undefined {
    return this.#families.get(name)?.family;
  }

  /** The units of the configuration. None of them is a member of another one's family. */
  setResources(names: Iterable<string>): void {
    this.#resources = new Set(names);
  }

  isResource(id: string): boolean {
    const isAlias = (name: string): boolean => this.last(name)?.main.id === id;
    return this.#resources.has(id) || this.#resources.values().some(isAlias);
  }

  /** If a part replaces its main unit in the configuration, it stays in that family, and so under the lease, until it has stopped. */
  #stillRuns(name: string, part: string): boolean {
    if (this.#resources.has(name)) return false;
    return this.last(name)?.members.some(({ unit }) => unit.id === part && !isDown(unit)) === true;
  }

  /**
   * The family of a unit, which is kept current from now on. Throws as a call to systemd does.
   * @param maxAgeMs members that were read longer ago are read again, even without a signal
   */
  read(name: string, patience: Patience, maxAgeMs: number = Infinity): Promise<Family> {
    this.#tracked.add(name);
    return this.#read(name, patience, maxAgeMs, true);
  }

  /** The family as it is now. For a single unit at rest, one small question shows that its row still holds. */
  async confirm(name: string, patience: Patience): Promise<Family> {
    const family = this.last(name);
    const path = this.#paths.get(name);
    const isSimple =
      family?.members.length === 1 && family.sockets.length === 0 && family.main.job === undefined;
    const isKnown = isSimple && path !== undefined && this.#rows.get(path)?.answer !== undefined;
    const isSame =
      isKnown && family.main.changedAtUs === (await this.#options.bus.changedAtUs(path, patience));
    return await this.read(name, patience, isSame ? trustedMs : 0);
  }

  /** The same as `read` without waiting. `onRead` reports the family as soon as systemd has answered. */
  track(name: string): void {
    if (this.#tracked.has(name) && this.#families.has(name)) return;
    this.#tracked.add(name);
    this.#outdate(name);
  }

  /** The present state of a unit that is related to a family. */
  related(name: string, { name: user }: Family, patience: Patience): Promise<Unit> {
    return this.#unit(name, user, patience, performance.now());
  }

  /** One start or stop sends a dozen signals, and systemd answers in the thread that does the work. So they wait for its end. */
  async during<T>(name: string, work: () => Promise<T>): Promise<T> {
    this.#busy.set(name, (this.#busy.get(name) ?? 0) + 1);
    try {
      return await work();
    } finally {
      const left = (this.#busy.get(name) ?? 1) - 1;
      if (left === 0) this.#busy.delete(name);
      else this.#busy.set(name, left);
      if (this.#outdated.has(name)) this.#outdate(name);
    }
  }

  hasOperation(name: string): boolean {
    return this.#busy.has(name);
  }

  forget(name: string): void {
    for (const names of [this.#tracked, this.#outdated, this.#families]) names.delete(name);
    for (const [path, { users }] of this.#rows) {
      if (!users.delete(name) || users.size > 0) continue;
      this.#rows.delete(path);
      this.#options.bus.letUnload(path);
    }
  }

  close(): void {
    this.#tracked.clear();
  }

  /** systemd has signalled a change of the unit with this object path. */
  changed(path: string): void {
    const row = this.#rows.get(path);
    if (row === undefined) return;
    row.answer = undefined;
    for (const name of row.users) this.#outdate(name);
  }

  /** systemd has read its files again, or signals may have been missed. */
  reloaded(): void {
    this.#reloads += 1;
    this.#paths.clear();
    this.#unrelated.clear();
    for (const row of this.#rows.values()) row.answer = undefined;
    const names = [...this.#tracked];
    for (const name of names.splice(0, rereadsMax)) this.#outdate(name);
    void this.#readInTurn(names);
  }

  /** A start that has waited for the reload must not also wait for the answers about all other units. */
  async #readInTurn(names: readonly string[]): Promise<void> {
    for (const name of names) {
      if (!this.#tracked.has(name) || this.#busy.has(name)) this.#outdate(name);
      else await this.#read(name, background(), Infinity, false).catch(() => this.#outdate(name));
    }
  }

  /** A unit has had a job. No signal says that it has become a part of another unit by being loaded. */
  async hadJob(name: string): Promise<void> {
    const template = name.replace(/@.*\./, '@.');
    const isKnown = this.#rows.has(this.#paths.get(name) ?? '') || this.#unrelated.has(template);
    // systemd-run makes a new name for each command.
    if (isKnown || !isServiceOrTrigger(name) || name.startsWith('run-')) return;
    const wholes = await this.#options.bus.wholesOf(name, background()).catch(() => undefined);
    if (wholes?.length === 0) this.#unrelated.add(template);
    for (const whole of wholes ?? []) this.changed(this.#paths.get(whole) ?? '');
  }

  #outdate(name: string): void {
    if (!this.#tracked.has(name)) return;
    this.#outdated.add(name);
    if (!this.#refreshing.has(name)) void this.#refresh(name);
  }

  async #refresh(name: string): Promise<void> {
    this.#refreshing.add(name);
    while (this.#tracked.has(name) && !this.#busy.has(name) && this.#outdated.delete(name)) {
      // Any other error is systemd's answer to a bad name, which the next operation reports.
      await this.#read(name, background(), Infinity, false).catch((error: unknown) => {
        if (error instanceof NoAnswer) this.#outdated.add(name);
      });
    }
    this.#refreshing.delete(name);
  }

  async #read(
    name: string,
    patience: Patience,
    maxAgeMs: number,
    isAsked: boolean,
  ): Promise<Family> {
    const askedMs = performance.now();
    const source: FamilySource = {
      unit: (id, isMember) => this.#unit(id, name, patience, isMember ? askedMs - maxAgeMs : 0),
      isResource: (id) => this.isResource(id) && !this.#stillRuns(name, id),
    };
    let family = await readFamily(name, source);
    for (let reads = 1; reads < readsMax && this.#isTorn(family); reads += 1)
      family = await readFamily(name, source);
    const isNewest = askedMs >= (this.#families.get(name)?.askedMs ?? 0);
    if (!this.#tracked.has(name)) return family;
    if (isNewest) this.#families.set(name, { family, askedMs });
    for (const { id, loadState } of unitsOf(family)) {
      const path = this.#paths.get(id);
      if (path !== undefined && loadState === 'loaded') this.#options.bus.keepLoaded(path);
    }
    this.#options.onRead(this.last(name) ?? family, isAsked);
    return family;
  }

  /** Whether one member has changed while the others were read, so that they show different moments. */
  #isTorn(family: Family): boolean {
    const rows = unitsOf(family).map(({ id }) => this.#rows.get(this.#paths.get(id) ?? ''));
    return rows.length > 1 && rows.some((row) => row?.answer === undefined);
  }

  /** @param sinceMs an answer to an earlier question is not used */
  async #unit(name: string, user: string, patience: Patience, sinceMs: number): Promise<Unit> {
    const path = this.#paths.get(name) ?? (await this.#options.bus.loadUnit(name, patience));
    const row = this.#rows.get(path) ?? { askedMs: 0, users: new Set() };
    this.#rows.set(path, row);
    row.users.add(user);
    if (row.answer === undefined || row.askedMs < sinceMs) {
      row.askedMs = performance.now();
      // systemd would load a stopped unit from its files for each call of the question.
      if (name === user && row.last === undefined) this.#options.bus.keepLoaded(path);
      // Other callers may wait for the same answer, so the question outlasts a caller that gives up.
      const untilMs = Math.max(patience.untilMs, patienceOf(answerMs).untilMs);
      const answer = this.#ask(path, row, { untilMs, urgency: patience.urgency });
      row.answer = answer;
      answer.catch(() => {
        if (row.answer === answer) row.answer = undefined;
      });
    }
    const unit = await withPatience(row.answer, patience);
    // The name of a missing unit may become an alias.
    if (unit.loadState !== 'not-found') this.#paths.set(name, path).set(unit.id, path);
    return unit;
  }

  /** A service has some hundred settings, so they are read only once for each run. */
  async #ask(path: string, row: Row, patience: Patience): Promise<Unit> {
    const { bus } = this.#options;
    const reloads = this.#reloads;
    const state = await bus.unitState(path, patience);
    // systemd must look for the files of a missing unit again.
    if (row.last === undefined && state.loadState !== 'loaded') bus.letUnload(path);
    const before = row.last?.reloads === reloads ? row.last.unit : undefined;
    const hasBegun = isWorking(state) && state.activeSinceMs !== before?.activeSinceMs;
    const isSame = before?.loadState === state.loadState && !hasBegun;
    const settings = isSame ? before : await bus.unitSettings(path, state.id, patience);
    const unit = { ...settings, ...state };
    row.last = { unit, reloads };
    return unit;
  }
}

function background(): Patience {
  return { ...patienceOf(answerMs), urgency: 'background' };
}
