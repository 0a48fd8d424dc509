import { addMs, type Instant } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import type { RaftCore } from './core.ts';
import {
  type AppendMessage,
  type HeartbeatMessage,
  isOfLeader,
  type RaftMessage,
} from './messages.ts';

/** R19: a leader whose history is in doubt leaves the elections to others for this number of timeouts, … */
const YIELD_TIMEOUTS = 3;
/** … and only once in this number, so that a false alarm cannot keep the group without a leader. */
const YIELD_EVERY_TIMEOUTS = 60;

/** What messages show about this member's own log, and which of them it may take (R17 to R19 in docs/dev/model/repair.md). */
export class LogChecks {
  readonly #core: RaftCore;
  /** It accepts no entries of this term that continue another history, until this time. */
  #doubt: { readonly term: number; readonly until: Instant } | undefined;
  /** When it last stepped down because most voters have another history. */
  #yieldedAt: Instant | undefined;

  constructor(core: RaftCore) {
    this.#core = core;
  }

  /** Begins a repair if the message shows that the disk is in an older state, or stops for good if it is outvoted. */
  inspect(from: NodeId, message: RaftMessage): void {
    const { history, outbox, repair, term } = this.#core;
    // A later leader may have replaced the entries that a former one speaks of.
    if (isOfLeader(message) && message.term < term) return;
    const acknowledged = 'acknowledged' in message ? message.acknowledged : undefined;
    if (acknowledged !== undefined && this.#core.isSetBack(acknowledged)) {
      outbox.note({ kind: 'set-back', peer: from, index: acknowledged.index });
      repair.begin();
    }
    const outvoted = message.kind === 'heartbeat' ? message.outvoted : undefined;
    if (outvoted === undefined || repair.condition !== 'whole' || this.#core.isLoneVoter) return;
    // The hash may be that of a log which has been replaced since.
    if (history.compare(outvoted) !== 'same') return;
    outbox.note({ kind: 'outvoted', after: outvoted.after, to: outvoted.to });
    repair.stop();
  }

  /** A damaged member takes no part in elections, and follows a leader only when its request is answered. */
  listensTo(message: RaftMessage): boolean {
    const { condition, request } = this.#core.repair;
    if (condition !== 'damaged') return condition === 'whole';
    if (message.kind === 'pre-vote' || message.kind === 'vote') return message.isPair === true;
    return request === undefined ? isOfLeader(message) : message.kind === 'heartbeat';
  }

  /** Returns true, and asks the leader again, while the request for a repair has no answer. */
  asksForRepair(leader: NodeId, heartbeat: HeartbeatMessage): boolean {
    const { outbox, repair, term, votedFor } = this.#core;
    // It may have voted in this term, and then for this leader or in vain.
    if (repair.answered(heartbeat) && votedFor === undefined) this.#core.voteFor(leader);
    if (repair.request === undefined) return false;
    outbox.send(leader, { kind: 'heartbeat-reply', term, round: 0, repair: repair.request });
    return true;
  }

  /** Whether an append continues another history. That leaves the majority the time to decide, and no more: the alarm may be false. */
  doubts(leader: NodeId, append: AppendMessage, now: Instant): boolean {
    const { outbox, settings, term } = this.#core;
    const until = this.#doubt?.term === term ? this.#doubt.until : undefined;
    if (until !== undefined && now >= until) return false;
    const history = this.#core.history.contradiction(append);
    if (history === undefined || until !== undefined) return history !== undefined;
    this.#doubt = { term, until: addMs(now, settings.electionMaxMs) };
    outbox.send(leader, { kind: 'heartbeat-reply', term, round: 0, history });
    return true;
  }

  /** Most voters contradict this leader. Returns whether it steps down, so that another one finds out if they agree. */
  yields(now: Instant): boolean {
    if (this.#hasYielded(YIELD_EVERY_TIMEOUTS, now)) return false;
    this.#yieldedAt = now;
    return true;
  }

  leavesElection(now: Instant): boolean {
    return this.#hasYielded(YIELD_TIMEOUTS, now);
  }

  #hasYielded(timeouts: number, now: Instant): boolean {
    const withinMs = timeouts * this.#core.settings.electionMaxMs;
    return this.#yieldedAt !== undefined && now < addMs(this.#yieldedAt, withinMs);
  }
}
