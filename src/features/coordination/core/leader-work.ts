import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { ReplicatedTree, TreeSettings } from '../tree/contract.ts';
import { EntryMaker } from './entry-maker.ts';
import type { Housekeeping, OwnBatches } from './own-batches.ts';

/** What only the leader does: it makes the entries, and keeps the tree tidy and its settings up to date. */
export class LeaderWork {
  readonly entries: EntryMaker;
  readonly #batches: OwnBatches;
  /** Operations that are on their way into the log. */
  readonly #underWay = new Set<Housekeeping>();

  constructor(batches: OwnBatches, now: Instant) {
    this.#batches = batches;
    this.entries = new EntryMaker(now);
  }

  deadline(tree: ReplicatedTree): Instant | undefined {
    return earliest(this.entries.retryAt, this.#tidyAt(tree));
  }

  applied(operation: Housekeeping): void {
    this.#underWay.delete(operation);
  }

  /** Adds what is due to the next batch. */
  look(tree: ReplicatedTree, wanted: TreeSettings, now: Instant): void {
    const tidyAt = this.#tidyAt(tree);
    if (tidyAt !== undefined && now >= tidyAt) {
      this.#underWay.add('tidy');
      this.#batches.tidy();
    }
    if (!this.#underWay.has('settings') && !sameSettings(tree.settings, wanted)) {
      this.#underWay.add('settings');
      this.#batches.settings(wanted);
    }
  }

  #tidyAt(tree: ReplicatedTree): Instant | undefined {
    const { tidyInMs } = tree;
    if (tidyInMs === undefined || this.#underWay.has('tidy')) return undefined;
    return addMs(this.entries.lastAt, tidyInMs);
  }
}

function sameSettings(a: TreeSettings, b: TreeSettings): boolean {
  return (
    a.nodesMax === b.nodesMax &&
    a.bytesMax === b.bytesMax &&
    a.nodeBytesMax === b.nodeBytesMax &&
    a.members === b.members
  );
}
