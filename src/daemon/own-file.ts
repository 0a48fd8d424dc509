import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import type { MemberAddress } from '../model/status.ts';
import { keepSeeds } from '../runtime/identity/keep-seeds.ts';
import { loadNodeFile, type NodeFile, storeNodeFile } from '../runtime/identity/node-file.ts';
import { journal } from '../runtime/journal.ts';

/** This node's file while its agent runs: what the log changes of it is written down for the next agent. */
export class OwnFile {
  readonly #directories: NodeDirectories;
  #links: readonly MemberAddress[];
  readonly #hasMoved: boolean;

  constructor(directories: NodeDirectories, node: NodeFile) {
    this.#directories = directories;
    this.#links = node.links;
    this.#hasMoved = node.moved !== undefined;
  }

  /** Where this node listens now. */
  get links(): readonly MemberAddress[] {
    return this.#links;
  }

  /** `linksAt`: index of the entry that gave it these. */
  linksChanged(links: readonly MemberAddress[], linksAt: number): void {
    this.#keep({ links, linksAt });
    this.#links = links;
  }

  peersChanged(peers: NodeFile['seeds']): void {
    const trouble = keepSeeds(this.#directories, peers);
    if (trouble !== undefined) journal('warning', `agent: ${trouble}`);
  }

  /** This node is a member: from here on the log knows where the others are reached. */
  joined(): void {
    if (this.#hasMoved) this.#keep({ moved: undefined });
  }

  /** A change that cannot be saved is in the log, for the next agent. */
  #keep(change: { [K in keyof NodeFile]?: NodeFile[K] | undefined }): void {
    try {
      const file = { ...loadNodeFile(this.#directories), ...change } as NodeFile;
      storeNodeFile(this.#directories, file);
    } catch (error) {
      journal('error', `agent: new addresses cannot be saved: ${error}`);
    }
  }
}
