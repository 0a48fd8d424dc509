import { parse, stringify } from 'yaml';
import type { Prng } from '../../../src/base/prng.ts';
import { withPart } from '../../../src/model/config-file/named-parts/edit-named-parts.ts';
import { familyOf } from '../definitions.ts';
import { flawOf, versionOf } from '../updates/versions.ts';
import type { Body, Draft } from './draft.ts';
import type { Feature } from './features.ts';
import {
  addPromotable,
  agentKinds,
  kindOfBody,
  quickHealth,
  quickUpdate,
  resourceBody,
  secretNames,
  serviceBody,
  setVersion,
  sitesBody,
  TICKET,
  TICKETED,
} from './things.ts';

export interface Editing {
  readonly draft: Draft;
  readonly prng: Prng;
  readonly nodes: readonly string[];
  /** No other change has this number, or the next one. */
  readonly number: number;
  /** The texts of former configurations. */
  readonly history: readonly string[];
}

/** Changes the draft, and says how; undefined: it has nothing that this edit could change. */
export type Edit = (editing: Editing) => string | undefined;

type Choices = Readonly<Record<string, readonly unknown[]>>;
type Targets = (editing: Editing) => readonly string[];

const all: Targets = ({ draft }) => draft.names();
const tops: Targets = ({ draft }) => draft.tops;
const within =
  (...sections: string[]): Targets =>
  ({ draft }) =>
    draft.names(sections);
const ofKind =
  (...kinds: string[]): Targets =>
  ({ draft }) =>
    draft.names(['resources']).filter((it) => kinds.includes(kindOfBody(draft.body(it))));
const singles: Targets = ({ draft }) =>
  draft.tops.filter((it) => draft.body(it).agent !== undefined && familyOf(it) !== TICKETED);

function onOne(
  targets: Targets,
  change: (name: string, editing: Editing) => string | undefined,
): Edit {
  return (editing) => {
    const names = targets(editing);
    return names.length === 0 ? undefined : change(editing.prng.pick(names), editing);
  };
}

/** Gives a setting one of its values, or deletes it if it has that value already. */
function alter(name: string, body: Body, choices: Choices, prng: Prng): string {
  const [key, values] = prng.pick(Object.entries(choices));
  const value = prng.pick(values);
  body[key] = JSON.stringify(body[key]) === JSON.stringify(value) ? undefined : value;
  return `set ${name} ${key}=${JSON.stringify(body[key]) ?? ''}`;
}

const set = (targets: Targets, choices: Choices): Edit =>
  onOne(targets, (name, { draft, prng }) => alter(name, draft.body(name), choices, prng));
const setOption =
  (choices: Choices): Edit =>
  ({ draft, prng }) =>
    alter('options', draft.section('options'), choices, prng);
const setNode = (choices: Choices): Edit =>
  onOne(
    ({ nodes }) => nodes,
    (name, { draft, prng }) => alter(name, draft.node(name), choices, prng),
  );

const remove = (targets: Targets): Edit =>
  onOne(targets, (name, { draft }) => {
    draft.remove(name);
    return `remove ${name}`;
  });

const rename = (targets: Targets): Edit =>
  onOne(targets, (name, { draft, number }) => {
    const to = `${familyOf(name)}-${number}`;
    draft.rename(name, to);
    return `rename ${name} to ${to}`;
  });

/** The edits of a section whose things have names: add, alter, rename and remove. */
function named(section: string, make: (editing: Editing) => Body, choices: Choices): Edit[] {
  const add: Edit = (editing) => {
    const name = `${section.slice(0, -1)}${editing.number}`;
    editing.draft.section(section)[name] = make(editing);
    return `add ${name} ${JSON.stringify(editing.draft.body(name))}`;
  };
  const own = within(section);
  return [add, add, set(own, choices), rename(own), remove(own)];
}

const addResource: Edit = ({ draft, prng, number }) => {
  const name = `new${number}`;
  const kind = prng.pick(agentKinds);
  const shape = kind === 'address' ? 'single' : prng.pick(['single', 'single', 'clone', 'group']);
  const resources = draft.section('resources');
  resources[name] = resourceBody(kind, number);
  if (shape === 'group') {
    resources[`ip${number}`] = resourceBody('address', number + 1);
    draft.section('groups')[`${name}s`] = { members: [`ip${number}`, name] };
  } else if (shape === 'clone' && kind === 'ocf') addPromotable(draft, name, number);
  else if (shape === 'clone')
    draft.section('clones')[`${name}s`] = { of: name, update: quickUpdate };
  return `add ${name} (${kind}, ${shape})`;
};

const otherService = onOne(within('resources'), (name, { draft, prng, number }) => {
  const body = draft.body(name);
  const keepsKind = body.agent === 'address' || body.promote !== undefined || prng.chance(0.7);
  const service = serviceBody(
    keepsKind ? kindOfBody(body) : prng.pick(agentKinds.slice(0, 3)),
    number,
  );
  Object.assign(body, service);
  return `redefine ${name} as ${JSON.stringify(service)}`;
});

const newVersion = (words: readonly string[]): Edit =>
  onOne(ofKind('ocf', 'process'), (name, { draft, prng, number }) => {
    const word = prng.pick(words);
    if (word === 'mute' && !draft.body(draft.parentOf(name) ?? name).health) return undefined;
    const version = word === 'old' ? word : `${word}${number}`;
    setVersion(draft.body(name), version);
    return `set ${name} version=${version}`;
  });

const shapes: readonly Edit[] = [
  onOne(singles, (name, { draft, prng, number }) => {
    const groups = draft.section('groups');
    const group = prng.pick([`group${number}`, ...draft.tops.filter((it) => it in groups)]);
    const members = draft.childrenOf(group);
    groups[group] = {
      ...groups[group],
      members: members.toSpliced(prng.integer(0, members.length), 0, name),
    };
    return `put ${name} into ${group}`;
  }),
  onOne(singles, (name, { draft, number }) => {
    if (draft.body(name).agent === 'address') return undefined;
    draft.section('clones')[`clone${number}`] = { of: name, update: quickUpdate };
    return `clone ${name}`;
  }),
  onOne(
    ({ draft }) => draft.names().filter((it) => draft.parentOf(it)),
    (name, { draft }) => {
      draft.takeOut(name);
      return `take ${name} out of its group or clone`;
    },
  ),
  set(within('groups'), { 'warm-standby': [true] }),
  set(within('clones'), { max: [1, 2], notify: [true], ordered: [true], interleave: [false] }),
];

const addRule = onOne(tops, (resource, { draft, prng, nodes }) => {
  const node = prng.pick(nodes);
  const other = prng.pick(draft.tops);
  const rule = prng.pick<Body>([
    { prefer: { resource, node } },
    { avoid: { resource, when: 'rack = a' } },
    { never: { resource, node } },
    { only: { resource, nodes: [node] } },
    { together: { dependent: resource, with: other } },
    { apart: { dependent: resource, with: other } },
    { order: { first: other, then: resource } },
    { ticket: { name: 'local', resource } },
  ]);
  draft.rules.push(rule);
  return `add the rule ${JSON.stringify(rule)}`;
});

const removeRule: Edit = ({ draft, prng }) => {
  const [rule] = prng.shuffle(draft.rules.filter((it) => it.ticket?.name !== TICKET));
  draft.file.rules = draft.rules.filter((it) => it !== rule);
  return rule && `remove the rule ${JSON.stringify(rule)}`;
};

const applyPart: Edit = ({ draft, prng, number }) => {
  const part = prng.pick(['red', 'blue']);
  const own: string[] = draft.file.parts?.[part]?.resources ?? [];
  const resources = Object.fromEntries(
    own.filter(() => prng.chance(0.5)).map((it) => [it, draft.body(it)]),
  );
  resources[`new${number}`] = resourceBody(prng.pick(agentKinds), number);
  const yaml = (file: object): string => stringify(file, { aliasDuplicateObjects: false });
  draft.file = parse(withPart(yaml(draft.file), { part, text: yaml({ part, resources }) }));
  return `apply the part ${part} with ${Object.keys(resources)}`;
};

const rollBack: Edit = ({ draft, prng, history }) => {
  const steps = prng.integer(1, prng.chance(0.6) ? 1 : history.length);
  const text = history.at(-1 - steps);
  if (text !== undefined) draft.file = JSON.parse(text);
  return text && `roll back by ${steps}`;
};

const changeTicket: Edit = ({ draft, prng }) => {
  const ticket = { failover: prng.pick(['manual', 'automatic']), profile: 'fast' };
  Object.assign(draft.file, { sites: sitesBody, tickets: { [TICKET]: ticket } });
  return `set ${TICKET} failover=${ticket.failover}`;
};

const removeTicket: Edit = ({ draft, prng }) => {
  const keys = prng.pick([['tickets'], ['tickets', 'sites']]);
  for (const key of keys) delete draft.file[key];
  return `remove ${keys.join(' and ')}`;
};

const anyVersion = newVersion(['v', 'v', 'v', 'old', 'fails', 'dies', 'mute']);
const updates = [
  {},
  { 'at-once': 2 },
  { 'on-fail': 'back' },
  { 'on-fail': 'stop' },
  { 'on-secret': 'restart' },
];

/** The changes of the configuration by feature. One that is listed twice is drawn twice as often. */
export const edits: Partial<Record<Feature, readonly Edit[]>> = {
  resources: [addResource, remove(all), otherService, newVersion(['v'])],
  renames: [rename(all)],
  shapes,
  settings: [
    set(tops, { stopped: [true] }),
    set(tops, { update: ['all', ...updates.map((it) => ({ ...quickUpdate, ...it }))] }),
    set(all, { stickiness: [0, 500], priority: [5], restarts: [0, 1], 'failure-window': ['10s'] }),
    set(tops, { patience: ['0s', '3s', '8s'], 'on-lease-lost': ['stop', 'pause'] }),
    set(within('resources'), {
      start: [{ timeout: '4s' }],
      independent: [true],
      critical: [false],
    }),
    setOption({
      'stop-all': [true],
      'shutdown-lock': ['5s'],
      'pause-max': ['3s'],
      'start-failure': ['ban'],
      'operations-at-once': [1],
    }),
  ],
  rules: [addRule, addRule, removeRule],
  updates: Array(8).fill(anyVersion),
  secrets: [
    onOne(ofKind('ocf'), (name, { draft, prng }) =>
      alter(
        name,
        draft.body(name).with ?? {},
        { key: secretNames.map((it) => `secret://${it}`) },
        prng,
      ),
    ),
  ],
  files: [set(ofKind('ocf', 'systemd'), { files: [{ paths: ['/etc/a'] }, { paths: ['/etc/b'] }] })],
  parts: [applyPart],
  rollback: [rollBack],
  maintenance: [
    setOption({ maintenance: [true] }),
    setOption({ maintenance: [true] }),
    setNode({ maintenance: [true] }),
    set(all, { maintenance: [true], managed: [false] }),
  ],
  nodes: [setNode({ standby: [true] }), setNode({ role: ['learner', 'voter', 'witness'] })],
  tickets: [changeTicket, changeTicket, changeTicket, changeTicket, removeTicket],
  tasks: named('tasks', () => ({ run: 'true', schedule: '10s' }), {
    schedule: ['15s'],
    overlap: ['wait', 'replace'],
    instances: [5],
    retries: [1],
    timeout: ['3s'],
    missed: ['all'],
  }),
  health: [set(within('groups'), { health: [quickHealth, { ...quickHealth, fall: 3 }] })],
  services: named(
    'services',
    ({ draft, prng }) => ({ of: prng.shuffle(draft.tops)[0], port: 80 }),
    {
      port: [81],
      'leave-first': ['1s'],
    },
  ),
  alerts: named('alerts', () => ({ syslog: 'daemon' }), { on: [['node']] }),
};

/** Ends all that may keep a resource from running, except `stopped` of a whole one. */
export const endModes = (
  { draft }: Pick<Editing, 'draft'>,
  keepsMaintenance = false,
): string | undefined => {
  const nodes = Object.values<Body>(draft.section('nodes'));
  const things = draft.names().map((name) => draft.body(name));
  const bodies: Body[] = [draft.section('options'), ...nodes, ...things];
  const { rules } = draft;
  const text = (): string => JSON.stringify([bodies, draft.rules]);
  const before = text();
  for (const body of bodies) {
    for (const key of [
      ...(keepsMaintenance ? [] : ['maintenance', 'managed']),
      'standby',
      'soft-standby',
      'stop-all',
    ])
      delete body[key];
    if (flawOf(versionOf(body.with ?? {})) !== undefined) setVersion(body, 'repaired');
  }
  // The fault "voters change" bypasses the reader, which refuses a learner in the two-node mode.
  const roles = draft.section('options')['two-node'] ? ['witness', 'learner'] : ['witness'];
  for (const node of nodes) if (roles.includes(String(node.role))) delete node.role;
  for (const name of draft.names()) if (draft.parentOf(name)) delete draft.body(name).stopped;
  draft.file.rules = rules.filter((it) => it.prefer ?? it.ticket?.name === TICKET);
  return text() === before ? undefined : 'end all modes and broken versions';
};

/** Removes all tasks, and about half of the other things. */
export const removeMany: Edit = ({ draft, prng }) => {
  const some = [...draft.tops, ...draft.names(['services', 'alerts'])].filter(() =>
    prng.chance(0.5),
  );
  const gone = [...some, ...draft.names(['tasks'])];
  for (const name of gone) draft.remove(name);
  const keys = prng.pick([[], ['tickets'], ['tickets', 'sites']]).filter((it) => draft.file[it]);
  for (const key of keys) delete draft.file[key];
  return `remove ${[...gone, ...keys].join(', ')}`;
};
