/* Finds processes of a server that hang, and gets them going again. None of these repairs touches data. */

import type { NodeId } from '../../../../model/ids.ts';
import { processStat } from '../../../../runtime/gate/proc.ts';
import { journal } from '../../../../runtime/journal.ts';
import { sourceIn } from './config-texts.ts';
import { activityOf, endProcess, signalOwn } from './processes.ts';
import type { Live } from './queries.ts';
import type { Server } from './server.ts';
import { Standstill } from './standstill.ts';
import type { Vitals } from './vitals.ts';

/** A commit that has waited this long hangs. */
const COMMIT_MS = 3500;
/** A connection of replication that has had work for this long, and has done none of it, is made again. */
const STALL_MS = 5000;
/** A receiver that is still connecting may be trying one address after the other. */
const CONNECT_MS = 30_000;
/** A sender that ignores the request to exit is killed after this time, which restarts the server. */
const SENDER_KILL_MS = 10_000;
/** A replay that has work and never runs is reported after the first time, and killed after the second. */
const REPLAY_MS = 15_000;
const REPLAY_KILL_MS = 60_000;

export class Hangs {
  readonly #server: Server;
  /** By what is watched, such as `commit`, or the slot of a sender. */
  readonly #still = new Standstill<string>();
  /** When each process was first asked to exit. */
  #ended = new Map<number, number>();
  #replayReceived: number | null = null;
  commitsHang = false;
  /** The replicas that are connected and take no records. */
  stalled: readonly NodeId[] = [];
  trouble: string | undefined;

  constructor(server: Server) {
    this.#server = server;
  }

  see(live: Live, vitals: Vitals, atMs: number): void {
    const { senders, waiter, workers } = vitals;
    const [startup, receiver] = ['startup', 'walreceiver'].map((type) =>
      workers.find((it) => it.type === type),
    );
    const stopped = workers.filter(({ pid }) => processStat(pid)?.state === 'T');
    const suspects = senders.filter(
      ({ slot, position }) => (position ?? 0) < live.position || this.#isAbandoned(slot),
    );
    const watched: readonly (readonly [string, unknown] | false | undefined)[] = [
      waiter !== null && ['commit', waiter],
      ...stopped.map(({ pid }) => [`stopped ${pid}`, true] as const),
      ...suspects.map(({ slot, position }) => [slot, position] as const),
      ...suspects.map(({ pid, position }) => [`sender ${pid}`, position] as const),
      receiver && this.#isUnheard(live) && ['receiver', `${receiver.pid} ${live.received}`],
      startup && !startup.waitsOnClient && ['replay', activityOf(startup.pid)],
    ];
    this.#still.see(
      watched.filter((it) => it !== false && it !== undefined),
      atMs,
    );
    const hasLasted = (key: string, ms: number): boolean => this.#still.msOf(key) >= ms;
    const present = [...senders, ...workers].map(({ pid }) => pid);
    this.#ended = new Map([...this.#ended].filter(([pid]) => present.includes(pid)));
    this.commitsHang = hasLasted('commit', COMMIT_MS);
    this.stalled = senders.flatMap(
      ({ slot }) => (hasLasted(slot, STALL_MS) && this.#nodeOf(slot)) || [],
    );
    // Each record that arrives wakes a replay that works.
    if (this.#still.msOf('replay') === 0) this.#replayReceived = live.received;
    const replayMs = live.received === this.#replayReceived ? 0 : this.#still.msOf('replay');
    this.trouble = replayMs < REPLAY_MS ? undefined : 'its replay of WAL hangs';
    if (this.#server.around.isLeftAlone()) return;
    for (const { pid, type } of stopped)
      if (hasLasted(`stopped ${pid}`, STALL_MS))
        this.#signal(pid, 'SIGCONT', `its ${type} was stopped`);
    if (receiver && hasLasted('receiver', live.receiver?.isStreaming ? STALL_MS : CONNECT_MS))
      this.#end(receiver.pid, 'its receiver gets no WAL', atMs);
    if (startup && replayMs >= REPLAY_KILL_MS)
      this.#signal(startup.pid, 'SIGKILL', 'its replay hangs');
    const hasReplica = live.followers.some(({ node }) => !this.stalled.includes(node));
    for (const { pid, slot } of live.timeline === null ? [] : senders) {
      if (!hasLasted(`sender ${pid}`, STALL_MS)) continue;
      const why = `its sender for ${this.#nodeOf(slot)} makes no progress`;
      if (hasReplica || atMs - (this.#ended.get(pid) ?? atMs) < SENDER_KILL_MS)
        this.#end(pid, why, atMs);
      else this.#signal(pid, 'SIGKILL', why);
    }
  }

  /** Whether the replica of a slot that is in use says that it is not connected. */
  #isAbandoned(slot: string): boolean {
    return this.#server.around.set()?.copies[this.#nodeOf(slot) ?? '']?.state === 'waiting';
  }

  /** Whether the source of this replica says that it gets no acknowledgements from it. */
  #isUnheard({ role }: Live): boolean {
    const { around } = this.#server;
    const { state, lags = {} } = around.set()?.copies[sourceIn(role)?.node ?? ''] ?? {};
    return state === 'primary' && !Object.hasOwn(lags, around.self);
  }

  #nodeOf(slot: string): NodeId | undefined {
    return this.#server.around.hosts().find(({ number }) => slot.endsWith(`_${number}`))?.node;
  }

  /** The request is repeated, because a process that is writing its last words to a stalled peer needs a second one. */
  #end(pid: number, why: string, atMs: number): void {
    const { around, installation } = this.#server;
    if (!this.#ended.has(pid)) {
      journal('notice', `agent: ${around.resource}: ${why}: ending process ${pid}`);
      this.#ended.set(pid, atMs);
    }
    endProcess(installation, pid);
  }

  #signal(pid: number, signal: 'SIGCONT' | 'SIGKILL', why: string): void {
    const { around, installation } = this.#server;
    // A process that waits for a slow disk would not die any sooner, and its server would restart afterwards.
    if (signal === 'SIGKILL' && processStat(pid)?.state === 'D') return;
    journal('notice', `agent: ${around.resource}: ${why}: sending ${signal} to process ${pid}`);
    signalOwn(installation, pid, signal);
  }
}
