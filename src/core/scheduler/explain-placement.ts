import { defined } from '../../base/assert.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import type { Candidate, Contribution, Placement, Snapshot } from '../../model/plan.ts';
import { primitivesOf, resourceById } from '../../model/resources/resources.ts';
import { faultKinds } from '../../model/standing/fault-kinds.ts';
import { rankOf } from './faults/fault-table.ts';
import { type Considered, consider } from './live/consider.ts';
import type { Verdict } from './live/verdict.ts';
import { INFINITE } from './policy/scores.ts';
import { nodeAt, partOf } from './situation.ts';
import type { Instance } from './units.ts';

/** The candidates for each instance of one resource and its parts, with their scores. */
export function explainPlacement(snapshot: Snapshot, resource: ResourceId): readonly Placement[] {
  return placementsOf(snapshot)(resource);
}

/** The same for any number of resources: the snapshot is evaluated only for the first of them, unless it is `seen` already. */
export function placementsOf(
  snapshot: Snapshot,
  seen?: Considered,
): (resource: ResourceId) => readonly Placement[] {
  let looked = seen;
  return (resource) => {
    const config = resourceById(snapshot.config, resource);
    if (config === undefined) return [];
    const parts = new Set(primitivesOf(config).map((primitive) => primitive.id));
    looked ??= consider(snapshot);
    return weighed(looked, parts);
  };
}

function weighed(considered: Considered, parts: ReadonlySet<ResourceId>): readonly Placement[] {
  const { situation } = considered;
  return situation.instances.flatMap((instance): readonly Placement[] => {
    const part = partOf(situation, instance);
    const verdict = considered.verdicts[instance.index];
    if (verdict === undefined || !parts.has(part.primitive.id)) return [];
    const candidates = considered.written(candidatesOf(considered, verdict, instance));
    const node = verdict.node === undefined ? undefined : nodeAt(situation, verdict.node).id;
    return [{ instance: instance.id, resource: part.primitive.id, node, candidates }];
  });
}

/** The nodes for an instance, best first, with all terms of their scores. */
function candidatesOf(
  { situation, answer, faults }: Considered,
  verdict: Verdict,
  instance: Instance,
): readonly Candidate[] {
  const placement = answer.placements[instance.index];
  const unit = defined(situation.units[partOf(situation, instance).unit], 'the unit of a part');
  const avoided = answer.avoided.filter((fault) => fault.unit === unit);
  const rankAt = ({ node, score }: Candidate): number => {
    const fault = avoided.find((it) => it.node === node);
    return score <= -INFINITE ? -1 : fault ? rankOf(fault) : faultKinds.length;
  };
  const all = answer.decision
    .candidates(placement?.instance ?? instance.id)
    .map(({ node, terms = [] }): Candidate => {
      const own = faults.of(unit, node).map(({ kind, reason }) => ({ kind, node, reason }));
      // A node that is only avoided remains possible, with the scores of the user.
      const scored = terms.filter((term) => avoided.every(({ reason }) => reason !== term.reason));
      return { ...withoutHabits(node, scored), ...(own.length > 0 && { faults: own }) };
    })
    .toSorted((a, b) => (avoided.length === 0 ? 0 : rankAt(b) - rankAt(a)));
  if (instance.home === undefined) return all;
  const { id: node } = nodeAt(situation, instance.home);
  const own = all.filter((candidate) => candidate.node === node);
  if (own.length > 0) return own;
  return [{ node, score: -INFINITE, reasons: [verdict.reason] }];
}

/** The preference of copies for their present node is tiny, so that it only decides between equal scores. */
function withoutHabits(node: NodeId, terms: readonly Contribution[]): Candidate {
  const own = terms
    .filter(({ score }) => Math.abs(score) >= 1)
    .map(({ score, reason }) => ({ score: Math.round(score), reason }));
  const sum = own.some(({ score }) => score <= -INFINITE)
    ? -INFINITE
    : own.reduce((all, { score }) => all + score, 0);
  const score = Math.min(Math.max(sum, -INFINITE), INFINITE);
  return { node, score, reasons: own.map(({ reason }) => reason), terms: own };
}
