import type { OrderInput, OrderKind, ResourceSet } from '../input.ts';
import type { Resource } from '../read/cluster.ts';
import { effects, type Point } from './constraints.ts';
import {
  type DraftConstraints,
  findConstrained,
  order,
  orderTasks,
  taskOf,
} from './draft-constraints.ts';

type Symmetry = 'only' | 'normal' | 'inverse';

const inverses: Readonly<Record<string, string>> = {
  start: 'stop',
  stop: 'start',
  promote: 'demote',
  demote: 'promote',
};

export function readOrder(draft: DraftConstraints, input: OrderInput): void {
  if (input.sets.length > 0) {
    readSets(draft, input);
    return;
  }
  const first = findConstrained(draft.cluster, input.first?.resource ?? '');
  const then = findConstrained(draft.cluster, input.then?.resource ?? '');
  if (first === undefined || then === undefined) return;
  const firstTask = input.first?.action ?? 'start';
  const thenTask = input.then?.action ?? firstTask;
  const symmetry = symmetryOf(input.strength, input.symmetrical);
  const what = effectsOf(input.strength, firstTask, symmetry);
  const least = leastInstances(first, input);
  if (least > 0) orderAfterSome(draft, input.id, first, firstTask, then, thenTask, what, least);
  else orderTasks(draft, first, firstTask, then, thenTask, what, input.id);
  const back = inverses[firstTask];
  const thenBack = inverses[thenTask];
  if (symmetry !== 'normal' || back === undefined || thenBack === undefined) return;
  const whatBack = effectsOf(input.strength, back, 'inverse');
  orderTasks(draft, then, thenBack, first, back, whatBack, input.id);
}

function symmetryOf(kind: OrderKind, symmetrical: boolean | undefined): Symmetry {
  if (kind === 'serialize') return 'only';
  return symmetrical === false ? 'only' : 'normal';
}

function effectsOf(kind: OrderKind, firstTask: string, symmetry: Symmetry): number {
  const { ordered } = effects;
  if (kind === 'optional') return ordered;
  if (kind === 'serialize') return ordered | effects.serialize;
  switch (symmetry) {
    case 'only':
      return ordered | effects.asymmetric;
    case 'normal':
      if (firstTask === 'start' || firstTask === 'promote') {
        return ordered | effects.impliesThen | effects.blocksThen;
      }
      return ordered | effects.impliesThen;
    case 'inverse':
      return ordered | effects.impliesFirst;
  }
}

function leastInstances(first: Resource, input: OrderInput): number {
  if (first.kind !== 'clone') return 0;
  return first.meta.min ?? (input.requiresAll === false ? 1 : 0);
}

/** The other waits for some instances only: for a point that is runnable as soon as these are. */
function orderAfterSome(
  draft: DraftConstraints,
  id: string,
  first: Resource,
  firstTask: string,
  then: Resource,
  thenTask: string,
  what: number,
  least: number,
): void {
  const point: Point = { kind: 'enough', name: `enough-of:${id}`, least };
  for (const instance of first.children) {
    order(draft, taskOf(instance, firstTask), point, effects.requiresAny, id);
  }
  order(draft, point, taskOf(then, thenTask), what | effects.blocksThen, id);
}

function readSets(draft: DraftConstraints, input: OrderInput): void {
  const symmetry = symmetryOf(input.strength, input.symmetrical);
  let last: ResourceSet | undefined;
  for (const set of input.sets) {
    if (membersOf(draft, set) === undefined) return;
    orderWithin(draft, input, set);
    if (last !== undefined) {
      orderBetween(draft, input, last, set, symmetry);
      if (symmetry === 'normal') orderBetween(draft, input, set, last, 'inverse');
    }
    last = set;
  }
}

function membersOf(draft: DraftConstraints, set: ResourceSet): readonly Resource[] | undefined {
  const found = set.resources.map((id) => findConstrained(draft.cluster, id));
  return found.includes(undefined) ? undefined : found.flatMap((item) => item ?? []);
}

function orderWithin(draft: DraftConstraints, input: OrderInput, set: ResourceSet): void {
  const members = membersOf(draft, set) ?? [];
  const task = set.action ?? 'start';
  const kind = set.kind ?? input.strength;
  const symmetry = symmetryOf(kind, set.symmetrical ?? input.symmetrical);
  const what = effectsOf(kind, task, symmetry);
  for (const [index, then] of members.entries()) {
    if (kind === 'serialize') {
      for (const first of members.slice(0, index))
        orderTasks(draft, first, task, then, task, what, input.id);
      continue;
    }
    const first = members[index - 1];
    if (set.isSequential && first !== undefined)
      orderTasks(draft, first, task, then, task, what, input.id);
  }
  const back = inverses[task];
  if (symmetry === 'only' || !set.isSequential || back === undefined) return;
  const whatBack = effectsOf(kind, back, 'inverse');
  for (const [index, then] of members.entries()) {
    const first = members[index - 1];
    if (first !== undefined) orderTasks(draft, then, back, first, back, whatBack, input.id);
  }
}

function orderBetween(
  draft: DraftConstraints,
  input: OrderInput,
  firsts: ResourceSet,
  thens: ResourceSet,
  symmetry: Symmetry,
): void {
  const all = membersOf(draft, firsts) ?? [];
  const others = membersOf(draft, thens) ?? [];
  let firstTask = firsts.action ?? 'start';
  let thenTask = thens.action ?? 'start';
  if (symmetry === 'inverse') {
    firstTask = inverses[firstTask] ?? firstTask;
    thenTask = inverses[thenTask] ?? thenTask;
  }
  const what = effectsOf(input.strength, firstTask, symmetry);
  const isDown = firstTask === 'stop' || firstTask === 'demote';
  if (!firsts.requiresAll && !isDown) {
    const point: Point = { kind: 'enough', name: `any-of:${input.id}:${firsts.id}`, least: 1 };
    for (const first of all) {
      order(draft, taskOf(first, firstTask), point, effects.requiresAny, input.id);
    }
    for (const then of others) {
      order(draft, point, taskOf(then, thenTask), what | effects.blocksThen, input.id);
    }
    return;
  }
  const isInverse = symmetry === 'inverse';
  const edge = (list: readonly Resource[], last: boolean): readonly Resource[] =>
    last ? list.slice(-1) : list.slice(0, 1);
  const from = firsts.saysSequential ? edge(all, !isInverse) : all;
  const to = thens.saysSequential ? edge(others, isInverse) : others;
  for (const first of from) {
    for (const then of to) orderTasks(draft, first, firstTask, then, thenTask, what, input.id);
  }
}
