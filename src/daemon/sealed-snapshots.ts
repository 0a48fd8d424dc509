import { canonicalJson } from '../base/canonical-json.ts';
import type { RaftSnapshot } from '../core/raft/entry.ts';
import type { SnapshotMessage, SnapshotReply } from '../core/raft/messages.ts';
import type { Raft } from '../core/raft/raft.ts';
import type { ClusterState } from '../core/store/cluster-state.ts';
import type { SnapshotText } from '../core/store/snapshot-text.ts';
import type { NodeId } from '../model/ids.ts';
import { isSealedSnapshot, sealedLines } from '../model/quorum/witness-view.ts';
import type { LogBoxes } from '../runtime/pki/log-cipher.ts';

/** The place of a snapshot in the log. */
export type SnapshotHead = Omit<RaftSnapshot, 'data'>;

/** A shared witness asks a node for a line of its next snapshot. Line 0 begins a new one. */
export interface SnapshotWanted {
  readonly kind: 'sealed-snapshot-wanted';
  readonly line: number;
}

/** The answer, which a leader also sends unasked to a witness that is too far behind. */
export interface SnapshotLine {
  readonly kind: 'sealed-snapshot';
  readonly head: SnapshotHead;
  readonly line: number;
  /** Undefined: it is not ready, ask again. */
  readonly text: string | undefined;
  readonly isLast: boolean;
  /** The term that the sender leads; undefined if it does not. */
  readonly leads: number | undefined;
}

/** What is needed of the machine of this node. */
export interface SealingNode {
  readonly state: ClusterState;
  readonly raft: Pick<Raft, 'snapshotHead' | 'leadingTerm'>;
}

/** Bytes of the state in one box, and characters that are made in one step. */
const BOX_BYTES = 512 * 1024;
/** No witness has a larger log. */
const RECEIVED_MAX = 256 * 1024 ** 2;
/** A snapshot for the same witness is begun at most this often, and is given up after this time without a question. */
const BEGIN_EVERY_MS = 1000;
const IDLE_MS = 5000;

interface Sending {
  readonly head: SnapshotHead;
  content: SnapshotText | Buffer;
}

/** Makes snapshots for shared witnesses, which cannot compute the state, and opens those that they hand back. */
export class SealedSnapshots {
  readonly #node: () => SealingNode;
  readonly #nowMs: () => number;
  readonly #sending = new Map<NodeId, Sending>();
  /** When each witness last got a line. */
  readonly #sentAtMs = new Map<NodeId, number>();
  readonly #receiving = new Map<NodeId, { readonly key: string; text: string; atMs: number }>();

  constructor(node: () => SealingNode, nowMs: () => number) {
    this.#node = node;
    this.#nowMs = nowMs;
  }

  /** To be called every second: frees the memory of transfers that have stopped. */
  look(): void {
    for (const witness of this.#sending.keys()) {
      if (this.#idleMs(witness) > IDLE_MS) this.#sending.delete(witness);
    }
    for (const [witness, { atMs }] of this.#receiving) {
      if (this.#nowMs() - atMs > IDLE_MS) this.#receiving.delete(witness);
    }
  }

  /** The line that a witness asks for; undefined if there is none at present. */
  line(witness: NodeId, line: number, cipher: LogBoxes): SnapshotLine | undefined {
    const part = line === 0 ? this.#begin(witness, cipher) : this.#box(witness, line, cipher);
    if (part === undefined) return undefined;
    this.#sentAtMs.set(witness, this.#nowMs());
    return { kind: 'sealed-snapshot', line, leads: this.#node().raft.leadingTerm, ...part };
  }

  /** Whether a piece belongs to the snapshot of a witness. */
  isSealed(from: NodeId, { offset, text }: SnapshotMessage): boolean {
    if (offset !== 0) return this.#receiving.has(from);
    return typeof text === 'string' && isSealedSnapshot(text);
  }

  /**
   * Collects the pieces that a witness sends as a leader. Returns the reply to a piece, or after the last one the whole
   * snapshot as one message for Raft; undefined if no node has made it.
   */
  receive(
    witness: NodeId,
    piece: SnapshotMessage,
    cipher: LogBoxes,
  ): SnapshotReply | SnapshotMessage | undefined {
    const { term, index, snapshotTerm, configuration, configurationIndex, offset } = piece;
    const key = `${term} ${index}`;
    const known = this.#receiving.get(witness);
    const got = known?.key === key && offset > 0 ? known : { key, text: '', atMs: 0 };
    got.atMs = this.#nowMs();
    this.#receiving.set(witness, got);
    const isNext = offset === got.text.length;
    if (isNext) got.text += piece.text;
    const next = got.text.length;
    if (!(isNext && piece.last) && next <= RECEIVED_MAX) {
      return { kind: 'snapshot-reply', term, index, offset, next };
    }
    this.#receiving.delete(witness);
    const head = { index, term: snapshotTerm, configuration, configurationIndex };
    const text = opened(got.text, head, cipher);
    const place = { term, index, snapshotTerm, configuration, configurationIndex };
    return text === undefined ? text : { kind: 'snapshot', ...place, offset: 0, text, last: true };
  }

  #begin(witness: NodeId, cipher: LogBoxes): Part | undefined {
    const { state, raft } = this.#node();
    const head = raft.snapshotHead(state.index);
    const pauseMs = this.#sending.has(witness) ? IDLE_MS : BEGIN_EVERY_MS;
    if (head === undefined || this.#idleMs(witness) < pauseMs) return undefined;
    this.#sending.set(witness, { head, content: state.beginSnapshot() });
    return { head, text: state.witnessView((text) => cipher.digest(text)), isLast: false };
  }

  #box(witness: NodeId, line: number, cipher: LogBoxes): Part | undefined {
    const sending = this.#sending.get(witness);
    if (sending === undefined || !Number.isInteger(line) || line < 1) return undefined;
    const { head } = sending;
    if (!Buffer.isBuffer(sending.content)) {
      const text = sending.content.advance(BOX_BYTES);
      if (text === undefined) return { head, text, isLast: false };
      sending.content = Buffer.from(text);
    }
    const isLast = line * BOX_BYTES >= sending.content.length;
    if (isLast) this.#sending.delete(witness);
    const bytes = sending.content.subarray((line - 1) * BOX_BYTES, line * BOX_BYTES);
    // A box may end inside a character, so it has one character for each byte.
    const text = cipher.seal(bytes.toString('latin1'), placeOf(head, line, isLast));
    return { head, text, isLast };
  }

  #idleMs(witness: NodeId): number {
    return this.#nowMs() - (this.#sentAtMs.get(witness) ?? Number.NEGATIVE_INFINITY);
  }
}

type Part = Pick<SnapshotLine, 'head' | 'text' | 'isLast'>;

function opened(data: string, head: SnapshotHead, cipher: LogBoxes): string | undefined {
  const boxes = sealedLines(data)?.slice(1) ?? [];
  const parts: Buffer[] = [];
  for (const [at, box] of boxes.entries()) {
    const part = cipher.open(box, placeOf(head, at + 1, at + 1 === boxes.length), head.index);
    if (part === undefined) return undefined;
    parts.push(Buffer.from(part, 'latin1'));
  }
  return parts.length === 0 ? undefined : Buffer.concat(parts).toString();
}

/** The index determines the voter set, which `PeerGate` checks like that of an entry. */
function placeOf({ index, term }: SnapshotHead, line: number, isLast: boolean): string {
  return canonicalJson(['snapshot', index, term, line, isLast]);
}
