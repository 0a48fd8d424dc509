import { createPrivateKey, hkdfSync } from 'node:crypto';
import { join } from 'node:path';
import type { NodeId } from '../model/ids.ts';
import { journal } from '../runtime/journal.ts';
import { fingerprint, generationOf } from '../runtime/pki/authority.ts';
import { LogCipher } from '../runtime/pki/log-cipher.ts';
import { issuerCertificate, loadAuthority } from '../runtime/pki/node-credentials.ts';
import { CredentialError, readSecurely, writeSecurely } from '../runtime/pki/secure-files.ts';

/** Messages between agents about the log key. Since feature level 11. */
export type LogKeyMessage =
  | { readonly kind: 'log-key-wanted' }
  | { readonly kind: 'log-key'; readonly keyBase64: string };

export interface LogKeyShareOptions {
  /** Directory of this node's keys. */
  readonly directory: string;
  /** The nodes that may be asked for the key; none while it is not needed. */
  readonly holders: () => readonly NodeId[];
  /** False if there is no stream. */
  readonly send: (to: NodeId, message: LogKeyMessage) => boolean;
}

const KEY_BYTES = 32;
/** A new node has received the key after this number of looks. */
const PATIENT_LOOKS = 10;

/**
 * Keeps the first key with which nodes seal the log for a shared witness on every node (docs/dev/adr/0069). Nodes derive it
 * from the key of the first CA, so all have the same one without an agreement; others ask for it. A later CA would give
 * another one, so it is used only if all nodes lack the key.
 */
export class LogKeyShare {
  readonly #options: LogKeyShareOptions;
  #known: { readonly key: Buffer; readonly cipher: LogCipher } | undefined;
  /** Looks without the key; the first use does not wait for one. */
  #looks = 0;
  /** Looks in a row at which every holder was asked. */
  #unansweredLooks = 0;

  constructor(options: LogKeyShareOptions) {
    this.#options = options;
  }

  static isOne(message: { readonly kind: string }): message is LogKeyMessage {
    return message.kind === 'log-key-wanted' || message.kind === 'log-key';
  }

  /** Undefined while this node lacks the key. */
  get cipher(): LogCipher | undefined {
    if (this.#known === undefined && this.#looks === 0) this.#search();
    return this.#known?.cipher;
  }

  /** This node has asked for the key for some time. */
  get isMissing(): boolean {
    return this.#known === undefined && this.#looks > PATIENT_LOOKS;
  }

  /** Call it every second. */
  look(): void {
    if (this.#known !== undefined) return;
    if (this.#looks > 0 || this.#options.holders().length > 0) this.#search();
  }

  receive(from: NodeId, message: LogKeyMessage): void {
    if (message.kind === 'log-key') {
      const key = Buffer.from(String(message.keyBase64), 'base64');
      if (this.#known === undefined && key.length === KEY_BYTES) this.#keep(key);
      return;
    }
    this.load();
    const keyBase64 = this.#known?.key.toString('base64');
    if (keyBase64 !== undefined) this.#options.send(from, { kind: 'log-key', keyBase64 });
  }

  #search(): void {
    this.#looks += 1;
    this.load();
    if (this.#known !== undefined) return;
    const { holders, send } = this.#options;
    const sent = holders().map((node) => send(node, { kind: 'log-key-wanted' }));
    this.#unansweredLooks = sent.includes(false) ? 0 : this.#unansweredLooks + 1;
  }

  /** Reads the key, or derives and stores it. */
  load(): void {
    if (this.#known !== undefined) return;
    const stored = orMissing(() => this.#stored());
    if (stored !== undefined) {
      this.#known = { key: stored, cipher: new LogCipher(stored) };
      return;
    }
    const authority = orMissing(() => loadAuthority(this.#options.directory));
    if (authority === undefined) return;
    const isLater = generationOf(authority.certificatePem) > 0;
    if (isLater && this.#unansweredLooks < PATIENT_LOOKS) return;
    const secret = createPrivateKey(authority.keyPem).export({ format: 'jwk' }).d;
    if (secret === undefined) return;
    this.#keep(Buffer.from(hkdfSync('sha256', secret, '', 'holdfast log key', KEY_BYTES)));
  }

  /** The file names the CA that has admitted this node, because it may be left from another cluster. */
  #stored(): Buffer | undefined {
    const [authority, text = ''] = readSecurely(this.#path, 'secret').trim().split(' ');
    const key = Buffer.from(text, 'base64');
    return authority === this.#authority && key.length === KEY_BYTES ? key : undefined;
  }

  #keep(key: Buffer): void {
    this.#known = { key, cipher: new LogCipher(key) };
    try {
      writeSecurely(this.#path, `${this.#authority} ${key.toString('base64')}\n`, 0o600);
    } catch (error) {
      journal('warning', `agent: ${this.#path} cannot be written: ${error}`);
    }
  }

  get #path(): string {
    return join(this.#options.directory, 'log.key');
  }

  get #authority(): string {
    return fingerprint(issuerCertificate(this.#options.directory));
  }
}

function orMissing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof CredentialError) return undefined;
    throw error;
  }
}
