/** What the log refuses because another site could start resources that may still run here. */

import type { ClusterConfig } from '../../../model/config.ts';
import { type Objection, type Outcome, refused } from '../../../model/outcome.ts';
import { usesTicket } from '../../../model/runs/ticket-users.ts';
import type { SectionEntry } from '../../../sections/section.ts';
import type { SiteCommand, SiteState } from './site-state.ts';

/** K4: the leader may have decided before an entry that has found or started one of the resources. */
export function earlyRelease(
  state: SiteState,
  command: SiteCommand,
  { config, runs }: SectionEntry,
): Outcome | undefined {
  if (command.kind !== 'records' || config === undefined) return undefined;
  for (const { ticket, claim } of command.records) {
    const { phase = 'claiming' } = state.records.get(ticket)?.claim ?? {};
    if (claim !== undefined || phase === 'claiming') continue;
    const run = runs?.().find((it) => usesTicket(config, ticket, it));
    if (run === undefined) continue;
    return refused('stale', `${run.node} may still run ${run.instance}, which needs ${ticket}`);
  }
  return undefined;
}

/** Other sites take an automatic ticket after a time. It becomes a manual one only when all of them have agreed. */
export function automaticTicket(state: SiteState, config: ClusterConfig): Objection | undefined {
  const written = config.tickets?.find(({ failover }) => failover === 'automatic')?.id;
  const leased = [...state.records.values()].find(({ claim }) => claim?.isLeased)?.ticket;
  if ((written ?? leased) === undefined) return undefined;
  return {
    text: `another site would take the ticket ${written ?? leased} while its resources still run here`,
    hint:
      written === undefined
        ? 'it becomes manual when all sites have answered; see "holdfast site status"'
        : 'first give it `failover: manual` on all sites',
  };
}
