import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { ELSEWHERE_LEVEL } from '../../../model/levels.ts';
import type { TicketElsewhere } from '../../../model/status.ts';
import { holderOf } from '../model/records.ts';
import { sites } from '../state.ts';

export interface ElsewhereNote {
  readonly ticket: string;
  readonly elsewhere: TicketElsewhere | undefined;
}

/** The tickets that this cluster does not have, and of which the scheduler has an outdated explanation. */
export function outdatedNotes(state: ClusterState): readonly ElsewhereNote[] {
  if (state.level < ELSEWHERE_LEVEL) return [];
  const { tickets = [] } = state.facts();
  return [...state.sections.of(sites).records.keys()].flatMap((ticket) => {
    const status = tickets.find((item) => item.ticket === ticket);
    const noted = status?.elsewhere;
    const elsewhere = elsewhereOf(state, ticket);
    const isSame =
      (noted === undefined) === (elsewhere === undefined) && noted?.site === elsewhere?.site;
    return isSame || status?.granted === true ? [] : [{ ticket, elsewhere }];
  });
}

/** Undefined: a person can grant it here, because it is revoked, new or not shared. */
function elsewhereOf(state: ClusterState, ticket: string): TicketElsewhere | undefined {
  const { records, contacts } = state.sections.of(sites);
  const last = records.get(ticket)?.last;
  const isShared = state.config?.tickets?.some(({ id }) => id === ticket) === true;
  if (!isShared || last === undefined || last.end?.isRevoked === true) return undefined;
  const contact = contacts.get(holderOf(last) ?? '');
  return contact === undefined || contact.trouble !== undefined ? {} : { site: contact.site };
}
