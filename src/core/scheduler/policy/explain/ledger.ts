import { nodeId, resourceId } from '../../../../model/ids.ts';
import type { Candidate, Contribution } from '../../../../model/plan.ts';
import type { Reason } from '../../../../model/reason.ts';
import type { Assignment } from '../assign/assignment.ts';
import type { RowChange } from '../assign/board.ts';
import { ABSENT, isOpen } from '../assign/rows.ts';
import type { Colocation } from '../constrain/constraints.ts';
import type { Node, Resource, Wish } from '../read/cluster.ts';
import { topOf } from '../read/tree.ts';
import { roles } from '../roles.ts';
import { addScores, INFINITE } from '../scores.ts';
import { conditionsOf } from './conditions.ts';

type Terms = readonly (readonly Contribution[])[];

/** Explains the terms of each score. They are computed only for the resources that are asked for. */
export class Ledger {
  readonly #assignment: Assignment;
  readonly #terms = new Map<Resource, Terms>();
  #wishes: ReadonlyMap<Resource, readonly Wish[]> | undefined;

  constructor(assignment: Assignment) {
    this.#assignment = assignment;
  }

  get nodes(): readonly Node[] {
    return this.#assignment.cluster.nodes;
  }

  /** All nodes for a resource, best first. */
  candidatesOf(resource: Resource): readonly Candidate[] {
    return this.#assignment.cluster.nodes
      .filter((node) => node.kind !== 'ping')
      .map((node) => this.#candidateOf(resource, node))
      .sort((a, b) => b.score - a.score);
  }

  #candidateOf(resource: Resource, node: Node): Candidate {
    const terms = this.termsOf(resource, node);
    const score = terms.reduce((sum, term) => addScores(sum, term.score), 0);
    return { node: nodeId(node.name), score, reasons: terms.map((term) => term.reason), terms };
  }

  /** The terms of the score of a node; their sum, capped, is the score. */
  termsOf(resource: Resource, node: Node): readonly Contribution[] {
    let terms = this.#terms.get(resource);
    if (terms === undefined) {
      terms = this.#workOut(resource);
      this.#terms.set(resource, terms);
    }
    const conditions = conditionsOf(this.#assignment, node).map(bar);
    return [...conditions, ...(terms[node.index] ?? [])];
  }

  /** All reasons why a resource cannot run on a node; if a dependent passes a reason on, the original one. */
  barsOf(resource: Resource, node: Node): readonly Reason[] {
    return this.#barsOf(resource, node, new Set());
  }

  preferences(resource: Resource): ReadonlyMap<Node, number> {
    const sums = new Map<Node, number>();
    for (const { node, score, reason } of this.#wishesFor(resource)) {
      if (node === undefined || reason?.rule !== 'location') continue;
      sums.set(node, addScores(sums.get(node) ?? 0, score));
    }
    return sums;
  }

  #barsOf(resource: Resource, node: Node, seen: Set<Resource>): readonly Reason[] {
    if (seen.has(resource)) return [];
    seen.add(resource);
    const bars: Reason[] = [];
    for (const { score, reason } of this.termsOf(resource, node)) {
      if (score > -INFINITE) continue;
      const deeper = this.#passedOn(resource, node, reason, seen);
      for (const item of deeper.length > 0 ? deeper : [reason])
        if (!isAmong(bars, item)) bars.push(item);
    }
    return bars;
  }

  /** What bars the dependent, where the reason is that the dependent could not be there. */
  #passedOn(
    resource: Resource,
    node: Node,
    reason: Reason,
    seen: Set<Resource>,
  ): readonly Reason[] {
    const { cluster } = this.#assignment;
    let dependent: string | undefined;
    if (reason.rule === 'colocation') dependent = reason.dependent;
    else if (reason.rule === 'group') dependent = reason.member;
    if (dependent === undefined) return [];
    for (let up: Resource | undefined = resource; up !== undefined; up = up.parent) {
      if (up.id === dependent || up.config.id === dependent) return [];
    }
    const found = cluster.byId.get(dependent) ?? this.#siblingOf(resource, dependent);
    let inner = found;
    while (inner !== undefined && inner.children.length > 0) inner = inner.children[0];
    return inner === undefined ? [] : this.#barsOf(inner, node, seen);
  }

  #siblingOf(resource: Resource, id: string): Resource | undefined {
    return resource.parent?.children.find((item) => item.config.id === id);
  }

  #workOut(resource: Resource): Terms {
    const { cluster } = this.#assignment;
    const terms = cluster.nodesByIndex.map((): Contribution[] => []);
    const row = this.#start(resource, terms);
    for (const change of this.#assignment.of(resource).changes) this.#replay(change, terms, row);
    this.#finish(resource, terms, row);
    return terms;
  }

  /** The terms that do not depend on other resources. */
  #start(resource: Resource, terms: Contribution[][]): number[] {
    const { cluster } = this.#assignment;
    const row: number[] = cluster.nodesByIndex.map((node): number =>
      !cluster.options.isSymmetric || node.isExclusive || node.isLate ? ABSENT : 0,
    );
    for (const wish of this.#wishesFor(resource)) {
      for (const node of wish.node === undefined ? cluster.nodesByIndex : [wish.node]) {
        const before = row[node.index] ?? ABSENT;
        if (before === ABSENT && wish.isConditional === true) continue;
        row[node.index] = addScores(before === ABSENT ? 0 : before, wish.score);
        if (wish.score === 0) continue;
        const reason = wish.reason ?? this.#ownNature(resource, node);
        terms[node.index]?.push({ score: wish.score, reason });
      }
    }
    return row;
  }

  #ownNature(resource: Resource, node: Node): Reason {
    const id = resourceId(resource.config.id);
    if (!this.#assignment.isManaged(resource)) return { rule: 'unmanaged', resource: id };
    return { rule: 'not-allowed', resource: id, node: nodeId(node.name) };
  }

  #wishesFor(resource: Resource): readonly Wish[] {
    if (this.#wishes === undefined) {
      const index = new Map<Resource, Wish[]>();
      for (const wish of this.#assignment.constraints.wishes) {
        const same = index.get(wish.resource);
        if (same === undefined) index.set(wish.resource, [wish]);
        else same.push(wish);
      }
      this.#wishes = index;
    }
    const found = [...(this.#wishes.get(resource) ?? [])];
    for (let up = resource.parent; up !== undefined; up = up.parent) {
      for (const wish of this.#wishes.get(up) ?? []) if (wish.isOwn !== true) found.push(wish);
    }
    return found;
  }

  #replay(change: RowChange, terms: Contribution[][], row: number[]): void {
    for (const node of this.#assignment.cluster.nodesByIndex) {
      const before = change.before[node.index] ?? ABSENT;
      const after = change.after[node.index] ?? ABSENT;
      if (before === after || after === ABSENT || before === ABSENT) continue;
      const score = Math.abs(after) >= INFINITE ? after : after - before;
      row[node.index] = addScores(row[node.index] ?? 0, score);
      const reason = change.reason ?? reasonOf(change.colocation);
      if (reason !== undefined) terms[node.index]?.push({ score, reason });
    }
  }

  /** What was decided for the instance as such, not by adding. */
  #finish(resource: Resource, terms: Contribution[][], row: readonly number[]): void {
    const final = this.#assignment.rowOf(resource);
    for (const node of this.#assignment.cluster.nodesByIndex) {
      const own = terms[node.index];
      if (own === undefined) continue;
      if (!isOpen(final, node)) {
        own.length = 0;
        own.push(bar(notAllowed(resource, node)));
        continue;
      }
      const score = final[node.index] ?? -INFINITE;
      const sum = own.reduce((all, term) => addScores(all, term.score), 0);
      if (score === sum) continue;
      if (score <= -INFINITE) own.push(bar(this.#barFor(resource, node)));
      else own.push({ score: score - sum, reason: { rule: 'balance', node: nodeId(node.name) } });
      if ((row[node.index] ?? 0) <= -INFINITE && score > -INFINITE) own.splice(0, own.length - 1);
    }
  }

  #barFor(resource: Resource, node: Node): Reason {
    const { roleReason } = this.#assignment.of(resource);
    const id = resourceId(resource.config.id);
    if (roleReason?.rule === 'clone-limit' || roleReason?.rule === 'stop-all') return roleReason;
    if (this.#assignment.nextRoleOf(resource) === roles.stopped) {
      if (resource.roleLimit === roles.stopped) {
        return resource.failure ?? { rule: 'intended-stop', resource: id };
      }
    }
    const top = topOf(resource);
    const { counts } = this.#assignment.of(top);
    const max = top.settings.cloneNodeMax;
    if (top !== resource && (counts?.[node.index] ?? 0) >= max) {
      return {
        rule: 'copies-per-node',
        resource: resourceId(top.id),
        node: nodeId(node.name),
        max,
      };
    }
    if (top !== resource) {
      const above = this.termsOf(top, node).find((term) => term.score < 0);
      if (above !== undefined) return above.reason;
    }
    return conditionsOf(this.#assignment, node)[0] ?? notAllowed(resource, node);
  }
}

function bar(reason: Reason): Contribution {
  return { score: -INFINITE, reason };
}

function notAllowed(resource: Resource, node: Node): Reason {
  return {
    rule: 'not-allowed',
    resource: resourceId(resource.config.id),
    node: nodeId(node.name),
  };
}

function isAmong(reasons: readonly Reason[], reason: Reason): boolean {
  const text = JSON.stringify(reason);
  return reasons.some((item) => JSON.stringify(item) === text);
}

export function reasonOf(colocation: Colocation | undefined): Reason | undefined {
  if (colocation === undefined) return undefined;
  const { id, dependent, primary, score, attribute } = colocation;
  if (dependent.parent?.kind === 'group' && dependent.parent === primary.parent) {
    return {
      rule: 'group',
      group: resourceId(dependent.parent.config.id),
      member: resourceId(dependent.config.id),
      waitsFor: resourceId(primary.config.id),
    };
  }
  return {
    rule: 'colocation',
    id,
    dependent: resourceId(dependent.config.id),
    primary: resourceId(primary.config.id),
    ...(colocation.primaryRole === roles.promoted && { primaryRole: 'promoted' }),
    ...(colocation.primaryRole === roles.unpromoted && { primaryRole: 'unpromoted' }),
    score,
    ...(attribute === '#uname' ? {} : { attribute }),
  };
}
