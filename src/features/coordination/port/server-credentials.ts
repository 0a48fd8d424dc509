import { COORDINATION_CERTIFICATE_LEVEL } from '../../../model/levels.ts';
import {
  coordinationCredentials,
  coordinationMark,
} from '../../../runtime/pki/coordination-credentials.ts';
import { loadCredentials, type NodeCredentials } from '../../../runtime/pki/node-credentials.ts';
import { CredentialError } from '../../../runtime/pki/secure-files.ts';

/** Chooses the certificate and key that the coordination process gets. */
export class ServerCredentials {
  readonly #directory: string;
  #own: NodeCredentials | undefined;
  #mark = '';
  #ofNode: NodeCredentials | undefined;

  /** `directory`: of this node's keys. */
  constructor(directory: string) {
    this.#directory = directory;
  }

  /**
   * Its own ones once it has them. Before that those of the node, but only while older servers may be there; `awaited`
   * otherwise. Undefined: the files of the node cannot be read, which the process reports.
   */
  at(level: number): NodeCredentials | 'awaited' | undefined {
    const mark = coordinationMark(this.#directory);
    if (this.#own === undefined || mark !== this.#mark) {
      this.#own = coordinationCredentials(this.#directory) ?? this.#own;
      this.#mark = mark;
    }
    if (this.#own !== undefined) return this.#own;
    if (level >= COORDINATION_CERTIFICATE_LEVEL) return 'awaited';
    try {
      this.#ofNode ??= loadCredentials(this.#directory);
    } catch (error) {
      if (!(error instanceof CredentialError)) throw error;
    }
    return this.#ofNode;
  }
}
