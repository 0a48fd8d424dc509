import type { NodeInput } from '../core/node/node-io.ts';
import type { ClusterConfig } from '../model/config.ts';
import { journal } from '../runtime/journal.ts';
import type { ResourceEvent } from '../runtime/resources/resources.ts';
import { resourcesOfUnit } from './cluster-units.ts';

/** Turns an event of the host into inputs of the agent's machine. Changes of addresses also go to the journal. */
export function resourceInputs(
  event: ResourceEvent,
  config: ClusterConfig | undefined,
): readonly NodeInput[] {
  if (event.kind === 'connections') return [event];
  if (event.kind === 'unit-appeared') {
    return resourcesOfUnit(config, event.unit).map((resource) => ({ kind: 'appeared', resource }));
  }
  const { instance, detail } = event;
  if (event.kind === 'address-restored') {
    journal('warning', `agent: ${instance}: ${detail}`);
    return [{ kind: 'restored', instance, detail }];
  }
  if (event.kind === 'address-possible') {
    journal('notice', `agent: ${instance}: ${detail}`);
    return [{ kind: 'possible', instance }];
  }
  // A main process can be replaced on purpose (an upgrade in place): then the agent's own monitor decides.
  const isDoubt = ['address-doubt', 'finished', 'by-hand'].includes(event.kind);
  const certain = !isDoubt && (event.kind !== 'main-exited' || event.certain);
  const cause = event.kind === 'exited' && event.isByHand && { isByHand: event.isByHand };
  return [{ kind: 'ended', instance, detail, certain, ...cause }];
}
