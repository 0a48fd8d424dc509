import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import { currentPlaces } from '../places.ts';
import type { Situation } from '../situation.ts';
import { type Ties, tiedUnits } from '../ties.ts';
import { type Fault, holdersOf, promotedOn } from './fault.ts';

/** The reasons of the stop that follows a failure. */
const afterFailure: ReadonlySet<string | undefined> = new Set(['failed', 'too-many-failures']);

/** Bans and pauses after failures. A copy of a cloned group runs completely or not at all. */
export function failureFaults({ limits, spans }: Situation): readonly Fault[] {
  return limits.flatMap(({ kind, primitive, node, reason }): readonly Fault[] => {
    const unit = spans.get(primitive)?.unit;
    if (unit === undefined) return [];
    const primitives = unit.clone ? unit.parts.map((it) => it.primitive.id) : [primitive];
    const effect = kind === 'ban' ? 'excludes' : 'none';
    return [{ kind: 'failures', unit, node, reason, effect, primitives }];
  });
}

/** A node on soft standby does not repeat a failed start, so the end of the pause shows no repair. */
export function untriedFaults(
  { facts, spans }: Situation,
  soft: ReadonlySet<NodeId>,
): readonly Fault[] {
  if (soft.size === 0) return [];
  return facts.instances.flatMap(({ instance, node, role, lastStop }): readonly Fault[] => {
    if (!soft.has(node) || role !== 'stopped' || !afterFailure.has(lastStop?.reason.rule))
      return [];
    const last = facts.failures.findLast((it) => it.instance === instance && it.node === node);
    const unit = spans.get(primitiveOf(instance))?.unit;
    if (unit === undefined || last?.action !== 'start') return [];
    const reason = { rule: 'failed', instance, node, action: 'start', text: last.reason } as const;
    return [{ kind: 'cannot-start', unit, node, reason, effect: 'none' }];
  });
}

/** Faults of a node for all units. `behind-nodes.ts` keeps resources from a node that is behind, copy by copy. */
export function nodeFaults(situation: Situation, soft: ReadonlySet<NodeId>): readonly Fault[] {
  return situation.nodes.flatMap(({ id: node, behind }) => {
    if (behind === undefined && !soft.has(node)) return [];
    return situation.units.flatMap((unit): readonly Fault[] => {
      if (behind === undefined) {
        const reason = { rule: 'node-standby', node } as const;
        return unit.clone ? [] : [{ kind: 'soft-standby', unit, node, reason, effect: 'avoids' }];
      }
      const isReplica = unit.clone !== undefined && !promotedOn(situation, unit).has(node);
      return [
        { kind: 'behind', unit, node, reason: behind, effect: isReplica ? 'excludes' : 'none' },
      ];
    });
  });
}

/**
 * Nodes that are lost again and again. They still get replicas, without which a database would not survive the next loss. Only their
 * data decides which one is promoted.
 */
export function unsteadyFaults(situation: Situation, ties: Ties): readonly Fault[] {
  return situation.nodes.flatMap(({ unsteady }) => {
    if (unsteady === undefined) return [];
    const { isIdle, node, losses, untilMs } = unsteady;
    const reason = { rule: 'node-unsteady', node, losses, untilMs } as const;
    const ofDatabases = new Set(
      situation.units.flatMap((unit) => (unit.clone?.promotable ? [...tiedUnits(ties, unit)] : [])),
    );
    return situation.units.map((unit): Fault => {
      const fault = { kind: 'unsteady', unit, node, reason, untilMs } as const;
      const isThere = holdersOf(situation, unit, currentPlaces).has(node);
      if (isThere || ofDatabases.has(unit)) return { ...fault, effect: 'none' };
      if (!isIdle) return { ...fault, effect: 'avoids' };
      return { ...fault, effect: 'excludes', primitives: unit.parts.map((it) => it.primitive.id) };
    });
  });
}
