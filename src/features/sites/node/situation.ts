import type { Instant } from '../../../base/instant.ts';
import type { TicketAnswer } from '../model/messages.ts';
import {
  type Electorate,
  laterTenure,
  type Tenure,
  type TicketRecord,
  type TicketWish,
} from '../model/records.ts';
import type { SiteView, TicketFacts } from './site-view.ts';

/** All that one decision about a ticket depends on. */
export interface Situation {
  readonly view: SiteView;
  readonly facts: TicketFacts;
  readonly record: TicketRecord;
  readonly wish: TicketWish | undefined;
  /** The site to which the vote of this one belongs. */
  readonly boundTo: string | undefined;
  /** The newest answer of another site; undefined: it is silent, or does not know the ticket. */
  readonly answerOf: (site: string) => TicketAnswer | undefined;
  /** Each other cluster has answered this leader, or has had the time for it. */
  readonly hasAsked: boolean;
  /** The start of the leader's agent. The disks of the site were not replaced by old ones since then. */
  readonly upSince: Instant;
  readonly now: Instant;
}

/** The newest tenure in the log and in the answers. */
export function newestTenure({ view, record, answerOf }: Situation): Tenure | undefined {
  const heard = view.electorate.voters.map((site) => answerOf(site)?.last);
  return heard.reduce(laterTenure, record.last);
}

/** A claim needs a majority of each (K6). */
export function electoratesOf({ state, electorate }: SiteView): readonly Electorate[] {
  return electorate.voters.length === 0 ? state.electorates : [...state.electorates, electorate];
}

/** The clusters that may have a ticket: also those that were taken out of `sites:`, until a person has removed them. */
export function clustersOf({ state, electorate }: SiteView): readonly string[] {
  const former = state.electorates.flatMap(({ clusters }) => clusters);
  return [...electorate.clusters, ...former.filter((site) => state.trusted.has(site))];
}
