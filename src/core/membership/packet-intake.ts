import { addMs, type Instant } from '../../base/instant.ts';
import type { LinkId, NodeId } from '../../model/ids.ts';
import { isOwnFault } from '../../model/nodes/progress.ts';
import type { Departure } from './departure.ts';
import type { HeartInput } from './heart-machine.ts';
import type { HeartParts } from './heart-parts.ts';
import type { HeartTiming } from './heart-protocol.ts';
import type { OwnRounds } from './own-rounds.ts';
import type { AckPacket, AckRefusal, HeartbeatPacket, Incarnation } from './packet.ts';
import type { PeerWatch } from './peer-watch.ts';

const unheard: AckRefusal = { kind: 'unheard' };
const notVoter: AckRefusal = { kind: 'not-voter' };

/** Takes the packets of peers: answers their heartbeats, and adds their acks to the lease. */
export class PacketIntake {
  readonly #parts: HeartParts;
  readonly #departure: Departure;
  readonly #ownRounds: OwnRounds;
  #isOutrun = false;

  constructor(parts: HeartParts, departure: Departure, ownRounds: OwnRounds) {
    this.#parts = parts;
    this.#departure = departure;
    this.#ownRounds = ownRounds;
  }

  take(input: HeartInput & { readonly kind: 'packet' }, now: Instant): void {
    const { timing } = this.#parts;
    const peer = this.#parts.peers.get(input.from);
    const { packet } = input;
    if (timing === undefined) return;
    if (peer === undefined) {
      if (packet.kind !== 'heartbeat' || !this.#parts.isWorker) return;
      // The sender takes this node for a voter, and may need to learn the newer set (R14).
      this.#answer(
        input.from,
        input.link,
        packet,
        this.#parts.voter.refusal(input.from, packet) ?? notVoter,
        0,
      );
    } else if (packet.kind === 'ack') this.#takeAck(peer, input.link, packet, timing, now);
    else this.#takeHeartbeat(peer, input.link, packet, timing, now);
  }

  /**
   * Answers immediately, on the link on which the heartbeat came. Every copy is answered too, unless its sender is
   * calm: acks are half of all packets, and one ack grants as much as two.
   */
  #takeHeartbeat(
    peer: PeerWatch,
    link: LinkId,
    packet: HeartbeatPacket,
    timing: HeartTiming,
    now: Instant,
  ): void {
    const { rounds, voter, pace, views } = this.#parts;
    if (packet.peerRun > this.#parts.run) this.#noteCopy(packet.peerRun);
    if (packet.run < peer.run) return;
    // A heartbeat that does not name this run may be a replay and proves nothing. The answer names this run, so the
    // next heartbeat can.
    const fresh = packet.peerRun === this.#parts.run;
    const isLeaving = this.#departure.isLeaving;
    const isCopy = packet.run === peer.run && peer.isCopy(packet);
    const answered = fresh && packet.calm && !isLeaving && isCopy;
    if (fresh) {
      this.#proveRun(peer, packet.run, now);
      const onLink = packet.sequence - (packet.skipped ?? 0);
      peer.link(link)?.heartbeat(onLink, now, packet.pauseMs !== undefined);
      const wasSlow = peer.isSlow;
      const change = peer.heartbeat(packet, now, timing);
      if (wasSlow && !peer.isSlow && pace.isWitness) this.#parts.askAll(now, timing);
      if (change === 'heard') this.#heard(peer, timing, now);
      else if (change === 'figures') views.changed();
      if (this.#needsView(peer, timing, now)) views.restart(now);
      if (!isCopy && !peer.isSlow && this.#follows(peer)) {
        rounds.follow(now, this.#parts.guard.lease.intervalMs(timing.intervalMs, now));
      }
    }
    if (fresh && !isCopy && pace.joinsWitness(peer, now)) {
      peer.sendSoon();
      this.#parts.hurry(now);
    }
    if (answered) return;
    const refusal = fresh
      ? (voter.refusal(peer.node, packet) ?? this.#unheard(peer, packet, timing, now))
      : ({ kind: 'starting' } as const);
    const usualMs = isLeaving ? timing.detectMaxMs : grantFor(peer, packet, timing);
    const grantMs = refusal === undefined ? usualMs : 0;
    if (refusal === undefined || (fresh && packet.patienceMs === undefined))
      voter.patience.asked(peer.node, packet.patienceMs, now);
    if (grantMs > 0) this.#granted(peer.node, packet.incarnation, addMs(now, grantMs));
    this.#answer(peer.node, link, packet, refusal, grantMs);
    if (fresh && isLeaving) this.#departure.answered(peer.node);
  }

  /** The agent is to have the newer testimony of a peer before the last one is too old. */
  #needsView(peer: PeerWatch, { intervalMs }: HeartTiming, now: Instant): boolean {
    const isPrompt = this.#parts.views.fixedPeriodMs === undefined && !peer.isWitness;
    return isPrompt && !peer.isSlow && peer.progress.needsView(intervalMs, now);
  }

  #answer(
    to: NodeId,
    link: LinkId,
    packet: HeartbeatPacket,
    refusal: AckRefusal | undefined,
    grantMs: number,
  ): void {
    const ack: AckPacket = {
      kind: 'ack',
      incarnation: packet.incarnation,
      run: packet.run,
      sequence: packet.sequence,
      configuration: packet.configuration,
      voterRun: this.#parts.run,
      grantMs,
      refusal,
    };
    this.#parts.out.push({ kind: 'send', to, link, packet: ack });
  }

  /**
   * Nodes send in step with the first voter that they hear, by name; one that hears no voter, with the first node. Workers
   * do not, because the socket of a voter could not hold all their heartbeats.
   */
  #follows(peer: PeerWatch): boolean {
    const { voters } = this.#parts.guard.lease;
    if (this.#parts.configure?.isLarge === true && (this.#parts.isWorker || peer.isLearner))
      return false;
    const rank = (node: NodeId): string => `${voters.includes(node) ? 0 : 1}${node}`;
    const own = rank(peer.node);
    return (
      own < rank(this.#parts.self) &&
      this.#parts.peers.list.every(
        ({ node, heard, isSlow }) => !heard || isSlow || own <= rank(node),
      )
    );
  }

  /**
   * A missing ack is always allowed. Here it makes sure that a node is declared lost that can only send, or that has heard
   * too few voters for longer than any grant lasts.
   */
  #unheard(
    peer: PeerWatch,
    packet: HeartbeatPacket,
    timing: HeartTiming,
    now: Instant,
  ): AckRefusal | undefined {
    const withinMs = peer.grant.grantMs(timing) / 2;
    const halfMs = peer.hearsHalfMs(this.#parts.guard.lease.voters, packet, now);
    const isHeard = peer.hearsLately(this.#parts.self, packet, now, withinMs);
    return isHeard && halfMs <= timing.detectMaxMs ? undefined : unheard;
  }

  /** R3: this voter promises nothing about the node before the grant has ended. */
  #granted(node: NodeId, incarnation: Incarnation, until: Instant): void {
    const request = this.#parts.voter.granted(node, incarnation, until);
    if (request !== undefined) this.#parts.out.toAgent({ ...request, kind: 'heard' });
  }

  #takeAck(peer: PeerWatch, link: LinkId, ack: AckPacket, timing: HeartTiming, now: Instant): void {
    const { peers, sends, guard, views, out } = this.#parts;
    if (ack.run !== this.#parts.run || ack.voterRun < peer.run) return; // R1.
    const sentAt = sends.sentAt(ack.sequence);
    if (sentAt === undefined) return;
    this.#proveRun(peer, ack.voterRun, now);
    if (peer.acked(ack.sequence, now)) this.#heard(peer, timing, now);
    const watch = peer.link(link);
    const leftAt = watch?.repeatedAt(ack.sequence) ?? sentAt;
    if (watch?.acked(leftAt, now, timing.intervalMs, peer.isSpared)) {
      out.note({ kind: 'link-up', peer: peer.node, link });
      peers.changed(peer, timing);
      views.changed();
    }
    if (ack.grantMs > 0) {
      guard.lease.acked(peer.node, ack.incarnation, ack.sequence, sentAt, ack.grantMs);
    } else if (ack.refusal?.kind === 'lost') {
      // A node that cannot work, or was evicted with its lease, is not waited for.
      const { behind } = this.#parts.progress.present(now) ?? {};
      const isUnable = guard.lease.standing(now)
        ? behind !== undefined
        : !this.#parts.agent.working;
      if (guard.refused(ack.incarnation, now, !isUnable)) views.changed();
    } else if (ack.refusal?.kind === 'newer-configuration') {
      this.#parts.adopt(ack.refusal.configuration, ack.refusal.voters, now);
    }
  }

  #proveRun(peer: PeerWatch, run: number, now: Instant): void {
    if (!peer.setRun(run)) return;
    this.#ownRounds.noteNewRun();
    this.#parts.hurry(now); // So that the peer can grant immediately.
  }

  /** The next round goes out early, because the peer grants nothing to a node that does not hear it. */
  #heard(peer: PeerWatch, timing: HeartTiming, now: Instant): void {
    const { peers, views, out } = this.#parts;
    this.#parts.hurry(now);
    this.#parts.countHeardVoters(now);
    out.note({ kind: 'peer-heard', peer: peer.node });
    peers.changed(peer, timing);
    views.changed();
  }

  /** R1: a run number is never used twice, so another process has this one: a copy of this node. */
  #noteCopy(run: number): void {
    if (this.#isOutrun) return;
    this.#isOutrun = true;
    this.#parts.out.push({ kind: 'outrun', run });
  }
}

/**
 * D for one heartbeat. A slow one of a node asks for nothing, so that no promise about the node has to wait. A witness
 * runs nothing that waits for the end of its lease, so it can keep the lease until its next slow heartbeat.
 */
function grantFor(peer: PeerWatch, packet: HeartbeatPacket, timing: HeartTiming): number {
  if (packet.pauseMs !== undefined) return packet.witness === true ? timing.detectMaxMs : 0;
  // A node that cannot work may be evicted soon, and a long grant would delay that.
  const isAble = packet.agent && !isOwnFault(packet.progress?.behind);
  const askedMs = Math.min(timing.detectMaxMs, (isAble && packet.patienceMs) || 0);
  return Math.max(peer.grant.grantMs(timing), askedMs);
}
