import { marginMs } from '../../../core/membership/margin.ts';
import { assume } from '../../../core/node/alone/interim-state.ts';
import { isHeard, type NodeContext } from '../../../core/node/context.ts';
import { nodePatience } from '../../../core/node/work/own-patience.ts';
import { schedule } from '../../../core/scheduler/schedule.ts';
import { armedCopy } from '../../../core/store/armed-copy.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { canBeFenced } from '../../../model/fencing/fencing.ts';
import { mayOverlap, waitsForProof } from '../../../model/fencing/takeover-needs.ts';
import { type InstanceId, isExclusive, type NodeId, primitiveOf } from '../../../model/ids.ts';
import { mayRunAlone } from '../../../model/lease/runs-alone.ts';
import type { PlannedAction } from '../../../model/plan.ts';
import { reasonText } from '../../../model/reason-text.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { primitiveById } from '../../../model/resources/resources.ts';
import { NOT_RUNNING } from '../../../model/status.ts';
import type { Silent } from '../model/notes.ts';
import type { Would } from '../model.ts';

const nothing = (why: string): Would => ({ action: 'nothing', why });

/** What the scheduler of an armed cluster does with each instance, in a copy of the state. */
function planned(copy: ClusterState, wallMs: number): (instance: InstanceId) => Would {
  const input = copy.schedulerInput(wallMs);
  const { actions = [], assignments = [] } = input === undefined ? {} : schedule(input);
  return (instance) => {
    const id = primitiveOf(instance);
    const wanted: PlannedAction['action'] = isExclusive(instance) ? 'start' : 'promote';
    const found = actions.find((it) => it.action === wanted && primitiveOf(it.instance) === id);
    if (found !== undefined && !found.blockedBy) return { action: 'take-over', node: found.node };
    // The scores are in the other manager.
    if (wanted === 'promote') return { action: 'take-over', why: 'if the agent prefers that copy' };
    const reason = found?.blockedBy ?? assignments.find((it) => it.instance === instance)?.reason;
    return nothing(reason === undefined ? 'it is not to run' : reasonText(reason));
  };
}

/** An instance on this node has just ended. The state does not have that yet. */
export function wouldAfterEnd(instance: InstanceId, context: NodeContext): Would {
  const { state, self: node, wallMs } = context;
  const copy = armedCopy(state, wallMs);
  const incarnation = copy.member(node)?.incarnation ?? 0;
  const assignment = copy.instance(instance, node)?.assignment ?? 0;
  const end = { action: 'exit', exitCode: NOT_RUNNING, reason: 'it has ended' } as const;
  assume(copy, { kind: 'failure', node, incarnation, instance, assignment, ...end }, context);
  const would = planned(copy, wallMs)(instance);
  if (would.action === 'nothing') return would;
  const action = (would.node ?? node) === node ? 'restart' : 'take-over';
  return { action, node: would.node, atMs: wallMs, why: 'as after a failure' };
}

/** A peer that runs these instances has just been silent for its lease time `detectMs`, which ended at `lostMs`. */
export function wouldAfterLoss(
  peer: NodeId,
  instances: readonly InstanceId[],
  {
    lostMs,
    detectMs,
    voters,
  }: { readonly lostMs: number; readonly detectMs: number; readonly voters: readonly NodeId[] },
  context: NodeContext,
): Silent['plans'] {
  const { state, self, wallMs } = context;
  const { config, level } = state;
  if (config === undefined || instances.length === 0) return [];
  const { options, fencing } = config;
  const copy = armedCopy(state, wallMs);
  const { incarnation = 0, selfStopMs = options.selfStopMs } = copy.member(peer) ?? {};
  // A node has patience only while the cluster is armed.
  const givenUpMs = lostMs + Math.max(0, (nodePatience(copy, peer)?.ms ?? 0) - detectMs);
  assume(copy, { kind: 'lost', node: peer, incarnation }, context);
  assume(copy, { kind: 'down', node: peer, incarnation, proof: 'confirmed' }, context);
  const planFor = planned(copy, wallMs);
  const hasQuorum = 2 * voters.filter((voter) => isHeard(context, voter)).length > voters.length;
  const isPair = state.memberCount === 2;
  const isFenceable = canBeFenced(fencing, peer);
  const wouldOf = (instance: InstanceId): Would => {
    const primitive = primitiveById(config, primitiveOf(instance));
    if (primitive === undefined) return nothing('it is not configured');
    const settings = settingsOf(config, primitive.id);
    const would = planFor(instance);
    if (would.action === 'nothing') return would;
    const isAlone = !hasQuorum && isPair && voters.length === 1;
    if (isAlone && mayRunAlone(instance, config, level))
      return { ...would, node: self, atMs: lostMs };
    const isRace = !hasQuorum && options.twoNode === true && isFenceable;
    if (!hasQuorum && !isRace) return nothing(`${self} had no quorum without ${peer}`);
    if (!isRace && mayOverlap(settings, level)) return { ...would, atMs: lostMs };
    const atMs = givenUpMs + selfStopMs + marginMs(options.detectMaxMs, selfStopMs);
    if (!isRace && !waitsForProof({ primitive, settings }, options, isFenceable, state))
      return { ...would, atMs };
    if (!isFenceable) return nothing(`it needs a confirmation that ${peer} is off`);
    return { ...would, atMs: isRace ? givenUpMs : atMs, why: `or later, when ${peer} is fenced` };
  };
  return instances.map((instance) => ({
    resource: primitiveOf(instance),
    would: wouldOf(instance),
  }));
}
