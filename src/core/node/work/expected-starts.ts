import { mayOverlap } from '../../../model/fencing/takeover-needs.ts';
import { isExclusive, type NodeId, primitiveOf } from '../../../model/ids.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { expectedStart } from '../../executor/operations.ts';
import type { HeartToAgent } from '../../membership/heart-protocol.ts';
import { isLarge, type NodeContext } from '../context.ts';
import type { Applied, NodePart } from '../node-part.ts';
import { isWitness } from '../witness-role.ts';
import { workOf } from './instance-work.ts';

/** Every node asks for every address of the lost one, so larger clusters do not prepare. */
const PREPARING_NODES_MAX = 7;

/**
 * Prepares starts that may soon be ordered here: whether another host has a floating address takes as long to find out as
 * the decision. Preparing changes nothing, so it does no harm if the start does not come (docs/dev/adr/0077).
 *
 * - What may overlap: when the only other node that runs resources misses its heartbeats.
 * - What is exclusive: when its node is lost, during the time in which that node must stop it.
 */
export class ExpectedStarts implements NodePart {
  /** Prepared since the other node was heard last. */
  #isPrepared = false;

  fromHeart({ kind }: HeartToAgent, context: NodeContext): void {
    if (kind !== 'view' || isLarge(context)) return;
    const peer = onlyPeer(context);
    const seen = context.view?.peers.find(({ node }) => node === peer);
    const isMissed = seen !== undefined && (seen.late === true || !seen.heard);
    if (isMissed && peer !== undefined && !this.#isPrepared) prepare(peer, true, context);
    this.#isPrepared = isMissed;
  }

  applied({ done }: Applied, context: NodeContext): void {
    if (done?.command.kind !== 'lost' || context.incarnation === 0 || isWitness(context)) return;
    const { state, self } = context;
    const { node } = done.command;
    const isLost = node !== self && state.member(node)?.presence === 'lost';
    if (isLost && state.members().length <= PREPARING_NODES_MAX) prepare(node, false, context);
  }
}

/** `isOverlapping`: selects the resources of the peer that may overlap, or the others. */
function prepare(peer: NodeId, isOverlapping: boolean, { state, self, emit }: NodeContext): void {
  const { config } = state;
  if (config === undefined) return;
  for (const { instance, node, assignment } of state.facts().instances) {
    const isOurs = node === peer && assignment !== undefined && isExclusive(instance);
    if (!isOurs) continue;
    const settings = settingsOf(config, primitiveOf(instance));
    if (mayOverlap(settings, state.level) !== isOverlapping) continue;
    const work = workOf(state, instance, self);
    if (work !== undefined) emit({ kind: 'prepare', operation: expectedStart(instance, work) });
  }
}

/** The other node, if only two run resources. */
function onlyPeer(context: NodeContext): NodeId | undefined {
  const { self, state } = context;
  const others = state
    .members()
    .map(({ node }) => node)
    .filter((node) => node !== self && !isWitness(context, node));
  return others.length === 1 && !isWitness(context) ? others[0] : undefined;
}
