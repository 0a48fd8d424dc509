import { cloneShapeOf, isBound } from '../../../model/clone-shape.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { canBeFenced } from '../../../model/fencing.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { mayRunTwice } from '../../../model/outlasting.ts';
import type { Plan } from '../../../model/plan.ts';
import type { InstanceStatus } from '../../../model/status.ts';
import { schedule } from '../../scheduler/schedule.ts';
import { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';

type Facts = Pick<NodeContext, 'state' | 'wallMs'>;

/** Rules with dates and the ends of bans change a plan without a new entry of the log. */
const VALID_MS = 5000;

/** Asks the scheduler what the loss of a living node would cost. An answer takes two plans, so it is kept. */
export class Heirs {
  #basis = '';
  readonly #answers = new Map<NodeId, readonly ResourceId[]>();

  /** The resources that would stay down, or run twice, if the lease of the node ended now. */
  lackingFor(node: NodeId, facts: Facts): readonly ResourceId[] {
    const basis = `${facts.state.changed} ${Math.floor(facts.wallMs / VALID_MS)}`;
    if (basis !== this.#basis) this.#answers.clear();
    this.#basis = basis;
    const answer = this.#answers.get(node) ?? withoutHeir(node, facts);
    this.#answers.set(node, answer);
    return answer;
  }
}

function withoutHeir(node: NodeId, { state, wallMs }: Facts): readonly ResourceId[] {
  const { config, level } = state;
  const member = state.member(node);
  const present = state.schedulerInput(wallMs);
  if (config === undefined || member === undefined || present === undefined) return [];
  const copy = ClusterState.fromImage(state.image());
  const gone = { node, incarnation: member.incarnation, atMs: wallMs };
  const proof = canBeFenced(config.fencing, node) ? 'fencing' : 'lease';
  copy.apply({ kind: 'lost', ...gone }, copy.index + 1);
  copy.apply({ kind: 'down', ...gone, proof }, copy.index + 1);
  const wanted = servicesOf(schedule(present), config);
  const left = servicesOf(schedule(copy.schedulerInput(wallMs) ?? present), config, node);
  const stranded = state.instancesOn(node).filter((status) => {
    const service = serviceOf(status, config);
    if (service === undefined || (status.assignment ?? status.outside) === undefined) return false;
    return (wanted.has(service) || status.failed !== undefined) && !left.has(service);
  });
  const doubled = (copy.member(node)?.outlasting ?? []).filter(
    (id) => !mayRunTwice(config, id, level),
  );
  return [...new Set([...stranded.map(({ instance }) => primitiveOf(instance)), ...doubled])];
}

/** What a plan provides on other nodes than `without`, unless it has to wait for a person. */
function servicesOf(plan: Plan, config: ClusterConfig, without?: NodeId): ReadonlySet<string> {
  const blocked = new Set<InstanceId>();
  for (const { instance, blockedBy } of without === undefined ? [] : plan.actions) {
    if (blockedBy !== undefined && blockedBy.rule !== 'backs-off') blocked.add(instance);
  }
  const placed = plan.assignments.filter(
    ({ instance, node }) => node !== undefined && node !== without && !blocked.has(instance),
  );
  return new Set(
    placed.flatMap(
      ({ instance, role }) => serviceOf({ instance, role: role ?? 'started' }, config) ?? [],
    ),
  );
}

/** What another node has to provide in place of an instance. Undefined for a copy that is like all others. */
function serviceOf(
  { instance, role }: Pick<InstanceStatus, 'instance' | 'role'>,
  config: ClusterConfig,
): string | undefined {
  const id = primitiveOf(instance);
  const shape = cloneShapeOf(config, id);
  if (shape?.unique !== false) return isBound(instance, shape) ? instance : undefined;
  return role === 'promoted' ? `promoted ${id}` : undefined;
}
