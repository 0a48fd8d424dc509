import { existsSync } from 'node:fs';
import type { InstanceId } from '../../../model/ids.ts';
import type { Cell, Gate } from '../../../runtime/gate/gate.ts';
import { journal } from '../../../runtime/journal.ts';
import { ContainerFiles } from './container-files.ts';
import { conmonEnded } from './end-cause.ts';
import { isRunning } from './end-watch.ts';
import type { Finishes } from './finishes.ts';
import { containerName, podman, podmanError } from './podman.ts';

/** The exit code of an error in podman itself. */
const podmanFailedCode = 125;

/** The containers that podman may still know, each with a directory of files, and their removal. */
export class KnownContainers {
  readonly #directory: string;
  readonly #gate: Gate;
  readonly #finishes: Finishes;
  readonly #removals = new Map<InstanceId, Promise<void>>();

  constructor(directory: string, gate: Gate, finishes: Finishes) {
    this.#directory = directory;
    this.#gate = gate;
    this.#finishes = finishes;
  }

  /** Resolves when podman has removed the container, or has failed to. One removal at a time for each instance. */
  remove(instance: InstanceId): Promise<void> {
    const removal =
      this.#removals.get(instance) ??
      this.#removeNow(instance).finally(() => this.#removals.delete(instance));
    this.#removals.set(instance, removal);
    return removal;
  }

  async #removeNow(instance: InstanceId): Promise<void> {
    const files = this.files(instance);
    if (!files.exist()) return;
    const record = files.record();
    // Without a record `podman run` may still be at work, and would create the container after its removal.
    if (record === undefined) for (const cell of this.startCells(instance)) cell.kill();
    if (record !== undefined && !isRunning(record)) {
      await this.#finishes.judge(instance, record);
      await conmonEnded(record);
    }
    if (record === undefined || existsSync(record.bundle)) {
      const name = containerName(instance);
      const words = ['rm', '--force', '--time=0', '--volumes', '--ignore', name];
      const first = await podman(words);
      // podman 5 fails at the call that finds conmon killed, and only records the end of the container.
      const { exitCode, stderr } =
        first.exitCode === podmanFailedCode ? await podman(words) : first;
      if (exitCode !== 0) {
        const why = podmanError(stderr) ?? 'podman has failed';
        journal(
          'warning',
          `${instance}: the container cannot be removed: ${why}; podman rm -f ${name}`,
        );
        return;
      }
    }
    files.remove();
  }

  /** The cells in which `podman run` was started. */
  startCells(instance: InstanceId): readonly Cell[] {
    return this.#gate.cellsOf(instance).filter(({ name }) => name.startsWith('start-'));
  }

  files(instance: InstanceId): ContainerFiles {
    return new ContainerFiles(this.#directory, instance);
  }
}
