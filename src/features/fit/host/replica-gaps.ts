import { join } from 'node:path';
import { ListFile } from '../../../runtime/list-file.ts';

/** The data that a replica is known to lack. Only its primary could say that again, so it must outlast the agent. */
export interface Gap {
  /** Where the log of the primary ended, if that is far beyond what has arrived; otherwise 0. */
  readonly primaryEnd: number;
  /** It lacks an unknown amount (`MissedPrimary`). */
  readonly hasMissed: boolean;
}

export const noGap: Gap = { primaryEnd: 0, hasMissed: false };

/** The gaps of the replicas on this host, by data directory. A line of the file is `PRIMARY-END missed|- DIRECTORY`. */
export class ReplicaGaps {
  readonly #file: ListFile;
  readonly #gaps = new Map<string, Gap>();

  constructor(stateDirectory: string) {
    this.#file = new ListFile(join(stateDirectory, 'replica-gaps'));
    for (const line of this.#file.lines) {
      const [, end, mark, directory] = /^(\d+) (missed|-) (.+)$/.exec(line) ?? [];
      if (directory === undefined) continue;
      this.#gaps.set(directory, { primaryEnd: Number(end), hasMissed: mark === 'missed' });
    }
  }

  of(directory: string): Gap {
    return this.#gaps.get(directory) ?? noGap;
  }

  /** Call it after each check, because that also repeats a write that has failed. */
  keep(directory: string, gap: Gap): void {
    if (gap.hasMissed || gap.primaryEnd > 0) this.#gaps.set(directory, gap);
    else this.#gaps.delete(directory);
    this.#file.set(
      [...this.#gaps].map(
        ([path, it]) => `${it.primaryEnd} ${it.hasMissed ? 'missed' : '-'} ${path}`,
      ),
    );
  }
}
