import { setTimeout as pause } from 'node:timers/promises';
import type { PortAround } from '../../../daemon/port.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { journal } from '../../../runtime/journal.ts';
import { ocf, result } from '../../../runtime/resources/result.ts';
import { CatchUp } from '../host/catch-up.ts';
import {
  type CommitRecord,
  type Commits,
  commitsOf,
  recordAttribute,
  recordText,
} from '../model/commits.ts';
import { SYNCHRONOUS } from '../model/data-status.ts';
import type { PgsqlCopy } from '../model/pgsql-agent.ts';
import { nodesWith } from '../model/promotion-guard.ts';

const POLL_MS = 20;
type Around = Pick<PortAround, 'ask' | 'self' | 'state'>;

/** Keeps the `CommitRecord` of one database in the log while this node has its primary. */
export class CommitRecorder {
  readonly #around: Around;
  readonly #resource: ResourceId;
  readonly #catchUp = new CatchUp();
  #copy: PgsqlCopy | undefined;
  #isAsking = false;
  /** The nodes that were not synchronous at some time since the last question began, so its answer proves nothing for them. */
  readonly #released = new Set<NodeId>();
  /** The record that is on its way into the log. */
  #sent: string | undefined;
  #error: string | undefined;

  constructor(around: Around, resource: ResourceId) {
    this.#around = around;
    this.#resource = resource;
  }

  /**
   * The agent releases a replica in one monitor or notification, and may make it synchronous again in the next. The log must
   * forget in between that the replica had caught up. While it cannot, this gives a result in place of the agent.
   */
  async prepare(
    { action, timeoutMs }: Operation,
    copy: PgsqlCopy,
  ): Promise<OperationResult | undefined> {
    this.#copy = copy;
    if (action !== 'monitor' && action !== 'notify') return undefined;
    const endsAt = performance.now() + timeoutMs / 4;
    while (!this.#store() && performance.now() < endsAt) await pause(POLL_MS);
    if (this.#store() || !this.#isPromoted()) return undefined;
    return result('done', action === 'monitor' ? ocf.promoted : ocf.ok, 'waiting for the log');
  }

  /** Asks PostgreSQL only while a replica is catching up. Never rejects. */
  async look(): Promise<void> {
    const before = this.#own();
    const copy = this.#copy;
    if (!this.#store() || !before || !copy || this.#isAsking || !this.#isPromoted()) return;
    const isAwaited = [...before.statuses].some(
      ([node, status]) =>
        (status === SYNCHRONOUS && before.caughtUp === undefined) ||
        (status.startsWith('STREAMING') && before.doubted.includes(node)),
    );
    if (!isAwaited || this.#around.state().facts().disarmed !== undefined) return;
    this.#isAsking = true;
    this.#released.clear();
    try {
      // The first call sets the goals, which a replica without lag has reached by the second.
      await this.#catchUp.arrived(copy);
      const arrived = await this.#catchUp.arrived(copy);
      this.#error = undefined;
      const now = this.#own();
      if (now === undefined || !this.#store()) return;
      const stateOf = (node: NodeId) => arrived.get(node.toLowerCase());
      const isCaughtUp = (node: NodeId) => stateOf(node) === 'sync' && !this.#released.has(node);
      this.#store({
        caughtUp: now.caughtUp ?? [...now.statuses.keys()].find(isCaughtUp),
        // A copy that follows the primary has no history of its own.
        doubted: now.doubted.filter((node) => stateOf(node) === undefined),
      });
    } catch (error) {
      const text = `${this.#resource}: cannot ask the primary whether its replicas have caught up: ${(error as Error).message}`;
      if (text !== this.#error) journal('warning', text);
      this.#error = text;
    } finally {
      this.#isAsking = false;
    }
  }

  /** Whether the log has the present record. If not, it is sent, but never while another one is on its way. */
  #store(change: Partial<CommitRecord> = {}): boolean {
    const { ask, self, state } = this.#around;
    const commits = this.#own();
    const name = recordAttribute(this.#resource);
    const stored = state().facts().kept?.['']?.[name];
    if (this.#sent === stored || commits === undefined) this.#sent = undefined;
    if (commits === undefined) return true;
    for (const [node, status] of commits.statuses)
      if (status !== SYNCHRONOUS) this.#released.add(node);
    const value = this.#sent ?? recordText({ ...commits, ...change });
    if (value === stored) return true;
    if (this.#sent === undefined) {
      this.#sent = value;
      const by = `holdfast on ${self}`;
      void ask({ kind: 'set-attribute', scope: 'kept', node: undefined, name, value, by }).then(
        ({ kind }) => {
          if (kind === 'error') this.#sent = undefined;
        },
      );
    }
    return false;
  }

  /** Undefined: this node is not the last primary, and must not write. */
  #own(): Commits | undefined {
    const state = this.#around.state();
    const commits = state.config && commitsOf(state.config, state.facts(), this.#resource);
    return commits?.latest.join() === this.#around.self ? commits : undefined;
  }

  #isPromoted(): boolean {
    const { self, state } = this.#around;
    return nodesWith('promoted', state().facts(), this.#resource).includes(self);
  }
}
