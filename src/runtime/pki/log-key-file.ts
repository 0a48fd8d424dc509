import { join } from 'node:path';
import { journal } from '../journal.ts';
import { fingerprint } from './authority.ts';
import { CredentialError, readSecurely, writeSecurely } from './secure-files.ts';

/** A key that replaces the first log key after the removal of a node. */
export interface LogKey {
  /** Random. Two leaders may each make a key of the same generation. */
  readonly id: string;
  /** The number of nodes that had been removed when it was made, plus the generation of the CA. No such node has it. */
  readonly generation: number;
  readonly keyBase64: string;
  /** The member numbers of some nodes that may have it, for a node that has not applied the removal yet. */
  readonly readers: readonly number[];
  /** From this index of the log on, keys of earlier generations are refused; undefined: a node may still use one. */
  readonly onlyFrom?: number | undefined;
}

export interface LogKeyStore {
  load(): readonly LogKey[];
  /** False if they could not be stored. */
  save(keys: readonly LogKey[]): boolean;
}

const FORMAT = 1;

/** The file names the certificate of its node, because a host that has joined again may have kept it. */
export class LogKeyFile implements LogKeyStore {
  readonly #path: string;
  readonly #node: string;
  #isFailing = false;

  constructor(directory: string, certificatePem: string) {
    this.#path = join(directory, 'log-keys.json');
    this.#node = fingerprint(certificatePem);
  }

  /** A file that is missing or damaged counts as empty: the other nodes have the keys too. */
  load(): readonly LogKey[] {
    try {
      const { format, node, keys } = JSON.parse(readSecurely(this.#path, 'secret'));
      return format === FORMAT && node === this.#node ? keys.filter(isLogKey) : [];
    } catch (error) {
      if (!(error instanceof CredentialError && error.kind === 'missing')) {
        journal('warning', `agent: ${this.#path} cannot be used; other nodes send its keys again`);
      }
      return [];
    }
  }

  save(keys: readonly LogKey[]): boolean {
    try {
      const text = JSON.stringify({ format: FORMAT, node: this.#node, keys });
      writeSecurely(this.#path, `${text}\n`, 0o600);
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing) journal('warning', `agent: ${this.#path} cannot be written: ${error}`);
      this.#isFailing = true;
    }
    return !this.#isFailing;
  }
}

export function isLogKey(value: Partial<LogKey> | null): value is LogKey {
  return (
    /^[\da-f]{16}$/.test(String(value?.id)) &&
    Number.isInteger(value?.generation) &&
    /^[\w+/]{43}=$/.test(String(value?.keyBase64)) &&
    Array.isArray(value?.readers) &&
    Number.isInteger(value.onlyFrom ?? 0)
  );
}
