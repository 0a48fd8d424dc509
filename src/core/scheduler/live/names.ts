import { primitiveOf } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import { isActive } from '../facts.ts';
import type { Decision, PolicyPlacement, Step } from '../policy/decision.ts';
import { partOf, type Situation } from '../situation.ts';
import type { Instance, Unit } from '../units.ts';

/**
 * Maps the names of copies between the cluster and the policy. The policy numbers the copies of a clone as it places
 * them; in the cluster a number belongs permanently to a node. So the policy knows a copy by its node, and the copies
 * that the policy wants on a node are those that belong there, running ones first.
 */
export class Names {
  readonly #situation: Situation;
  readonly #units: ReadonlyMap<string, Unit>;
  /** For clones with several copies on a node: the policy's number of each running copy. */
  readonly #numbers = new Map<Unit, ReadonlyMap<number, number>>();
  /** For the same clones: the copy for each number of the policy on a node. */
  readonly #given = new Map<Unit, Map<string, number>>();

  constructor(situation: Situation) {
    this.#situation = situation;
    this.#units = new Map(
      situation.units.flatMap((unit) => unit.parts.map((part) => [part.primitive.id, unit])),
    );
    for (const unit of situation.units) {
      if (isNumbered(unit)) this.#numbers.set(unit, numberActive(situation, unit));
    }
  }

  /** The name of an instance in the policy's record of what runs. */
  inHistory(instance: Instance): string {
    if (this.#numbers.size === 0) return instance.id;
    const part = partOf(this.#situation, instance);
    const unit = this.#situation.units[part.unit];
    const number = unit && this.#numbers.get(unit)?.get(instance.copy);
    return number === undefined ? instance.id : `${part.primitive.id}:${number}`;
  }

  /** The name of an instance in preferences for its place; undefined: it has none. */
  inWishes(instance: Instance): string | undefined {
    const part = partOf(this.#situation, instance);
    const unit = this.#situation.units[part.unit];
    const numbers = unit && this.#numbers.get(unit);
    if (unit?.clone?.unique === true) return instance.id;
    if (numbers === undefined) return part.primitive.id;
    return numbers.has(instance.copy) ? this.inHistory(instance) : undefined;
  }

  /** Assigns copies to the numbers that the policy wants on each node. Copies that run there come first. */
  settle(decision: Decision): void {
    if (this.#numbers.size === 0) return;
    const wanted = new Map<Unit, Map<number, Set<number>>>();
    for (const placement of decision.placements) {
      const unit = this.#units.get(placement.resource);
      const node = this.#situation.nodeIndex.get(placement.node as never);
      if (unit === undefined || node === undefined || !this.#numbers.has(unit)) continue;
      const byNode = wanted.get(unit) ?? new Map<number, Set<number>>();
      wanted.set(unit, byNode);
      byNode.set(node, (byNode.get(node) ?? new Set()).add(numberOf(placement.instance)));
    }
    for (const [unit, byNode] of wanted) {
      const given = new Map<string, number>();
      for (const [node, numbers] of byNode) this.#give(unit, node, [...numbers], given);
      this.#given.set(unit, given);
    }
  }

  #give(unit: Unit, node: number, numbers: readonly number[], given: Map<string, number>): void {
    const own = this.#numbers.get(unit) ?? new Map<number, number>();
    const copies = unit.copies.flatMap((copy, index) => (copy?.home === node ? [index] : []));
    const left = new Set(copies);
    const take = (number: number, copy: number | undefined): boolean => {
      if (copy === undefined) return false;
      left.delete(copy);
      given.set(`${number} ${node}`, copy);
      return true;
    };
    const others = numbers.filter(
      (number) =>
        !take(
          number,
          copies.find((copy) => own.get(copy) === number),
        ),
    );
    const rest = others.filter(
      (number) =>
        !take(
          number,
          [...left].find((copy) => own.has(copy)),
        ),
    );
    for (const number of rest) take(number, [...left][0]);
  }

  /** The instance that the policy places; undefined: it has no node, or the cluster has no such copy. */
  ofPlacement(placement: PolicyPlacement): Instance | undefined {
    const { instance, resource, node } = placement;
    const unit = this.#units.get(resource);
    if (unit === undefined) return undefined;
    if (isItself(unit)) return this.#byName(unit, resource, instance);
    return node === undefined ? undefined : this.#find(unit, instance, resource, node, true);
  }

  /** The instance of a step; undefined also if another copy, which already runs, takes the place of this one. */
  ofStep({ action, instance, resource, node }: Step): Instance | undefined {
    const unit = this.#units.get(resource ?? '');
    if (unit === undefined || instance === undefined || resource === undefined) return undefined;
    if (isItself(unit)) return this.#byName(unit, resource, instance);
    const own = this.#numbers.get(unit);
    if (own === undefined) return this.#find(unit, instance, resource, node, true);
    const isBeginning = action === 'start' || action === 'migrate-from';
    const found = this.#find(unit, instance, resource, node, isBeginning);
    if (found === undefined) return undefined;
    const number = own.get(found.copy);
    if (!isBeginning) return this.#isKept(unit, found) ? undefined : found;
    const isOwn = number === undefined || number === numberOf(instance);
    const local = found.locals[found.home ?? 0];
    // A running copy takes the place of this one; those of its parts that do not run yet are started.
    return isOwn || local === undefined || !isActive(local) ? found : undefined;
  }

  /** A reason of the policy that names a copy on a node, with the name of the copy that belongs to that node. */
  inReason(reason: Reason): Reason {
    const { rule } = reason;
    if (rule !== 'promotion' && rule !== 'not-promotable' && rule !== 'failed') return reason;
    const resource = primitiveOf(reason.instance);
    const unit = this.#units.get(resource);
    if (unit === undefined || isItself(unit)) return reason;
    const own = this.#find(unit, reason.instance, resource, reason.node, rule !== 'failed');
    return own === undefined ? reason : { ...reason, instance: own.id };
  }

  /** Whether a copy already stands for another number; then it stays as it is. */
  #isKept(unit: Unit, instance: Instance): boolean {
    const number = this.#numbers.get(unit)?.get(instance.copy);
    for (const [key, copy] of this.#given.get(unit) ?? []) {
      if (copy === instance.copy && !key.startsWith(`${number} `)) return true;
    }
    return false;
  }

  #byName(unit: Unit, resource: string, name: string): Instance | undefined {
    return this.#instances(unit, resource).find(({ id }) => id === name);
  }

  #instances(unit: Unit, resource: string): readonly Instance[] {
    return unit.parts.find((item) => item.primitive.id === resource)?.instances ?? [];
  }

  #find(
    unit: Unit,
    name: string,
    resource: string,
    node: string,
    isWanted: boolean,
  ): Instance | undefined {
    const index = this.#situation.nodeIndex.get(node as never);
    const at = this.#instances(unit, resource).filter(({ home }) => home === index);
    const own = this.#numbers.get(unit);
    if (own === undefined) return at[0];
    const number = numberOf(name);
    const copy = isWanted
      ? this.#given.get(unit)?.get(`${number} ${index}`)
      : at.find((item) => own.get(item.copy) === number)?.copy;
    return at.find((item) => item.copy === copy);
  }
}

function numberOf(name: string): number {
  return Number(name.slice(name.lastIndexOf(':') + 1));
}

/** Whether an instance has the same name on every node. */
function isItself({ clone }: Unit): boolean {
  return clone === undefined || clone.unique === true;
}

/**
 * Whether numbers must distinguish the copies: several may run on a node, or more run than the clone may have. The policy
 * would stop those with the highest numbers, and start one of them again on the same node.
 */
function isNumbered(unit: Unit): boolean {
  if (unit.clone === undefined || isItself(unit)) return false;
  const { max, maxPerNode } = unit.clone;
  if (maxPerNode > 1) return true;
  return max !== undefined && countActive(unit) > max;
}

function countActive(unit: Unit): number {
  return unit.copies.filter((copy, index) => {
    return copy?.home !== undefined && rankOf(unit, index, copy.home) === 0;
  }).length;
}

/** Each copy keeps its own number if the policy has it, or gets the first free one. Running copies come first. */
function numberActive(situation: Situation, unit: Unit): ReadonlyMap<number, number> {
  const copies = unit.copies.flatMap((copy, index) => {
    const rank = copy?.home === undefined ? 3 : rankOf(unit, index, copy.home);
    return copy === undefined || rank === 3 ? [] : [{ index, number: copy.number, rank }];
  });
  const max = unit.clone?.max ?? Math.max(1, situation.nodes.length);
  const numbers = new Map<number, number>();
  const taken = new Set<number>();
  const give = (index: number, number: number): void => {
    numbers.set(index, number);
    taken.add(number);
  };
  for (const rank of [0, 1, 2]) {
    const own = copies.filter((copy) => copy.rank === rank);
    for (const { index, number } of own) {
      if (number < max && !taken.has(number)) give(index, number);
    }
    for (const { index } of own) {
      if (numbers.has(index)) continue;
      let free = 0;
      while (taken.has(free)) free += 1;
      // Every running copy has a number, even if the clone may have fewer copies now.
      if (free < max || rank === 0) give(index, free);
    }
  }
  return numbers;
}

/** 0: it runs. 1: it is starting. 2: it ran here last. 3: nothing is known of it. */
function rankOf(unit: Unit, copy: number, home: number): number {
  const locals = unit.parts.flatMap((part) => part.instances[copy]?.locals[home] ?? []);
  if (locals.some((local) => isActive(local) || local.state === 'blocked')) return 0;
  if (locals.some((local) => local.order?.action === 'start')) return 1;
  return locals.some((local) => local.lastStop !== undefined) ? 2 : 3;
}
