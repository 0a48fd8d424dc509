import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import type { PlannedAction } from '../../../model/plan.ts';
import { copyAttribute } from '../../../model/resources/copy-holders.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import type { NodeContext } from '../context.ts';

/**
 * Says which actions would start a new copy of a clone with `replace-after` although no node is known to have its data.
 * The log may name a source that has been off for hours: without a quorum no loss is recorded, and a new leader needs some
 * seconds to declare it. The new copy would begin empty.
 */
export function startsWithoutSource(context: NodeContext): (action: PlannedAction) => boolean {
  const { state } = context;
  const doubted = (state.config?.resources ?? []).flatMap((clone) => {
    if (clone.kind !== 'clone' || clone.replaceAfterMs === undefined) return [];
    const { instances, kept } = state.facts();
    const primitives = primitivesOf(clone).map(({ id }) => id);
    const hasData = (node: NodeId): boolean =>
      kept?.[node]?.[copyAttribute(clone.id)] !== undefined;
    const sources = instances.filter(
      ({ instance, node, role }) =>
        primitives.includes(primitiveOf(instance)) && role !== 'stopped' && hasData(node),
    );
    const isDoubted = sources.length > 0 && !sources.some(({ node }) => isAsInLog(node, context));
    return isDoubted ? [{ primitives, hasData }] : [];
  });
  return ({ action, instance, node }) =>
    action === 'start' &&
    doubted.some(
      ({ primitives, hasData }) => primitives.includes(primitiveOf(instance)) && !hasData(node),
    );
}

/** The node is heard, by this one or by a peer, and has not booted since it joined. */
function isAsInLog(node: NodeId, { self, state, view, incarnation }: NodeContext): boolean {
  const joined = state.member(node)?.incarnation;
  if (node === self) return incarnation === joined;
  const heard = view?.peers.filter((peer) => peer.heard) ?? [];
  const direct = heard.find((peer) => peer.node === node);
  if (direct !== undefined) return direct.incarnation === joined;
  return heard.some(({ hears }) => hears.includes(node));
}
