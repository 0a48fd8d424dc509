import { createPublicKey, type KeyObject, type X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFileAsync } from '../replace-file.ts';
import { fingerprintOf } from './peer-certificate.ts';

const format = 1;
const retryMs = 10_000;

/** The public key of a member's certificate. */
export interface KnownPeer {
  readonly number: number;
  readonly fingerprint: string;
  /** SubjectPublicKeyInfo, base64. */
  readonly publicKey: string;
}

export interface KnownPeers {
  /** The cluster has no shared key any more. */
  readonly isPairsOnly: boolean;
  readonly peers: readonly KnownPeer[];
}

export function knownPeer(number: number, certificate: X509Certificate): KnownPeer {
  const publicKey = certificate.publicKey.export({ format: 'der', type: 'spki' });
  const fingerprint = fingerprintOf(certificate);
  return { number, fingerprint, publicKey: publicKey.toString('base64') };
}

/** Throws if the text is not a key. */
export function publicKeyOf({ publicKey }: KnownPeer): KeyObject {
  return createPublicKey({ key: Buffer.from(publicKey, 'base64'), format: 'der', type: 'spki' });
}

/**
 * The file with the public keys of the peers, so that heartbeats after a boot do not wait for streams. It has no secret,
 * and a node without it learns the keys again. Writes run in the background, because a slow disk must not block the agent.
 */
export class KnownPeersFile {
  readonly #path: string;
  readonly #clusterId: string;
  readonly #onTrouble: (text: string) => void;
  /** The newest text that is not on disk yet. */
  #waiting: string | undefined;
  #writing: Promise<void> | undefined;
  #retry: NodeJS.Timeout | undefined;
  #isFailing = false;
  #isClosed = false;

  constructor(stateDirectory: string, clusterId: string, onTrouble: (text: string) => void) {
    this.#path = join(stateDirectory, 'known-peers.json');
    this.#clusterId = clusterId;
    this.#onTrouble = onTrouble;
  }

  /** A file that is missing, damaged or of another cluster counts as empty. */
  load(): KnownPeers {
    const none = { isPairsOnly: false, peers: [] };
    try {
      const data = JSON.parse(readFileSync(this.#path, 'utf8'));
      if (data.format !== format || data.clusterId !== this.#clusterId) return none;
      return { isPairsOnly: data.isPairsOnly === true, peers: data.peers.filter(isKnownPeer) };
    } catch {
      return none;
    }
  }

  store(known: KnownPeers): void {
    if (this.#isClosed) return;
    this.#waiting = `${JSON.stringify({ format, clusterId: this.#clusterId, ...known })}\n`;
    this.#begin();
  }

  /** Waits for the write in progress. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#writing;
    clearTimeout(this.#retry);
  }

  #begin(): void {
    clearTimeout(this.#retry);
    this.#writing ??= this.#writeAll();
  }

  async #writeAll(): Promise<void> {
    try {
      for (let text = this.#waiting; text !== undefined; text = this.#waiting) {
        await replaceFileAsync(this.#path, text);
        if (this.#waiting === text) this.#waiting = undefined;
      }
      this.#isFailing = false;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (!this.#isFailing) this.#onTrouble(`cannot write ${this.#path} (${code}); retrying`);
      this.#isFailing = true;
      this.#retry = setTimeout(() => this.#begin(), retryMs).unref();
    }
    this.#writing = undefined;
  }
}

function isKnownPeer(value: Partial<KnownPeer> | null): value is KnownPeer {
  return (
    Number.isInteger(value?.number) &&
    typeof value?.fingerprint === 'string' &&
    typeof value.publicKey === 'string'
  );
}
