import { createHash } from 'node:crypto';
import { canonicalJson } from '../../base/canonical-json.ts';
import type { CommandView } from './contract.ts';
import type { Entry } from './entry.ts';
import type { RaftLog } from './log.ts';
import type { HistoryHash } from './messages.ts';
import type { RaftSettings } from './settings.ts';

/** 132 bits of SHA-256, in Base64. */
const HASH_CHARACTERS = 22;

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

  /** Compares a hash with this log, committed or not. `unknown`: a snapshot has replaced those entries. */
  compare(theirs: HistoryHash): 'same' | 'other' | 'unknown' {
    if (theirs.to > this.#log.lastIndex) return 'other';
    if (theirs.after < this.#log.baseIndex || theirs.after > theirs.to) return 'unknown';
    const { outline, content } = this.#hash(theirs.after, theirs.to);
    const isSameContent =
      content === undefined || theirs.content === undefined || content === theirs.content;
    return outline === theirs.outline && isSameContent ? 'same' : 'other';
  }

  #hash(after: number, to: number): HistoryHash {
    const entries = this.#log.between(after + 1, to);
    const outlines = entries.map((entry) => [entry.term, entry.kind, this.#outlineOf(entry)]);
    const outline = hashOf([canonicalJson([after, this.#log.termAt(after), outlines])]);
    const commands = entries.filter((entry) => entry.kind === 'command');
    if (!commands.every(({ command }) => this.#view.isReadable(command))) {
      return { after, to, outline };
    }
    return { after, to, outline, content: hashOf(commands.map((entry) => this.#contentOf(entry))) };
  }

  #outlineOf(entry: Entry): unknown {
    if (entry.kind === 'configuration') return entry.configuration.voters;
    return entry.kind === 'command' ? this.#view.outlineOf(entry.command) : 0;
  }

  #contentOf(entry: Entry & { readonly kind: 'command' }): string | Uint8Array {
    if (entry.command instanceof Uint8Array) return entry.command;
    const hash = this.#commandHashes.get(entry) ?? hashOf([canonicalJson(entry.command)]);
    this.#commandHashes.set(entry, hash);
    return hash;
  }
}

function hashOf(parts: readonly (string | Uint8Array)[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(part);
  return hash.digest('base64').slice(0, HASH_CHARACTERS);
}
