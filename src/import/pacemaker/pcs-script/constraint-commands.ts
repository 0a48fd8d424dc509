import type { CibDraft, Draft, PcsCommand } from './cib-draft.ts';
import {
  clausesOf,
  isPair,
  type Pairs,
  pairsOf,
  Refused,
  refuseSurplus,
  required,
  wordsAfter,
} from './pcs-words.ts';
import { ruleOf } from './rule-words.ts';

type Attributes = Readonly<Record<string, string | undefined>>;

const subjects = ['primitive', 'group', 'clone', 'bundle', 'tag'];
const scorePattern = /^[+-]?(?:\d+|INFINITY)$/;

function add(draft: CibDraft, name: string, attributes: Attributes, ...inside: Draft[]): void {
  draft.put(draft.section('constraints'), draft.make(name, attributes, inside));
}

function removeAll(draft: CibDraft, name: string, isMeant: (attributes: Pairs) => boolean): void {
  for (const constraint of draft.section('constraints').children) {
    if (constraint.name === name && isMeant(constraint.attributes)) draft.remove(constraint);
  }
}

function known(draft: CibDraft, id: string | undefined): string {
  return draft.get(id, subjects).attributes.id ?? '';
}

/** pcs takes roles in any case. */
function roleOf(word: string | undefined): string | undefined {
  if (word === undefined) return undefined;
  if (!/^(?:started|stopped|promoted|unpromoted|master|slave)$/i.test(word)) {
    throw new Refused(`${word} is no role`);
  }
  return word.toLowerCase().replace(/./, (first) => first.toUpperCase());
}

/** `web`, `resource%web` or `regexp%^web`. */
function subjectOf(draft: CibDraft, word = ''): { readonly name: string; readonly is: Pairs } {
  const [, kind, name = ''] = /^(?:(resource|regexp|)%)?(.*)$/.exec(word) ?? [];
  return { name, is: kind === 'regexp' ? { 'rsc-pattern': name } : { rsc: known(draft, name) } };
}

/** A new score for a resource and a node replaces the former one. */
function addPlace(draft: CibDraft, place: Attributes): void {
  if (!scorePattern.test(place.score ?? '')) throw new Refused('a score is missing');
  const { id, node, rsc, 'rsc-pattern': pattern } = place;
  const isSame = (other: Pairs): boolean =>
    other.rsc === rsc && other.node === node && other['rsc-pattern'] === pattern;
  removeAll(draft, 'rsc_location', (other) => other.id === id || isSame(other));
  add(draft, 'rsc_location', place);
}

/** The settings before the expressions of a rule, and those. */
function splitRule(words: readonly string[]): readonly [Pairs, readonly string[]] {
  const at = words.findIndex((word) => !isPair(word));
  const { role, ...pairs } = pairsOf(at < 0 ? words : words.slice(0, at));
  const score = pairs['score-attribute'] === undefined ? { score: 'INFINITY' } : {};
  const inRole = role === undefined ? {} : { role: roleOf(role) ?? '' };
  return [{ ...score, ...pairs, ...inRole }, at < 0 ? [] : words.slice(at)];
}

const location: PcsCommand = (draft, [subject, verb, ...words]) => {
  if (subject === undefined) return;
  const { name, is } = subjectOf(draft, subject);
  if (verb === 'rule') {
    const [pairs, expressions] = splitRule(words);
    const { 'constraint-id': given, 'resource-discovery': discovery, ...own } = pairs;
    const id = given ?? draft.freeId(`location-${name}`);
    const rule = ruleOf(draft, expressions, { id: draft.freeId(`${id}-rule`), ...own });
    return add(draft, 'rsc_location', { id, ...is, 'resource-discovery': discovery }, rule);
  }
  if (verb !== 'prefers' && verb !== 'avoids')
    throw new Refused('prefers, avoids or rule is missing');
  for (const word of words) {
    const [node, amount = 'INFINITY', ...rest] = word.split('=');
    refuseSurplus(rest);
    const score = verb === 'prefers' ? amount : `-${amount}`.replace(/^--|(?<=^-)\+/, '');
    const id = `location-${name}-${node}-${score}`.replaceAll(/[^\w.-]/g, '');
    addPlace(draft, { id, ...is, node, score });
  }
};

/** `[WORD] RESOURCE`, where the word is a role or an action. */
function sideOf(draft: CibDraft, words: readonly string[]): readonly [string, string | undefined] {
  if (words.length > 2) throw new Refused(`${words[2]} has no place there`);
  return [known(draft, words.at(-1)), words.at(-2)];
}

const addColocation: PcsCommand = (draft, words) => {
  const plain = words.filter((word) => !isPair(word));
  const given = scorePattern.test(plain.at(-1) ?? '') ? plain.pop() : undefined;
  const { score = given ?? 'INFINITY', ...options } = pairsOf(words.filter(isPair));
  const at = plain.indexOf('with');
  // Before version 0.10, `with` could be left out.
  const [rsc, role] = sideOf(draft, plain.slice(0, at < 0 ? 1 : at));
  const [other, otherRole] = sideOf(draft, plain.slice(at < 0 ? 1 : at + 1));
  add(draft, 'rsc_colocation', {
    id: draft.freeId(`colocation-${rsc}-${other}-${score}`),
    rsc,
    'with-rsc': other,
    score,
    'rsc-role': roleOf(role ?? (otherRole && 'Started')),
    'with-rsc-role': roleOf(otherRole ?? (role && 'Started')),
    ...options,
  });
};

const order: PcsCommand = (draft, written) => {
  if (written.length === 0) return;
  const words = written.map((word) =>
    /^(?:non)?symmetrical$/.test(word) ? `symmetrical=${word === 'symmetrical'}` : word,
  );
  const plain = words.filter((word) => !isPair(word));
  const at = plain.indexOf('then');
  if (at < 0) throw new Refused('then is missing');
  const [first, firstAction = 'start'] = sideOf(draft, plain.slice(0, at));
  const [second, secondAction = 'start'] = sideOf(draft, plain.slice(at + 1));
  const options = pairsOf(words.filter(isPair));
  const strength = options.score ?? options.kind ?? 'mandatory';
  add(draft, 'rsc_order', {
    id: draft.freeId(`order-${first}-${second}-${strength}`),
    ...Object.fromEntries([
      ['first', first],
      ['then', second],
    ]),
    ...options,
    'first-action': firstAction,
    'then-action': secondAction,
  });
};

/** `A B [settings] set C … setoptions …`. */
function withSets(kind: 'order' | 'colocation' | 'ticket'): PcsCommand {
  return (draft, words) => {
    const clauses = clausesOf(words, ['set', 'setoptions']);
    const sets = clauses
      .filter(({ keyword }) => keyword !== 'setoptions')
      .map((set) => {
        const ids = set.words.filter((word) => !isPair(word)).map((id) => known(draft, id));
        const members = ids.map((id) => draft.make('resource_ref', { id }));
        const { role, ...options } = pairsOf(set.words.filter(isPair));
        return draft.make('resource_set', { ...options, role: roleOf(role) }, members);
      });
    const ids = sets.flatMap(({ children }) => children.map(({ attributes }) => attributes.id));
    const letters = ids.slice(0, 3).map((id = '') => `${id[0]}${id.at(-1)}`);
    const options = pairsOf(wordsAfter(clauses, 'setoptions'));
    const score = kind === 'colocation' ? 'INFINITY' : undefined;
    const id = draft.freeId(`${kind}_set_${letters.join('')}`);
    add(draft, `rsc_${kind}`, { id, score, ...options }, ...sets);
  };
}

const addTicket: PcsCommand = (draft, [ticket, ...words]) => {
  const [rsc, word] = sideOf(
    draft,
    words.filter((item) => !isPair(item)),
  );
  const role = roleOf(word);
  const id = draft.freeId(['ticket', ticket, rsc, ...(role === undefined ? [] : [role])].join('-'));
  add(draft, 'rsc_ticket', { id, ticket, rsc, 'rsc-role': role, ...pairsOf(words.filter(isPair)) });
};

/** `resource ban` and `resource move` with a node, as the rules that Pacemaker's own command writes. */
function placing(verb: 'ban' | 'prefer'): PcsCommand {
  return (draft, [resource, ...words], { options }) => {
    const rsc = known(draft, resource);
    const node = required(words[0], 'the node, which only a running cluster knows,');
    if (words[1]?.startsWith('lifetime=')) {
      throw new Refused('its lifetime counts from the time at which it ran');
    }
    refuseSurplus(words.slice(1));
    const id = verb === 'ban' ? `cli-ban-${rsc}-on-${node}` : `cli-prefer-${rsc}`;
    const role = options.has('--promoted') || options.has('--master') ? 'Promoted' : 'Started';
    const opposite = verb === 'ban' ? [] : [`cli-ban-${rsc}-on-${node}`];
    removeAll(draft, 'rsc_location', (other) => [id, ...opposite].includes(other.id ?? ''));
    const score = verb === 'ban' ? '-INFINITY' : 'INFINITY';
    add(draft, 'rsc_location', { id, rsc, role, node, score });
  };
}

const removeByIds: PcsCommand = (draft, ids) => {
  const kinds = ['rsc_location', 'rsc_colocation', 'rsc_order', 'rsc_ticket', 'rule'];
  for (const id of ids) removePart(draft, draft.get(id, kinds));
};

/** A set ends with its last member, and a constraint with its last set or rule. */
function removePart(draft: CibDraft, part: Draft): void {
  const { parent } = part;
  draft.remove(part);
  if (parent?.children.length === 0 && /^(?:rsc_|resource_set|tag$)/.test(parent.name)) {
    removePart(draft, parent);
  }
}

/** Removes the constraints that name a resource, and its place in sets. */
function leaveConstraints(draft: CibDraft, id: string, kind: RegExp): void {
  for (const constraint of draft.section('constraints').children) {
    if (!kind.test(constraint.name)) continue;
    const { attributes, children } = constraint;
    if (['rsc', 'with-rsc', 'first', 'then'].some((key) => attributes[key] === id)) {
      draft.remove(constraint);
    }
    for (const member of children.flatMap((set) => set.children)) {
      if (member.name === 'resource_ref' && member.attributes.id === id) removePart(draft, member);
    }
  }
}

/** Removes all that names a resource. */
export function forgetResource(draft: CibDraft, id: string): void {
  leaveConstraints(draft, id, /./);
  for (const member of draft.section('tags').children.flatMap(({ children }) => children)) {
    if (member.attributes.id === id) removePart(draft, member);
  }
  for (const level of draft.section('fencing-topology').children) {
    const left = (level.attributes.devices ?? '').split(',').filter((device) => device !== id);
    level.attributes.devices = left.join(',');
    if (left.length === 0) draft.remove(level);
  }
}

export const constraintCommands: Readonly<Record<string, PcsCommand>> = {
  'constraint location': location,
  'constraint location add'(draft, [id, subject, node, ...words]): void {
    const score = isPair(words[0]) ? undefined : words[0];
    const options = pairsOf(words.slice(score === undefined ? 0 : 1));
    addPlace(draft, { id, ...subjectOf(draft, subject).is, node, score, ...options });
  },
  'constraint location delete': removeByIds,
  'constraint rule add'(draft, [id, ...words]): void {
    const constraint = draft.get(id, ['rsc_location']);
    const [pairs, expressions] = splitRule(words);
    draft.put(constraint, ruleOf(draft, expressions, { id: draft.freeId(`${id}-rule`), ...pairs }));
    delete constraint.attributes.node;
    delete constraint.attributes.score;
  },
  'constraint rule delete': removeByIds,
  'constraint colocation add': addColocation,
  'constraint colocation set': withSets('colocation'),
  'constraint colocation delete'(draft, pair): void {
    refuseSurplus(pair.slice(2));
    removeAll(draft, 'rsc_colocation', ({ rsc = '', 'with-rsc': other = '' }) =>
      [rsc, other].every((id) => pair.includes(id)),
    );
  },
  'constraint order': order,
  'constraint order set': withSets('order'),
  'constraint order delete'(draft, ids): void {
    for (const id of ids) leaveConstraints(draft, known(draft, id), /^rsc_order$/);
  },
  'constraint ticket add': addTicket,
  'constraint ticket set': withSets('ticket'),
  'constraint ticket delete'(draft, [ticket, rsc, ...rest]): void {
    refuseSurplus(rest);
    removeAll(draft, 'rsc_ticket', (it) => it.ticket === ticket && it.rsc === rsc);
  },
  'constraint delete': removeByIds,
  'resource ban': placing('ban'),
  'resource move-with-constraint': placing('prefer'),
  'resource clear'(draft, [rsc, node, ...rest]): void {
    refuseSurplus(rest);
    removeAll(
      draft,
      'rsc_location',
      (it) => /^cli-/.test(it.id ?? '') && it.rsc === rsc && (node ?? it.node) === it.node,
    );
  },
};
