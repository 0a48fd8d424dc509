import { isSameData } from '../base/same-data.ts';
import type { NodeId } from '../model/ids.ts';
import { AUTHORITY_LEVEL } from '../model/levels.ts';
import {
  type AuthorityMember,
  type AuthorityStatus,
  KEY_COPIES,
  type KeyTrouble,
  keyKeepers,
} from '../model/security/authority.ts';
import { journal } from '../runtime/journal.ts';
import type { CertificateAndKey } from '../runtime/pki/authority.ts';
import {
  hasAuthorityKey,
  removeAuthorityKey,
  storeAuthorityKey,
} from '../runtime/pki/node-credentials.ts';
import { OwnAuthority } from '../runtime/pki/own-authority.ts';
import { CredentialError } from '../runtime/pki/secure-files.ts';
import { RareJournal } from '../runtime/service/rare-journal.ts';

/** A node's copy of the key. It is sent after each change, and on each new stream. */
interface CopyReport {
  readonly kind: 'authority-copy';
  /** The CA that the sender has. */
  readonly fingerprint: string;
  readonly hasKey: boolean;
  /** By its own log the sender should have the key, so it is not about to delete it. */
  readonly isKeeper: boolean;
  readonly trouble: KeyTrouble | undefined;
}

interface KnownCopy extends CopyReport {
  /** The member number of the sender: a new machine may get the name of a former one. */
  readonly number: number | undefined;
  /** The stream has lasted since the report. */
  readonly isLive: boolean;
}

/** Messages between agents about the CA key; beside the messages of their state machines. */
export type AuthorityMessage =
  | CopyReport
  /** A node that should have the key asks for it. */
  | { readonly kind: 'authority-wanted' }
  /** The key (PKCS#8, PEM). */
  | { readonly kind: 'authority-key'; readonly keyPem: string }
  /** An older program has the key and no vote. It keeps its copy, because it gets no confirmation. */
  | { readonly kind: 'authority-held' };

export interface AuthorityShareOptions {
  readonly self: NodeId;
  /** Directory of this node's keys. */
  readonly directory: string;
  readonly members: () => readonly AuthorityMember[];
  /** The member number of a peer, also before this node has applied the log. */
  readonly numberOf: (peer: NodeId) => number | undefined;
  /** Voters by this node's applied log; empty while it has none, and while they are being changed. */
  readonly voters: () => readonly NodeId[];
  /** A member has reported that this node was removed from the cluster. */
  readonly isRemoved: () => boolean;
  /** Why this node still has a former CA. */
  readonly changeTrouble: () => string | undefined;
  /** False if there is no stream. */
  readonly send: (to: NodeId, message: AuthorityMessage) => boolean;
}

/** Number of looks after which a copy has arrived, and a stream that delivers nothing has ended. */
const PATIENT_LOOKS = 10;

/**
 * Keeps the CA key on the nodes that `keyKeepers` names, so that the loss of one disk does not keep new nodes out
 * (docs/dev/adr/0145). It is sent over authenticated streams only, never through the log.
 */
export class AuthorityShare {
  readonly #options: AuthorityShareOptions;
  readonly #own: OwnAuthority;
  readonly #journal = new RareJournal();
  readonly #reports = new Map<NodeId, KnownCopy>();
  /** The last report to each node; undefined: it may have been lost. */
  readonly #sent = new Map<NodeId, CopyReport | undefined>();
  #voters: readonly NodeId[] = [];
  #writeTrouble: string | undefined;
  /** Index of the node to ask next. */
  #turn = 0;
  /** Numbers of looks in a row at which this copy was not needed, and at which the cluster had too few. */
  #spareLooks = 0;
  #lackingLooks = 0;
  /** The CA at the last look: a new one gets time for its copies. */
  #fingerprint = '';
  #isLeaving = false;

  constructor(options: AuthorityShareOptions) {
    this.#options = options;
    this.#own = new OwnAuthority(options.directory);
  }

  static isOne(message: { readonly kind: string }): message is AuthorityMessage {
    return message.kind.startsWith('authority-');
  }

  /** The nodes that should have the key; none before this node knows the voters. */
  get keepers(): readonly NodeId[] {
    const voters = this.#options.voters();
    if (voters.length > 0) this.#voters = voters;
    return this.#voters.length === 0 ? [] : keyKeepers(this.#options.members(), this.#voters);
  }

  /** A CA that has replaced the first one, if this node has its key. */
  get laterSigner(): CertificateAndKey | undefined {
    const { signer, generation } = this.#own.held;
    return generation > 0 ? signer : undefined;
  }

  get status(): AuthorityStatus {
    const { keepers } = this;
    const { isShort, ...copies } = this.#copies(keepers, this.#ownReport(keepers));
    return { ...copies, lacksCopies: isShort && this.#lackingLooks >= PATIENT_LOOKS };
  }

  /** Call it every second. */
  look(): void {
    if (this.#options.isRemoved()) return this.#remove('this node was removed from the cluster');
    const { keepers } = this;
    if (keepers.length === 0) return;
    const own = this.#ownReport(keepers);
    this.#report(keepers, own);
    const { holders, unknown, isShort } = this.#copies(keepers, own);
    if (own.fingerprint !== this.#fingerprint) this.#lackingLooks = 0;
    this.#fingerprint = own.fingerprint;
    this.#lackingLooks = isShort ? this.#lackingLooks + 1 : 0;
    this.#spareLooks = this.#isSpare(keepers, own) ? this.#spareLooks + 1 : 0;
    if (this.#spareLooks >= PATIENT_LOOKS) this.#remove('two other nodes keep it');
    if (!own.hasKey && this.#wantsKey) this.#ask([...holders, ...unknown]);
  }

  /**
   * This node stops in order to be removed, and will not hear of the removal. So it deletes its copy first, unless that
   * may be the last one. If `stop` fails, or the node starts again as a member, it gets a new copy.
   */
  async leave<T>(stop: () => Promise<T>): Promise<T> {
    const { keepers } = this;
    this.#isLeaving = true;
    if (this.#confirmedCopies(keepers, this.#ownReport(keepers)) > 0)
      this.#remove('this node leaves the cluster');
    this.#report(keepers, this.#ownReport(keepers));
    try {
      return await stop();
    } catch (error) {
      this.#isLeaving = false;
      throw error;
    }
  }

  /** A stream was opened, or has moved. */
  connected(peer: NodeId): void {
    if (this.#sent.has(peer)) this.#sent.set(peer, undefined);
  }

  disconnected(peer: NodeId): void {
    const report = this.#reports.get(peer);
    if (report !== undefined) this.#reports.set(peer, { ...report, isLive: false });
  }

  receive(from: NodeId, message: AuthorityMessage): void {
    switch (message.kind) {
      case 'authority-copy':
        this.#reports.set(from, { ...message, number: this.#options.numberOf(from), isLive: true });
        return;
      case 'authority-wanted':
        return this.#give(from);
      case 'authority-key':
        if (this.#wantsKey) this.#store(from, message.keyPem);
        return;
      case 'authority-held':
        if (this.#wantsKey) this.#ask([from]);
        return;
    }
  }

  /** A damaged copy is replaced. One that other users could read stays, so that the status reports it. */
  get #wantsKey(): boolean {
    if (this.#isLeaving || this.#options.isRemoved()) return false;
    const { signer, error } = this.#own.held;
    const isKeeper = this.keepers.includes(this.#options.self);
    return isKeeper && signer === undefined && error?.kind !== 'exposed';
  }

  #ownReport(keepers: readonly NodeId[]): CopyReport {
    const { fingerprint, signer, error } = this.#own.held;
    const hasKey = signer !== undefined;
    const isKeeper = keepers.includes(this.#options.self);
    if (hasKey || !isKeeper) this.#writeTrouble = undefined;
    const text = error?.message ?? this.#options.changeTrouble() ?? this.#writeTrouble;
    const trouble = text === undefined ? undefined : { text, isExposed: error?.kind === 'exposed' };
    return { kind: 'authority-copy', fingerprint, hasKey, isKeeper, trouble };
  }

  #reportOf({ node, number }: AuthorityMember): KnownCopy | undefined {
    const report = this.#reports.get(node);
    return report?.number === number ? report : undefined;
  }

  #copies(
    keepers: readonly NodeId[],
    own: CopyReport,
  ): Omit<AuthorityStatus, 'lacksCopies'> & { readonly isShort: boolean } {
    const { fingerprint } = own;
    const holders: NodeId[] = [];
    const unknown: NodeId[] = [];
    const troubles: AuthorityStatus['troubles'][number][] = [];
    for (const member of this.#options.members()) {
      const { node } = member;
      const report = node === this.#options.self ? own : this.#reportOf(member);
      if (report === undefined && keepers.includes(node)) unknown.push(node);
      if (report?.hasKey && report.fingerprint === fingerprint) holders.push(node);
      if (report?.trouble !== undefined) troubles.push({ node, ...report.trouble });
    }
    const isShort = holders.length + unknown.length < Math.min(KEY_COPIES, keepers.length);
    return { fingerprint, holders, unknown, troubles, isShort };
  }

  /** Two nodes that have nothing to do with the key exchange no reports: in a large cluster they have no stream. */
  #report(keepers: readonly NodeId[], own: CopyReport): void {
    const { self, members, send } = this.#options;
    for (const { node, level = 1, isSharedWitness } of members()) {
      if (node === self || isSharedWitness === true || level < AUTHORITY_LEVEL) continue;
      const isConcerned = own.isKeeper || keepers.includes(node) || this.#sent.has(node);
      if (!isConcerned || isSameData(this.#sent.get(node), own)) continue;
      if (send(node, own)) this.#sent.set(node, own);
    }
  }

  #isSpare(keepers: readonly NodeId[], own: CopyReport): boolean {
    return !own.isKeeper && own.hasKey && this.#confirmedCopies(keepers, own) >= KEY_COPIES;
  }

  /** The number of other nodes that are connected, have the key, and mean to keep it. */
  #confirmedCopies(keepers: readonly NodeId[], own: CopyReport): number {
    const confirming = this.#options.members().filter((member) => {
      const report = keepers.includes(member.node) ? this.#reportOf(member) : undefined;
      const isKept = report?.isLive && report.isKeeper && report.hasKey;
      return isKept && report.fingerprint === own.fingerprint;
    });
    return confirming.length;
  }

  /** Asks the next of these nodes that has a stream. */
  #ask(nodes: readonly NodeId[]): void {
    this.#turn = (this.#turn + 1) % Math.max(1, nodes.length);
    for (const node of [...nodes.slice(this.#turn), ...nodes.slice(0, this.#turn)]) {
      if (this.#options.send(node, { kind: 'authority-wanted' })) return;
    }
  }

  #give(to: NodeId): void {
    const { signer } = this.#own.held;
    if (signer === undefined || !this.keepers.includes(to)) return;
    this.#options.send(to, { kind: 'authority-key', keyPem: signer.keyPem });
    // A node that cannot store it asks every second.
    if (this.#reports.get(to)?.trouble !== undefined) return;
    journal('notice', `agent: sent the CA key to ${to}`);
  }

  #store(from: NodeId, keyPem: string): void {
    try {
      storeAuthorityKey(this.#options.directory, keyPem);
    } catch (error) {
      const text = `the CA key from ${from} cannot be stored: ${(error as Error).message}`;
      if (!(error instanceof CredentialError)) this.#writeTrouble = text;
      this.#journal.warn('store', `agent: ${text}`);
      return;
    }
    journal('notice', `agent: received the CA key from ${from}`);
    this.#report(this.keepers, this.#ownReport(this.keepers));
  }

  #remove(reason: string): void {
    if (!hasAuthorityKey(this.#options.directory)) return;
    try {
      removeAuthorityKey(this.#options.directory);
      journal('notice', `agent: removed the CA key, because ${reason}`);
    } catch (error) {
      this.#journal.warn('remove', `agent: the CA key cannot be removed: ${error}`);
    }
  }
}
