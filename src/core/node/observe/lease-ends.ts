/** Which instances of this node the heart stops, as far as the applied log knows them. */

import { beyondLeaseIn } from '../../../model/agents/beyond-lease.ts';
import type { InstanceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { isBound } from '../../../model/resources/clone-shape.ts';
import type { Work } from '../../executor/executor-io.ts';
import type { NodeContext } from '../context.ts';
import { needsLease, workOf } from '../work/instance-work.ts';

interface Ended {
  readonly stopped: readonly InstanceId[];
  readonly demoted: readonly InstanceId[];
}

/** Undefined: none. */
export function endedWithLease(incarnation: number, context: NodeContext): Ended | undefined {
  const instances = new Set([...inGate(context), ...onTheirWay(incarnation, context)]);
  return endedOf([...instances], ({ isKept }) => !isKept, context);
}

/** Those that need no lease, and end when the node gives up its membership. Undefined: none. */
export function endedWithIncarnation(context: NodeContext): Ended | undefined {
  const isEnded = ({ isKept, primitive }: Work): boolean =>
    isKept && beyondLeaseIn(context.state, primitive) === undefined;
  return endedOf(inGate(context), isEnded, context);
}

/** The field of an event that says which of its instances are floating addresses. */
export function addressesAmong(
  instances: readonly InstanceId[],
  { state, self }: NodeContext,
): { readonly addresses?: readonly InstanceId[] } {
  const addresses = instances.filter((instance) => {
    const agent = workOf(state, instance, self)?.primitive.agent;
    return agent !== undefined && kindOf(agent).setsAddresses === true;
  });
  return addresses.length === 0 ? {} : { addresses };
}

function endedOf(
  instances: readonly InstanceId[],
  isEnded: (work: Work) => boolean,
  { state, self }: NodeContext,
): Ended | undefined {
  const ended = instances.flatMap((instance) => {
    const work = workOf(state, instance, self);
    return work !== undefined && isEnded(work) ? [{ instance, isDemoted: work.isOnlyDemoted }] : [];
  });
  if (ended.length === 0) return undefined;
  return {
    stopped: ended.filter(({ isDemoted }) => !isDemoted).map(({ instance }) => instance),
    demoted: ended.filter(({ isDemoted }) => isDemoted).map(({ instance }) => instance),
  };
}

/** The instances that this node may have started or promoted without the applied log showing it yet. */
function onTheirWay(incarnation: number, context: NodeContext): readonly InstanceId[] {
  return [...context.state.orders()]
    .filter((order) => order.node === context.self && order.incarnation === incarnation)
    .filter(({ action }) => action === 'start' || action === 'promote')
    .filter(({ instance, action }) => needsLease(instance, action === 'promote', context))
    .map(({ instance }) => instance);
}

/** The instances that run inside the gate of this node. */
function inGate({ state, self }: NodeContext): readonly InstanceId[] {
  return state.facts().instances.flatMap(({ instance, node, role, failed, outside }) => {
    const isRunning = node === self && role !== 'stopped' && (failed ?? outside) === undefined;
    const work = isRunning ? workOf(state, instance, self) : undefined;
    if (work === undefined || !isBound(instance, work.shape)) return [];
    return role === 'promoted' || !work.isOnlyDemoted ? [instance] : [];
  });
}
