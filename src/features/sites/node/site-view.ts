import type { Electorate, Readiness } from '../model/records.ts';
import type { TicketTimes } from '../model/ticket-times.ts';
import type { TicketConfig } from '../model.ts';
import type { SiteState } from '../state/site-state.ts';

/** All that the leader of a site reads of its cluster to decide about tickets. */
export interface SiteView {
  readonly self: string;
  readonly state: SiteState;
  /** As configured. */
  readonly electorate: Electorate;
  /** Those in `tickets:`, and those that this site still claims. */
  readonly tickets: readonly TicketFacts[];
  readonly wallMs: number;
}

export interface TicketFacts {
  readonly ticket: string;
  /** Undefined: it was taken out of `tickets:`. */
  readonly config: TicketConfig | undefined;
  readonly times: TicketTimes;
  /** What the scheduler of this cluster sees. */
  readonly local: LocalState;
  /** A resource that needs the ticket may be running here, or is about to start. */
  readonly isActive: boolean;
  /** The end of the ticket's lease would not stop them. */
  readonly isOutsideLease?: boolean;
  /** One of them should run and does not. */
  readonly isFailing: boolean;
  /** An operation of one of them is in progress. */
  readonly isBusy: boolean;
  /** Whether a node could run them, whatever the state of the data. */
  readonly canRun: boolean;
  readonly readiness: Readiness;
}

export type LocalState = 'granted' | 'standby' | 'revoked';
