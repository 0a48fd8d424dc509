import { apiError } from '../api/api-error.ts';
import { replacementObstacle } from '../api/authority-problems.ts';
import type { ApiRequest, ApiResponse } from '../api/requests.ts';
import type { ClusterState } from '../core/store/cluster-state.ts';
import { AUTHORITY_LEVEL } from '../model/levels.ts';
import { journal } from '../runtime/journal.ts';
import { createLaterAuthority, fingerprint, generationOf } from '../runtime/pki/authority.ts';
import {
  adoptAuthority,
  authorityCertificate,
  storeNextAuthorityKey,
} from '../runtime/pki/node-credentials.ts';
import { RareJournal } from '../runtime/service/rare-journal.ts';
import { type AuthorityRecord, authority, generationIn } from '../sections/authority/authority.ts';

export interface AuthorityChangeOptions {
  /** Directory of this node's keys. */
  readonly directory: string;
  readonly state: () => Pick<ClusterState, 'sections' | 'level' | 'index'>;
  readonly ask: (request: ApiRequest) => Promise<ApiResponse>;
  /** The key of the former CA is about to be deleted. */
  readonly beforeChange: () => void;
  readonly onChange: (authorityPem: string) => void;
}

/**
 * Makes a new CA, and keeps the files of this node at the CA that the log names (docs/dev/adr/0145). The certificates of
 * the members stay, so no stream and no heartbeat notices the change.
 */
export class AuthorityChange {
  readonly #options: AuthorityChangeOptions;
  readonly #journal = new RareJournal();
  #followed: AuthorityRecord | undefined;
  #isReplacing = false;
  #trouble: string | undefined;

  constructor(options: AuthorityChangeOptions) {
    this.#options = options;
  }

  /** Why this node still has a former CA. */
  get trouble(): string | undefined {
    return this.#trouble;
  }

  /** Call it every second. It also completes a change that a crash has interrupted. */
  look(): void {
    const { present } = this.#options.state().sections.of(authority);
    if (present === undefined || present === this.#followed) return;
    try {
      this.#adopt(present);
      this.#followed = present;
      this.#trouble = undefined;
    } catch (error) {
      this.#trouble = troubleOf(error);
      this.#journal.warn('adopt', `agent: ${this.#trouble}`);
    }
  }

  async replace(by: string): Promise<ApiResponse> {
    if (this.#isReplacing) return apiError('conflict', 'another command is replacing the CA');
    this.#isReplacing = true;
    try {
      return await this.#replace(by);
    } catch (error) {
      return apiError('disk', troubleOf(error), 'repair that, or run the command on another node');
    } finally {
      this.#isReplacing = false;
    }
  }

  async #replace(by: string): Promise<ApiResponse> {
    const { directory, state, ask } = this.#options;
    // After this read, the state is current.
    const read = await ask({ kind: 'config' });
    const answer = read.kind === 'error' ? read : await ask({ kind: 'status' });
    if (answer.kind !== 'status') return answer;
    const obstacle = replacementObstacle(answer.status);
    if (obstacle !== undefined) return obstacle;
    const generation =
      Math.max(this.#ownGeneration, generationIn(state().sections.of(authority))) + 1;
    const made = await createLaterAuthority(answer.status.clusterId, generation);
    const record = { generation, certificatePem: made.certificatePem };
    // The key of an earlier attempt may belong to the present CA.
    this.look();
    storeNextAuthorityKey(directory, made.keyPem);
    // Below that level this node is the only member, and later ones get the CA with their admission.
    const outcome: ApiResponse =
      state().level < AUTHORITY_LEVEL
        ? { kind: 'done', changed: true, index: state().index, plan: undefined }
        : await ask({
            ...({ kind: 'change-section', section: authority.name, request: 'announce' } as const),
            body: record,
            what: 'replace the CA',
            by,
          });
    if (outcome.kind === 'done') this.#adopt(record);
    return outcome;
  }

  #adopt({ generation, certificatePem }: AuthorityRecord): void {
    // A node that applies the log from its start passes former CAs.
    if (generation < this.#ownGeneration) return;
    if (generationOf(certificatePem) !== generation) throw new Error('no node has made it');
    this.#options.beforeChange();
    if (!adoptAuthority(this.#options.directory, certificatePem)) return;
    this.#options.onChange(certificatePem);
    journal('notice', `agent: the cluster has a new CA: ${fingerprint(certificatePem)}`);
  }

  get #ownGeneration(): number {
    return generationOf(authorityCertificate(this.#options.directory));
  }
}

function troubleOf(error: unknown): string {
  return `the new CA cannot be stored: ${(error as Error).message}`;
}
