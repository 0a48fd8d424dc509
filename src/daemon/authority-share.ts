import type { NodeId } from '../model/ids.ts';
import { journal } from '../runtime/journal.ts';
import {
  hasAuthorityKey,
  loadAuthority,
  removeAuthorityKey,
  storeAuthorityKey,
} from '../runtime/pki/node-credentials.ts';
import { CredentialError } from '../runtime/pki/secure-files.ts';

/** Messages between agents about the CA key; beside the messages of their state machines. */
export type AuthorityMessage =
  /** A voter without the key asks for it. */
  | { readonly kind: 'authority-wanted' }
  /** The key (PKCS#8, PEM), to a voter only. */
  | { readonly kind: 'authority-key'; readonly keyPem: string }
  /** One that votes no more asks whether a voter has the key, before it removes its own copy. */
  | { readonly kind: 'authority-held' }
  | { readonly kind: 'authority-holder' };

export interface AuthorityShareOptions {
  readonly self: NodeId;
  /** Directory of this node's keys. */
  readonly directory: string;
  /** Voters by this node's applied log; empty while it has none. */
  readonly voters: () => readonly NodeId[];
  readonly send: (to: NodeId, message: AuthorityMessage) => void;
}

/**
 * Keeps the CA key on every voter and on no other node, so that new nodes can be admitted while there is a quorum
 * (docs/dev/adr/0020). It is sent over authenticated streams only, never through the log.
 */
export class AuthorityShare {
  readonly #options: AuthorityShareOptions;
  /** Index of the voter to ask next. */
  #turn = 0;

  constructor(options: AuthorityShareOptions) {
    this.#options = options;
  }

  static isOne(message: { readonly kind: string }): message is AuthorityMessage {
    return kinds.includes(message.kind);
  }

  /**
   * Call it repeatedly: compares the key on the disk with the voter set, and asks a voter for the key if they differ.
   */
  look(): void {
    const { self, directory, send } = this.#options;
    const voters = this.#options.voters();
    const others = voters.filter((voter) => voter !== self);
    const asked = others[this.#turn % Math.max(1, others.length)];
    if (asked === undefined || voters.includes(self) === hasAuthorityKey(directory)) return;
    this.#turn += 1;
    send(asked, { kind: voters.includes(self) ? 'authority-wanted' : 'authority-held' });
  }

  receive(from: NodeId, message: AuthorityMessage): void {
    try {
      this.#receive(from, message);
    } catch (error) {
      if (!(error instanceof CredentialError)) throw error;
      journal('warning', `agent: the CA key could not be copied: ${error.message}`);
    }
  }

  #receive(from: NodeId, message: AuthorityMessage): void {
    const { self, directory, send } = this.#options;
    const voters = this.#options.voters();
    const isVoter = voters.includes(self);
    switch (message.kind) {
      case 'authority-wanted':
        if (!voters.includes(from) || !hasAuthorityKey(directory)) return;
        send(from, { kind: 'authority-key', keyPem: loadAuthority(directory).keyPem });
        journal('notice', `agent: sent the CA key to ${from}, which is a voter`);
        return;
      case 'authority-key':
        if (!isVoter || hasAuthorityKey(directory)) return;
        storeAuthorityKey(directory, message.keyPem);
        journal('notice', `agent: received the CA key from ${from}`);
        return;
      case 'authority-held':
        if (!isVoter) return;
        // After a recovery the only copy may be on a former voter.
        send(from, { kind: hasAuthorityKey(directory) ? 'authority-holder' : 'authority-wanted' });
        return;
      case 'authority-holder':
        if (isVoter || !voters.includes(from)) return;
        removeAuthorityKey(directory);
        journal('notice', 'agent: no longer a voter: removed the CA key');
        return;
    }
  }
}

const kinds: readonly string[] = [
  'authority-wanted',
  'authority-key',
  'authority-held',
  'authority-holder',
];
