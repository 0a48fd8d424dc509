import type { Element } from '../element.ts';
import { type At, elementOf } from '../written-elements.ts';
import { attributesOf, type Line, labelOf, type Sentence, sentenceOf } from './outline.ts';
import { readRule } from './rules.ts';

type Attributes = Readonly<Record<string, string | undefined>>;

/** Before 0.12 places stand below their resource, and the others are short sentences. */
export function readLocations(line: Line): readonly Element[] {
  const { label, rest } = labelOf(line);
  if (label === 'Set Constraint') return [readSetConstraint(line, 'rsc_location')];
  if (label !== 'Resource' && label !== 'Resource pattern') return [readLocation(line)];
  const target = label === 'Resource' ? { rsc: rest || undefined } : { 'rsc-pattern': rest };
  return line.parts.flatMap((part) => {
    const inner = labelOf(part);
    if (inner.label.startsWith('Constraint')) {
      const { words, more } = sentenceOf(inner.rest);
      const discovery = more['resource-discovery'];
      const attributes = { id: words, ...target, 'resource-discovery': discovery };
      return [elementOf(part, 'rsc_location', attributes, part.parts.map(readRule))];
    }
    // `Enabled on: alpha (score:…) (id:…)`, or each node in a line below.
    const places = inner.rest === '' ? part.parts : [{ ...part, text: `Node: ${inner.rest}` }];
    return places.map((place) => {
      const { words, more } = sentenceOf(labelOf(place).rest);
      return elementOf(place, 'rsc_location', { ...target, node: words, ...more });
    });
  });
}

/** `Started resource 'web' prefers node 'alpha' with score 50 (id: l1)`; or rules below. */
function readLocation(line: Line): Element {
  const { words, more } = sentenceOf(line.text);
  const match =
    /^(?:(\w+) )?resource( pattern)? '([^']*)'(?: (prefers|avoids) node '([^']*)' with score (\S+))?$/.exec(
      words,
    );
  if (match === null) return elementOf(line, words, {});
  const [, role, isPattern, name, verb, node, amount] = match;
  const target = isPattern === undefined ? { rsc: name } : { 'rsc-pattern': name };
  const score = verb === 'avoids' ? `-${amount}` : amount;
  const rules = line.parts.flatMap((part) => (/^Rules\b/.test(part.text) ? part.parts : []));
  const attributes = { id: more.id, ...target, role, node, score, ...optionsBelow(line) };
  return elementOf(line, 'rsc_location', attributes, rules.map(readRule));
}

function optionsBelow({ parts }: Line): Attributes {
  const lines = parts.filter(({ text }) => /^[\w-]+=/.test(text));
  return Object.assign({}, ...lines.map(({ text }) => attributesOf(text)));
}

const before = /^(?:(?!resource )(\w+) )?(?:resource )?'?([^'\s]+)'?$/;

interface Pair {
  readonly name: string | undefined;
  /** The role or action before it. */
  readonly word: string | undefined;
}

function pairOf(text: string): Pair {
  const [, word, name] = before.exec(text.trim()) ?? [];
  return { name, word };
}

/** `start a then start b`, `resource 'a' with Promoted resource 'b'`: two resources around a word. */
function aroundWord({ words }: Sentence, word: string): readonly [Pair, Pair] | undefined {
  const [one, two] = words.split(` ${word} `);
  return one === undefined || two === undefined ? undefined : [pairOf(one), pairOf(two)];
}

export function readOrders(line: Line): readonly Element[] {
  const sets = readSets(line, 'rsc_order');
  if (sets !== undefined) return sets;
  const sentence = sentenceOf(line.text);
  const pair = aroundWord(sentence, 'then');
  if (pair === undefined) return [elementOf(line, line.text, {})];
  const [first, second] = pair;
  const { id, kind, score, Options: options = '', 'non-symmetrical': oneWay } = sentence.more;
  const attributes = {
    id,
    first: first.name,
    then: second.name,
    'first-action': first.word,
    'then-action': second.word,
    kind,
    score,
    symmetrical: oneWay === undefined ? undefined : 'false',
    ...attributesOf(options),
    ...optionsBelow(line),
  };
  return [elementOf(line, 'rsc_order', attributes)];
}

export function readColocations(line: Line): readonly Element[] {
  const sets = readSets(line, 'rsc_colocation');
  if (sets !== undefined) return sets;
  const sentence = sentenceOf(line.text);
  const pair = aroundWord(sentence, 'with');
  if (pair === undefined) return [elementOf(line, line.text, {})];
  const [dependent, primary] = pair;
  const attributes = {
    rsc: dependent.name,
    'with-rsc': primary.name,
    'rsc-role': dependent.word,
    'with-rsc-role': primary.word,
    ...sentence.more,
    ...optionsBelow(line),
  };
  return [elementOf(line, 'rsc_colocation', attributes)];
}

/** `Promoted db loss-policy=demote ticket=north (id:t1)`, `resource 'db' depends on ticket 'north' (id: t1)`. */
export function readTickets(line: Line): readonly Element[] {
  const sets = readSets(line, 'rsc_ticket');
  if (sets !== undefined) return sets;
  const { words, more } = sentenceOf(line.text);
  const [subject = '', ticket] = words.split(' depends on ticket ');
  const short = /^(.*?)((?:\s+[\w-]+=\S+)*)$/.exec(subject);
  const { name, word } = pairOf(short?.[1] ?? '');
  const attributes = {
    id: more.id,
    rsc: name,
    'rsc-role': word,
    ticket: ticket?.replaceAll("'", ''),
    ...attributesOf(short?.[2] ?? ''),
    ...optionsBelow(line),
  };
  return [elementOf(line, 'rsc_ticket', attributes)];
}

/** Constraints on sets; undefined: it is none. */
function readSets(line: Line, name: string): readonly Element[] | undefined {
  if (line.text === 'Resource Sets:') return line.parts.map((part) => readShortSets(part, name));
  if (labelOf(line).label !== 'Set Constraint') return undefined;
  return [readSetConstraint(line, name)];
}

function readSetConstraint(line: Line, name: string): Element {
  const sets = line.parts.filter((part) => labelOf(part).label === 'Resource Set');
  const children = sets.map((set) => {
    const list = set.parts.map(labelOf).find(({ label }) => label === 'Resources')?.rest ?? '';
    const ids = list.split(',').map((id) => id.trim().replaceAll("'", ''));
    return resourceSet(set, ids, optionsBelow(set));
  });
  const rules = line.parts.flatMap((part) => (/^Rules\b/.test(part.text) ? part.parts : []));
  const attributes = { id: labelOf(line).rest, ...optionsBelow(line) };
  return elementOf(line, name, attributes, [...children, ...rules.map(readRule)]);
}

/** `set a b action=start (id:…) set c (id:…) setoptions kind=Optional (id:…)`. */
function readShortSets(line: Line, name: string): Element {
  const [all = '', options = ''] = line.text.split(/(?:^|\s+)setoptions\s+/);
  const sets = all.split(/(?:^|\s+)set\s+/).filter((text) => text !== '');
  const own = sentenceOf(options);
  const last = sentenceOf(sets.at(-1) ?? '');
  // Without options the id of the constraint follows that of the last set.
  const id = own.more.id ?? (options === '' ? last.more.id : undefined);
  const children = sets.map((text) => {
    const { words } = sentenceOf(text);
    const ids = words.split(/\s+/).filter((word) => !word.includes('='));
    return resourceSet(
      line,
      ids,
      attributesOf(words.replace(/^(?:[^\s=]+(?:\s+|$))+(?=[\w-]+=|$)/, '')),
    );
  });
  return elementOf(line, name, { id, ...attributesOf(own.words) }, children);
}

function resourceSet(at: At, ids: readonly string[], options: Attributes): Element {
  const members = ids.map((id) => elementOf(at, 'resource_ref', { id }));
  return elementOf(at, 'resource_set', options, members);
}
