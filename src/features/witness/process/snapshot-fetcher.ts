import type { NodeInput } from '../../../core/node/node-io.ts';
import type { NodeMachine } from '../../../core/node/node-machine.ts';
import type {
  SnapshotHead,
  SnapshotLine,
  SnapshotWanted,
} from '../../../daemon/sealed-snapshots.ts';
import type { NodeId } from '../../../model/ids.ts';
import { sealedSnapshot } from '../../../model/quorum/witness-view.ts';

export interface SnapshotFetcherOptions {
  readonly self: NodeId;
  readonly machine: Pick<NodeMachine, 'wantsSnapshot' | 'state' | 'raft'>;
  readonly feed: (input: NodeInput) => void;
  readonly send: (to: NodeId, message: SnapshotWanted) => void;
  readonly nowMs: () => number;
}

/** Time without an answer after which the leader is asked again. */
const AGAIN_MS = 2000;
/** No log of a witness is larger. */
const CHARACTERS_MAX = 256 * 1024 ** 2;

interface Fetching {
  readonly from: NodeId;
  readonly index: number;
  readonly lines: string[];
  characters: number;
}

/** Gets the snapshots of a shared witness from the leader: of sealed entries it cannot compute one (docs/dev/adr/0069). */
export class SnapshotFetcher {
  readonly #options: SnapshotFetcherOptions;
  #fetching: Fetching | undefined;
  /** It is complete, and waits until the log is applied that far. */
  #complete: { readonly index: number; readonly data: string } | undefined;
  #askAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: SnapshotFetcherOptions) {
    this.#options = options;
  }

  /** To be called after each input of the machine. */
  look(): void {
    const { self, machine, feed, nowMs } = this.#options;
    const complete = this.#complete;
    if (complete !== undefined && complete.index <= machine.state.index) {
      this.#complete = undefined;
      feed({ kind: 'sealed-snapshot', ...complete });
      return;
    }
    if (!machine.wantsSnapshot || nowMs() < this.#askAtMs) return;
    const { leader } = machine.raft;
    if (leader !== undefined && leader !== self) this.#ask(leader, 0);
  }

  receive(from: NodeId, { head, line, text, isLast, leads }: SnapshotLine): void {
    if (line === 0) this.#fetching = { from, index: head.index, lines: [], characters: 0 };
    const fetching = this.#fetching;
    if (fetching?.from !== from || fetching.index !== head.index) return;
    if (line !== fetching.lines.length || fetching.characters > CHARACTERS_MAX) return;
    if (text !== undefined) fetching.lines.push(text);
    fetching.characters += text?.length ?? 0;
    if (!isLast) return this.#ask(from, fetching.lines.length);
    this.#fetching = undefined;
    const data = sealedSnapshot(fetching.lines);
    this.#complete = { index: head.index, data };
    if (leads !== undefined) this.#install(from, leads, head, data);
    this.look();
  }

  /** Raft uses it if entries before it are missing, and answers the leader in any case. */
  #install(from: NodeId, term: number, head: SnapshotHead, text: string): void {
    const place = { ...head, term, snapshotTerm: head.term };
    const message = { kind: 'snapshot', ...place, offset: 0, text, last: true } as const;
    this.#options.feed({ kind: 'message', from, message: { kind: 'raft', message } });
  }

  #ask(node: NodeId, line: number): void {
    this.#askAtMs = this.#options.nowMs() + AGAIN_MS;
    this.#options.send(node, { kind: 'sealed-snapshot-wanted', line });
  }
}
