import { journal } from '../../../runtime/journal.ts';
import type { Around } from '../../../runtime/service/file-program.ts';
import type { ServerReport } from '../core/report.ts';
import { DAMAGED, NO_DATA, NO_DATA_REMEDY, OTHER_HISTORY } from '../model/coordination-status.ts';

/** A majority that runs has a leader within this time. */
const LEADER_WITHIN_MS = 5000;

/** The package waits for this text of the unit after it has restarted the service: see packaging/debian/postinst. */
const SERVING = 'serves clients';

/** What systemd, the journal and the agent learn about a server that does not serve yet. */
export class StartWatch {
  readonly #onReady: Around['onReady'];
  readonly #dataDirectory: string;
  readonly #beganAtMs = performance.now();
  #status: string | undefined;
  #hasNoData = false;
  #condition: ServerReport['condition'] = 'whole';

  constructor(onReady: Around['onReady'], dataDirectory: string) {
    this.#onReady = onReady;
    this.#dataDirectory = dataDirectory;
  }

  get trouble(): string | undefined {
    if (this.#condition === 'differs') return OTHER_HISTORY;
    if (this.#condition === 'damaged') return DAMAGED;
    return this.#hasNoData ? NO_DATA : undefined;
  }

  /** Call it every second. */
  look({ mode, raft, condition }: ServerReport): void {
    this.#condition = condition;
    const isOverdue =
      raft.leader === undefined && performance.now() - this.#beganAtMs >= LEADER_WITHIN_MS;
    const hasNoData = isOverdue && raft.configuration.voters.length === 0;
    if (hasNoData && !this.#hasNoData) {
      journal(
        'warning',
        `${this.#dataDirectory} has no data, and no leader sends it. Start the other servers, and check that their data ` +
          `disks are mounted. If no server has the data any more: ${NO_DATA_REMEDY}`,
      );
    }
    this.#hasNoData = hasNoData;
    if (mode !== undefined && mode !== 'read-only') this.#show(SERVING);
    // The start of the first server must end, or an administrator never gets to the second one.
    else if (isOverdue) this.#show(this.trouble ?? 'waits for a majority of the servers');
  }

  #show(status: string): void {
    if (status !== this.#status) this.#onReady(status);
    this.#status = status;
  }
}
