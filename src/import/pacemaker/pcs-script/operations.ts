import { childNamed, childrenNamed } from '../element.ts';
import { parseXml, XmlError } from '../parse-xml.ts';
import { readDuration } from '../times.ts';
import type { Around, CibDraft, Draft } from './cib-draft.ts';
import { type Clause, isPair, type Pairs, pairsOf, Refused } from './pcs-words.ts';

const CHECK_LEVEL = 'OCF_CHECK_LEVEL';

/** The operations after `op`: each word that is no pair begins another one. */
export function operationsIn(clauses: readonly Clause[]): readonly Pairs[] {
  const operations: string[][] = [];
  for (const { keyword, words } of clauses) {
    if (keyword !== 'op') continue;
    if (isPair(words[0])) throw new Refused('the name of an operation is missing after op');
    for (const word of words) {
      if (isPair(word)) operations.at(-1)?.push(word);
      else operations.push([`name=${word}`]);
    }
  }
  return operations.map(pairsOf);
}

export function addOperation(draft: CibDraft, resource: Draft, given: Pairs, before?: Draft): void {
  const { [CHECK_LEVEL]: level, ...own } = given;
  const interval = intervalOf(given);
  const id = own.id ?? draft.freeId(`${resource.attributes.id}-${own.name}-interval-${interval}`);
  const operation = draft.make('op', { ...own, id, interval });
  draft.put(draft.part(resource, 'operations'), operation, before);
  if (level !== undefined)
    draft.setPairs(operation, 'instance_attributes', { [CHECK_LEVEL]: level });
}

function intervalOf({ name, interval }: Pairs): string {
  return interval ?? (name === 'monitor' ? '60s' : '0s');
}

/** Replaces the first operation with the same name and role. */
export function updateOperation(draft: CibDraft, resource: Draft, given: Pairs): void {
  const { children } = draft.part(resource, 'operations');
  const at = children.findIndex(
    ({ attributes }) => attributes.name === given.name && roleOf(attributes) === roleOf(given),
  );
  const [old, next] = at < 0 ? [] : children.slice(at);
  if (old !== undefined) draft.remove(old);
  addOperation(draft, resource, given, next);
}

function roleOf({ role = '' }: Pairs): string {
  return role.toLowerCase().replace('master', 'promoted').replace('slave', 'unpromoted');
}

/** pcs adds the operations that the agent advises, unless the command has some of that name. */
export function addAdvised(draft: CibDraft, resource: Draft, around: Around): void {
  const given = draft
    .part(resource, 'operations')
    .children.map(({ attributes }) => attributes.name);
  const advised = adviceFor(draft, resource.attributes, around);
  const all = advised.some(({ name }) => name === 'monitor')
    ? advised
    : [...advised, { name: 'monitor' }];
  const isBare = around.options.has('--no-default-ops');
  const taken = new Set<string>();
  for (const operation of all) {
    const { name = '' } = operation;
    if (given.includes(name) || (isBare && name !== 'monitor')) continue;
    // Two monitors cannot have the same interval.
    const wanted = Math.round((readDuration(intervalOf(operation)) ?? 0) / 1000);
    let seconds = wanted;
    while (seconds > 0 && taken.has(`${name} ${seconds}`)) seconds += 1;
    taken.add(`${name} ${seconds}`);
    const other = seconds === wanted ? {} : { interval: String(seconds) };
    addOperation(draft, resource, { ...operation, ...other });
  }
}

/** What Pacemaker advises for units and init scripts: the timeout, and the interval of the monitor. */
const serviceTimes: ReadonlyMap<string, readonly [string, string]> = new Map([
  ['systemd', ['100s', '60s']],
  ['service', ['100s', '60s']],
  ['lsb', ['15s', '15s']],
]);

function adviceFor(draft: CibDraft, agent: Pairs, { metadataOf }: Around): readonly Pairs[] {
  const { class: standard = '', provider, type = '' } = agent;
  const [timeout, interval] = serviceTimes.get(standard) ?? [];
  if (timeout !== undefined && interval !== undefined) {
    return [
      { name: 'start', timeout },
      { name: 'stop', timeout },
      { name: 'monitor', timeout, interval },
    ];
  }
  if (provider === undefined) return [];
  const actions = actionsIn(metadataOf(provider, type));
  if (actions !== undefined) return actions;
  draft.remark(
    'adapted',
    `ocf:${provider}:${type} is not installed here, so the timeouts and monitors that pcs takes from it are missing: import on a node that has it`,
  );
  return [];
}

function actionsIn(metadata: string | undefined): readonly Pairs[] | undefined {
  if (metadata === undefined) return undefined;
  try {
    return childrenNamed(childNamed(parseXml(metadata), 'actions'), 'action')
      .map(({ attributes }) => attributes)
      .filter(({ name = '' }) =>
        /^(?:start|stop|monitor|promote|demote|notify|migrate_\w+)$/.test(name),
      )
      .map(({ depth = '0', ...rest }) =>
        depth === '0' ? rest : { ...rest, [CHECK_LEVEL]: depth },
      );
  } catch (error) {
    if (error instanceof XmlError) return undefined;
    throw error;
  }
}

/** `ID NAME [settings]`, or the id of the operation alone. */
export function removeOperation(draft: CibDraft, [id, name, ...words]: readonly string[]): void {
  if (name === undefined) return draft.remove(draft.get(id, ['op']));
  const wanted = Object.entries({ name, ...pairsOf(words) });
  for (const operation of draft.part(draft.get(id), 'operations').children) {
    const isMeant = wanted.every(([key, value]) => operation.attributes[key] === value);
    if (isMeant) draft.remove(operation);
  }
}
