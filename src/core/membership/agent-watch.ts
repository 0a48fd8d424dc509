import { addMs, type Instant, latest, msBetween } from '../../base/instant.ts';
import { never, sooner } from './never.ts';

/** Delay before a start, by the number of crashes in a row; the last one applies to all further crashes. */
const backOffMs: readonly number[] = [0, 0, 100, 500, 1000];
/** A crash after this time does not count as another one in a row. */
const steadyMs = 10_000;
const pingMs = 1000;
/** An agent that has not answered for this long is hung. */
const hungMs = 2500;
/** A new process may take longer until its first message. */
const firstWordMs = 15_000;
/** An agent that only shows progress is killed after this: before its first message, and later. It may be leaking. */
const loadingMaxMs = { starting: 300_000, working: 15_000 } as const;
/** A killed agent that is still there after this time is killed again. */
const killAgainMs = 5000;

/** A node is behind when it has had no working agent for this long. A restart takes less. */
const downMs = 2000;
/** Number of crashes in a row from which the agent counts as restarting, until one has answered for the time below. */
const restartingCrashes = 2;
const settledMs = 5000;
/** An agent still counts as busy for this long, because the kernel adds a wait to its figures only when that has ended. */
const busyMs = 1500;
/** After a longer load it counts as busy for as long again, up to this time, because its late work still has to end. */
const afterLoadMaxMs = 5000;

interface Ping {
  readonly kind: 'ping';
  readonly ping: number;
}

/** What to do about the agent. */
export type AgentAction = { readonly kind: 'start' } | { readonly kind: 'kill' } | Ping;

type State =
  | { readonly kind: 'gone'; readonly startAt: Instant }
  | { readonly kind: 'started'; readonly since: Instant }
  /** The agent's channel is open; `working` from its first message on. */
  | { readonly kind: 'up'; readonly since: Instant; readonly working: boolean }
  | { readonly kind: 'killed'; readonly againAt: Instant };

/**
 * Keeps the agent running: starts it immediately when it dies, and kills it when it hangs. The delay grows with each
 * crash in a row, so that a broken agent does not use up the host.
 */
export class AgentWatch {
  /** The agent has said that its reports wait too long for the log. */
  reportsLate = false;
  #state: State;
  /** Since when no agent works; undefined while one does. */
  #idleSince: Instant | undefined;
  #unwatchedSince: Instant;
  #crashes = 0;
  #leaving = false;
  /** The agent's last sign of life, or the first ping since then. */
  #signAt: Instant;
  /** Its last progress; undefined: none since its last message. */
  #loading: Instant | undefined;
  #pingedAt: Instant = never;
  #pingAt: Instant = never;
  #ping = 0;
  #busy: { readonly since: Instant; readonly until: Instant } | undefined;
  /** The agent runs in the same process: it cannot hang alone. */
  readonly #isEmbedded: boolean;

  constructor(now: Instant, isEmbedded = false) {
    this.#isEmbedded = isEmbedded;
    this.#state = { kind: 'gone', startAt: now };
    this.#idleSince = now;
    this.#unwatchedSince = now;
    this.#signAt = now;
  }

  /** Whether an agent is connected, has sent its first message and does not hang. */
  get working(): boolean {
    return this.#idleSince === undefined;
  }

  /** How long no agent has worked, in ms; 0 while one does. */
  idleMs(now: Instant): number {
    return this.#idleSince === undefined ? 0 : msBetween(this.#idleSince, now);
  }

  /** Why the agents of this node cannot be relied on at present; undefined: they can. */
  trouble(now: Instant): 'agent-restarts' | 'agent-down' | undefined {
    const state = this.#state;
    const isSettled = state.kind === 'up' && msBetween(state.since, this.#signAt) >= settledMs;
    if (this.#crashes >= restartingCrashes && !isSettled) return 'agent-restarts';
    return this.idleMs(now) >= downMs ? 'agent-down' : undefined;
  }

  /** The end of the last agent that has worked for a while, or the start of this heart. */
  get unwatchedSince(): Instant {
    return this.#unwatchedSince;
  }

  /** The channel is open. */
  connected(now: Instant): void {
    this.#state = { kind: 'up', since: now, working: false };
    this.#signAt = now;
    this.#loading = undefined;
    this.#pingedAt = now;
    this.#pingAt = never;
    this.#leaving = false;
    this.#busy = undefined;
    this.reportsLate = false;
  }

  /** The process has ended or its channel is closed. */
  gone(now: Instant): void {
    if (this.#state.kind === 'gone') return;
    const steady = this.#isSteady(now);
    if (steady) this.#unwatchedSince = this.#signAt;
    this.#crashes = this.#leaving ? 0 : steady ? 1 : this.#crashes + 1;
    const waitMs = backOffMs[Math.min(this.#crashes, backOffMs.length - 1)] ?? 0;
    this.#state = { kind: 'gone', startAt: addMs(now, waitMs) };
    this.#idleSince ??= now;
  }

  /** Any message of the agent is a sign of life; the first one shows that it works. */
  word(now: Instant): void {
    this.#signAt = now;
    this.#loading = undefined;
    const state = this.#state;
    if (state.kind !== 'up' || state.working) return;
    this.#state = { kind: 'up', since: state.since, working: true };
    this.#idleSince = undefined;
    this.#pingAt = now;
  }

  /** The agent ends as planned: this is no crash. */
  leaves(): void {
    this.#leaving = true;
  }

  /**
   * The agent was ready to run for this long and got no processor. That time does not count: the host is busy, and
   * another agent would be no faster.
   */
  waited(forMs: number, now: Instant): void {
    const later = (at: Instant): Instant => sooner(now, addMs(at, forMs));
    this.#signAt = later(this.#signAt);
    if (this.#idleSince !== undefined) this.#idleSince = later(this.#idleSince);
    if (this.#state.kind === 'started') {
      this.#state = { kind: 'started', since: later(this.#state.since) };
    }
  }

  /**
   * The agent is silent and has loaded code or data: the host is slow, and another agent would be no faster. It is not
   * killed yet. The grace goes on, because it does no work meanwhile.
   */
  loading(now: Instant): void {
    this.#loading = now;
  }

  /** The agent has hardly slept since the last look. That is usual while it starts. */
  busy(now: Instant): void {
    if (!this.working) return;
    const since = (this.isBusy(now) ? this.#busy?.since : undefined) ?? now;
    const afterMs = Math.min(Math.max(busyMs, msBetween(since, now)), afterLoadMaxMs);
    this.#busy = { since, until: addMs(now, afterMs) };
  }

  isBusy(now: Instant): boolean {
    return this.working && this.#busy !== undefined && now < this.#busy.until;
  }

  /** This heart was stalled: messages of the agent may be waiting to be read. */
  stalled(now: Instant): void {
    this.#signAt = now;
  }

  check(now: Instant): readonly AgentAction[] {
    const state = this.#state;
    if (this.#isEmbedded && state.kind !== 'gone') return [];
    switch (state.kind) {
      case 'gone':
        if (now < state.startAt) return [];
        this.#state = { kind: 'started', since: now };
        return [{ kind: 'start' }];
      case 'started':
        return now < addMs(state.since, firstWordMs) ? [] : this.#kill(now);
      case 'killed':
        return now < state.againAt ? [] : this.#kill(now);
      case 'up':
        return this.#checkUp(state.working, now);
    }
  }

  due(): Instant {
    const state = this.#state;
    if (this.#isEmbedded && state.kind !== 'gone') return never;
    switch (state.kind) {
      case 'gone':
        return state.startAt;
      case 'started':
        return addMs(state.since, firstWordMs);
      case 'killed':
        return state.againAt;
      case 'up':
        return this.#hungAt(state.working);
    }
  }

  /** The agent is about to be woken up anyway: returns the next ping, which goes with that. */
  earlyPing(now: Instant): Ping | undefined {
    return this.pingAt === never ? undefined : this.#nextPing(now);
  }

  /** When the next ping is due. It may wait for the next round of heartbeats. */
  get pingAt(): Instant {
    return this.#state.kind === 'up' && !this.#isEmbedded ? this.#pingAt : never;
  }

  #hungAt(working: boolean): Instant {
    const waitMs = working ? hungMs : firstWordMs;
    const silentAt = addMs(this.#signAt, waitMs);
    if (this.#loading === undefined) return silentAt;
    const lastAt = addMs(this.#signAt, loadingMaxMs[working ? 'working' : 'starting']);
    return latest(silentAt, sooner(addMs(this.#loading, waitMs), lastAt));
  }

  #checkUp(working: boolean, now: Instant): readonly AgentAction[] {
    if (now >= this.#hungAt(working)) return this.#kill(now);
    return now < this.#pingAt ? [] : [this.#nextPing(now)];
  }

  #nextPing(now: Instant): Ping {
    if (this.#signAt > this.#pingedAt) this.#signAt = now; // Nothing was asked meanwhile.
    this.#pingedAt = now;
    this.#pingAt = addMs(now, pingMs);
    this.#ping += 1;
    return { kind: 'ping', ping: this.#ping };
  }

  #isSteady(now: Instant): boolean {
    return this.#state.kind === 'up' && msBetween(this.#state.since, now) >= steadyMs;
  }

  #kill(now: Instant): readonly AgentAction[] {
    if (this.#isSteady(now)) this.#unwatchedSince = addMs(this.#signAt, -pingMs);
    if (this.#isSteady(now)) this.#crashes = 0;
    this.#state = { kind: 'killed', againAt: addMs(now, killAgainMs) };
    this.#idleSince ??= now;
    return [{ kind: 'kill' }];
  }
}
