import type { Raft } from '../core/raft/raft.ts';
import type { ClusterState } from '../core/store/cluster-state.ts';
import type { NodeId } from '../model/ids.ts';
import { LOG_KEYS_LEVEL } from '../model/levels.ts';
import type { MemberStatus } from '../model/status.ts';
import { type LogBoxes, LogCipher } from '../runtime/pki/log-cipher.ts';
import type { LogKey, LogKeyStore } from '../runtime/pki/log-key-file.ts';
import { authority, generationIn } from '../sections/authority/authority.ts';
import { LogKeySet, markOf } from './log-key-set.ts';

/** Messages between nodes about the keys that replace the first one. */
export type LogKeysMessage =
  /** The keys on the sender's disk, and the end of its log. The receiver sends those that are missing. */
  | {
      readonly kind: 'log-keys-held';
      readonly marks: readonly string[];
      readonly lastIndex: number;
      readonly wantsAnswer: boolean;
    }
  | { readonly kind: 'log-keys'; readonly keys: readonly LogKey[] };

export interface LogKeysOptions {
  readonly self: NodeId;
  /** The member number of this node. */
  readonly number: number;
  readonly node: () => {
    readonly state: ClusterState;
    readonly raft: Pick<Raft, 'leadingTerm' | 'entriesAfter'>;
  };
  readonly voters: () => readonly NodeId[];
  /** The nodes that may be asked for a key, also before this node has applied the log. */
  readonly holders: () => readonly NodeId[];
  /** The cipher of the first key; undefined while this node lacks it. */
  readonly first: () => LogCipher | undefined;
  /** The secret that only this node and the member with this number have; undefined for any other number. */
  readonly pairSecret: (number: number) => Buffer | undefined;
  readonly store: LogKeyStore;
  readonly send: (to: NodeId, message: LogKeysMessage) => void;
}

/** What a node has reported in its present incarnation. */
interface Held {
  readonly incarnation: number;
  readonly marks: ReadonlySet<string>;
  readonly lastIndex: number;
}

/** A box has the key for at most this number of nodes. In a larger cluster another node is there to ask. */
const ENVELOPES_MAX = 8;
/** A missing key has arrived after this number of looks. */
const PATIENT_LOOKS = 10;

/**
 * Seals the log for a shared witness with a key that no removed node has, and opens the boxes of all keys
 * (docs/dev/adr/0102). A box of a later key is `ID.ENVELOPES.BOX`. An envelope, `FROM:TO:BOX`, has the key for one node
 * that may lack it, sealed with the secret of that pair of nodes.
 */
export class LogKeys {
  readonly #options: LogKeysOptions;
  readonly #known: LogKeySet;
  /** By member number. */
  readonly #held = new Map<number, Held>();
  /** A key that a box has named, and the numbers of looks since the first and the last such box. */
  #lacking: { readonly id: string; looks: number; idleLooks: number } | undefined;
  /** This process has used a later key, so other nodes may need it from here. */
  #hasSealed = false;
  /** The envelopes of the newest key, until the next look or report. */
  #envelopes: { readonly key: LogKey; readonly text: string } | undefined;

  constructor(options: LogKeysOptions) {
    this.#options = options;
    this.#known = new LogKeySet(options.store);
  }

  static isOne(message: { readonly kind: string }): message is LogKeysMessage {
    return message.kind === 'log-keys-held' || message.kind === 'log-keys';
  }

  /** Undefined while this node lacks the first key. */
  get boxes(): LogBoxes | undefined {
    const first = this.#options.first();
    if (first === undefined) return undefined;
    return {
      seal: (text, place) => this.#seal(text, place) ?? first.seal(text, place),
      open: (box, place, index) => this.#open(String(box), place, index, first),
      // The witness compares the digests of configurations, so they must outlive a key.
      digest: (text) => first.digest(text),
      lacksKey: () => this.#lacking !== undefined,
    };
  }

  /** The witness has offered boxes for some time whose key this node does not have. */
  get isMissing(): boolean {
    return (this.#lacking?.looks ?? 0) > PATIENT_LOOKS;
  }

  /** Call it every second. */
  look(): void {
    const { state, raft } = this.#options.node();
    this.#envelopes = undefined;
    this.#known.save();
    this.#askForLacking();
    const leads = raft.leadingTerm !== undefined;
    // A stolen witness may be silent, so the replacement does not wait for a box.
    if (leads && state.members().some(({ isSharedWitness }) => isSharedWitness)) this.#replace();
    if (this.#known.newest === undefined || !(leads || this.#hasSealed)) return;
    if (leads) this.#endFormerKeys();
    for (const member of this.#otherNodes().filter(isWorking)) {
      const marks = this.#heldBy(member)?.marks;
      if (!this.#known.keys.every((key) => marks?.has(markOf(key))))
        this.#report(member.node, true);
    }
  }

  receive(from: NodeId, message: LogKeysMessage): void {
    if (message.kind === 'log-keys') {
      const before = this.#known.stored;
      this.#add(message.keys);
      // A report without news would bring the same keys again.
      if (this.#known.stored !== before) this.#report(from, false);
      return;
    }
    if (message.wantsAnswer) this.#report(from, false);
    const member = this.#otherNodes().find(({ node }) => node === from);
    if (member === undefined) return;
    const marks = new Set(message.marks);
    const { incarnation, number } = member;
    this.#held.set(number, { incarnation, marks, lastIndex: message.lastIndex });
    this.#envelopes = undefined;
    const keys = this.#known.keys.filter(
      (key) => !marks.has(markOf(key)) && this.#mayHave(member, key),
    );
    if (keys.length > 0) this.#options.send(from, { kind: 'log-keys', keys });
  }

  #add(keys: readonly LogKey[]): void {
    this.#known.add(keys);
    if (this.#lacking && this.#known.get(this.#lacking.id)) this.#lacking = undefined;
  }

  /** The key is used immediately: to wait for other nodes would stop a cluster of one node and its witness. */
  #replace(): void {
    const { level } = this.#options.node().state;
    const generation = this.#generation;
    if (level < LOG_KEYS_LEVEL || generation <= (this.#known.newest?.generation ?? 0)) return;
    const others = this.#votersFirst().map(({ number }) => number);
    this.#known.make(generation, [this.#options.number, ...others.slice(0, ENVELOPES_MAX)]);
  }

  /** A node that has the newest key seals with no other one, so each box of a former key is before the end of some log. */
  #endFormerKeys(): void {
    const key = this.#known.newest;
    if (key === undefined || key.onlyFrom !== undefined) return;
    let lastIndex = this.#lastIndex;
    for (const member of this.#otherNodes().filter(isWorking)) {
      const held = this.#heldBy(member);
      if (held === undefined || !holds(held.marks, key)) return;
      lastIndex = Math.max(lastIndex, held.lastIndex);
    }
    this.#known.add([{ ...key, onlyFrom: lastIndex + 1 }]);
  }

  #seal(text: string, place: string): string | undefined {
    this.#replace();
    const key = this.#known.newest;
    if (key === undefined) return undefined;
    this.#hasSealed = true;
    if (this.#envelopes?.key !== key) this.#envelopes = { key, text: this.#envelopesOf(key) };
    return [key.id, this.#envelopes.text, cipherOf(key).seal(text, place)].join('.');
  }

  #envelopesOf(key: LogKey): string {
    const { number: own, pairSecret } = this.#options;
    const lacking = this.#votersFirst().filter(
      (member) => this.#mayHave(member, key) && !holds(this.#heldBy(member)?.marks, key),
    );
    const envelopes = lacking.slice(0, ENVELOPES_MAX).flatMap(({ number }) => {
      const secret = pairSecret(number);
      const pair = `${own}:${number}`;
      return secret ? `${pair}:${new LogCipher(secret).seal(JSON.stringify(key), pair)}` : [];
    });
    return envelopes.join(',');
  }

  #open(box: string, place: string, index: number, first: LogCipher): string | undefined {
    const [id = '', envelopes = '', sealed] = box.split('.', 3);
    if (sealed === undefined)
      return this.#known.allows(0, index) ? first.open(box, place) : undefined;
    const key = this.#known.get(id) ?? this.#fromEnvelope(id, envelopes);
    if (key !== undefined) {
      const isAllowed = this.#known.allows(key.generation, index);
      return isAllowed ? cipherOf(key).open(sealed, place) : undefined;
    }
    const isFirst = this.#lacking === undefined;
    this.#lacking = { id, looks: this.#lacking?.looks ?? 0, idleLooks: 0 };
    if (isFirst) this.#askForLacking();
    return undefined;
  }

  /** A removed node has no secret of a pair any more, so it cannot bring in a key of its own. */
  #fromEnvelope(id: string, envelopes: string): LogKey | undefined {
    const { number, pairSecret } = this.#options;
    const parts = envelopes.split(',', ENVELOPES_MAX).map((envelope) => envelope.split(':'));
    const [from, , box] = parts.find(([, to]) => to === String(number)) ?? [];
    const secret = from === undefined ? undefined : pairSecret(Number(from));
    const text = secret && new LogCipher(secret).open(box, `${from}:${number}`);
    if (text !== undefined) this.#add([JSON.parse(text)]);
    return this.#known.get(id);
  }

  #askForLacking(): void {
    const lacking = this.#lacking;
    if (lacking === undefined) return;
    lacking.looks += 1;
    lacking.idleLooks += 1;
    // The witness no longer leads, and nodes send their entries in plain text.
    if (lacking.idleLooks > PATIENT_LOOKS) this.#lacking = undefined;
    else for (const node of this.#options.holders()) this.#report(node, false);
  }

  #report(to: NodeId, wantsAnswer: boolean): void {
    const marks = this.#known.stored.map(markOf);
    const lastIndex = this.#lastIndex;
    this.#options.send(to, { kind: 'log-keys-held', marks, lastIndex, wantsAnswer });
  }

  /** A node that is behind the log still counts a removed node as a member. */
  #mayHave({ number }: MemberStatus, key: LogKey): boolean {
    return this.#generation >= key.generation || key.readers.includes(number);
  }

  #heldBy({ number, incarnation }: MemberStatus): Held | undefined {
    const held = this.#held.get(number);
    return held?.incarnation === incarnation ? held : undefined;
  }

  #otherNodes(): readonly MemberStatus[] {
    const members = this.#options.node().state.members();
    return members.filter((it) => it.node !== this.#options.self && it.isSharedWitness !== true);
  }

  #votersFirst(): readonly MemberStatus[] {
    const voters = this.#options.voters();
    const rank = ({ node }: MemberStatus): number => Number(!voters.includes(node));
    return this.#otherNodes().toSorted((a, b) => rank(a) - rank(b));
  }

  /** A new CA counts like a removal, because the first log key can be derived from the key of the first CA. */
  get #generation(): number {
    const { state } = this.#options.node();
    return state.removedCount + generationIn(state.sections.of(authority));
  }

  get #lastIndex(): number {
    const { state, raft } = this.#options.node();
    return raft.entriesAfter(state.index).at(-1)?.index ?? state.index;
  }
}

function isWorking({ presence }: MemberStatus): boolean {
  return presence === 'joined' || presence === 'lost';
}

function holds(marks: ReadonlySet<string> | undefined, { id }: LogKey): boolean {
  return [...(marks ?? [])].some((mark) => mark.startsWith(id));
}

function cipherOf({ keyBase64 }: LogKey): LogCipher {
  return new LogCipher(Buffer.from(keyBase64, 'base64'));
}
