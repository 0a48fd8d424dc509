import { connect } from 'node:net';

/** The address that a client would use. Without a port the address alone is asked: a refusal is an answer, too. */
export interface WatchTarget {
  readonly host: string;
  readonly port: number | undefined;
}

/** How long a target was away in a span of time. */
export interface ClientGap {
  readonly target: string;
  /** The time from the last answer before to the first one after; undefined: it has not answered since, or never did. */
  readonly awayMs: number | undefined;
  /** Failed connections. */
  readonly lost: number;
}

const EVERY_MS = 10;
const CONNECT_MS = 1000;
/** A port on which nothing listens: the host with the address answers with a refusal. */
const CLOSED_PORT = 9;

/** Connects again and again, whatever became of the attempts before: so a client sees a failover. */
export class ClientWatch {
  readonly #watched: readonly Watched[];
  readonly #timer: NodeJS.Timeout;

  constructor(targets: readonly WatchTarget[]) {
    this.#watched = targets.map((target) => ({ target, answers: [], failures: [] }));
    this.#timer = setInterval(() => {
      for (const watched of this.#watched) attempt(watched);
    }, EVERY_MS);
  }

  /** Resolves when each target has answered once since then, or the time is over: with those that have not. */
  async untilAnswered(sinceMs: number, timeoutMs: number): Promise<readonly string[]> {
    const endsAt = performance.now() + timeoutMs;
    for (;;) {
      const silent = this.#watched.filter(({ answers }) => (answers.at(-1) ?? 0) < sinceMs);
      if (silent.length === 0 || performance.now() > endsAt) {
        return silent.map(({ target }) => targetText(target));
      }
      await new Promise((resolve) => setTimeout(resolve, EVERY_MS));
    }
  }

  /** The longest gap of each target since a moment of `performance.now()`. */
  gapsSince(sinceMs: number): readonly ClientGap[] {
    const now = performance.now();
    return this.#watched.map(({ target, answers, failures }) => ({
      target: targetText(target),
      awayMs: longestGap(answers, sinceMs, now),
      lost: failures.filter((at) => at >= sinceMs).length,
    }));
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}

interface Watched {
  readonly target: WatchTarget;
  /** When answers came, in order. */
  readonly answers: number[];
  readonly failures: number[];
}

function attempt({ target: { host, port }, answers, failures }: Watched): void {
  const socket = connect({ host, port: port ?? CLOSED_PORT });
  const end = (isAnswer: boolean): void => {
    socket.destroy();
    (isAnswer ? answers : failures).push(performance.now());
  };
  socket.setTimeout(CONNECT_MS, () => end(false));
  socket.once('connect', () => end(true));
  socket.once('error', ({ code }: NodeJS.ErrnoException) =>
    end(port === undefined && code === 'ECONNREFUSED'),
  );
}

/** Undefined where the last answer is too long ago to be the newest: it is still away. */
export function longestGap(
  answers: readonly number[],
  sinceMs: number,
  nowMs: number,
): number | undefined {
  const before = answers.findLast((at) => at < sinceMs) ?? sinceMs;
  const after = answers.filter((at) => at >= sinceMs);
  const last = after.at(-1);
  if (last === undefined || nowMs - last > CONNECT_MS) return undefined;
  const times = [before, ...after];
  return Math.max(0, ...times.slice(1).map((at, i) => at - (times[i] ?? at)));
}

export function targetText({ host, port }: WatchTarget): string {
  if (port === undefined) return host;
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
