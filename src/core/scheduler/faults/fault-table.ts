import type { NodeId } from '../../../model/ids.ts';
import { faultKinds, faultRules } from '../../../model/standing/fault-kinds.ts';
import { isUp, localAt } from '../facts.ts';
import { isLeftOut } from '../group-leads.ts';
import { heldUnits } from '../holds.ts';
import { warmFaults } from '../live/warm-addresses.ts';
import type { Situation } from '../situation.ts';
import { type Ties, tiedUnits } from '../ties.ts';
import type { Unit } from '../units.ts';
import { connectionFaults } from './connection-faults.ts';
import { fitFaults, followerFaults, manualStopFaults, updateFaults } from './copy-faults.ts';
import { type Fault, holdersOf, promotedOn } from './fault.ts';
import { healthFaults } from './health-faults.ts';
import { failureFaults, nodeFaults, unsteadyFaults, untriedFaults } from './node-faults.ts';
import { readinessFaults } from './readiness-faults.ts';
import { returnFaults } from './return-faults.ts';

/** All faults of the nodes that accept resources. Placement, the guard and the screens know faults only from here. */
export class FaultTable {
  readonly situation: Situation;
  readonly ties: Ties;
  /** The nodes whose soft standby is suspended. */
  readonly soft: ReadonlySet<NodeId>;
  /** The worst comes first. */
  readonly all: readonly Fault[];
  readonly #byUnit: ReadonlyMap<Unit, readonly Fault[]>;
  readonly #homes = new Map<Unit, ReadonlySet<NodeId>>();

  constructor(situation: Situation, ties: Ties, soft: ReadonlySet<NodeId>) {
    this.situation = situation;
    this.ties = ties;
    this.soft = soft;
    const reported = [
      ...failureFaults(situation),
      ...followerFaults(situation, ties),
      ...connectionFaults(situation),
      ...manualStopFaults(situation, ties),
      ...warmFaults(situation),
      ...healthFaults(situation),
      ...fitFaults(situation),
      ...readinessFaults(situation, ties),
      ...untriedFaults(situation, soft),
      ...updateFaults(situation, ties),
      ...returnFaults(situation),
      ...unsteadyFaults(situation, ties),
      ...nodeFaults(situation, soft),
    ];
    const open = new Set(situation.nodes.flatMap(({ id, refusal }) => (refusal ? [] : id)));
    const held = heldUnits(situation);
    const isHeld = ({ unit, node, effect }: Fault): boolean =>
      effect === 'avoids' && held.get(unit) === node;
    this.all = reported
      .filter(({ node, effect }) => open.has(node) || effect === 'excludes')
      .map(
        (fault): Fault =>
          isHeld(fault) || this.#isIdle(fault) ? { ...fault, effect: 'none' } : fault,
      )
      .toSorted((a, b) => rankOf(a) - rankOf(b));
    this.#byUnit = Map.groupBy(this.all, ({ unit }) => unit);
  }

  /** When the table changes by time alone; wall clock, ms. */
  get recheckAtMs(): number | undefined {
    const next = this.all.reduce(
      (ms, { untilMs = 0 }) => (untilMs > this.situation.wallMs ? Math.min(ms, untilMs) : ms),
      Number.POSITIVE_INFINITY,
    );
    return Number.isFinite(next) ? next : undefined;
  }

  of(unit: Unit, node: NodeId): readonly Fault[] {
    return this.#byUnit.get(unit)?.filter((fault) => fault.node === node) ?? [];
  }

  /** Why clients would get nothing from a unit on a node. Without any it *serves* if it runs there, and otherwise it *can start*. */
  hindrances(
    unit: Unit,
    node: NodeId,
    needsStart: boolean = !this.runs(unit, node),
  ): readonly Fault[] {
    const { situation } = this;
    return this.of(unit, node).filter(({ kind, primitives }) => {
      const parts = unit.parts.filter(
        ({ primitive }) => primitives?.includes(primitive.id) ?? true,
      );
      if (parts.every((part) => isLeftOut(situation, part))) return false;
      const { prevents } = faultRules[kind];
      return prevents === 'service' || (prevents === 'start' && needsStart);
    });
  }

  /** Whether all parts of a unit that should run do so on a node. */
  runs({ parts }: Unit, node: NodeId): boolean {
    const at = this.situation.nodeIndex.get(node) ?? -1;
    const end = parts.findIndex(({ intended, settings }) => intended && !settings.independent);
    const wanted = (end < 0 ? parts : parts.slice(0, end)).filter(
      (it) => !isLeftOut(this.situation, it),
    );
    return (
      wanted.length > 0 &&
      wanted.every(({ instances }) => instances.some(({ locals }) => isUp(localAt(locals, at))))
    );
  }

  #isIdle(fault: Fault): boolean {
    const { kind, unit, node, effect, primitives } = fault;
    if (unit.clone !== undefined && primitives === undefined && !unit.clone.promotable) return true;
    if (effect !== 'avoids') return false;
    // A node that is behind would not carry out the stop, and be evicted. A mild fault is not worth that.
    const { behind } = this.situation.nodes[this.situation.nodeIndex.get(node) ?? -1] ?? {};
    const isTooMild = behind !== undefined && rankOf(fault) > rankOf({ kind: 'behind' });
    return (isTooMild || !faultRules[kind].drivesAway) && this.#homesOf(unit).has(node);
  }

  /** The nodes of a unit and of all that would move with it. A plain clone runs on every node, and moves with nothing. */
  #homesOf(unit: Unit): ReadonlySet<NodeId> {
    const known = this.#homes.get(unit);
    if (known !== undefined) return known;
    const tied = [...tiedUnits(this.ties, unit)];
    const homes = new Set(
      tied.flatMap((it) => {
        if (it.clone?.promotable !== undefined) return [...promotedOn(this.situation, it)];
        return it.clone && it.clone.max === undefined ? [] : [...holdersOf(this.situation, it)];
      }),
    );
    for (const item of tied) this.#homes.set(item, homes);
    return homes;
  }
}

/** 0 is the worst. */
export function rankOf({ kind }: Pick<Fault, 'kind'>): number {
  return faultKinds.indexOf(kind);
}
