import type { Instant } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { PortProtocol } from '../../../model/port-protocol.ts';
import type { Ballot, BallotAnswer } from './messages.ts';
import type { SiteIdentity } from './trust.ts';

/** A node asks its leader how long the resources of these tickets may run. */
export interface LeaseQuestion {
  readonly tickets: readonly {
    readonly ticket: string;
    /** What is left of the lease as the node knows it. A new leader knows nothing else. */
    readonly leftMs: number | undefined;
  }[];
}

/** The times count from the sending of the question. A ticket without a lease is left out. */
export interface LeaseAnswer {
  readonly tickets: readonly {
    readonly ticket: string;
    readonly epoch: number;
    readonly startWithinMs: number;
    /** Undefined: the ticket is manual. */
    readonly stopWithinMs: number | undefined;
  }[];
}

/** When a node must have stopped the resources of a ticket. The heart keeps it, and so does the port for an older heart. */
export interface StopDeadline {
  readonly ticket: string;
  readonly incarnation: number;
  readonly epoch: number;
  readonly at: Instant;
}

/** What only the leader of a site answers. */
export type LeaderQuestion =
  | { readonly kind: 'ballot'; readonly from: string; readonly ballot: Ballot }
  | { readonly kind: 'lease'; readonly question: LeaseQuestion };

export type SiteCall =
  | { readonly kind: 'leader'; readonly leader: NodeId | undefined }
  | { readonly kind: 'make-identity' }
  | { readonly kind: 'ballot'; readonly id: number; readonly site: string; readonly ballot: Ballot }
  | { readonly kind: 'lease'; readonly id: number; readonly question: LeaseQuestion }
  /** The answer to `asked`; undefined: this node cannot give one. */
  | {
      readonly kind: 'reply';
      readonly id: number;
      readonly answer: BallotAnswer | LeaseAnswer | undefined;
    }
  /** Answered by `recalled` before the agent does anything else. */
  | { readonly kind: 'recall' }
  /** Must be done when the call returns. */
  | { readonly kind: 'remember'; readonly deadlines: readonly StopDeadline[] }
  | { readonly kind: 'warn'; readonly text: string };

export type SiteNews =
  | { readonly kind: 'identity'; readonly identity: SiteIdentity }
  /** A text is the reason why there is no answer. */
  | { readonly kind: 'ballot'; readonly id: number; readonly answer: BallotAnswer | string }
  | { readonly kind: 'lease'; readonly id: number; readonly answer: LeaseAnswer }
  | { readonly kind: 'asked'; readonly id: number; readonly question: LeaderQuestion }
  /** What the former agent had asked to remember. */
  | { readonly kind: 'recalled'; readonly deadlines: readonly StopDeadline[] };

export const siteProtocol: PortProtocol<SiteCall, SiteNews> = new PortProtocol('sites');
