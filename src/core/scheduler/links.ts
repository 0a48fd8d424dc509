import type { OrderRule, ResourceSetConfig, Rule } from '../../model/config.ts';
import type { ResourceId } from '../../model/ids.ts';
import type { Reason } from '../../model/reason.ts';
import { neededMembers } from '../../model/resources/independent-members.ts';
import type { Situation } from './situation.ts';
import type { Instance, Part, Span, Unit } from './units.ts';

/** A dependency: `then` needs `first`. Rules that only order actions if both exist are left to the policy. */
export interface Link {
  readonly first: Part;
  readonly then: Part;
  /** Whether `then` also stops before `first`. */
  readonly symmetrical: boolean;
  /** Which instances of `first` count: those of the same copy, those on the same node, or all. */
  readonly scope: 'copy' | 'node' | 'all';
  readonly reason: Reason;
}

/** All links, and those of each part that needs another one. */
export interface Links {
  readonly all: readonly Link[];
  readonly ofThen: ReadonlyMap<number, readonly Link[]>;
}

export function readLinks(situation: Situation): Links {
  const rules = situation.rules
    .flatMap(ordersOf)
    .filter(({ strength }) => strength === 'mandatory');
  const all = [
    ...situation.units.flatMap(groupLinks),
    ...rules.flatMap((rule) => ruleLink(situation, rule)),
  ];
  const ofThen = new Map<number, Link[]>();
  for (const link of all) {
    const list = ofThen.get(link.then.index);
    if (list === undefined) ofThen.set(link.then.index, [link]);
    else list.push(link);
  }
  return { all, ofThen };
}

type Order = Pick<OrderRule, 'id' | 'first' | 'then' | 'strength' | 'symmetrical'>;

/** The pairs of resources that a rule orders. */
export function ordersOf(rule: Rule): readonly Order[] {
  if (rule.kind === 'order') return [rule];
  if (rule.kind !== 'order-sets') return [];
  const { id, strength, symmetrical } = rule;
  return rule.sets.flatMap((set, at) => {
    const before = rule.sets[at - 1];
    const pairs = [...withinSet(set), ...(before === undefined ? [] : betweenSets(before, set))];
    return pairs.map(([first, then]): Order => ({ id, first, then, strength, symmetrical }));
  });
}

type Pair = readonly [first: ResourceId, then: ResourceId];

function withinSet(set: ResourceSetConfig): readonly Pair[] {
  if (set.sequential === false || !isStart(set)) return [];
  return set.resources.slice(1).map((then, at): Pair => [set.resources[at] ?? then, then]);
}

/** If some of the first resources are enough, the policy decides which. */
function betweenSets(first: ResourceSetConfig, then: ResourceSetConfig): readonly Pair[] {
  if (first.require === 'any' || !isStart(first) || !isStart(then)) return [];
  const firsts = first.sequential === true ? first.resources.slice(-1) : first.resources;
  const thens = then.sequential === true ? then.resources.slice(0, 1) : then.resources;
  return firsts.flatMap((one) => thens.map((other): Pair => [one, other]));
}

function isStart({ action }: ResourceSetConfig): boolean {
  return action === undefined || action === 'start';
}

/** The instances of `first` that `then` needs on that node. */
export function firstsOf(link: Link, then: Instance, node: number): readonly Instance[] {
  switch (link.scope) {
    case 'all':
      return link.first.instances;
    case 'copy':
      return link.first.instances.filter((first) => first.copy === then.copy);
    case 'node':
      return link.first.instances.filter((first) => first.home === node);
  }
}

/** For each part of a unit the one that it needs, if any. */
export function neededParts({ parts }: Unit): readonly (Part | undefined)[] {
  return neededMembers(parts, ({ settings }) => settings.independent === true);
}

/** Whether an order between these counts. Within a unit the order of its parts is sufficient, unless some are independent. */
export function canBeOrdered(first: Span, then: Span): boolean {
  if (first.unit !== then.unit) return true;
  const areMembers = first.from === first.to && then.from === then.to;
  return areMembers && first.unit.parts.some(({ settings }) => settings.independent === true);
}

function groupLinks(unit: Unit): readonly Link[] {
  const group = unit.group;
  if (group === undefined) return [];
  const needed = neededParts(unit);
  return unit.parts.flatMap((then): readonly Link[] => {
    const first = needed[then.position];
    if (first === undefined) return [];
    const reason: Reason = {
      rule: 'group',
      group,
      member: then.primitive.id,
      waitsFor: first.primitive.id,
    };
    return [{ first, then, symmetrical: true, scope: 'copy', reason }];
  });
}

/** A group has started with the members that no other needs, and starts with those that need no other. */
function ruleLink(situation: Situation, rule: Order): readonly Link[] {
  const before = situation.spans.get(rule.first);
  const after = situation.spans.get(rule.then);
  if (before === undefined || after === undefined || !canBeOrdered(before, after)) return [];
  const firsts = partsIn(before).filter(
    (it) => it.position === before.to || it.settings.independent,
  );
  const needed = neededParts(after.unit);
  const thens = partsIn(after).filter((it) => it.position === after.from || !needed[it.position]);
  const { symmetrical } = rule;
  const reason = orderReason(rule);
  const scope = scopeOf(before.unit, after.unit);
  return firsts.flatMap((first) =>
    thens.map((then) => ({ first, then, symmetrical, scope, reason })),
  );
}

function partsIn({ unit, from, to }: Span): readonly Part[] {
  return unit.parts.slice(from, to + 1);
}

function orderReason(rule: Order): Reason {
  const { id, first, then } = rule;
  return { rule: 'order', id, first, then };
}

function scopeOf(first: Unit, then: Unit): Link['scope'] {
  if (first.clone === undefined || first.clone.unique === true) return 'all';
  return (then.clone ?? first.clone).interleave ? 'node' : 'all';
}
