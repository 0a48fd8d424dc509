import type { NodeId } from '../../model/ids.ts';
import type { RaftConfiguration } from './entry.ts';
import type { LogPosition } from './log.ts';
import type { Acknowledgement } from './messages.ts';

/**
 * The newest committed entry that each voter is known to have had on its disk (R18 in docs/dev/model/repair.md). The leader passes
 * this on to the other voters, so it outlives a leadership. It is only in memory.
 */
export class Acknowledgements {
  #all: readonly Acknowledgement[] = [];

  /** The same array until something changes. */
  get all(): readonly Acknowledgement[] {
    return this.#all;
  }

  /** For a message to that voter. */
  reminderFor(voter: NodeId): { readonly acknowledged?: LogPosition } {
    const known = this.#of(voter);
    return known === undefined ? {} : { acknowledged: { index: known.index, term: known.term } };
  }

  /** Adds what is newer, and forgets removed nodes. A voter that is away often loses its vote, so former voters are kept. */
  merge(news: readonly Acknowledgement[], { voters, learners }: RaftConfiguration): void {
    const named = new Set([...this.#all, ...news].map(({ voter }) => voter));
    const members = [...named].filter((node) => voters.includes(node) || learners.includes(node));
    const merged = members.flatMap((voter) => {
      const known = this.#of(voter);
      const next = news.find((item) => item.voter === voter);
      return (next !== undefined && next.index > (known?.index ?? 0) ? next : known) ?? [];
    });
    const isSame =
      merged.length === this.#all.length && merged.every((item) => this.#all.includes(item));
    if (!isSame) this.#all = merged;
  }

  #of(voter: NodeId): Acknowledgement | undefined {
    return this.#all.find((item) => item.voter === voter);
  }
}
