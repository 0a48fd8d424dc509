import type { Command } from '../../model/command.ts';
import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import { RELEASE_LEVEL } from '../../model/levels.ts';
import type { State } from './state.ts';

/**
 * The one primitive whose rows an entry can change; undefined: any. A maintenance causes several such entries for each resource, so
 * the steps that follow each of them must not look at all others. Call it before the entry is applied.
 */
export function onlyPrimitiveOf(state: State, command: Command): ResourceId | undefined {
  if (state.level < RELEASE_LEVEL || state.interrupted.length > 0) return undefined;
  if (command.kind === 'seen') return primitiveOf(command.sighting.instance);
  if (command.kind === 'run-released' || command.kind === 'adopted')
    return primitiveOf(command.instance);
  const order = command.kind === 'result' ? state.orders.get(command.order) : undefined;
  return order?.action === 'probe' ? primitiveOf(order.instance) : undefined;
}
