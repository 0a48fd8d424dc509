import { addMs, type Instant, latest, msBetween } from '../../../base/instant.ts';
import type { Session } from '../tree/contract.ts';

/** A session ends at most this much later than its timeout. */
const lookEveryMs = 500;
/** A look that is later than this shows that the process was stalled. */
const stallMs = 400;

/** Who is responsible for a session, and when its client was heard. */
export interface SessionView {
  /** Whether this server must watch the session: it has it, or it leads and the server that has it is gone. */
  isWatched(session: Session): boolean;
  /** The last frame of its client, if the client is connected to this server. */
  heardAt(session: Session): Instant | undefined;
}

export interface SilentSession {
  readonly session: Session;
  readonly silentMs: number;
}

/**
 * Finds sessions whose clients were silent for their whole timeout. Time counts only while the client had a server to
 * talk to: a new leader, or the new run of a server, gives each session its full time again.
 */
export class SessionWatch {
  #lookAt: Instant;
  /** Silence before this does not count. */
  #since: Instant;
  /** By attachment: since when sessions without a connection here are watched. */
  #unheard = new Map<number, Instant>();
  /** Attachments whose end was already decided. */
  #ended = new Set<number>();

  constructor(now: Instant) {
    this.#since = now;
    this.#lookAt = addMs(now, lookEveryMs);
  }

  get lookAt(): Instant {
    return this.#lookAt;
  }

  /** There was no leader, or this process was stalled: all begin again. */
  forgive(now: Instant): void {
    this.#since = now;
  }

  look(sessions: Iterable<Session>, view: SessionView, now: Instant): readonly SilentSession[] {
    if (msBetween(this.#lookAt, now) > stallMs) this.forgive(now);
    this.#lookAt = addMs(now, lookEveryMs);
    const unheard = new Map<number, Instant>();
    const ended = new Set<number>();
    const silent: SilentSession[] = [];
    for (const session of sessions) {
      const { attachment, timeoutMs } = session;
      if (!view.isWatched(session)) continue;
      if (this.#ended.has(attachment)) {
        ended.add(attachment);
        continue;
      }
      let heardAt = view.heardAt(session);
      if (heardAt === undefined) {
        heardAt = this.#unheard.get(attachment) ?? now;
        unheard.set(attachment, heardAt);
      }
      const silentMs = msBetween(latest(heardAt, this.#since), now);
      if (silentMs < timeoutMs) continue;
      ended.add(attachment);
      silent.push({ session, silentMs });
    }
    this.#unheard = unheard;
    this.#ended = ended;
    return silent;
  }
}
