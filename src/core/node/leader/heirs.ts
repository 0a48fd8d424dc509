import { canBeFenced } from '../../../model/fencing/fencing.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { mayRunTwice } from '../../../model/lease/outlasting.ts';
import type { Plan } from '../../../model/plan.ts';
import { cloneShapeOf, isBound } from '../../../model/resources/clone-shape.ts';
import type { Harm } from '../../../model/standing/harm.ts';
import type { InstanceStatus } from '../../../model/status.ts';
import { Guard, type Place } from '../../scheduler/faults/guard.ts';
import { type Considered, consider } from '../../scheduler/live/consider.ts';
import { schedule } from '../../scheduler/schedule.ts';
import { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';

type Facts = Pick<NodeContext, 'state' | 'wallMs'>;

/** Rules with dates and the ends of bans change a plan without a new entry of the log. */
const VALID_MS = 5000;

/** Asks the guard what the loss of a living node would cost. An answer takes two plans, so it is kept. */
export class Heirs {
  #basis = '';
  readonly #answers = new Map<NodeId, Harm | undefined>();

  /** What would stay down, or run twice, if the lease of the node ended now. */
  harmOf(node: NodeId, facts: Facts): Harm | undefined {
    const basis = `${facts.state.changed} ${Math.floor(facts.wallMs / VALID_MS)}`;
    if (basis !== this.#basis) this.#answers.clear();
    this.#basis = basis;
    if (!this.#answers.has(node)) this.#answers.set(node, harmOfLoss(node, facts));
    return this.#answers.get(node);
  }

  lackingFor(node: NodeId, facts: Facts): readonly ResourceId[] {
    const { stopped = [], demoted = [], doubled = [] } = this.harmOf(node, facts) ?? {};
    return [...stopped, ...demoted, ...doubled];
  }
}

function harmOfLoss(node: NodeId, { state, wallMs }: Facts): Harm | undefined {
  const { config, level } = state;
  const member = state.member(node);
  const present = state.schedulerInput(wallMs);
  if (config === undefined || member === undefined || present === undefined) return undefined;
  const copy = ClusterState.fromImage(state.image());
  const gone = { node, incarnation: member.incarnation, atMs: wallMs };
  const proof = canBeFenced(config.fencing, node) ? 'fencing' : 'lease';
  copy.apply({ kind: 'lost', ...gone }, copy.index + 1);
  copy.apply({ kind: 'down', ...gone, proof }, copy.index + 1);
  const seen = consider(present);
  const before = state.instancesOn(node).flatMap((status) => placeAtStake(status, seen) ?? []);
  const plan = schedule(copy.schedulerInput(wallMs) ?? present);
  const after = placesIn(plan).filter((it) => it.node !== node);
  const harm = new Guard(seen).againstShift({ before, after, isOfNode: true });
  const doubled = (copy.member(node)?.outlasting ?? []).filter(
    (id) => !mayRunTwice(config, id, level),
  );
  if (doubled.length > 0) return { stopped: [], demoted: [], causes: [], ...harm, doubled };
  if (harm?.causes.length !== 0) return harm;
  // The other nodes are good, so the takeover itself would wait, for example for fencing.
  return { ...harm, causes: plan.actions.flatMap(({ blockedBy }) => blockedBy ?? []).slice(0, 1) };
}

/** Undefined: the end of the lease does not end the instance, or the cluster wants it to end. */
function placeAtStake(
  status: InstanceStatus,
  { situation, verdicts }: Considered,
): Place | undefined {
  const { instance, node, role, assignment, outside, failed } = status;
  const id = primitiveOf(instance);
  const span = situation.spans.get(id);
  const shape = cloneShapeOf(situation.config, id);
  const isPromoted = shape?.unique === false && role === 'promoted';
  const isEnded = isPromoted || (shape?.unique !== false && isBound(instance, shape));
  const isWanted = span?.unit.parts[span.from]?.instances.some(({ id: own, index }) =>
    isPromoted
      ? verdicts[index]?.role === 'promoted'
      : own === instance && verdicts[index]?.node !== undefined,
  );
  const isOwned = (assignment ?? outside) !== undefined;
  return isOwned && isEnded && (isWanted || failed) ? { instance, node, isPromoted } : undefined;
}

/** What a plan provides, unless it has to wait for a person. */
function placesIn({ actions, assignments }: Plan): readonly Place[] {
  const held = actions.filter(({ blockedBy }) => blockedBy && blockedBy.rule !== 'backs-off');
  const blocked = new Set(held.map(({ instance }) => instance));
  return assignments.flatMap(({ instance, node, role }) =>
    node === undefined || blocked.has(instance)
      ? []
      : { instance, node, isPromoted: role === 'promoted' },
  );
}
