/**
 * The one question of every voluntary stop: is something left that serves or can start? A place with a fault counts only if the
 * present one has that fault too, so a fault that all nodes share refuses nothing (docs/dev/adr/0139).
 */

import {
  type InstanceId,
  instanceId,
  type NodeId,
  primitiveOf,
  type ResourceId,
} from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import { disruptionReason, presentDisruption } from '../../../model/standing/disruption.ts';
import type { FaultKind } from '../../../model/standing/fault-kinds.ts';
import type { Harm, LastNode } from '../../../model/standing/harm.ts';
import { isUp, localAt } from '../facts.ts';
import type { Considered } from '../live/consider.ts';
import { warmUnits } from '../live/warm-addresses.ts';
import type { NodeView } from '../nodes.ts';
import { INFINITE } from '../policy/scores.ts';
import { nodeAt } from '../situation.ts';
import type { Unit } from '../units.ts';
import { addressUnits } from '../updates/switchovers.ts';
import { holdersOf, promotedOn } from './fault.ts';
import { rankOf } from './fault-table.ts';

export interface Place {
  readonly instance: InstanceId;
  readonly node: NodeId;
  readonly isPromoted: boolean;
}

/** Where everything runs in the end, without a disruption and with it. */
export interface Shift {
  readonly before: readonly Place[];
  readonly after: readonly Place[];
  /** The disruption empties a node, so the other nodes are the cause of a loss. */
  readonly isOfNode: boolean;
}

export interface Restart {
  /** A primitive. */
  readonly resource: ResourceId;
  readonly node: NodeId;
  /**
   * It starts again as it has started before. Otherwise its definition, files or secrets may be new, and its own node does not
   * count as one that can start it while another node should have a copy.
   */
  readonly isProven: boolean;
  /** The fault that causes the restart. A node that shares it is no substitute: it may restart its own copy at any moment. */
  readonly cause?: FaultKind;
}

/** Why a node is no substitute. A lower rank is a better explanation. */
interface Obstacle {
  readonly node: NodeId;
  readonly reason: Reason;
  readonly rank: number;
}

const LAST_NODES_MAX = 50;
const BY_RULE = -2;
const BY_NODE = -1;
/** Bans by which the user has said that a resource is not meant to run on a node. */
const writtenBans: readonly Reason['rule'][] = ['location', 'not-allowed', 'data-elsewhere'];

export class Guard {
  readonly #seen: Considered;

  constructor(seen: Considered) {
    this.#seen = seen;
  }

  /** Undefined: no command holds the guard. The others ask this first. */
  whileHeld(): Harm | undefined {
    const { facts, wallMs } = this.#seen.situation;
    const holder = presentDisruption(facts, wallMs);
    return holder && { stopped: [], demoted: [], causes: [disruptionReason(holder)] };
  }

  /** For a disruption that moves or stops resources. Undefined: it may begin. */
  againstShift({ before, after, isOfNode }: Shift): Harm | undefined {
    const left = this.#byService(after);
    const lost = { stopped: new Set<ResourceId>(), demoted: new Set<ResourceId>() };
    const obstacles: Obstacle[] = [];
    for (const [service, places] of this.#byService(before)) {
      const resource = primitiveOf(service);
      const unit = this.#unitOf(resource);
      if (unit === undefined) continue;
      const all = left.get(service) ?? [];
      for (const { node: from, isPromoted } of places) {
        const lacking = (heirs: readonly Place[]): readonly Obstacle[] | undefined => {
          if (heirs.some(({ node }) => !this.#obstacle(unit, from, node))) return undefined;
          if (heirs.length === 0) return isOfNode ? this.#obstaclesBeside(unit, from) : [];
          return heirs.flatMap(({ node }) => this.#obstacle(unit, from, node) ?? []);
        };
        const forAll = lacking(all);
        const found =
          forAll ?? (isPromoted ? lacking(all.filter((it) => it.isPromoted)) : undefined);
        if (found !== undefined) lost[forAll ? 'stopped' : 'demoted'].add(resource);
        obstacles.push(...(found ?? []));
      }
    }
    if (lost.stopped.size + lost.demoted.size === 0) return undefined;
    return {
      stopped: [...lost.stopped],
      demoted: [...lost.demoted],
      causes: this.#causes(obstacles),
    };
  }

  /** For the restart of what runs on one node. Undefined: it may begin. */
  againstRestart({ resource, node, isProven, cause }: Restart): Harm | undefined {
    const { situation, faults, ties } = this.#seen;
    const unit = this.#unitOf(resource);
    if (unit === undefined || !faults.runs(unit, node) || this.#copiesOn(unit, node) > 1)
      return undefined;
    const hasCopies = unit.clone !== undefined && unit.clone.max !== 1;
    const addresses = addressUnits(situation, ties, unit).filter((it) =>
      holdersOf(situation, it).has(node),
    );
    const obstacles = [
      ...this.#obstaclesBeside(unit, node, cause),
      ...addresses
        .flatMap((it) => this.#obstaclesBeside(it, node))
        .filter(({ rank }) => rank !== BY_RULE),
    ];
    const isHeir = ({ id }: NodeView): boolean =>
      obstacles.every((it) => it.node !== id) && (!hasCopies || faults.runs(unit, id));
    if (this.#nodesBeside(node).some(isHeir)) return undefined;
    const own = faults.of(unit, node).filter(({ kind }) => kind === 'cannot-start');
    const barred = new Set(obstacles.flatMap((it) => (it.rank === BY_RULE ? it.node : [])));
    const missing = obstacles.filter((it) => !barred.has(it.node));
    const wouldStart = isProven && !this.#hasFailedElsewhere(resource, node);
    if (own.length === 0 && (wouldStart || !hasCopies || missing.length === 0)) return undefined;
    const causes = this.#causes([...missing, ...own.map((it) => ({ ...it, rank: rankOf(it) }))]);
    return { stopped: [resource], demoted: [], causes };
  }

  /** The single resources that faults have left without another node. Only the first with a fault are looked at. */
  lastNodes(): readonly LastNode[] {
    const { situation, faults } = this.#seen;
    const lasting = faults.all.filter(
      ({ unit, kind, effect }) => !unit.clone && kind !== 'update' && effect !== 'none',
    );
    const units = [...new Set(lasting.map(({ unit }) => unit))].slice(0, LAST_NODES_MAX);
    return units.flatMap((unit) => {
      const [node] = holdersOf(situation, unit);
      if (node === undefined || !faults.runs(unit, node)) return [];
      const obstacles = this.#obstaclesBeside(unit, node);
      const causes = this.#causes(obstacles.filter(({ rank }) => rank > BY_NODE));
      const isLast = obstacles.length === this.#nodesBeside(node).length && causes.length > 0;
      return isLast ? [{ resource: unit.id, node, causes }] : [];
    });
  }

  /**
   * Why clients would get nothing from a resource on a node, also if every node has that fault. The servers of a warm standby count
   * by their own faults, because one that does not run yet may still start.
   */
  faultOn(resource: ResourceId, node: NodeId): Reason | undefined {
    const { situation, faults, written } = this.#seen;
    const unit = this.#unitOf(resource);
    if (unit === undefined) return undefined;
    const warm = warmUnits(situation).filter(({ addresses }) => addresses === unit);
    const [worst] = [unit, ...warm.map(({ servers }) => servers)]
      .flatMap((it) => faults.hindrances(it, node))
      .filter(({ kind }) => kind !== 'no-server' && kind !== 'update')
      .toSorted((a, b) => rankOf(a) - rankOf(b));
    return worst && written(worst.reason);
  }

  /** The next start on the node gets a new secret or new files, and another copy has failed with these. */
  #hasFailedElsewhere(resource: ResourceId, node: NodeId): boolean {
    const { facts, revisions } = this.#seen.situation;
    const update = facts.updates?.find(({ primitives }) => primitives.includes(resource));
    if (update === undefined || update.restarts.length === 0) return false;
    const isOwn = (instance: InstanceId): boolean =>
      update.primitives.includes(primitiveOf(instance));
    return (
      revisions.some((it) => it.node === node && isOwn(it.instance) && it.due !== undefined) &&
      facts.failures.some((it) => it.node !== node && isOwn(it.instance))
    );
  }

  /** Copies of a clone stand in for each other, unless it is unique. */
  #byService(places: readonly Place[]): ReadonlyMap<InstanceId, readonly Place[]> {
    return Map.groupBy(places, ({ instance }) => {
      const id = primitiveOf(instance);
      return this.#unitOf(id)?.clone?.unique ? instance : instanceId(id);
    });
  }

  /** Why `to` is worse for a unit than `from`. */
  #obstacle(unit: Unit, from: NodeId, to: NodeId, cause?: FaultKind): Obstacle | undefined {
    const { situation, faults } = this.#seen;
    if (to === from) return undefined;
    const { refusal, handsOff } = nodeAt(situation, situation.nodeIndex.get(to) ?? -1);
    const goesOn = refusal === handsOff && faults.runs(unit, to);
    if (refusal !== undefined && !goesOn) return { node: to, reason: refusal, rank: BY_NODE };
    const shared = new Set(faults.hindrances(unit, from).map(({ kind }) => kind));
    // The turn of one copy is no excuse for that of another one.
    shared.delete('update');
    if (cause !== undefined) shared.delete(cause);
    const isPrimary = unit.clone?.promotable !== undefined && promotedOn(situation, unit).has(from);
    const fault =
      faults.hindrances(unit, to).find(({ kind }) => !shared.has(kind)) ??
      faults.of(unit, to).find(({ effect }) => isPrimary && effect === 'excludes');
    return fault && { ...fault, rank: rankOf(fault) };
  }

  #obstaclesBeside(unit: Unit, from: NodeId, cause?: FaultKind): readonly Obstacle[] {
    const { answer } = this.#seen;
    const [first] = unit.parts;
    const [placement] =
      first?.instances.flatMap(({ index }) => answer.placements[index] ?? []) ?? [];
    const candidates =
      placement === undefined ? [] : answer.decision.candidates(placement.instance);
    const terms = new Map(candidates.map((it) => [it.node, it.terms]));
    return this.#nodesBeside(from).flatMap(({ id: node }) => {
      const ban = terms
        .get(node)
        ?.find((it) => it.score <= -INFINITE && writtenBans.includes(it.reason.rule));
      const reason = first?.frozen ?? ban?.reason;
      return reason
        ? { node, reason, rank: BY_RULE }
        : (this.#obstacle(unit, from, node, cause) ?? []);
    });
  }

  /** Without witnesses, and without nodes that have never joined. */
  #nodesBeside(node: NodeId): readonly NodeView[] {
    const { nodes, config } = this.#seen.situation;
    return nodes.filter(
      ({ id, presence }) =>
        id !== node && presence !== 'absent' && config.nodes[id]?.role !== 'witness',
    );
  }

  #copiesOn({ parts }: Unit, node: NodeId): number {
    const at = this.#seen.situation.nodeIndex.get(node) ?? -1;
    return parts.at(-1)?.instances.filter(({ locals }) => isUp(localAt(locals, at))).length ?? 0;
  }

  #unitOf(resource: ResourceId): Unit | undefined {
    return this.#seen.situation.spans.get(resource)?.unit;
  }

  /** The best explanation for each node. Rules come last, because the user knows them. */
  #causes(obstacles: readonly Obstacle[]): readonly Reason[] {
    const best = [...Map.groupBy(obstacles, ({ node }) => node).values()]
      .flatMap((own) => own.toSorted((a, b) => a.rank - b.rank).slice(0, 1))
      .toSorted((a, b) => Number(a.rank === BY_RULE) - Number(b.rank === BY_RULE));
    return this.#seen.written(best.map(({ reason }) => reason));
  }
}
