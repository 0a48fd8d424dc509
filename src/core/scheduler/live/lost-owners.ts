import { beyondLeaseIn } from '../../../model/agents/beyond-lease.ts';
import { canBeFenced } from '../../../model/fencing/fencing.ts';
import { mayOverlap, mayStillRun, waitsForProof } from '../../../model/fencing/takeover-needs.ts';
import type { Reason } from '../../../model/reason.ts';
import { localAt, mayRun } from '../facts.ts';
import type { NodeView } from '../nodes.ts';
import { partOf, type Situation } from '../situation.ts';
import type { Instance, Part } from '../units.ts';

/** Nodes that are gone and ran the instance; a lost one may still run it. */
export function formerOwners(
  situation: Situation,
  instance: Instance,
  orphans: Situation['orphans'],
): readonly NodeView[] {
  if (instance.home !== undefined) return [];
  const part = partOf(situation, instance);
  return situation.nodes.filter((node) => {
    if (node.presence !== 'lost' && node.presence !== 'down') return false;
    const local = localAt(instance.locals, node.index);
    // The node joined again and was lost before its probe. It may have kept the instance, or got it by a migration.
    const mayBeThere =
      part.settings.migrate ||
      (beyondLeaseIn(situation.facts, part.primitive) !== undefined &&
        needsProofOf(situation, part, node));
    const isWorker = situation.config.nodes[node.id]?.role !== 'witness';
    const isUnprobed = mayBeThere && isWorker && local.state === 'unknown';
    return (
      mayRun(local) ||
      (isUnprobed && mustWaitFor(situation, part, node)) ||
      orphans.some((orphan) => orphan.node === node && mayRun(orphan.local))
    );
  });
}

/** Whether a part must not start anywhere because a node that is gone may still run it. */
export function mustWaitFor(situation: Situation, part: Part, node: NodeView): boolean {
  const { id } = part.primitive;
  if (mayOverlap(part.settings, situation.facts.level)) return false;
  if (!mayStillRun(node, id, true)) return false;
  return mayStillRun(node, id, needsProofOf(situation, part, node));
}

/** Why a part waits for the first of these nodes that may still run it; undefined: none may. */
export function waitForLost(
  situation: Situation,
  part: Part,
  nodes: readonly NodeView[],
): Reason | undefined {
  const lost = nodes.find((node) => mustWaitFor(situation, part, node));
  if (lost === undefined) return undefined;
  const proof = needsProofOf(situation, part, lost) ? ({ needsProof: true } as const) : {};
  return { rule: 'waits-for-lost-node', resource: part.primitive.id, node: lost.id, ...proof };
}

/** Whether it waits for the proof that the node is off, not only for the end of its lease. */
function needsProofOf({ config, facts }: Situation, part: Part, { id }: NodeView): boolean {
  return waitsForProof(part, config.options, canBeFenced(config.fencing, id), facts);
}
