import type { Condition } from '../../model/rules/condition.ts';
import { conditionHolds } from '../../model/rules/condition-holds.ts';
import type { Place } from '../notes.ts';
import { conditionFrom, type RulePlace } from './conditions.ts';
import { childNamed, childrenNamed, dereference, type Element } from './element.ts';
import type { Source } from './source.ts';

export type Texts = Readonly<Record<string, string>>;

/** Names and values that hold always, and those that hold under a condition, the first one first. */
export interface PairSets {
  readonly always: Texts;
  readonly sometimes: readonly { readonly when: Condition; readonly pairs: Texts }[];
  /** The line of the original that gives a name its value. */
  readonly lines: ReadonlyMap<string, number>;
}

/** All sets of a kind in an element, in the order in which they count; of one name the first value wins. */
export function readPairSets(
  element: Element | undefined,
  kind: string,
  at: RulePlace,
  first?: string,
): PairSets {
  const always: Record<string, string> = {};
  const sometimes: { when: Condition; pairs: Texts }[] = [];
  const lines = new Map<string, number>();
  const written = childrenNamed(element, kind).flatMap((set) => meantSet(set, at) ?? []);
  for (const set of written.toSorted((a, b) => rank(b, first) - rank(a, first))) {
    const rule = childNamed(set, 'rule');
    const open = readSet(set, at).filter(({ name }) => !Object.hasOwn(always, name));
    const pairs: Record<string, string> = {};
    for (const { name, value, line } of open) {
      pairs[name] ??= value;
      if (!lines.has(name)) lines.set(name, line);
    }
    if (rule === undefined) Object.assign(always, pairs);
    else if (open.length > 0) sometimes.push({ when: conditionFrom(rule, at), pairs });
  }
  return { always, sometimes, lines };
}

/** The pairs of a kind that cannot depend on a condition here: those that hold now. */
export function readPairsNow(
  element: Element | undefined,
  kind: string,
  source: Pick<Source, 'index' | 'nowS'>,
  place: Place,
  first?: string,
): PairSets {
  const { always, sometimes, lines } = readPairSets(
    element,
    kind,
    { index: source.index, place },
    first,
  );
  const facts = { nowMs: source.nowS * 1000, valueOf: () => undefined };
  const held = sometimes.filter(({ when }) => conditionHolds(when, facts));
  for (const { pairs } of sometimes) {
    const names = Object.keys(pairs).join(', ');
    place.adapted(`${names} had a condition: the value that holds at the import is taken`);
  }
  const now = Object.assign({}, ...[...held.map(({ pairs }) => pairs), always].toReversed());
  return { always: now, sometimes: [], lines };
}

/** The set itself, or the one that it refers to: by its own id, or (in crmsh) by that of the resource that has it. */
function meantSet(set: Element, { index, place }: RulePlace): Element | undefined {
  const reference = set.attributes['id-ref'];
  if (reference === undefined) return set;
  const found = index.get(reference);
  const meant = found?.name === set.name ? found : childNamed(found, set.name);
  if (meant === undefined) {
    place.from(set).leftOut(`a reference to ${reference}, which is not in the file`);
  }
  return meant;
}

function rank(set: Element, first: string | undefined): number {
  if (first !== undefined && set.attributes.id === first) return Number.POSITIVE_INFINITY;
  const { score } = set.attributes;
  if (score === undefined) return 0;
  if (/^\+?infinity$/i.test(score)) return 1_000_000;
  if (/^-infinity$/i.test(score)) return -1_000_000;
  return Number.parseInt(score, 10) || 0;
}

interface Pair {
  readonly name: string;
  readonly value: string;
  readonly line: number;
}

function readSet(set: Element, { index, place }: RulePlace): readonly Pair[] {
  const container = childNamed(set, 'attributes') ?? set;
  return childrenNamed(container, 'nvpair').flatMap((item) => {
    const { attributes } = dereference(item, index);
    const name = item.attributes.name ?? attributes.name;
    const { value } = attributes;
    if (name === undefined) return [];
    if (value === undefined) place.from(item).leftOut(`${name} has no value`);
    // So Pacemaker writes that the default holds.
    if (value === undefined || value === '#default') return [];
    return [{ name, value: withoutQuotes(name, value, place.from(item)), line: item.line }];
  });
}

/** Removes typographic quotes, which a page or a mail has made of `value="false"`. */
function withoutQuotes(name: string, value: string, place: Place): string {
  const match = /^[\u201c\u201d\u201e]([^\u201c\u201d\u201e]*)[\u201c\u201d]$/.exec(value);
  if (match?.[1] === undefined) return value;
  place.adapted(`${name}=${value}: the typographic quotes are removed`);
  return match[1];
}
