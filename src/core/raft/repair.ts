import type { Prng } from '../../base/prng.ts';
import type { LogCondition } from './contract.ts';
import type { RaftLog } from './log.ts';
import type { HeartbeatMessage } from './messages.ts';
import type { Outbox } from './outbox.ts';

type Stage =
  | { readonly kind: 'whole' }
  /** To all others this node is as good as off. */
  | { readonly kind: 'asking'; readonly request: number }
  /** It follows the leader, and is whole when it has the entry at `index`. */
  | { readonly kind: 'refilling'; readonly index: number }
  | { readonly kind: 'saving'; readonly index: number; readonly ticket: number }
  | { readonly kind: 'differs' };

/**
 * How a member with a damaged log becomes whole (R17 in docs/dev/model/repair.md). It answers nothing until a leader has committed an
 * entry without it that is newer than its request. That entry follows all that the member has acknowledged, and no
 * candidate for which it has voted has it, so none of them can win any more.
 *
 *   whole --set back--> asking --committed--> refilling --applied--> saving --on disk--> whole --outvoted--> differs
 */
export class Repair {
  readonly #log: RaftLog;
  readonly #outbox: Outbox;
  readonly #prng: Prng;
  #stage: Stage;

  constructor(condition: LogCondition, log: RaftLog, outbox: Outbox, prng: Prng) {
    this.#log = log;
    this.#outbox = outbox;
    this.#prng = prng;
    this.#stage = condition === 'damaged' ? this.#asking() : { kind: condition };
  }

  get condition(): LogCondition {
    const { kind } = this.#stage;
    return kind === 'whole' || kind === 'differs' ? kind : 'damaged';
  }

  /** The number of the request that no leader has answered yet. */
  get request(): number | undefined {
    return this.#stage.kind === 'asking' ? this.#stage.request : undefined;
  }

  /** The log has turned out to be damaged. */
  begin(): void {
    this.#stage = this.#asking();
    this.#outbox.writeCondition('damaged');
  }

  /** The log has turned out to have another history. */
  stop(): void {
    this.#stage = { kind: 'differs' };
    this.#outbox.writeCondition('differs');
  }

  /** Returns true if this answers the present request. */
  answered({ repair }: HeartbeatMessage): boolean {
    if (repair === undefined || repair.request !== this.request) return false;
    this.#stage = { kind: 'refilling', index: repair.index };
    return true;
  }

  /**
   * Call it at the beginning of a step: then the writes that the state machine has derived from the entries are before the
   * one that makes the log whole.
   */
  advance(): void {
    if (this.#stage.kind !== 'refilling') return;
    const { index } = this.#stage;
    if (Math.min(this.#log.applied, this.#log.stable) < index) return;
    this.#stage = { kind: 'saving', index, ticket: this.#outbox.ticket };
    this.#outbox.writeCondition('whole');
  }

  persisted(ticket: number): void {
    if (this.#stage.kind !== 'saving' || ticket < this.#stage.ticket) return;
    this.#outbox.note({ kind: 'repaired', index: this.#stage.index });
    this.#stage = { kind: 'whole' };
  }

  #asking(): Stage {
    return { kind: 'asking', request: this.#prng.uint32() };
  }
}
