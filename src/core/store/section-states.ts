import { assert } from '../../base/assert.ts';
import type { SectionCommand } from '../../model/command.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { NodeId } from '../../model/ids.ts';
import { applied, type Objection, type Outcome, refused } from '../../model/outcome.ts';
import { registry } from '../../sections/registry.ts';
import type { Section, SectionEntry, SectionLeader } from '../../sections/section.ts';

export interface HeldSection {
  readonly section: Section;
  readonly state: unknown;
  /**
   * Index of the last entry that changed it; 0: none. For sections of the first release: since this process started.
   */
  readonly changed: number;
}

/** A section's form in snapshots. */
export interface SavedSection {
  readonly changed: number;
  readonly items: readonly unknown[];
}

interface SectionData {
  readonly sections?: Readonly<Record<string, SavedSection>>;
}

export class SectionStates {
  readonly #held = new Map<string, HeldSection>();

  constructor() {
    for (const section of registry) {
      this.#held.set(section.name, { section, state: section.empty(), changed: 0 });
    }
  }

  get all(): IterableIterator<HeldSection> {
    return this.#held.values();
  }

  /** Index of the last entry that changed any section. */
  get changed(): number {
    let last = 0;
    for (const { changed } of this.#held.values()) last = Math.max(last, changed);
    return last;
  }

  find(name: string): HeldSection | undefined {
    return this.#held.get(name);
  }

  of<State, Command, Item, Leader extends SectionLeader<State, Command>>(
    section: Section<State, Command, Item, Leader>,
  ): State {
    return this.#get(section.name).state as State;
  }

  sectionOf(command: SectionCommand): Section {
    if (command.kind === 'section' || command.kind === 'restore-section') {
      return this.#get(command.section).section;
    }
    const found = registry.find(({ released }) => released?.kinds.includes(command.kind));
    assert(found !== undefined, `store: no section has the command ${command.kind}`);
    return found;
  }

  apply(command: SectionCommand, entry: SectionEntry): Outcome {
    const section = this.sectionOf(command);
    const held = this.#get(section.name);
    if (command.kind === 'restore-section') return this.#restore(held, command, entry.index);
    const content = command.kind === 'section' ? command.command : command;
    const outcome = section.apply(held.state, content, entry);
    if (outcome.kind === 'applied' && outcome.changed) this.#changed(held, entry.index);
    return outcome;
  }

  /** Replaces items of all sections: `change` returns the same object for those that stay as they are. */
  convert(change: <T>(items: T, section: Pick<Section, 'timeKeys'>) => T, index: number): void {
    for (const held of [...this.#held.values()]) {
      const items = held.section.save(held.state);
      const next = change(items, held.section);
      if (next === items) continue;
      const state = held.section.empty();
      held.section.load(state, next);
      this.#changed({ ...held, state }, index);
    }
  }

  configured(entry: SectionEntry): void {
    for (const { section, state } of this.#held.values()) section.configured?.(state, entry);
  }

  /** Nodes below the level of a section do not have it, so it must not change before all nodes know it. */
  raised(from: number, entry: SectionEntry): void {
    for (const held of [...this.#held.values()]) {
      const { section, state } = held;
      if (section.level > entry.level) continue;
      if (section.raised?.(state, from, entry)) this.#changed(held, entry.index);
    }
  }

  /** Why the cluster must not be disarmed with this configuration. */
  needLease(config: ClusterConfig): Objection | undefined {
    return [...this.all].flatMap(
      ({ section, state }) => section.needsLease?.(state, config) ?? [],
    )[0];
  }

  removed(node: NodeId, level: number): void {
    for (const { section, state } of this.#held.values()) section.removed?.(state, node, level);
  }

  /** Sections of the common form that were ever changed, in their present state. */
  save(): readonly (readonly [name: string, saved: SavedSection])[] {
    return [...this.#held.values()]
      .filter(({ section, changed }) => section.released === undefined && changed > 0)
      .map(({ section, state, changed }) => [
        section.name,
        { changed, items: section.save(state) },
      ]);
  }

  /** Sections of the first release, by their keys. */
  saveReleased(): Readonly<Record<string, readonly unknown[]>> {
    const saved = [...this.#held.values()].flatMap(({ section, state }) =>
      section.released === undefined ? [] : [[section.released.key, section.save(state)]],
    );
    return Object.fromEntries(saved);
  }

  /**
   * Takes its part out of the data of a snapshot, and returns the rest. A section that this program does not know
   * belongs to a level that it does not know either.
   */
  load<T extends SectionData>({ sections: saved = {}, ...data }: T): Omit<T, 'sections'> {
    for (const held of [...this.#held.values()]) {
      const { section, state } = held;
      const { released, name } = section;
      const items =
        released === undefined
          ? saved[name]?.items
          : (data as Readonly<Record<string, unknown>>)[released.key];
      section.load(state, (items ?? []) as readonly unknown[]);
      this.#changed(held, saved[name]?.changed ?? 0);
    }
    return withoutReleased(data);
  }

  #restore(
    held: HeldSection,
    { items, isFirst }: Extract<SectionCommand, { kind: 'restore-section' }>,
    index: number,
  ): Outcome {
    const { section } = held;
    if (section.backup === undefined) {
      return refused('conflict', `section ${section.name} is in no backup`);
    }
    const state = isFirst ? section.empty() : held.state;
    section.load(state, items);
    this.#changed({ ...held, state }, index);
    return applied;
  }

  #changed(held: HeldSection, changed: number): void {
    this.#held.set(held.section.name, { ...held, changed });
  }

  #get(name: string): HeldSection {
    const held = this.#held.get(name);
    assert(held !== undefined, `store: this program has no section ${name}`);
    return held;
  }
}

/** The data without the keys of sections of the first release. */
function withoutReleased<T extends object>(data: T): T {
  const keys = new Set(registry.map(({ released }) => released?.key));
  return Object.fromEntries(Object.entries(data).filter(([key]) => !keys.has(key))) as T;
}
