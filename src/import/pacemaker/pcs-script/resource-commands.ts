import { isCloneSetting } from '../meta-from.ts';
import type { Around, CibDraft, Draft, PcsCommand } from './cib-draft.ts';
import { forgetResource } from './constraint-commands.ts';
import {
  addAdvised,
  addOperation,
  operationsIn,
  removeOperation,
  updateOperation,
} from './operations.ts';
import {
  type Clause,
  clausesOf,
  isPair,
  type Pairs,
  pairsOf,
  Refused,
  refuseSurplus,
  required,
  wordsAfter,
} from './pcs-words.ts';

const META = 'meta_attributes';
const cloneWords = ['clone', 'promotable', 'master'];
const placeWords = [...cloneWords, 'group', 'bundle', 'before', 'after'];

/** pcs finds the provider of an agent among the installed ones. These are not those of `heartbeat`. */
const providers: readonly (readonly [provider: string, types: RegExp])[] = [
  ['pacemaker', /^(?:ping|controld|o2cb|remote|attribute|ifspeed|booth-site|Health\w+)$/],
  ['linbit', /^drbd/],
];

function agentOf(text: string): Pairs {
  const [first = '', ...rest] = text.split(':');
  if (rest.length === 0) {
    const [provider = 'heartbeat'] = providers.find(([, types]) => types.test(first)) ?? [];
    return { class: 'ocf', provider, type: first };
  }
  if (first !== 'ocf') return { class: first, type: rest.join(':') };
  // `pcs status` prints two colons after the class.
  const [provider, type] = rest.filter((part) => part !== '');
  if (provider === undefined || type === undefined) throw new Refused(`${text} is no agent`);
  return { class: first, provider, type };
}

function create(
  draft: CibDraft,
  id: string,
  agent: Pairs,
  words: readonly string[],
  around: Around,
): void {
  const { options } = around;
  const parts = clausesOf(words, placeWords);
  const inner = parts.map((part) => ({ ...part, clauses: clausesOf(part.words, ['op', 'meta']) }));
  const clauses = inner.flatMap((part) => part.clauses);
  const cloned = inner.find(({ keyword }) => cloneWords.includes(keyword));
  const own = inner.filter((part) => part !== cloned).flatMap((part) => part.clauses);
  const named = (word: string): string | undefined =>
    options.get(`--${word}`) ?? wordsAfter(parts, word)[0];
  refuseUnclearPlace(inner, named);
  const parameters = pairsOf(own[0]?.words ?? []);
  const meta = pairsOf(wordsAfter(own, 'meta'));
  const isForClone = options.has('--master') || options.has('--clone');
  const ofClone = Object.keys(meta).filter((name) => isForClone && isCloneSetting(name));
  const resource = draft.make('primitive', { id, ...agent });
  const operations = operationsIn(clauses);
  const bundle = named('bundle');
  draft.put(
    bundle === undefined ? draft.section('resources') : draft.get(bundle, ['bundle']),
    resource,
  );
  draft.setPairs(resource, 'instance_attributes', parameters);
  draft.setPairs(resource, META, meta);
  for (const operation of operations) addOperation(draft, resource, operation);
  addAdvised(draft, resource, around);
  const group = named('group');
  if (group !== undefined) addToGroup(draft, group, [resource], named('before'), named('after'));
  const top = cloned && cloneCreated(draft, resource, cloned.keyword, cloned.clauses);
  if (top !== undefined && ofClone.length > 0) {
    draft.setPairs(resource, META, Object.fromEntries(ofClone.map((name) => [name, ''])));
    draft.setPairs(top, META, Object.fromEntries(ofClone.map((name) => [name, meta[name] ?? ''])));
    const text = `${ofClone.join(', ')} after \`meta\` is for the clone, as up to pcs 0.9.155; later versions set it on the resource`;
    draft.remark('adapted', text);
  }
  if (options.has('--disabled'))
    draft.setPairs(top ?? resource, META, { 'target-role': 'Stopped' });
}

/** A new resource has one place, and `group`, `bundle`, `before` and `after` have one word each. */
function refuseUnclearPlace(
  parts: readonly { readonly keyword: string; readonly clauses: readonly Clause[] }[],
  named: (word: string) => string | undefined,
): void {
  const clones = parts.filter(({ keyword }) => cloneWords.includes(keyword));
  const others = parts.slice(1).filter((part) => !clones.includes(part));
  for (const { keyword, clauses } of others) {
    const [first, ...rest] = clauses[0]?.words ?? [];
    if (named(keyword) !== required(first, `the name after ${keyword}`)) refuseSurplus([keyword]);
    refuseSurplus(rest);
  }
  const count = (...words: readonly string[]): number =>
    words.filter((word) => named(word) !== undefined).length;
  if (clones.length + count('group', 'bundle') > 1 || count('before', 'after') > count('group')) {
    throw new Refused(
      'one clone, bundle or group is expected, and `before` or `after` only in a group',
    );
  }
}

/** The clone that `resource create … clone` makes. Versions of pcs differ about `meta` after that word. */
function cloneCreated(
  draft: CibDraft,
  resource: Draft,
  word: string,
  clauses: readonly Clause[],
): Draft {
  const later = wordsAfter(clauses, 'meta');
  const names = Object.keys(pairsOf(later)).filter(isCloneSetting);
  if (names.length > 0) {
    const text = `${names.join(', ')} after \`${word} meta\` is for the clone, as in pcs 0.12; older versions ignored it there`;
    draft.remark('adapted', text);
  }
  return clone(draft, resource, word, [...wordsAfter(clauses, ''), ...later]);
}

/** `words`: an optional id, then settings. */
function clone(draft: CibDraft, inner: Draft, word: string, words: readonly string[]): Draft {
  const { parent } = inner;
  if (parent?.name === 'clone') throw new Refused(`${inner.attributes.id} is a clone already`);
  const rest = words.filter((item) => item !== 'meta');
  const given = isPair(rest[0]) ? undefined : rest.shift();
  const pairs = { ...pairsOf(rest), ...(word === 'clone' ? {} : { promotable: 'true' }) };
  const id = given ?? draft.freeId(`${inner.attributes.id}-${word === 'master' ? word : 'clone'}`);
  const made = draft.put(draft.section('resources'), draft.make('clone', { id }));
  draft.put(made, inner);
  draft.setPairs(made, META, pairs);
  dropIfEmpty(draft, parent);
  return made;
}

function addToGroup(
  draft: CibDraft,
  id: string,
  members: readonly Draft[],
  before: string | undefined,
  after: string | undefined,
): void {
  if (before !== undefined && after !== undefined) refuseSurplus([after]);
  const beside = before ?? after;
  let last = beside === undefined ? undefined : draft.get(beside, ['primitive']);
  const group =
    draft.find(id) === undefined
      ? draft.put(draft.section('resources'), draft.make('group', { id }))
      : draft.get(id, ['group']);
  for (const member of members) {
    const { parent } = member;
    draft.remove(member);
    const next = last && (before ? last : group.children[group.children.indexOf(last) + 1]);
    draft.put(group, member, next);
    if (after !== undefined) last = member;
    dropIfEmpty(draft, parent);
  }
}

function innerOf({ children }: Draft): readonly Draft[] {
  return children.filter(({ name }) => name === 'primitive' || name === 'group');
}

/** A group or clone ends with its last resource. */
function dropIfEmpty(draft: CibDraft, holder: Draft | undefined): void {
  const isHolder = holder?.name === 'group' || holder?.name === 'clone';
  if (isHolder && innerOf(holder).length === 0) deleteResource(draft, holder);
}

function deleteResource(draft: CibDraft, resource: Draft): void {
  const { parent } = resource;
  const forget = (part: Draft): void => {
    forgetResource(draft, part.attributes.id ?? '');
    for (const inner of innerOf(part)) forget(inner);
  };
  forget(resource);
  draft.remove(resource);
  dropIfEmpty(draft, parent);
}

/** Takes resources out of their group or clone. */
function release(draft: CibDraft, holder: Draft, inner: readonly Draft[]): void {
  for (const resource of inner) draft.put(draft.section('resources'), resource);
  dropIfEmpty(draft, holder);
}

const ungroup: PcsCommand = (draft, [id, ...names]) => {
  const group = draft.get(id, ['group']);
  release(draft, group, names.length === 0 ? innerOf(group) : names.map((name) => draft.get(name)));
};

const update: PcsCommand = (draft, [id, ...words]) => {
  const resource = draft.get(id);
  const clauses = clausesOf(words, ['op', 'meta']);
  const set = resource.name === 'clone' ? META : 'instance_attributes';
  draft.setPairs(resource, set, pairsOf(wordsAfter(clauses, '')));
  draft.setPairs(resource, META, pairsOf(wordsAfter(clauses, 'meta')));
  for (const operation of operationsIn(clauses)) updateOperation(draft, resource, operation);
};

function primitivesIn(resource: Draft): readonly Draft[] {
  return resource.name === 'primitive' ? [resource] : innerOf(resource).flatMap(primitivesIn);
}

/** A command that sets one meta attribute of the elements that `select` finds for each named resource. */
function switching(pairs: Pairs, select: (resource: Draft) => readonly Draft[]): PcsCommand {
  return (draft, ids) => {
    const named = ids.flatMap((id) =>
      draft.find(id)?.name === 'tag'
        ? draft.get(id, ['tag']).children.map(({ attributes }) => draft.get(attributes.id))
        : [draft.get(id)],
    );
    for (const resource of named.flatMap(select)) draft.setPairs(resource, META, pairs);
  };
}

/** A clone and its resource are enabled together. */
function withClone(resource: Draft): readonly Draft[] {
  if (resource.name === 'clone') return [resource, ...innerOf(resource)];
  return resource.parent?.name === 'clone' ? [resource, resource.parent] : [resource];
}

function withRelatives(resource: Draft): readonly Draft[] {
  const above = ({ parent }: Draft): readonly Draft[] =>
    parent === undefined || parent.name === 'resources' ? [] : [parent, ...above(parent)];
  return [resource, ...above(resource), ...innerOf(resource), ...primitivesIn(resource)];
}

const createBundle: PcsCommand = (draft, [id, ...words], { options }) => {
  const clauses = clausesOf(words, ['container', 'network', 'port-map', 'storage-map', 'meta']);
  refuseSurplus(wordsAfter(clauses, ''));
  const container = [...wordsAfter(clauses, 'container')];
  const engine = isPair(container[0]) ? 'docker' : required(container.shift(), 'the container');
  const each = (keyword: string, name: string): readonly Draft[] =>
    clauses.flatMap((it) => (it.keyword === keyword ? [draft.make(name, pairsOf(it.words))] : []));
  const network = pairsOf(wordsAfter(clauses, 'network'));
  const parts = [
    draft.make(engine, pairsOf(container)),
    draft.make('network', network, each('port-map', 'port-mapping')),
    draft.make('storage', {}, each('storage-map', 'storage-mapping')),
  ].filter(({ attributes, children }) => Object.keys(attributes).length + children.length > 0);
  const bundle = draft.make('bundle', { id: required(id, 'the name') }, parts);
  draft.put(draft.section('resources'), bundle);
  draft.setPairs(bundle, META, pairsOf(wordsAfter(clauses, 'meta')));
  if (options.has('--disabled')) draft.setPairs(bundle, META, { 'target-role': 'Stopped' });
};

/** The commands below both `resource` and `stonith`. */
const common: Readonly<Record<string, PcsCommand>> = {
  update,
  meta: (draft, [id, ...words]) => draft.setPairs(draft.get(id), META, pairsOf(words)),
  delete(draft, ids): void {
    for (const id of ids) deleteResource(draft, draft.get(id));
  },
  enable: switching({ 'target-role': '' }, withClone),
  disable: switching({ 'target-role': 'Stopped' }, (resource) => [resource]),
  'op add'(draft, [id, ...words]): void {
    const resource = draft.get(id, ['primitive']);
    for (const it of operationsIn([{ keyword: 'op', words }])) addOperation(draft, resource, it);
  },
  'op delete': removeOperation,
};

export const resourceCommands: Readonly<Record<string, PcsCommand>> = {
  ...Object.fromEntries(
    Object.entries(common).flatMap(([name, command]) => [
      [`resource ${name}`, command],
      [`stonith ${name}`, command],
    ]),
  ),
  'resource create': (draft, [id, agent, ...words], around) =>
    create(draft, required(id, 'the name'), agentOf(required(agent, 'the agent')), words, around),
  'stonith create'(draft, [id, type, ...words], around): void {
    const agent = { class: 'stonith', type: required(type, 'the agent') };
    create(draft, required(id, 'the name'), agent, words, around);
  },
  'resource clone': (draft, [id, ...words]) => void clone(draft, draft.get(id), 'clone', words),
  'resource promotable': (draft, [id, ...words]) =>
    void clone(draft, draft.get(id), 'promotable', words),
  'resource master'(draft, [first = '', ...words]): void {
    // The name of the clone comes first, if there is one.
    const [second, ...rest] = words;
    if (second === undefined || isPair(second)) clone(draft, draft.get(first), 'master', words);
    else clone(draft, draft.get(second), 'master', [first, ...rest]);
  },
  'resource unclone'(draft, [id, ...rest]): void {
    refuseSurplus(rest);
    const holder = withRelatives(draft.get(id)).find(({ name }) => name === 'clone');
    if (holder === undefined) throw new Refused(`${id} is no clone`);
    release(draft, holder, innerOf(holder));
  },
  'resource group add'(draft, [id, ...names], { options }): void {
    const members = names.map((name) => draft.get(name, ['primitive']));
    const before = options.get('--before');
    const after = options.get('--after');
    addToGroup(draft, required(id, 'the group'), members, before, after);
  },
  'resource group delete': ungroup,
  'resource ungroup': ungroup,
  'resource manage': switching({ 'is-managed': '' }, withRelatives),
  'resource unmanage': switching({ 'is-managed': 'false' }, primitivesIn),
  'resource utilization': (draft, [id, ...words]) =>
    words.length === 0 ? undefined : draft.setPairs(draft.get(id), 'utilization', pairsOf(words)),
  'resource bundle create': createBundle,
};
