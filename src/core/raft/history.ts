import { createHash } from 'node:crypto';
import { canonicalJson } from '../../base/canonical-json.ts';
import type { CommandView } from './contract.ts';
import type { Entry } from './entry.ts';
import type { RaftLog } from './log.ts';
import type { AppendMessage, HistoryHash } from './messages.ts';
import type { RaftSettings } from './settings.ts';

/** 132 bits of SHA-256, in Base64. */
const HASH_CHARACTERS = 22;

/** More than one, because the first entry of a term is the same in all histories. */
const LAST_ENTRIES = 2;

type Hashes = Pick<HistoryHash, 'outline' | 'content'>;

const plainView: CommandView = { isReadable: () => true, outlineOf: () => 0 };

/**
 * Hashes of parts of the log, by which members compare their histories (R19 in docs/dev/model/repair.md). They depend on the entries
 * alone, not on the state that a version makes of them. All versions must compute them in the same way.
 */
export class History {
  readonly #log: RaftLog;
  readonly #settings: RaftSettings;
  readonly #view: CommandView;
  /** A leader compares each entry with each of its peers. */
  readonly #commandHashes = new WeakMap<Entry, string>();

  constructor(log: RaftLog, settings: RaftSettings, view: CommandView = plainView) {
    this.#log = log;
    this.#settings = settings;
    this.#view = view;
  }

  /** The hash of the next committed entries that this log still has, as many as fit into a message. */
  next(wantedAfter: number): HistoryHash | undefined {
    const { maxEntriesPerMessage, maxBytesPerMessage } = this.#settings;
    const after = Math.max(wantedAfter, this.#log.baseIndex);
    if (after > this.#log.commit) return undefined;
    const entries = this.#log.committedAfter(after, maxEntriesPerMessage, maxBytesPerMessage);
    return this.#hash(after, after + (entries?.length ?? 0));
  }

  /** The hash of the last entries up to an index that this log has. */
  upTo(index: number): HistoryHash {
    return this.#hash(Math.max(this.#log.baseIndex, index - LAST_ENTRIES), index);
  }

  /** The hash of own entries whose index and term are the leader's, and whose content is not; undefined: none was found. */
  contradiction({ previousHash, previousTerm, entries }: AppendMessage): HistoryHash | undefined {
    const log = this.#log;
    const isMatched = previousHash !== undefined && log.termAt(previousHash.to) === previousTerm;
    if (isMatched && this.compare(previousHash) === 'other') return this.upTo(previousHash.to);
    if ((entries[0]?.index ?? Number.POSITIVE_INFINITY) > log.lastIndex) return undefined;
    // Only commands: a node takes those of a shared witness that it has applied already for empty entries.
    const shared = entries.findLast(
      ({ kind, index, term }) =>
        kind === 'command' && index > log.baseIndex && log.termAt(index) === term,
    );
    if (shared === undefined) return undefined;
    const own = log.between(shared.index, shared.index);
    return areSame(this.#hashOf(own), this.#hashOf([shared])) ? undefined : this.upTo(shared.index);
  }

  /** Compares a hash with this log, committed or not. `unknown`: a snapshot has replaced those entries. */
  compare(theirs: HistoryHash): 'same' | 'other' | 'unknown' {
    if (theirs.to > this.#log.lastIndex) return 'other';
    if (theirs.after < this.#log.baseIndex || theirs.after > theirs.to) return 'unknown';
    return areSame(this.#hash(theirs.after, theirs.to), theirs) ? 'same' : 'other';
  }

  #hash(after: number, to: number): HistoryHash {
    return {
      after,
      to,
      ...this.#hashOf(this.#log.between(after + 1, to), this.#log.termAt(after)),
    };
  }

  #hashOf(entries: readonly Entry[], previousTerm = 0): Hashes {
    const outlines = entries.map((entry) => [entry.term, entry.kind, this.#outlineOf(entry)]);
    const outline = digest([canonicalJson([previousTerm, outlines])]);
    const commands = entries.filter((entry) => entry.kind === 'command');
    if (!commands.every(({ command }) => this.#view.isReadable(command))) return { outline };
    return { outline, content: digest(commands.map((entry) => this.#contentOf(entry))) };
  }

  #outlineOf(entry: Entry): unknown {
    if (entry.kind === 'configuration') return entry.configuration.voters;
    return entry.kind === 'command' ? this.#view.outlineOf(entry.command) : 0;
  }

  #contentOf(entry: Entry & { readonly kind: 'command' }): string | Uint8Array {
    if (entry.command instanceof Uint8Array) return entry.command;
    const hash = this.#commandHashes.get(entry) ?? digest([canonicalJson(entry.command)]);
    this.#commandHashes.set(entry, hash);
    return hash;
  }
}

function areSame(a: Hashes, b: Hashes): boolean {
  const isSameContent =
    a.content === undefined || b.content === undefined || a.content === b.content;
  return a.outline === b.outline && isSameContent;
}

function digest(parts: readonly (string | Uint8Array)[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(part);
  return hash.digest('base64').slice(0, HASH_CHARACTERS);
}
