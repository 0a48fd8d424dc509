import { ArgumentFault } from '../../model/arguments/argument.ts';
import { isMap, readText } from '../../model/arguments/readers.ts';
import { instanceId, isName, type NodeId, type ResourceId } from '../../model/ids.ts';
import { POSITIONS_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { resourceById } from '../../model/resources/resources.ts';
import { isOutside } from '../../model/runs/run-record.ts';
import type { Section, SectionEntry } from '../../sections/section.ts';
import { readRequest, writeRequest } from '../../sections/section-request.ts';
import { tasksById } from '../tasks/model.ts';
import { tasks } from '../tasks/state.ts';
import { POSITIONS_MAX, type Position, valueFault } from './model.ts';

type Positions = Map<ResourceId, Position>;

interface Save {
  readonly kind: 'save';
  readonly name: ResourceId;
  readonly value: string;
  /** The number of the task's run, or of the order that started the resource. */
  readonly run: number;
  /** The version that it replaces; 0: none. */
  readonly version: number;
}

type Command =
  | Save
  | { readonly kind: 'reset'; readonly name: ResourceId; readonly value: string | undefined };

const name = { type: 'resource' } as const;

function readValue(given: unknown, key: string): string {
  const text = readText(given, key);
  const fault = valueFault(text);
  if (fault !== undefined) throw new ArgumentFault(fault);
  return text;
}

/** The positions of tasks and resources. Only the present run of each may save its position. */
export const positions: Section<Positions, Command, Position> = {
  name: 'positions',
  level: POSITIONS_LEVEL,
  backup: {
    isItem: (item) =>
      isMap(item) &&
      isName(String(item.name)) &&
      typeof item.value === 'string' &&
      valueFault(item.value) === undefined &&
      [item.version, item.atMs].every(Number.isSafeInteger),
  },
  requests: {
    list: readRequest({
      role: 'register',
      args: { name: { ...name, optional: true } },
      means: 'each position, or that of `name`, with `value`, `version`, `atMs` and `node`',
      read: listed,
    }),
    known: readRequest({
      role: 'register',
      args: { name: { ...name, optional: true } },
      means: 'the same as the asked node last knew it. It needs no quorum',
      isLocal: true,
      read: listed,
    }),
    save: writeRequest({
      role: 'register',
      args: {
        name,
        value: { read: readValue },
        run: { type: 'number' },
        version: { type: 'number' },
      },
      means:
        '`done`. `run`: the number of the run of a task, or the `assignment` of a resource; `unsafe` if that is over. `version`: the one to replace, or 0; `conflict` if it is another one',
      text: () => undefined,
      write: (_state, args) => ({ kind: 'append', command: { kind: 'save', ...args } }),
    }),
    reset: writeRequest({
      role: 'operate',
      args: { name, value: { read: readValue, optional: true } },
      means:
        '`done`. Without `value` the position is removed. `unsafe` while its task or resource runs',
      text: (args) => `reset the position of ${args.name}`,
      write: (_state, args) => ({ kind: 'append', command: { kind: 'reset', ...args } }),
    }),
  },

  empty: () => new Map(),
  apply: (state, command, entry) =>
    command.kind === 'save' ? save(state, command, entry) : reset(state, command, entry),
  save: (state) => [...state.values()],
  load(state, items): void {
    for (const item of items) state.set(item.name, item);
  },
};

function listed(state: Positions, args: { readonly name: ResourceId | undefined }): unknown {
  return [...state.values()].filter((item) => (args.name ?? item.name) === item.name);
}

interface Owner {
  readonly node: NodeId;
  readonly run: number;
}

/** The run that may save the position; undefined: there is none. */
function ownerOf(id: ResourceId, entry: SectionEntry): Owner | undefined {
  const joined = entry.members().filter(({ presence }) => presence === 'joined');
  if (tasksById(entry.config).has(id)) {
    const { run } = entry.stateOf(tasks).get(id) ?? {};
    // A run that began without a quorum may have begun at an old position.
    if (run === undefined || run.spread !== undefined || run.isLocal) return undefined;
    const isAlive = joined.some((it) => it.node === run.node && it.incarnation === run.incarnation);
    return isAlive ? { node: run.node, run: run.number } : undefined;
  }
  const [newest] = entry.ownersOf(instanceId(id)).toSorted((a, b) => b.order - a.order);
  if (newest === undefined || !joined.some(({ node }) => node === newest.node)) return undefined;
  return { node: newest.node, run: newest.order };
}

function save(state: Positions, command: Save, entry: SectionEntry): Outcome {
  const { name: id, value, run, version } = command;
  const owner = ownerOf(id, entry);
  if (owner?.run !== run) {
    const now = owner === undefined ? '' : `; ${id} has a later run on ${owner.node}`;
    return refused('unsafe', `this run of ${id} is over, so its position is not saved${now}`);
  }
  const before = state.get(id);
  // A save that its client has given up may arrive after the next one of the same run.
  if ((before?.version ?? 0) !== version) {
    return refused('conflict', `the position of ${id} was saved in the meantime`);
  }
  return put(state, { name: id, value, node: owner.node }, entry);
}

function reset(
  state: Positions,
  { name: id, value }: Extract<Command, { readonly kind: 'reset' }>,
  entry: SectionEntry,
): Outcome {
  // Outside the lease, it also runs while its node is away.
  const outside = entry.runs?.().find((it) => it.instance === String(id) && isOutside(it));
  const owner = ownerOf(id, entry) ?? outside;
  const isTask = tasksById(entry.config).has(id);
  if (owner !== undefined) {
    const stop = `holdfast ${isTask ? 'task' : 'resource'} stop ${id}`;
    const text = `${id} runs on ${owner.node}, and would save its own position again; first: ${stop}`;
    return refused('unsafe', text);
  }
  const isKnown =
    isTask || (entry.config !== undefined && resourceById(entry.config, id) !== undefined);
  if (!isKnown && !state.has(id)) return refused('not-found', `there is no task or resource ${id}`);
  if (value !== undefined) return put(state, { name: id, value }, entry);
  return state.delete(id) ? applied : unchanged;
}

function put(
  state: Positions,
  given: Omit<Position, 'version' | 'atMs'>,
  { index: version, atMs }: SectionEntry,
): Outcome {
  if (!state.has(given.name) && state.size >= POSITIONS_MAX) {
    return refused('unsafe', `a cluster has at most ${POSITIONS_MAX} positions: reset unused ones`);
  }
  state.set(given.name, { ...given, version, atMs });
  return applied;
}
