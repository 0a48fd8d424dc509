import { isFoundPromoted, MAINTENANCE_LEVEL } from '../../../model/lease/outside.ts';
import type { Interrupted } from '../../../model/status.ts';
import { isActive, type Local, localAt } from '../facts.ts';
import type { NodeView } from '../nodes.ts';
import { nodeAt, partOf, type Situation } from '../situation.ts';
import type { Instance } from '../units.ts';
import type { DraftBook } from './draft-book.ts';
import { needsDemotion } from './orphan-actions.ts';

type Step = 'demote' | 'stop' | 'start' | 'promote';

/** An instance that a lost lease has stopped, and the next step to restore it. */
interface Restorable {
  readonly instance: Instance;
  readonly node: NodeView;
  /** Undefined: it runs, or must wait. */
  readonly action: Step | undefined;
  /** An order is in progress, or the instance is not probed yet. */
  readonly isAwaited: boolean;
}

/** The one step that is possible now. Failed instances are stopped first, in reverse order. */
export function nextRestored(
  situation: Situation,
  book: DraftBook,
): (Restorable & { readonly action: Step }) | undefined {
  const items = situation.interrupted
    .flatMap((item) => restorable(situation, item) ?? [])
    .filter((item) => !isTakenOver(item, book));
  if (items.some(({ isAwaited }) => isAwaited)) return undefined;
  const next =
    items.findLast(({ action }) => action === 'demote' || action === 'stop') ??
    items.find(({ action }) => action !== undefined);
  return next?.action === undefined ? undefined : { ...next, action: next.action };
}

/** If only its node is in maintenance, the policy may give an instance or its role to another node. */
function isTakenOver({ instance, action }: Restorable, book: DraftBook): boolean {
  if (action === 'promote') return book.promoting.has(instance.part);
  return (
    action === 'start' && !!book.ofInstance[instance.index]?.some((it) => it.action === action)
  );
}

/** Undefined if it must not or cannot be started again now. */
function restorable(situation: Situation, item: Interrupted): Restorable | undefined {
  const instance = situation.instances.find(({ id }) => id === item.instance);
  const index = situation.nodeIndex.get(item.node);
  if (instance === undefined || index === undefined) return undefined;
  const node = nodeAt(situation, index);
  const { frozen, intended } = partOf(situation, instance);
  const isLeftAlone = frozen !== undefined || node.handsOff !== undefined;
  const isElsewhere = instance.notable.some(
    (other) => other !== index && isActive(localAt(instance.locals, other)),
  );
  if (!isLeftAlone || isElsewhere || intended !== undefined) return undefined;
  if (node.presence !== 'joined' || node.leaving || node.behind) return undefined;
  const local = localAt(instance.locals, index);
  const isAwaited = local.order !== undefined || local.state === 'unknown';
  const action = isAwaited ? undefined : nextStep(local, item.isPromoted, situation.facts.level);
  if (!item.isPromoted || (action !== 'start' && action !== 'promote'))
    return { instance, node, action, isAwaited };
  const copies = partOf(situation, instance).instances.flatMap(({ locals, home }) =>
    home === undefined ? [] : [{ ...localAt(locals, home), at: nodeAt(situation, home) }],
  );
  const isReplaced = copies.some(({ at, failure }) => at.worker && isFoundPromoted(failure));
  if (isReplaced && action === 'promote') return undefined;
  // A node that is behind gets no probe, so a wait for it would not end.
  const isAsked = copies.some(({ at, lookAgain }) => lookAgain && at.worker && !at.behind);
  return { instance, node, action, isAwaited: isAsked };
}

function nextStep(local: Local, isPromoted: boolean, level = 1): Restorable['action'] {
  if (local.state === 'failed')
    return level >= MAINTENANCE_LEVEL && needsDemotion(local) ? 'demote' : 'stop';
  if (local.state === 'stopped') return 'start';
  return local.state === 'started' && isPromoted && !local.isPromoted ? 'promote' : undefined;
}
