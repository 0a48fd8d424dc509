import type { Instant } from '../../base/instant.ts';
import { AGE_LIMIT_MS, isOwnFault } from '../../model/nodes/progress.ts';
import { STEADY_MS } from './crash-loop.ts';
import type { Departure } from './departure.ts';
import type { Configure, HeartParts } from './heart-parts.ts';
import type { HeartTiming } from './heart-protocol.ts';
import { HeartbeatSender, type Round } from './heartbeat-sender.ts';
import { mustMakeWay } from './making-way.ts';
import { sooner } from './never.ts';
import { inAges, newsOf } from './own-progress.ts';
import type { StatedProgress } from './packet.ts';
import type { PeerWatch } from './peer-watch.ts';
import { Workers } from './workers.ts';

/** The rounds of heartbeats of this node: who gets one, and whether it asks for a lease. */
export class OwnRounds {
  readonly #parts: HeartParts;
  readonly #departure: Departure;
  readonly #sender: HeartbeatSender;
  readonly #workers = new Workers();
  /** There was no working agent for too long: this node asks for no lease. */
  #givenUp = false;
  /** Agents greet and die, and what this node does about it. */
  #loop: 'none' | 'keeps-lease' | 'gives-up' = 'none';
  #hasNewRuns = false;
  /** What the last round said about the reports of the agent. */
  #reportsLate = false;
  /** The same about the progress (`newsOf`). */
  #news = '';

  constructor(parts: HeartParts, departure: Departure) {
    this.#parts = parts;
    this.#departure = departure;
    this.#sender = new HeartbeatSender(parts.run, parts.peers, parts.guard.lease, parts.out);
  }

  /** When the next round is due, or the repetition of a heartbeat. */
  get due(): Instant {
    return sooner(this.#parts.rounds.dueAt, this.#sender.due);
  }

  /** Sends heartbeats whose acks are late on the other links. */
  repeat(now: Instant): void {
    this.#sender.repeat(now);
  }

  /** A peer has a new run, which is saved with the next round. */
  noteNewRun(): void {
    this.#hasNewRuns = true;
  }

  sendRound(configure: Configure, now: Instant): void {
    const { peers, sends, rounds, guard, agent, pace } = this.#parts;
    const { timing } = configure;
    const { lease } = guard;
    rounds.next(now, lease.intervalMs(timing.intervalMs, now));
    this.#checkGrace(timing, now);
    this.#checkLoop(timing, now);
    this.#checkWay(configure, now);
    this.#saveRuns();
    const isAnnounced = this.#departure.isAnnounced;
    // R17: without a whole log the node cannot end its retired incarnation by a join, so the others must declare it lost.
    const hasWithdrawn = this.#parts.voter.abstains && guard.incarnation === 0;
    const isOut = guard.lost || this.#givenUp || this.#loop === 'gives-up' || hasWithdrawn;
    const incarnation = isOut ? 0 : lease.incarnation;
    pace.choose(peers, lease, timing, isAnnounced || isOut, now);
    const present = this.#parts.progress.present(now);
    const progress = present && inAges(present, now);
    this.#followReports(progress);
    const isWorker = (peer: PeerWatch): boolean => pace.isWorker(peer, lease);
    const receivers = peers.list.filter((peer) => now >= peer.sendAt && !isWorker(peer));
    if (receivers.length === 0 && peers.list.length > 0 && configure.isLarge !== true) {
      rounds.pause(peers.sendAt);
      return;
    }
    rounds.sent(now);
    const round = {
      incarnation,
      sequence: sends.sent(now),
      agent: agent.working && this.#loop === 'none',
      reportsLate: this.#reportsLate,
      progress,
      isWitness: pace.isWitness,
      isAnnounced,
      asksForLongest: isAnnounced || configure.wantsLongLease === true,
      patienceMs: incarnation > 0 && guard.hasProcesses ? configure.patienceMs : undefined,
      takesTurns: configure.takesTurns === true,
      timing,
    };
    if (incarnation > 0) lease.sent(now, this.#ownGrantMs(timing));
    const workers = configure.isLarge === true ? this.#dueWorkers(round, now) : [];
    this.#sender.send(round, receivers, workers, now);
  }

  /** A slow heartbeat would bring the change seconds later. A witness runs nothing. */
  #followReports(progress: StatedProgress | undefined): void {
    const { agent, pace, peers, guard, views } = this.#parts;
    const areLate = agent.reportsLate && !pace.isWitness;
    // Peers show this node as unknown until they have a current testimony again.
    const isCurrent = pace.isWitness || (progress?.testimony?.agoMs ?? Infinity) <= AGE_LIMIT_MS;
    const news = `${newsOf(progress)} ${isCurrent}`;
    if (areLate === this.#reportsLate && news === this.#news) return;
    if (news !== this.#news) views.changed();
    this.#news = news;
    this.#reportsLate = areLate;
    for (const peer of peers.list) {
      if (!pace.isWorker(peer, guard.lease)) peer.sendSoon();
    }
  }

  #dueWorkers(
    { incarnation, agent, reportsLate, timing }: Round,
    now: Instant,
  ): readonly PeerWatch[] {
    const { peers, guard, pace } = this.#parts;
    const { lease } = guard;
    const workers = peers.list.filter((peer) => pace.isWorker(peer, lease));
    const news = [
      incarnation,
      agent,
      reportsLate,
      this.#news,
      ...peers.heardOf(lease.voters),
    ].join();
    return this.#workers.receivers(workers, news, timing, now);
  }

  #saveRuns(): void {
    if (!this.#hasNewRuns) return;
    this.#hasNewRuns = false;
    this.#parts.guard.setPeerRuns(this.#parts.peers.list.map(({ node, run }) => [node, run]));
  }

  /**
   * After too long without a working agent a node asks for no lease, so that its resources can move to other nodes. It waits
   * while their agents fail too, for example on a storage system that all nodes share.
   */
  #checkGrace(timing: HeartTiming, now: Instant): void {
    const isOver = this.#parts.agent.idleMs(now) > timing.agentGraceMs;
    const givenUp = isOver && (this.#givenUp || !this.#isFaultShared(now));
    if (givenUp && !this.#givenUp) this.#parts.out.note({ kind: 'agent-given-up' });
    this.#givenUp = givenUp;
  }

  /**
   * The same for agents that greet and die, but only if that helps. A write error or a bad entry of the log may hit all nodes,
   * and their resources are better unwatched than stopped.
   */
  #checkLoop(timing: HeartTiming, now: Instant): void {
    const before = this.#loop;
    if (!this.#parts.crashLoop.isOn(timing.agentGraceMs)) this.#loop = 'none';
    else this.#loop = this.#othersCanTakeOver(now) ? 'gives-up' : 'keeps-lease';
    if (this.#loop === before || this.#loop === 'none') return;
    this.#parts.out.note({ kind: 'agent-loops', isGivenUp: this.#loop === 'gives-up' });
  }

  #checkWay(configure: Configure, now: Instant): void {
    const { guard, views, out } = this.#parts;
    if (!mustMakeWay(this.#parts, configure, this.#givenUp || this.#loop !== 'none', now)) return;
    out.note({ kind: 'makes-way' });
    guard.refused(guard.incarnation, now);
    views.changed();
  }

  #isFaultShared(now: Instant): boolean {
    const isUnsteady = (peer: PeerWatch): boolean =>
      peer.heard && (peer.agentWorksMs(now) === 0 || isOwnFault(peer.progress.present?.behind));
    return this.#parts.peers.list.some(isUnsteady) && !this.#othersCanTakeOver(now);
  }

  /** Other nodes with steady agents are a majority of the voters, and one of them runs resources. */
  #othersCanTakeOver(now: Instant): boolean {
    const { peers, guard } = this.#parts;
    const { voters } = guard.lease;
    const steady = peers.list.filter((peer) => peer.agentWorksMs(now) >= STEADY_MS);
    const votes = steady.filter(({ node }) => voters.includes(node)).length;
    return votes * 2 > voters.length && steady.some(({ isWitness }) => !isWitness);
  }

  /**
   * R2: with other voters their grants decide. For a lone voter a short one
   * is enough: no other node can declare it lost.
   */
  #ownGrantMs(timing: HeartTiming): number {
    return this.#parts.guard.lease.voters.length > 1 || this.#departure.isAnnounced
      ? timing.detectMaxMs
      : Math.min(
          timing.detectMaxMs,
          Math.max(4 * timing.detectMinMs, this.#parts.configure?.patienceMs ?? 0),
        );
  }
}
