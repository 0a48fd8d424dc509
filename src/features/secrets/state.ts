import type { NodeId } from '../../model/ids.ts';
import { SECRETS_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { listText } from '../../model/reason-text.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import type { Section, SectionEntry } from '../../sections/section.ts';
import { readRequest, writeRequest } from '../../sections/section-request.ts';
import { primitivesUsing, SECRETS_MAX, type Secret, secretUses, usersOf } from './model.ts';

type Secrets = Map<string, Secret>;
type Command =
  | { readonly kind: 'set'; readonly name: string; readonly id: string }
  | { readonly kind: 'held'; readonly node: NodeId; readonly ids: readonly string[] }
  | { readonly kind: 'remove'; readonly name: string };

/** Which secrets there are, and which nodes have them. The values are never here. */
export const secrets: Section<Secrets, Command, Secret> = {
  name: 'secrets',
  level: SECRETS_LEVEL,
  timeKeys: ['setAtMs'],
  requests: {
    list: readRequest({
      role: 'view',
      args: {},
      means: 'each secret with `name`, `setAtMs` and the `nodes` that have it, without its value',
      read: (state) => [...state.values()],
    }),
    set: writeRequest({
      role: 'admin',
      args: { name: { nameOf: 'secret' }, id: { nameOf: 'value' } },
      means: '`done`. The nodes fetch the value that was offered with this `id`',
      text: ({ name }) => `set the secret ${name}`,
      write: (_state, { name, id }) => ({ kind: 'append', command: { kind: 'set', name, id } }),
    }),
    held: writeRequest({
      role: 'admin',
      args: { node: { type: 'node' }, ids: { listOf: (id) => String(id), max: SECRETS_MAX } },
      means: '`done`. Agents report all values that they have',
      text: () => undefined,
      write: (_state, { node, ids }) => ({ kind: 'append', command: { kind: 'held', node, ids } }),
    }),
    remove: writeRequest({
      role: 'admin',
      args: { name: { nameOf: 'secret' } },
      text: ({ name }) => `remove the secret ${name}`,
      write: (_state, { name }) => ({ kind: 'append', command: { kind: 'remove', name } }),
    }),
  },

  empty: () => new Map(),
  apply(state, command, entry) {
    if (command.kind === 'set') return set(state, command, entry);
    if (command.kind === 'remove') return remove(state, command.name, entry);
    if (!entry.isMember(command.node)) return unchanged;
    const arrived = [...state.values()].filter(({ id }) => command.ids.includes(id));
    for (const { name } of arrived) entry.secretHeld?.(name, command.node);
    return held(state, command.node, command.ids);
  },
  save: (state) => [...state.values()],
  load(state, items): void {
    for (const item of items) state.set(item.name, item);
  },
  removed(state, node): void {
    held(state, node, []);
  },
};

function set(
  state: Secrets,
  { name, id }: Pick<Secret, 'name' | 'id'>,
  { atMs, config, keptDefinitions, secretChanged }: SectionEntry,
): Outcome {
  if (state.get(name)?.id === id) return unchanged;
  if (!state.has(name) && state.size >= SECRETS_MAX) {
    return refused('conflict', `a cluster has at most ${SECRETS_MAX} secrets`);
  }
  if (state.has(name) && config !== undefined) {
    const definitions = [...allPrimitives(config), ...(keptDefinitions?.() ?? [])];
    secretChanged?.(name, primitivesUsing(definitions, name));
  }
  state.set(name, { name, id, setAtMs: atMs, nodes: [] });
  return applied;
}

function remove(state: Secrets, name: string, { config, keptDefinitions }: SectionEntry): Outcome {
  if (!state.has(name)) return unchanged;
  const users = usersOf(secretUses(config), name);
  if (users.length > 0)
    return refused('unsafe', `the secret ${name} is used by ${listText(users)}`);
  const [former] = primitivesUsing(keptDefinitions?.() ?? [], name);
  if (former !== undefined) {
    const text = `the secret ${name} is used by the former definition of ${former} until its update has ended; see "holdfast status"`;
    return refused('unsafe', text);
  }
  state.delete(name);
  return applied;
}

function held(state: Secrets, node: NodeId, ids: readonly string[]): Outcome {
  const present = new Set(ids);
  const changed = [...state.values()].filter(
    ({ id, nodes }) => nodes.includes(node) !== present.has(id),
  );
  for (const secret of changed) {
    const others = secret.nodes.filter((other) => other !== node);
    const nodes = present.has(secret.id) ? [...others, node] : others;
    state.set(secret.name, { ...secret, nodes });
  }
  return changed.length === 0 ? unchanged : applied;
}
