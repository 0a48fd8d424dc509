import { existsSync } from 'node:fs';
import type { NodeLinks } from '../../../../api/requests.ts';
import { ClusterError } from '../../../../client/cluster-error.ts';
import { ControlClient, type DoneAnswer } from '../../../../client/control-client.ts';
import type { NodeId } from '../../../../model/ids.ts';
import { socketNameOf } from '../../../../model/security/access.ts';
import { journal } from '../../../../runtime/journal.ts';
import type { Registration } from '../../model/registration.ts';
import type { CatalogCopy } from './catalog-copy.ts';

/** Longest wait for news. After that the agent confirms that there are none. */
const WAIT_MS = 2000;
const ANSWER_MS = 5000;
/** Pause after an agent that did not answer. */
const AGAIN_MS = 200;

/** The agent of this node, as a program that may register services sees it. */
export class AgentLink {
  readonly #runDirectory: string;
  #isEnding = false;
  /** Why the agent did not answer last time, so that the journal has each reason once. */
  #trouble: string | undefined;

  constructor(runDirectory: string) {
    this.#runDirectory = runDirectory;
  }

  /** Keeps a copy of the catalog up to date until `end`. */
  async follow(copy: CatalogCopy): Promise<void> {
    let isConfirmed = false;
    while (!this.#isEnding) {
      try {
        const after = copy.catalog?.version;
        // The first answer only says whether the copy is still right.
        const wait = isConfirmed ? WAIT_MS : 0;
        const { catalog, ageMs } = await this.client().ask('catalog', { after, wait });
        copy.confirm(ageMs, catalog);
        isConfirmed = true;
        this.#note(undefined);
      } catch (error) {
        isConfirmed = false;
        copy.lost();
        this.#note(error instanceof Error ? error.message : String(error));
        await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
      }
    }
  }

  end(): void {
    this.#isEnding = true;
  }

  async registrations(node: NodeId): Promise<readonly Registration[]> {
    const { value } = await this.client().readSection('services', 'registrations', { node });
    return value as readonly Registration[];
  }

  /** The paths between all nodes, as each of them sees its own. */
  async links(): Promise<readonly NodeLinks[]> {
    return (await this.client().ask('links', {})).nodes;
  }

  /** Asks for a change of the section `services`. Rejects with a `ClusterError`. */
  change(request: string, body: Readonly<Record<string, unknown>>): Promise<DoneAnswer> {
    return this.client().changeSection('services', request, body);
  }

  /** The socket for programs; where the host has no groups for roles, such as in a container, that of the administrator. */
  client(): ControlClient {
    const paths = (['register', 'admin'] as const).map(
      (role) => `${this.#runDirectory}/${socketNameOf(role)}`,
    );
    const socket = paths.find((path) => existsSync(path)) ?? paths[0] ?? '';
    return new ControlClient({ socket, by: 'discovery service', timeoutMs: ANSWER_MS });
  }

  #note(trouble: string | undefined): void {
    if (trouble === this.#trouble) return;
    this.#trouble = trouble;
    if (trouble === undefined) journal('info', 'the agent answers');
    else journal('warning', `answering from a copy, because the agent cannot be asked: ${trouble}`);
  }
}

/** Whether the same request may succeed a moment later. */
export function mayPass(error: unknown): boolean {
  const passing = ['no-quorum', 'no-leader', 'timeout', 'unavailable'];
  return error instanceof ClusterError && passing.includes(error.code);
}
