import { isExclusive, type NodeId, primitiveOf } from '../../model/ids.ts';
import { settingsOf } from '../../model/resource-settings.ts';
import { mayOverlap } from '../../model/takeover-needs.ts';
import { expectedStart } from '../executor/operations.ts';
import { isLarge, type NodeContext } from './context.ts';
import { workOf } from './duties.ts';
import { isWitness } from './witness-role.ts';

/**
 * If the only other node that runs resources misses its heartbeats, this node may soon have to start what may overlap.
 * It prepares that before anything is decided: whether another host has a floating address takes as long to find out as the
 * decision. Preparing changes nothing, so it does no harm if the other node is heard again.
 *
 * Only for what may overlap: before an exclusive resource starts, the network is asked when its former node is known to
 * be down.
 */
export class ExpectedStarts {
  /** Prepared since the other node was heard last. */
  #isPrepared = false;

  viewChanged(context: NodeContext): void {
    if (isLarge(context)) return;
    const peer = onlyPeer(context);
    const seen = context.view?.peers.find(({ node }) => node === peer);
    const isMissed = seen !== undefined && (seen.late === true || !seen.heard);
    if (isMissed && peer !== undefined && !this.#isPrepared) prepare(peer, context);
    this.#isPrepared = isMissed;
  }
}

function prepare(peer: NodeId, { state, self, emit }: NodeContext): void {
  const { config } = state;
  if (config === undefined) return;
  for (const { instance, node, assignment } of state.facts().instances) {
    const isOurs = node === peer && assignment !== undefined && isExclusive(instance);
    if (!isOurs || !mayOverlap(settingsOf(config, primitiveOf(instance)), state.level)) continue;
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
