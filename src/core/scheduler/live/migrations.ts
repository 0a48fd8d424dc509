import type { NodeId } from '../../../model/ids.ts';
import { isActive, localAt } from '../facts.ts';
import type { NodeView } from '../nodes.ts';
import { nodeAt, type Situation } from '../situation.ts';
import type { Instance } from '../units.ts';

/** A live migration of an instance that has begun and is not complete. */
export interface Migration {
  /**
   * `sending`: the source works on it. `arrived`: the source has reported success. `taken`: the target has too, and the
   * stop on the source remains. `unfinished`: it has failed or was interrupted, so the instance may be on either node.
   */
  readonly phase: 'sending' | 'arrived' | 'taken' | 'unfinished';
  readonly source: NodeView;
  readonly target: NodeView;
}

const none: readonly never[] = [];

export function migrationsOf(situation: Situation, instance: Instance): readonly Migration[] {
  const { notable, locals } = instance;
  const find = (id: NodeId | undefined): NodeView | undefined => {
    const index = id && situation.nodeIndex.get(id);
    return index === undefined ? undefined : nodeAt(situation, index);
  };
  return notable.flatMap((index): readonly Migration[] => {
    const { order, arrivingFrom, migratedTo, state } = localAt(locals, index);
    const here = nodeAt(situation, index);
    const source = find(arrivingFrom);
    if (source !== undefined) {
      const isGiven = state === 'stopped' && localAt(locals, source.index).migratedTo === here.id;
      return [{ phase: isGiven ? 'arrived' : 'unfinished', source, target: here }];
    }
    const isSending = order?.action === 'migrate-to';
    const target = find(isSending ? order.peer : migratedTo);
    if (target === undefined) return none;
    if (isSending) return [{ phase: 'sending', source: here, target }];
    const isTaken = here.presence === 'joined' && isActive(localAt(locals, target.index));
    return isTaken ? [{ phase: 'taken', source: here, target }] : none;
  });
}
