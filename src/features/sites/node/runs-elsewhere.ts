import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { dataOf } from '../model/ticket-resources.ts';
import { sites } from '../state.ts';

/** Whether a site that answers runs a ticket for which this resource keeps the copy of the data. */
export function hasPrimaryElsewhere(state: ClusterState, resource: ResourceId): boolean {
  const { config } = state;
  if (config?.tickets === undefined) return false;
  const tickets = config.tickets
    .filter((ticket) => dataOf(config, ticket).some(({ id }) => id === resource))
    .map(({ id }) => id);
  return state.sections
    .of(sites)
    .contacts.values()
    .filter(({ trouble }) => trouble === undefined)
    .some((site) => site.tickets.some((it) => it.isRunning && tickets.includes(it.ticket)));
}
