import { unreachable } from '../../base/assert.ts';
import { canonicalJson } from '../../base/canonical-json.ts';
import { type Instant, msBetween } from '../../base/instant.ts';
import type { Configure, HeartParts } from './heart-parts.ts';
import type { AgentToHeart, HeldPromise } from './heart-protocol.ts';
import type { VoterNote } from './voter.ts';

/** The messages between the heart and its agent: takes those of the agent, and sends it promises, pings and views. */
export class AgentDialogue {
  readonly #parts: HeartParts;
  /** The voter's note as it was last saved. */
  #noted: string;

  constructor(parts: HeartParts, note: VoterNote | undefined) {
    this.#parts = parts;
    this.#noted = canonicalJson(note);
  }

  take(message: AgentToHeart, now: Instant): void {
    const { guard, voter, agent, views, out } = this.#parts;
    if (!agent.working) views.restart(now);
    agent.word(now);
    this.#parts.crashLoop.word(now);
    switch (message.kind) {
      case 'hello':
        voter.hello(message.promises, message.floor);
        // An older agent would never renew them.
        if (message.sendsDeadlines !== true && guard.deadlines.length > 0) guard.setDeadlines([]);
        this.#greet();
        break;
      case 'configure':
        this.takeConfigure(message, now);
        break;
      case 'voters':
        voter.setVoters(message.configuration, message.voters);
        this.#parts.adopt(message.configuration, message.voters, now);
        guard.setVoters(message);
        break;
      case 'applied':
        this.#takeApplied(message, now);
        break;
      case 'promise':
        this.#takePromiseRequest(message, now);
        break;
      case 'release':
        if (voter.release(message.node, message.incarnation)) {
          const { node: peer, incarnation } = message;
          out.note({ kind: 'promise-released', peer, incarnation });
        }
        break;
      case 'drain':
        voter.drain(message.configuration, guard.lease.until, now);
        break;
      case 'guard':
        guard.setStopPlan(message, now);
        break;
      case 'deadlines':
        guard.setDeadlines(message.deadlines);
        break;
      case 'set-address':
        guard.setAddress(message, now);
        break;
      case 'remove-address':
        guard.removeAddress(message.request, message.held);
        break;
      case 'disarm':
        guard.arming.wantsDisarmed = message.on;
        break;
      case 'release-run':
        guard.arming.releaseOne(message.instance, guard.isRunning);
        break;
      case 'put-down':
        guard.stopAll(now, message.sparesPause);
        break;
      case 'end-pause':
        guard.endPause(now);
        break;
      case 'reset':
        out.push({ kind: 'reset-host', reason: message.reason, isAsked: true });
        break;
      case 'bye':
        agent.leaves();
        break;
      case 'pong':
        this.#takePong(message, now);
        break;
      default:
        unreachable(message);
    }
  }

  takeConfigure(message: Configure, now: Instant): void {
    const { rounds, guard, voter, pace } = this.#parts;
    const { timing } = message;
    this.#parts.configure = message;
    pace.configure(message.witness === true, message.isLarge === true);
    voter.configure(timing.detectMaxMs, timing.marginMs, now);
    // R8: the next run of the heart must wait out what this one may have granted.
    const detectMaxMs = voter.dmaxMs(now) ?? timing.detectMaxMs;
    guard.configure({ ...message, timing: { ...timing, detectMaxMs } }, now);
    if (this.#parts.watchPeers(now)) this.#parts.hurry(now);
    rounds.begin(now);
  }

  /** R4: in force from this step on; the agent writes it to disk, and only then reports it. */
  promised(promise: HeldPromise): void {
    this.saveNote(); // Before any other process can know of the promise.
    this.#parts.out.note({
      kind: 'promised',
      peer: promise.node,
      incarnation: promise.incarnation,
    });
    this.#parts.out.toAgent({ ...promise, kind: 'promised' });
  }

  saveNote(): void {
    const { note } = this.#parts.voter;
    const text = canonicalJson(note);
    if (text === this.#noted) return;
    this.#noted = text;
    this.#parts.out.push({ kind: 'remember-voter', note });
  }

  checkAgent(now: Instant): void {
    const { agent, out } = this.#parts;
    for (const action of agent.check(now)) {
      if (action.kind === 'ping') out.toAgent(action);
      else if (action.kind === 'start') {
        out.push({ kind: 'start-agent' });
        out.note({ kind: 'agent-started' });
      } else {
        out.push({ kind: 'kill-agent' });
        out.note({ kind: 'agent-hung' });
      }
    }
  }

  pingEarly(now: Instant): void {
    const ping = this.#parts.agent.earlyPing(now);
    if (ping !== undefined) this.#parts.out.toAgent(ping);
  }

  sendView(now: Instant): void {
    const { guard, views, out } = this.#parts;
    const { timing } = this.#parts;
    views.sent(this.#parts.peers.list.length, now);
    if (timing === undefined) return;
    const { leaseUntil } = guard;
    const leaseMs = leaseUntil === undefined ? undefined : msBetween(now, leaseUntil);
    const { configuration, voters } = guard.lease;
    const peers = this.#parts.peers.view(now, timing, views.fixedPeriodMs);
    const over = guard.lost ? { over: guard.lease.incarnation } : {};
    const progress = this.#parts.progress.present(now);
    const view = { leaseMs, progress, peers, newest: { configuration, voters }, ...over };
    out.toAgent({ kind: 'view', view });
  }

  #greet(): void {
    const { guard, voter, agent, views, out } = this.#parts;
    const { incarnation, leaseUntil, addresses, shutGate } = guard;
    const { promises } = voter;
    out.toAgent({
      kind: 'hello',
      run: this.#parts.run,
      incarnation,
      leaseUntil,
      promises,
      addresses,
      ...shutGate,
      ...(guard.alone !== undefined && { alone: guard.alone }),
      unwatchedSince: agent.unwatchedSince,
      deadlines: guard.deadlines,
      ...(guard.isDisarmed && { isDisarmed: true }),
    });
    guard.greet();
    views.changed();
  }

  #takePong(message: AgentToHeart & { readonly kind: 'pong' }, now: Instant): void {
    const { agent, guard, progress } = this.#parts;
    agent.reportsLate = message.reportsLate === true;
    const before = progress.present(now)?.behind;
    progress.take(message.progress, guard.shutGate.shut !== undefined, now);
    // The next round of a witness may be seconds away.
    if (progress.present(now)?.behind !== before) this.#parts.hurry(now);
  }

  #takeApplied(message: AgentToHeart & { readonly kind: 'applied' }, now: Instant): void {
    const { peers, sends, guard, voter } = this.#parts;
    voter.abstains = message.abstains === true;
    voter.setApplied(message.index, message.members);
    if (message.alone !== undefined) guard.openAlone(message.alone, now);
    const own = voter.fact(this.#parts.self);
    if (own === undefined) return;
    const joined = guard.takeOwnFact(own, sends.sequence + 1, now);
    if (!joined) return;
    peers.renewed();
    this.#parts.crashLoop.joined();
    this.#parts.hurry(now);
  }

  #takePromiseRequest(message: AgentToHeart & { readonly kind: 'promise' }, now: Instant): void {
    const { peers, voter, pace, out } = this.#parts;
    const { node, incarnation, term, round } = message;
    const { timing } = this.#parts;
    const isSpared = peers.get(node)?.isSpared === true;
    if (isSpared && pace.isWitness && timing !== undefined) this.#parts.askAll(now, timing);
    const request: HeldPromise = { node, incarnation, term, round };
    const answer = voter.promise(request, now);
    if (answer === 'promised') this.promised(request);
    else if (answer === 'heard') out.toAgent({ ...request, kind: 'heard' });
  }
}
