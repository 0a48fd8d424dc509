import type { CibDraft, Draft, PcsCommand } from './cib-draft.ts';
import { corosyncOptions } from './pcs-options.ts';
import {
  clausesOf,
  isPair,
  type Pairs,
  pairOf,
  pairsOf,
  Refused,
  refuseSurplus,
  required,
  wordsAfter,
} from './pcs-words.ts';
import { ruleOf } from './rule-words.ts';

function nodeNamed(draft: CibDraft, uname: string): Draft {
  const nodes = draft.section('nodes');
  const found = nodes.children.find(({ attributes }) => attributes.uname === uname);
  return found ?? draft.put(nodes, draft.make('node', { id: uname, uname }));
}

function setProperties(draft: CibDraft, pairs: Pairs): void {
  draft.setPairs(draft.section('crm_config'), 'cluster_property_set', pairs);
}

/** `NAME NODE [addr=…] … [transport …]`; before version 0.10: `--name NAME NODE[,ADDRESS] …`. */
const setup: PcsCommand = (draft, words, { options }) => {
  const [first, ...settings] = clausesOf(words, ['transport', 'totem', 'quorum']);
  const names = (first?.words ?? []).filter((word) => !isPair(word));
  const name = options.get('--name') ?? required(names.shift(), 'the name of the cluster');
  setProperties(draft, { 'cluster-name': name });
  addNodes(draft, names, first?.words ?? []);
  const unread = [
    ...settings.map(({ keyword }) => keyword),
    ...[...options.keys()].filter((it) => corosyncOptions.has(it)),
  ];
  if (unread.length > 0) draft.remark('left-out', `settings of corosync: ${unread.join(', ')}`);
};

/** `words` also has their settings, such as `addr=…`. */
function addNodes(draft: CibDraft, names: readonly string[], words: readonly string[]): void {
  for (const node of names) nodeNamed(draft, node.replace(/,.*/, ''));
  const keys = words.flatMap((it) => (isPair(it) ? pairOf(it)[0] : it.includes(',') ? 'addr' : []));
  if (keys.length === 0) return;
  const text = `${[...new Set(keys)].join(', ')} of nodes: a node gets its addresses when it joins`;
  draft.remark('left-out', text);
}

function switchNodes(pairs: Pairs): PcsCommand {
  return (draft, names, { options }) => {
    const all = options.has('--all') ? draft.section('nodes').children : [];
    if (names.length === 0 && !options.has('--all')) {
      draft.remark('left-out', 'a command for the node on which the script runs: name that node');
    }
    for (const node of [...all, ...names.map((name) => nodeNamed(draft, name))]) {
      draft.setPairs(node, 'instance_attributes', pairs);
    }
  };
}

function setOfNode(setName: string): PcsCommand {
  return (draft, [name = '', ...words]) => {
    if (words.length > 0) draft.setPairs(nodeNamed(draft, name), setName, pairsOf(words));
  };
}

function defaultsCommands(command: string, section: string): Readonly<Record<string, PcsCommand>> {
  const update: PcsCommand = (draft, words) =>
    draft.setPairs(draft.section(section), 'meta_attributes', pairsOf(words));
  return {
    [command]: update,
    [`${command} update`]: update,
    [`${command} set create`](draft, words): void {
      const at = words.includes('rule') ? words.indexOf('rule') : words.length;
      const clauses = clausesOf(words.slice(0, at), ['meta']);
      const rules = at === words.length ? [] : [ruleOf(draft, words.slice(at + 1), {})];
      const set = draft.make('meta_attributes', pairsOf(wordsAfter(clauses, '')), rules);
      draft.setIn(set, pairsOf(wordsAfter(clauses, 'meta')));
      draft.put(draft.section(section), set);
    },
    [`${command} set update`]: (draft, [id, ...words]) =>
      draft.setIn(draft.get(id, ['meta_attributes']), pairsOf(words.filter((it) => it !== 'meta'))),
    [`${command} set delete`]: removing('meta_attributes'),
  };
}

function removing(kind: string): PcsCommand {
  return (draft, ids) => {
    for (const id of ids) draft.remove(draft.get(id, [kind]));
  };
}

/** `alpha`, `node%alpha`, `regexp%^a` or `attrib%rack=1`. */
function targetOf(word: string): Pairs {
  const [, kind, text = ''] = /^(?:(node|regexp|attrib|)%)?(.*)$/.exec(word) ?? [];
  if (kind === 'regexp') return { 'target-pattern': text };
  if (kind !== 'attrib') return { target: text };
  const [name = '', value = ''] = Object.entries(pairsOf([text]))[0] ?? [];
  return { 'target-attribute': name, 'target-value': value };
}

/** `words`: `[target TARGET] [stonith DEVICE …]`, or the same without these keywords. */
function removeLevels(draft: CibDraft, index: Pairs, words: readonly string[]): void {
  const clauses = clausesOf(words, ['target', 'stonith']);
  const [target, ...rest] = [...wordsAfter(clauses, ''), ...wordsAfter(clauses, 'target')];
  const devices = [...rest, ...wordsAfter(clauses, 'stonith')].join(',');
  const wanted = Object.entries({
    ...index,
    ...(target === undefined ? {} : targetOf(target)),
    ...(devices === '' ? {} : { devices }),
  });
  const levels = draft
    .section('fencing-topology')
    .children.filter(({ attributes }) => wanted.every(([key, value]) => attributes[key] === value));
  if (levels.length === 0 && words.length > 0)
    throw new Refused('the script has made no such level');
  for (const level of levels) draft.remove(level);
}

/** An alert or a recipient: its settings, then `options` and `meta`. */
function addWithOptions(
  draft: CibDraft,
  parent: Draft,
  name: string,
  id: string,
  words: readonly string[],
): void {
  const clauses = clausesOf(words, ['options', 'meta']);
  const made = draft.make(name, { id: draft.freeId(id), ...pairsOf(wordsAfter(clauses, '')) });
  draft.setPairs(made, 'instance_attributes', pairsOf(wordsAfter(clauses, 'options')));
  draft.setPairs(made, 'meta_attributes', pairsOf(wordsAfter(clauses, 'meta')));
  draft.put(parent, made);
}

export const clusterCommands: Readonly<Record<string, PcsCommand>> = {
  'cluster setup': setup,
  'cluster node add'(draft, words): void {
    refuseSurplus(words.slice(1).filter((word) => !isPair(word)));
    addNodes(draft, [required(words[0], 'the node')], words);
  },
  'cluster node delete'(draft, names): void {
    for (const name of names) draft.remove(nodeNamed(draft, required(name, 'the node')));
  },
  'cluster standby': switchNodes({ standby: 'on' }),
  'cluster unstandby': switchNodes({ standby: '' }),
  'node standby': switchNodes({ standby: 'on' }),
  'node unstandby': switchNodes({ standby: '' }),
  'node maintenance': switchNodes({ maintenance: 'on' }),
  'node unmaintenance': switchNodes({ maintenance: '' }),
  'node attribute': setOfNode('instance_attributes'),
  'node utilization': setOfNode('utilization'),
  'property set'(draft, words, around): void {
    const node = around.options.get('--node');
    if (node === undefined) setProperties(draft, pairsOf(words));
    else setOfNode('instance_attributes')(draft, [node, ...words], around);
  },
  'property unset': (draft, names) => setProperties(draft, pairsOf(names.map((it) => `${it}=`))),
  ...defaultsCommands('resource defaults', 'rsc_defaults'),
  ...defaultsCommands('resource op defaults', 'op_defaults'),
  'stonith level add'(draft, [index, target = '', ...words]): void {
    const devices = words.filter((word) => !isPair(word)).join(',');
    const level = draft.make('fencing-level', {
      ...pairsOf(words.filter(isPair)),
      index,
      ...targetOf(target),
      devices,
    });
    draft.put(draft.section('fencing-topology'), level);
  },
  'stonith level delete': (draft, [index = '', ...words]) => removeLevels(draft, { index }, words),
  'stonith level clear': (draft, words) => removeLevels(draft, {}, words),
  'tag create'(draft, [id, ...names]): void {
    const members = names.map((name) => draft.make('obj_ref', { id: name }));
    draft.put(draft.section('tags'), draft.make('tag', { id }, members));
  },
  'tag delete': removing('tag'),
  'alert create': (draft, words) =>
    addWithOptions(draft, draft.section('alerts'), 'alert', 'alert', words),
  'alert delete': removing('alert'),
  'alert recipient add': (draft, [id, ...words]) =>
    addWithOptions(draft, draft.get(id, ['alert']), 'recipient', `${id}-recipient`, words),
  'alert recipient delete': removing('recipient'),
};
