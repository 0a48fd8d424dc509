import type { ApiRequest, ApiResponse } from '../../api/requests.ts';
import type { Command } from '../../model/command.ts';
import type { MembershipMessage } from '../membership/membership-message.ts';
import type { PairMessage } from '../membership/pair.ts';
import type { RaftMessage } from '../raft/messages.ts';
import type { DistanceMessage } from './leader/distances.ts';
import type { ReadMessage } from './log/current-reads.ts';
import type { LogHealthMessage } from './log/log-health.ts';
import type { FeedMessage } from './log/log-relay.ts';
import type { ClockMessage } from './members/cluster-clock.ts';
import type { EchoMessage, HeartbeatEcho } from './members/echoes.ts';
import type { Sent } from './members/transit-times.ts';

/** Messages between agents over their streams. Any of them may be lost when a stream breaks. */
export type PeerMessage =
  | ({ readonly kind: 'raft'; readonly message: RaftMessage } & HeartbeatEcho)
  /** Promises of R4 to R6, and reports of R15. */
  | { readonly kind: 'loss'; readonly message: MembershipMessage }
  /** Pledges of T2, T3 and T7, and the question of T6. */
  | { readonly kind: 'pair'; readonly message: PairMessage }
  /** For the leader: append this to the log. Repeated until the log shows its effect. */
  | { readonly kind: 'propose'; readonly command: Command; readonly sent?: Sent }
  /** A client's request, forwarded to the leader of that term: no other one may accept it. */
  | {
      readonly kind: 'request';
      readonly id: number;
      readonly term: number;
      readonly request: ApiRequest;
    }
  | { readonly kind: 'response'; readonly id: number; readonly response: ApiResponse }
  | ReadMessage
  | DistanceMessage
  | FeedMessage
  | EchoMessage
  | LogHealthMessage
  | ClockMessage;
