import type { Instant } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import { longestRoundTripMs } from './hand-over.ts';
import type { HeartOutbox } from './heart-outbox.ts';
import type { HeartTiming } from './heart-protocol.ts';
import type { Lease } from './lease.ts';
import { LinkTurns } from './link-turns.ts';
import type { LinkWatch } from './link-watch.ts';
import type { HeartbeatPacket, Incarnation, StatedProgress } from './packet.ts';
import type { PeerWatch } from './peer-watch.ts';
import type { Peers } from './peers.ts';

/** Of this many rounds that go on all links, a calm peer answers every copy of one, which measures all links. */
const measuredRounds = 5;

/** What this node says in one round, and how. */
export interface Round {
  readonly incarnation: Incarnation;
  readonly sequence: number;
  readonly agent: boolean;
  readonly reportsLate: boolean;
  readonly progress: StatedProgress | undefined;
  readonly isWitness: boolean;
  /** A restart or an outage is announced: every copy is sent, and is to be answered. */
  readonly isAnnounced: boolean;
  readonly asksForLongest: boolean;
  readonly patienceMs: number | undefined;
  /** All nodes understand rounds that go on one link only. */
  readonly takesTurns: boolean;
  readonly timing: HeartTiming;
}

/** Makes the heartbeats of a round, and chooses their links. */
export class HeartbeatSender {
  readonly #run: number;
  readonly #peers: Peers;
  readonly #lease: Lease;
  readonly #out: HeartOutbox;
  readonly #turns = new LinkTurns();

  constructor(run: number, peers: Peers, lease: Lease, out: HeartOutbox) {
    this.#run = run;
    this.#peers = peers;
    this.#lease = lease;
    this.#out = out;
  }

  /** When a heartbeat has to be repeated, unless its ack comes before. */
  get due(): Instant {
    return this.#turns.due;
  }

  /** `workers` learn only whether this node hears them and the voters, so their heartbeats do not grow with the cluster. */
  send(
    round: Round,
    receivers: readonly PeerWatch[],
    workers: readonly PeerWatch[],
    now: Instant,
  ): void {
    this.#turns.begin();
    for (const peer of receivers) this.#sendTo(peer, round, this.#peers.hears, now);
    if (workers.length === 0) return;
    const voters = this.#peers.heardOf(this.#lease.voters);
    for (const peer of workers) this.#sendTo(peer, round, [...voters, peer.node], now);
  }

  /** R2: a repetition has the sequence of its round, so a grant for it counts from the first sending. */
  repeat(now: Instant): void {
    for (const { peer, link, packet } of this.#turns.overdue(now)) {
      for (const watch of peer.links) {
        if (watch === link) continue;
        watch.repeated(packet.sequence, now);
        const copy = { ...packet, rttMs: watch.rttMs, calm: false, skipped: watch.skipped };
        this.#out.push({ kind: 'send', to: peer.node, link: watch.link, packet: copy });
      }
    }
  }

  #sendTo(peer: PeerWatch, round: Round, hears: readonly NodeId[], now: Instant): void {
    const { sequence, timing } = round;
    const isCalm = !round.isAnnounced && peer.isCalm(sequence, timing.intervalMs);
    const mayBeSingle = isCalm && round.takesTurns && !round.asksForLongest;
    const single = mayBeSingle ? this.#turns.linkFor(peer, sequence, timing.intervalMs) : undefined;
    const calm = isCalm && sequence % measuredRounds !== 0;
    for (const watch of peer.links) {
      if (single !== undefined && watch !== single) {
        watch.skip();
        continue;
      }
      const packet = this.#heartbeat(peer, watch, round, hears, calm);
      this.#out.push({ kind: 'send', to: peer.node, link: watch.link, packet });
      if (single !== undefined) this.#turns.sent(peer, watch, packet, timing.intervalMs, now);
    }
    peer.sent(sequence, now);
  }

  #heartbeat(
    peer: PeerWatch,
    watch: LinkWatch,
    round: Round,
    hears: readonly NodeId[],
    calm: boolean,
  ): HeartbeatPacket {
    const packet: { -readonly [K in keyof HeartbeatPacket]: HeartbeatPacket[K] } = {
      kind: 'heartbeat',
      incarnation: round.incarnation,
      run: this.#run,
      sequence: round.sequence,
      configuration: this.#lease.configuration,
      peerRun: peer.run,
      hears,
      agent: round.agent,
      rttMs: round.asksForLongest ? longestRoundTripMs(round.timing) : watch.rttMs,
      calm,
    };
    // A restarted agent may report an older feature level for a moment.
    if (round.takesTurns || watch.skipped > 0) packet.skipped = watch.skipped;
    if (round.isWitness) packet.witness = true;
    if (round.reportsLate) packet.reportsLate = true;
    if (round.progress !== undefined) packet.progress = round.progress;
    if (round.patienceMs !== undefined) packet.patienceMs = round.patienceMs;
    if (this.#lease.isLearner) packet.learner = true;
    if (peer.isSpared) packet.pauseMs = peer.ownPauseMs;
    return packet;
  }
}
