import type { InstanceId } from '../../../model/ids.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { ocf, result } from '../../../runtime/resources/result.ts';
import type { Runner, RunnerAround } from '../../../runtime/resources/runner.ts';
import { minorOf } from '../model/volume.ts';
import { deviceIn, readDevices } from './drbd-state.ts';
import { mountFault, mountsOf } from './mounts.ts';
import { pathsIn, startedPaths } from './volume-files.ts';
import { runScript } from './volume-script.ts';

const WATCH_MS = 1000;

/** Checks and stops volumes. The port has mounted one before its start gets here, because that needs the log. */
export class VolumeRunner implements Runner {
  readonly #onExited: RunnerAround['onExited'];
  readonly #watches = new Map<InstanceId, NodeJS.Timeout>();

  constructor({ onExited }: RunnerAround) {
    this.#onExited = onExited;
  }

  async perform(operation: Operation, signal: AbortSignal): Promise<OperationResult> {
    const { action, instance, timeoutMs } = operation;
    const { volume = '', slot, paths } = operation.parameters;
    const minor = minorOf({ slot: Number(slot) });
    const isMounted = mountsOf(minor).length > 0;
    if (action === 'stop' && (isMounted || deviceIn(readDevices(), minor)?.isPrimary))
      await runScript(volume, ['unmount'], { timeoutMs, signal });
    if (action !== 'start' && action !== 'monitor') return result('done', ocf.ok, 'ok');
    if (!isMounted) return result('done', ocf.notRunning, 'it is not mounted');
    const fault = (): string | undefined => mountFault(volume, minor, pathsIn(paths));
    const reason = startedPaths(volume) === undefined ? 'its start has not ended' : fault();
    if (reason !== undefined) return result('done', ocf.error, reason);
    this.#watch(instance, fault);
    return result('done', ocf.ok, 'it is mounted');
  }

  unwatch(instance: InstanceId): void {
    clearInterval(this.#watches.get(instance));
    this.#watches.delete(instance);
  }

  close(): void {
    for (const instance of this.#watches.keys()) this.unwatch(instance);
  }

  #watch(instance: InstanceId, fault: () => string | undefined): void {
    this.unwatch(instance);
    const look = (): void => {
      const reason = fault();
      if (reason === undefined) return;
      this.unwatch(instance);
      this.#onExited(instance, reason);
    };
    this.#watches.set(instance, setInterval(look, WATCH_MS).unref());
  }
}
