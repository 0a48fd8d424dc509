import type { FailureCause, Finding, UnaskedCause } from '../../model/health/question.ts';
import { durationText } from '../../model/text/duration.ts';
import { TimeLimit } from './time-limit.ts';

/** One question under way. */
export interface Attempt {
  /** What the end of the time means at present. */
  silence: 'no-connection' | 'no-answer';
  /** Frees the socket; it is called once. */
  release: () => void;
  /** Gives the result and ends the attempt. The first result counts. */
  end(finding: Finding): void;
  /** Gives the result. The attempt continues until `end` or the end of its time, but keeps no process alive. */
  report(finding: Finding): void;
}

/** Keeps a question open after the server was silent for its whole timeout. The signal of the question does not end that. */
export interface LateAnswer {
  readonly withinMs: number;
  take(finding: Finding): void;
}

export const cancelled: Finding = { kind: 'unasked', cause: 'cancelled', text: 'cancelled' };

export function attempt(
  timeoutMs: number,
  signal: AbortSignal | undefined,
  begin: (run: Attempt) => void,
  late?: LateAnswer,
): Promise<Finding> {
  if (signal?.aborted) return Promise.resolve(cancelled);
  const { promise, resolve } = Promise.withResolvers<Finding>();
  let isOver = false;
  let receiver: ((finding: Finding) => void) | undefined = resolve;
  const give = (finding: Finding): void => {
    receiver?.(finding);
    receiver = undefined;
  };
  const expire = (lateMs: number): void => {
    const finding = noAnswer(run.silence, timeoutMs, lateMs);
    if (!late || !receiver || run.silence !== 'no-answer') return run.end(finding);
    give(finding);
    receiver = late.take;
    signal?.removeEventListener('abort', cancel);
    setTimeout(cancel, late.withinMs).unref();
  };
  const limit = new TimeLimit(timeoutMs, expire);
  const cancel = (): void => run.end(cancelled);
  const run: Attempt = {
    silence: 'no-answer',
    release: () => {},
    report(finding) {
      give(finding);
      limit.unref();
    },
    end(finding) {
      if (isOver) return;
      isOver = true;
      give(finding);
      limit.cancel();
      signal?.removeEventListener('abort', cancel);
      run.release();
    },
  };
  signal?.addEventListener('abort', cancel);
  try {
    begin(run);
  } catch (error) {
    run.end({ kind: 'unasked', cause: 'unusable', text: (error as Error).message });
  }
  return promise;
}

/** Timers of a busy host are late by this much without a stall. */
const LATE_MS = 100;

/** The finding at the end of the time. A long stall of this process may have stopped the answer as well. */
function noAnswer(cause: Attempt['silence'], timeoutMs: number, lateMs: number): Finding {
  if (lateMs > Math.max(timeoutMs, LATE_MS)) {
    return { kind: 'unasked', cause: 'stalled', text: `this node stalled for ${lateMs} ms` };
  }
  const missing = cause === 'no-answer' ? 'answer' : 'connection';
  return failed(cause, `no ${missing} within ${durationText(Math.round(timeoutMs))}`);
}

export function failed(cause: FailureCause, text: string): Finding {
  return { kind: 'failed', cause, text };
}

const failures: Readonly<Record<string, readonly [FailureCause, string]>> = {
  ECONNREFUSED: ['refused', 'connection refused'],
  ENOENT: ['refused', 'the socket does not exist'],
  EAGAIN: ['no-connection', 'the accept queue is full'],
  ETIMEDOUT: ['no-connection', 'the connection timed out'],
  EHOSTUNREACH: ['unreachable', 'host unreachable'],
  EHOSTDOWN: ['unreachable', 'host unreachable'],
  ENETUNREACH: ['unreachable', 'network unreachable'],
  EACCES: ['refused', 'a firewall rejects the connection'],
  ECONNRESET: ['closed', 'connection closed without an answer'],
  EPIPE: ['closed', 'connection closed without an answer'],
};

const obstacles: Readonly<Record<string, readonly [UnaskedCause, string]>> = {
  EMFILE: ['exhausted', 'this node has no free file descriptor'],
  ENFILE: ['exhausted', 'this node has no free file descriptor'],
  ENOMEM: ['exhausted', 'this node has no free memory'],
  ENOBUFS: ['exhausted', 'this node has no free buffer'],
  EADDRINUSE: ['exhausted', 'this node has no free port'],
  EADDRNOTAVAIL: ['no-route', 'this node has no address or port to ask from'],
  EAFNOSUPPORT: ['no-route', 'this node has no IPv6'],
  ENETDOWN: ['no-route', 'the network of this node is down'],
  EPERM: ['no-route', 'the firewall of this node forbids it'],
  EINVAL: ['no-route', 'this node has no route to it'],
};

/** A router may send these as well; only if the system call itself returns them, they are this node's own. */
const routeErrors: readonly string[] = ['ENETUNREACH', 'EHOSTUNREACH', 'EACCES'];

/** What the error of a socket means. */
export function findingOf(thrown: Error, isDatagram = false): Finding {
  // A name with several addresses has an error for each.
  const first: NodeJS.ErrnoException = thrown instanceof AggregateError ? thrown.errors[0] : thrown;
  const { code = '', syscall, message: error } = first;
  if (syscall === 'getaddrinfo') return { kind: 'unasked', cause: 'unusable', text: error, error };
  // Node.js names the local address only in the errors that connect(2) returns immediately.
  const isImmediate = error.includes(' - Local (') || (syscall === 'connect' && isDatagram);
  const isOwnRoute = routeErrors.includes(code) && isImmediate;
  const obstacle = obstacles[isOwnRoute ? 'EINVAL' : code];
  if (obstacle !== undefined)
    return { kind: 'unasked', cause: obstacle[0], text: obstacle[1], error };
  if ('reason' in first) return failed('protocol', `TLS: ${first.reason}`);
  const [cause, text] = failures[code] ?? ['protocol', error];
  return { kind: 'failed', cause, text, error };
}
