import { MAINTENANCE_LEVEL, PROMOTED } from '../../../model/lease/outside.ts';
import type { Interrupted } from '../../../model/status.ts';
import { isActive, type Local, localAt } from '../facts.ts';
import type { NodeView } from '../nodes.ts';
import { nodeAt, partOf, type Situation } from '../situation.ts';
import type { Instance } from '../units.ts';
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
): (Restorable & { readonly action: Step }) | undefined {
  const items = situation.interrupted.flatMap((item) => restorable(situation, item) ?? []);
  if (items.some(({ isAwaited }) => isAwaited)) return undefined;
  const next =
    items.findLast(({ action }) => action === 'demote' || action === 'stop') ??
    items.find(({ action }) => action !== undefined);
  return next?.action === undefined ? undefined : { ...next, action: next.action };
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
  if (node.presence !== 'joined' || node.leaving) return undefined;
  const local = localAt(instance.locals, index);
  const isAwaited = local.order !== undefined || local.state === 'unknown';
  const action = isAwaited ? undefined : nextStep(local, item.isPromoted, situation.facts.level);
  if (action !== 'promote') return { instance, node, action, isAwaited };
  const copies = partOf(situation, instance).instances.flatMap(({ locals, home }) =>
    home !== undefined && nodeAt(situation, home).worker ? [localAt(locals, home)] : [],
  );
  // A copy that a person has promoted fails its probe, and keeps its former role in the log.
  if (copies.some(({ failure }) => failure && PROMOTED.includes(failure.exitCode)))
    return undefined;
  return { instance, node, action, isAwaited: copies.some(({ lookAgain }) => lookAgain) };
}

function nextStep(local: Local, isPromoted: boolean, level = 1): Restorable['action'] {
  if (local.state === 'failed')
    return level >= MAINTENANCE_LEVEL && needsDemotion(local) ? 'demote' : 'stop';
  if (local.state === 'stopped') return 'start';
  return local.state === 'started' && isPromoted && !local.isPromoted ? 'promote' : undefined;
}
