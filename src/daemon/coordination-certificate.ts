import { createPublicKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import type { NodeId } from '../model/ids.ts';
import { signCoordinationKey } from '../runtime/pki/authority.ts';
import {
  coordinationCredentials,
  coordinationMark,
  coordinationUri,
  isOfPresentAuthority,
  nodeBehindUri,
  storeCoordinationCredentials,
} from '../runtime/pki/coordination-credentials.ts';
import {
  hasAuthorityKey,
  identityOf,
  loadAuthority,
  loadCredentials,
} from '../runtime/pki/node-credentials.ts';
import { RareJournal } from '../runtime/service/rare-journal.ts';

/** Messages between agents about the certificate of a coordination process. Since feature level 11. */
export type CertificateMessage =
  | {
      readonly kind: 'certificate-wanted';
      readonly publicKeyPem: string;
      readonly uri: string;
    }
  | { readonly kind: 'certificate'; readonly certificatePem: string };

export interface CoordinationCertificateOptions {
  readonly self: NodeId;
  /** Directory of this node's keys. */
  readonly directory: string;
  /** The cluster has a coordination service, and all its programs know such certificates. */
  readonly isNeeded: () => boolean;
  /** The nodes that should have the CA key. */
  readonly signers: () => readonly NodeId[];
  readonly send: (to: NodeId, message: CertificateMessage) => void;
}

/** A voter has answered after this number of looks. */
const PATIENT_LOOKS = 10;

/**
 * Gets the coordination process of this node a certificate that only the port between its servers accepts, and signs those
 * of other nodes (docs/dev/adr/0069). The private key never leaves the node.
 */
export class CoordinationCertificate {
  readonly #options: CoordinationCertificateOptions;
  readonly #journal = new RareJournal();
  /** The keys for which a certificate was requested. */
  #keys: { readonly publicKey: string; readonly privateKey: string } | undefined;
  /** The files as they were when they had a certificate of the present CA. */
  #goodMark: string | undefined;
  /** There is a certificate, if only one of a former CA. */
  #isThere = false;
  #looks = 0;

  constructor(options: CoordinationCertificateOptions) {
    this.#options = options;
  }

  static isOne(message: { readonly kind: string }): message is CertificateMessage {
    return message.kind === 'certificate-wanted' || message.kind === 'certificate';
  }

  /** This node has asked for it for some time. */
  get isMissing(): boolean {
    return !this.#isThere && this.#looks > PATIENT_LOOKS && this.#options.isNeeded();
  }

  /** Call it every second. */
  look(): void {
    const { self, directory, isNeeded, signers } = this.#options;
    if (!isNeeded() || this.#hasCurrent()) return;
    this.#looks += 1;
    const others = signers().filter((node) => node !== self);
    const signer = hasAuthorityKey(directory) ? self : others[this.#looks % others.length];
    if (signer !== undefined) this.#guarded(() => this.#ask(signer));
  }

  receive(from: NodeId, message: CertificateMessage): void {
    this.#guarded(() =>
      message.kind === 'certificate' ? this.#keep(message) : this.#sign(from, message),
    );
  }

  #hasCurrent(): boolean {
    const mark = coordinationMark(this.#options.directory);
    if (mark === this.#goodMark) return true;
    const own = coordinationCredentials(this.#options.directory);
    this.#isThere = own !== undefined;
    if (own !== undefined && isOfPresentAuthority(own)) this.#goodMark = mark;
    return mark === this.#goodMark;
  }

  #guarded(act: () => void | Promise<void>): void {
    (async () => await act())().catch((error: unknown) => {
      const text = `agent: no certificate for the coordination service: ${error}`;
      this.#journal.warn('certificate', text);
    });
  }

  #ask(signer: NodeId): void {
    this.#keys ??= generateKeyPairSync('ec', {
      namedCurve: 'P-256',
      publicKeyEncoding: { format: 'pem', type: 'spki' },
      privateKeyEncoding: { format: 'pem', type: 'pkcs8' },
    });
    this.#send(signer, {
      kind: 'certificate-wanted',
      publicKeyPem: this.#keys.publicKey,
      uri: coordinationUri(
        loadCredentials(this.#options.directory),
        createPublicKey(this.#keys.publicKey),
      ),
    });
  }

  async #sign(
    node: NodeId,
    wish: CertificateMessage & { readonly kind: 'certificate-wanted' },
  ): Promise<void> {
    const { directory } = this.#options;
    if (!hasAuthorityKey(directory)) return;
    const key = createPublicKey(wish.publicKeyPem);
    const ofNode = nodeBehindUri(wish.uri, key);
    if (ofNode === undefined || identityOf(ofNode)?.node !== node) return;
    const authority = loadAuthority(directory);
    const certificatePem = await signCoordinationKey({ authority, node }, wish.uri, key);
    this.#send(node, { kind: 'certificate', certificatePem });
  }

  /** A late answer to an earlier agent process is for another key: then the next look asks again. */
  #keep({ certificatePem }: { readonly certificatePem: string }): void {
    const { directory } = this.#options;
    if (this.#keys === undefined || this.#hasCurrent()) return;
    const key = createPublicKey(this.#keys.publicKey);
    if (!new X509Certificate(certificatePem).publicKey.equals(key)) return;
    storeCoordinationCredentials(directory, { certificatePem, keyPem: this.#keys.privateKey });
  }

  #send(to: NodeId, message: CertificateMessage): void {
    if (to === this.#options.self) this.receive(to, message);
    else this.#options.send(to, message);
  }
}
