import { type Instant, msBetween } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { ECHO_LEVEL } from '../../../model/levels.ts';
import type { RaftMessage } from '../../raft/messages.ts';
import { isLarge, type NodeContext } from '../context.ts';
import { isWitness } from '../witness-role.ts';
import type { WorkerSummary } from './worker-summary.ts';

/** Makes a message longer than an Ethernet frame, so that a path which loses large packets does not deliver it. */
export const PADDING: string = ' '.repeat(1500);
/** Reads make the leader send many heartbeats. Only one in this time is padded. */
const PAD_EVERY_MS = 400;

/** What a node says of the log when it answers. */
export interface Echo {
  readonly commit: number;
  readonly leader?: NodeId | undefined;
}

/** Between a node and the voters, to show that their streams carry full-size packets in both directions. */
export type EchoMessage =
  | { readonly kind: 'echo-request'; readonly padding: string }
  | ({
      readonly kind: 'echo';
      readonly padding: string;
      readonly workers?: WorkerSummary | undefined;
    } & Echo);

/** Fields beside a heartbeat of Raft or its reply. Older versions ignore them. */
export interface HeartbeatEcho {
  readonly padding?: string | undefined;
  /** Only from the leader, and only if the last padded heartbeat has been answered in the same way. */
  readonly echo?: Echo | undefined;
}

export function answersEchoes(node: NodeId, { state }: NodeContext): boolean {
  return (state.member(node)?.level ?? 1) >= ECHO_LEVEL;
}

export function echoOf({ raft }: NodeContext): Echo {
  return { commit: raft.configurationStatus().commit, leader: raft.leader };
}

/** Lets the heartbeats of Raft serve as echoes, so that an idle follower is not woken up a second time. */
export class HeartbeatEchoes {
  /** On the leader: the last padded heartbeat to each follower. */
  readonly #sent = new Map<NodeId, { readonly at: Instant; isAnswered: boolean }>();
  /** On a follower: the node whose padded heartbeat it is about to answer. */
  #owedTo: NodeId | undefined;

  /** The fields to send with a message of Raft. Witnesses and workers get too few heartbeats, and ask by themselves. */
  fieldsFor(to: NodeId, { kind }: RaftMessage, context: NodeContext): HeartbeatEcho | undefined {
    if (kind === 'heartbeat-reply' && to === this.#owedTo) {
      this.#owedTo = undefined;
      return { padding: PADDING };
    }
    if (kind !== 'heartbeat' || !answersEchoes(to, context)) return undefined;
    if (isLarge(context) || isWitness(context, to)) return undefined;
    const last = this.#sent.get(to);
    if (last !== undefined && msBetween(last.at, context.now) < PAD_EVERY_MS) return undefined;
    this.#sent.set(to, { at: context.now, isAnswered: false });
    return { padding: PADDING, echo: last?.isAnswered ? echoOf(context) : undefined };
  }

  /** Call it for a padded message, before Raft gets that. */
  received(from: NodeId, { kind }: RaftMessage): void {
    if (kind === 'heartbeat') this.#owedTo = from;
    const last = kind === 'heartbeat-reply' ? this.#sent.get(from) : undefined;
    if (last !== undefined) last.isAnswered = true;
  }
}
