/** The rule against a second owner (P1). The scheduler plans by it, and the store refuses each order that breaks it. */

import type { ClusterConfig } from '../config.ts';
import { canBeFenced } from '../fencing/fencing.ts';
import { mayOverlap, mayStillRun, needsProof, waitsForProof } from '../fencing/takeover-needs.ts';
import { type InstanceId, isExclusive, type NodeId, primitiveOf, type ResourceId } from '../ids.ts';
import type { HazardFacts } from '../lease/hazards.ts';
import { LEFT_RUNNING_LEVEL, RELEASE_LEVEL, RUNS_LEVEL } from '../levels.ts';
import { cloneShapeOf } from '../resources/clone-shape.ts';
import { settingsOf } from '../resources/resource-settings.ts';
import { primitiveById, promotedMaxOf } from '../resources/resources.ts';
import type { MemberStatus, Order } from '../status.ts';
import { isOutside, type RunRecord } from './run-record.ts';

export interface RunFacts extends HazardFacts {
  readonly config: ClusterConfig;
  readonly level: number;
  member(node: NodeId): MemberStatus | undefined;
  /** The runs of a primitive, and those that have it as a successor. */
  concerning(resource: ResourceId): readonly RunRecord[];
}

type Wanted = Pick<Order, 'action' | 'instance' | 'node' | 'peer'>;

/** The runs that must end, or lose their role, before an action may be ordered. */
export function rivalsOf(wanted: Wanted, facts: RunFacts): readonly RunRecord[] {
  const { action, instance, node, peer } = wanted;
  if (!['start', 'promote', 'migrate-to', 'migrate-from'].includes(action)) return [];
  const resource = primitiveOf(instance);
  const giver = action === 'migrate-from' ? peer : undefined;
  const others = facts
    .concerning(resource)
    .filter((run) => run.instance !== instance || (run.node !== node && run.node !== giver));
  const counts = (run: RunRecord): boolean => isBinding(run, resource, facts);
  const isPredecessor = (run: RunRecord): boolean => run.successors?.includes(resource) === true;
  if (action === 'promote') {
    const holders = others
      .filter((run) => run.isPromoted || isExclusive(run.instance) || hasUnknownRole(run, facts))
      .filter(counts);
    return holders.length < promotedMaxOf(facts.config, resource) ? [] : holders;
  }
  return others
    .filter((run) => run.instance === instance || isPredecessor(run))
    .filter((run) => run.node === node || mayRunOnce(facts.config, instance))
    .filter(counts);
}

/** A person may have promoted a copy outside the lease while its node could not report that. */
function hasUnknownRole(run: RunRecord, facts: RunFacts): boolean {
  if (facts.level < RELEASE_LEVEL || !isOutside(run)) return false;
  const member = facts.member(run.node);
  return run.isUnprobed === true || member?.presence !== 'joined' || member.behind !== undefined;
}

/** Whether an instance may be active on only one node: true for all except interchangeable copies of clones. */
export function mayRunOnce(config: ClusterConfig | undefined, instance: InstanceId): boolean {
  if (isExclusive(instance)) return true;
  return config !== undefined && cloneShapeOf(config, primitiveOf(instance))?.unique === true;
}

/** Whether a resource waits for the end of a run. Its settings may accept one that the cluster cannot stop at present. */
function isBinding(run: RunRecord, resource: ResourceId, facts: RunFacts): boolean {
  const member = facts.member(run.node);
  if (member === undefined) return false;
  const isJoined = member.presence === 'joined';
  if (isJoined && !run.isUnprobed && !run.isGivenUp) return true;
  if (isLeftRunning(run, member, facts.level)) return true;
  const settings = settingsOf(facts.config, resource);
  if (mayOverlap(settings, RUNS_LEVEL)) return false;
  if ((isJoined || isOutside(run)) && settings.acceptSplitBrain !== true) return true;
  return mayStillRun(member, primitiveOf(run.instance), awaitsProof(facts, resource, run));
}

/** A node that has left is still in the network, and nothing would end an overlap with this run. */
export function isLeftRunning(
  run: RunRecord,
  member: MemberStatus | undefined,
  level = 1,
): boolean {
  return member?.presence === 'left' && run.custody === 'released' && level >= LEFT_RUNNING_LEVEL;
}

/** Whether the settings of a resource ask for the proof that the node of a run is off. */
export function awaitsProof(
  facts: RunFacts,
  resource: ResourceId,
  { node, instance }: Pick<RunRecord, 'node' | 'instance'>,
): boolean {
  const { config } = facts;
  const primitive = primitiveById(config, resource);
  const settings = settingsOf(config, resource);
  if (primitive === undefined) return needsProof(settings.needs, config.options);
  // The run may be that of a previous name of the resource, and its hazards are known under that name.
  const part = { primitive: { ...primitive, id: primitiveOf(instance) }, settings };
  return waitsForProof(part, config.options, canBeFenced(config.fencing, node), facts);
}

/** The resources whose orders a run may hold up. */
export function concernedBy({ instance, successors = [] }: RunRecord): ReadonlySet<ResourceId> {
  return new Set([primitiveOf(instance), ...successors]);
}
