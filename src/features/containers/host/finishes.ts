import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { InstanceId } from '../../../model/ids.ts';
import type { Operation } from '../../../model/operation.ts';
import { readText } from '../../../runtime/gate/proc.ts';
import { replaceFile } from '../../../runtime/replace-file.ts';
import { conmonEnded, type ExitPlace, exitCodeOf } from './end-cause.ts';
import { containerName, podman } from './podman.ts';

/** `may`: the container may finish. `has`: it has ended with exit code 0. */
type Stage = 'may' | 'has';

/**
 * Remembers which containers have finished (ADR 120). Such a container counts as started until its stop, so the mark is a file
 * that outlives the agent. It counts only in its incarnation: after the end of the lease another node may have run the container.
 */
export class Finishes {
  readonly #directory: string;
  readonly #codes = new Map<InstanceId, Promise<number | undefined>>();

  constructor(runDirectory: string) {
    this.#directory = join(runDirectory, 'finished');
  }

  /** The container of this operation may finish. A copy of a clone keeps running into a new incarnation, and gets this again. */
  allow({ instance, incarnation }: Operation): void {
    if (this.#read(instance)?.incarnation !== incarnation)
      this.#write(instance, 'may', incarnation);
  }

  /** Before a stop or a new container: an end with exit code 0 after the stop signal is no finish. */
  forget(instance: InstanceId): void {
    this.#codes.delete(instance);
    rmSync(this.#path(instance), { force: true });
  }

  isFinished({ instance, incarnation }: Operation): boolean {
    const mark = this.#read(instance);
    return mark?.stage === 'has' && mark.incarnation === incarnation;
  }

  /** Whether an end with exit code 0 is a finish. */
  isAllowed(instance: InstanceId): boolean {
    return this.#read(instance) !== undefined;
  }

  /**
   * The exit code of a container that has ended; undefined: it is unknown. One that may finish is marked, and stays in podman
   * until this has resolved, because conmon's file with the code exists only for a moment.
   */
  exitCode(instance: InstanceId, place: ExitPlace): Promise<number | undefined> {
    if (!this.isAllowed(instance)) return exitCodeOf(place);
    const code: Promise<number | undefined> =
      this.#codes.get(instance) ??
      keptExitCode(instance, place).then((found) => {
        const mark = this.#codes.get(instance) === code ? this.#read(instance) : undefined;
        if (found === 0 && mark !== undefined) this.#write(instance, 'has', mark.incarnation);
        return found;
      });
    this.#codes.set(instance, code);
    return code;
  }

  /** Resolves when a container that has ended is marked as finished, if it is. */
  async judge(instance: InstanceId, ended: ExitPlace): Promise<void> {
    if (this.isAllowed(instance)) await this.exitCode(instance, ended);
  }

  #read(instance: InstanceId): { readonly stage: Stage; readonly incarnation: number } | undefined {
    const text = readText(this.#path(instance));
    return text === undefined ? undefined : JSON.parse(text);
  }

  #write(instance: InstanceId, stage: Stage, incarnation: number): void {
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    replaceFile(this.#path(instance), JSON.stringify({ stage, incarnation }));
  }

  #path(instance: InstanceId): string {
    return join(this.#directory, `${instance}.json`);
  }
}

async function keptExitCode(instance: InstanceId, place: ExitPlace): Promise<number | undefined> {
  const written = await exitCodeOf(place);
  if (written !== undefined) return written;
  await conmonEnded(place);
  const format = '--format={{.State.Status}} {{.State.ExitCode}}';
  const { stdout } = await podman(['container', 'inspect', format, containerName(instance)]);
  // If conmon was killed too, podman has the state `running` or the code -1.
  const [, code] = /^(?:exited|stopped) (\d+)$/m.exec(stdout) ?? [];
  return code === undefined ? undefined : Number(code);
}
