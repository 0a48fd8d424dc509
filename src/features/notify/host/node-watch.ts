import { type FSWatcher, readdirSync, watch } from 'node:fs';
import { join } from 'node:path';
import { keyOf } from '../../../model/config-file/checks/check-addresses.ts';
import { instanceId, primitiveOf } from '../../../model/ids.ts';
import { mayBeSameAddress } from '../../../model/network/address-identity.ts';
import { allForms } from '../../../runtime/gate/address-forms.ts';
import { findDevice, isFloating } from '../../../runtime/gate/devices.ts';
import { readText } from '../../../runtime/gate/proc.ts';
import { lookAtDevices } from '../../../runtime/resources/host-devices.ts';
import { type KernelEvent, KernelEvents } from '../../../runtime/resources/kernel-events.ts';
import { Processes } from '../../../runtime/resources/processes.ts';
import type { RunnerAround } from '../../../runtime/resources/runner.ts';
import type { NotifyParameters } from '../model/parameters.ts';
import type { NodeFacts } from '../model/states.ts';

export interface SeenFacts extends NodeFacts {
  /** Another program than holdfast has set the address. */
  readonly isForeign: boolean;
}

/** The end of a process that this part has not started is no event. */
const PROCESS_LOOK_MS = 100;

/**
 * The facts of this host from which the states follow. They come from the kernel and from the records of the other runners, not
 * from the log, so they are also true without a quorum and after the end of the lease.
 */
export class NodeWatch {
  readonly #checkDirectory: string;
  readonly #processes: Processes;
  readonly #listeners = new Map<() => void, NotifyParameters>();
  #sources: { readonly kernel: KernelEvents; readonly checks: FSWatcher } | undefined;

  constructor(around: RunnerAround) {
    this.#checkDirectory = join(around.runDirectory, 'checks');
    const recordDirectory = join(around.runDirectory, 'resources');
    this.#processes = new Processes({ ...around, recordDirectory });
  }

  async facts({
    address,
    device: given,
    process,
    devices,
    checks,
  }: NotifyParameters): Promise<SeenFacts> {
    const found = await lookAtDevices();
    const device = given && (findDevice(given, found)?.name ?? given);
    const held = allForms(found).filter(
      (it) => address !== undefined && mayBeSameAddress(it, { address, device }),
    );
    const results = checks.map(({ resource, isReversed }) => {
      const passes = this.#passes(resource);
      return passes === undefined ? undefined : passes !== isReversed;
    });
    const isOpen = results.includes(undefined) && !results.includes(false);
    return {
      isHolder: process === undefined ? held.length > 0 : this.#runs(process),
      isForeign: held.some((it) => !isFloating(it)),
      hasCarrier: devices.every((name) => findDevice(name, found)?.hasCarrier === true),
      passesChecks: isOpen ? undefined : !results.includes(false),
    };
  }

  /** Calls `changed` whenever these facts may have changed. Returns how to end that. */
  follow(parameters: NotifyParameters, changed: () => void): () => void {
    this.#listeners.set(changed, parameters);
    this.#sources ??= {
      kernel: new KernelEvents((event) => this.#inform((it) => concerns(event, it))),
      checks: watch(this.#checkDirectory, () => this.#inform((it) => it.checks.length > 0)),
    };
    this.#sources.kernel.start();
    const { process } = parameters;
    const timer = process === undefined ? undefined : this.#followProcess(process, changed);
    return () => {
      clearInterval(timer);
      this.#listeners.delete(changed);
      if (this.#listeners.size > 0) return;
      this.#sources?.kernel.close();
      this.#sources?.checks.close();
      this.#sources = undefined;
    };
  }

  #followProcess(resource: string, changed: () => void): NodeJS.Timeout {
    let ran = this.#runs(resource);
    return setInterval(() => {
      if (this.#runs(resource) === ran) return;
      ran = !ran;
      changed();
    }, PROCESS_LOOK_MS);
  }

  #inform(isConcerned: (parameters: NotifyParameters) => boolean): void {
    for (const [changed, parameters] of this.#listeners) if (isConcerned(parameters)) changed();
  }

  #runs(resource: string): boolean {
    return this.#processes.mainProcess(instanceId(resource)) !== undefined;
  }

  /** The verdict that `Checks` keeps for the copy of a check on this node; undefined: it does not run here. */
  #passes(resource: string): boolean | undefined {
    const name = readdirSync(this.#checkDirectory).find(
      (file) => primitiveOf(instanceId(decodeURIComponent(file))) === resource,
    );
    const verdict = name === undefined ? undefined : readText(join(this.#checkDirectory, name));
    return verdict === undefined ? undefined : verdict !== 'failed';
  }
}

/** A device may have several names, so each change of a device counts. */
function concerns(event: KernelEvent, { address }: NotifyParameters): boolean {
  if (!('address' in event)) return true;
  return address !== undefined && keyOf(event.address) === keyOf(address);
}
