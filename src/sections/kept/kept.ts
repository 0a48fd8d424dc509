import { sortedEntries } from '../../base/order.ts';
import type { NodeId } from '../../model/ids.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import type { Section, SectionEntry } from '../section.ts';

type Values = Readonly<Record<string, string>>;

/** Attributes by node; those of the whole cluster have the empty name. */
type Kept = Map<string, Values>;

/** The log entry that sets an attribute, or takes it away (no value). */
interface KeepAttribute {
  readonly kind: 'keep-attribute';
  readonly node: NodeId | undefined;
  readonly name: string;
  readonly value: string | undefined;
}

/** Attributes that outlive the incarnation of a node; core/node/work/attributes.ts brings them into the log. */
export const kept: Section<Kept, KeepAttribute, readonly [string, Values]> = {
  name: 'kept',
  level: 1,
  requests: {},
  released: { kinds: ['keep-attribute'], key: 'kept', isForScheduler: true },

  empty: () => new Map(),
  apply,
  save: (state) => sortedEntries(state),
  load(state, items): void {
    for (const [node, values] of items) state.set(node, values);
  },
  removed(state, node): void {
    state.delete(node);
  },
};

function apply(
  state: Kept,
  { node, name, value }: KeepAttribute,
  { isMember }: SectionEntry,
): Outcome {
  if (node !== undefined && !isMember(node)) {
    return refused('not-found', `there is no node ${node}`);
  }
  const key = node ?? '';
  const before = state.get(key) ?? {};
  if (before[name] === value) return unchanged;
  const { [name]: _, ...others } = before;
  const after = value === undefined ? others : { ...others, [name]: value };
  if (Object.keys(after).length === 0) state.delete(key);
  else state.set(key, after);
  return applied;
}
