import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HeartNetwork } from '../runtime/net/heart-network.ts';
import { replaceFile } from '../runtime/replace-file.ts';

/**
 * The network that the agent reported last, for the next heart of this boot: it needs answers long before its agent
 * is there, or the lease would end in every restart.
 */
export class NetworkMemory {
  readonly #path: string;
  readonly #clusterId: string;
  #stored: string | undefined;

  constructor(runDirectory: string, clusterId: string) {
    this.#path = join(runDirectory, 'network.json');
    this.#clusterId = clusterId;
  }

  load(): HeartNetwork | undefined {
    try {
      const { clusterId, network } = JSON.parse(readFileSync(this.#path, 'utf8')) as {
        readonly clusterId: string;
        readonly network: HeartNetwork;
      };
      return clusterId === this.#clusterId ? network : undefined;
    } catch {
      return undefined; // None was reported on this boot, or a crash damaged the file.
    }
  }

  /** For root only: it has the keys. */
  store(network: HeartNetwork): void {
    const text = JSON.stringify({ clusterId: this.#clusterId, network });
    if (text === this.#stored) return;
    this.#stored = text;
    replaceFile(this.#path, text);
  }
}
