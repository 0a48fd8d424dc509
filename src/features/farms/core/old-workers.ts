import { addMs, type Instant } from '../../../base/instant.ts';
import { readBusyServers, STAT_COMMAND } from './balancer-view.ts';

/** Commands for the socket of HAProxy's main process, in one line. */
export interface MainQuestion {
  readonly commands: readonly string[];
  /** The answer can be long: only lines with one of these texts are needed. */
  readonly only?: readonly string[];
}

/** One round of questions: each yields a question, and gets its answer; undefined if none came. */
type Round<Result> = Generator<MainQuestion, Result, string | undefined>;

/** Each needs memory. Beyond this number the connections of the oldest ones are ended. */
export const OLD_WORKERS_MAX = 10;
const LOOK_EVERY_MS = 2000;
/** HAProxy refuses lines of 16 KiB. */
const SESSIONS_A_LINE = 250;

/**
 * After a reload, the former worker process of HAProxy keeps its connections until they end. Only the main process reaches it,
 * and it refuses commands for back ends ("Proxy is disabled"), so its connections are ended one by one.
 */
export class OldWorkers {
  /** The last round that was complete: the newest worker at that time, and what the other ones had. */
  #found:
    | { readonly pid: number; readonly count: number; readonly busy: ReadonlySet<string> }
    | undefined;
  #round: Round<void> | undefined;
  #lookAt: Instant | undefined;

  /** The back ends at which they have clients; undefined: not known for the time of this newest worker. */
  busyServers(pid: number): ReadonlySet<string> | undefined {
    return this.#found?.pid === pid ? this.#found.busy : undefined;
  }

  /**
   * Begins a round if one is due. `pid`: of the newest worker; without another reload no old one appears. `overdue`: back ends
   * whose connections must end.
   */
  look(pid: number, overdue: readonly string[], now: Instant): MainQuestion | undefined {
    const isNone = this.#found?.pid === pid && this.#found.count === 0;
    const isEarly = this.#lookAt !== undefined && now < this.#lookAt;
    if (this.#round !== undefined || isNone || isEarly) return undefined;
    this.#lookAt = addMs(now, LOOK_EVERY_MS);
    this.#round = this.#askAll(pid, overdue);
    return this.answered(undefined);
  }

  /** Takes the answer to the last question, and returns the next one. */
  answered(text: string | undefined): MainQuestion | undefined {
    const next = this.#round?.next(text);
    if (next?.done === false) return next.value;
    this.#round = undefined;
    return undefined;
  }

  *#askAll(pid: number, overdue: readonly string[]): Round<void> {
    const workers = readWorkers((yield { commands: ['show proc'] }) ?? '');
    // It is being reloaded or restarted.
    if (workers[0] !== pid) return;
    const old = workers.slice(1);
    const busy = new Set<string>();
    let isComplete = true;
    for (const [at, worker] of old.entries()) {
      const servers = readBusyServers((yield { commands: [`@!${worker} ${STAT_COMMAND}`] }) ?? '');
      isComplete &&= servers !== undefined;
      for (const server of servers ?? []) busy.add(server);
      const ending = (servers ?? []).filter(
        (name) => at >= OLD_WORKERS_MAX || overdue.includes(name),
      );
      if (ending.length > 0) yield* endSessions(worker, ending);
    }
    if (isComplete) this.#found = { pid, count: old.length, busy };
  }
}

function* endSessions(worker: number, servers: readonly string[]): Round<void> {
  const only = servers.map((name) => ` srv=${name} `);
  const text = yield { commands: [`@!${worker} show sess`], only };
  const commands = (text ?? '')
    .split('\n')
    .filter((line) => only.some((part) => line.includes(part)))
    .flatMap((line) => /^0x[\da-f]+(?=: )/.exec(line) ?? [])
    .map((id) => `@!${worker} shutdown session ${id}`);
  for (let at = 0; at < commands.length; at += SESSIONS_A_LINE) {
    yield { commands: commands.slice(at, at + SESSIONS_A_LINE) };
  }
}

/** The workers in the answer to `show proc`, newest first: by the number of reloads that they have seen. */
function readWorkers(answer: string): readonly number[] {
  // Until HAProxy 2.4 there is a column with the relative number before that of the reloads.
  return [...answer.matchAll(/^(\d+) +worker .*?(\d+) +\d+d\d+h/gm)]
    .map(([, pid, reloads]) => ({ pid: Number(pid), reloads: Number(reloads) }))
    .toSorted((a, b) => a.reloads - b.reloads)
    .map(({ pid }) => pid);
}
