import type { InstanceId } from '../../model/ids.ts';
import type { HeldAddress } from '../gate/addresses.ts';

/** Changes with one cause (a link that went down, a host that stood still) are seen within this time. */
const togetherMs = 250;

interface Gathered {
  readonly addresses: Set<string>;
  readonly device: string;
  readonly wasOff: boolean;
  readonly timer: NodeJS.Timeout;
}

/** Makes one report of all addresses of a resource that were deleted together. */
export class RestoreReports {
  readonly #report: (instance: InstanceId, detail: string) => void;
  readonly #gathered = new Map<InstanceId, Gathered>();

  constructor(report: (instance: InstanceId, detail: string) => void) {
    this.#report = report;
  }

  /** The address was deleted, or its device switched off, and it has been set again. */
  add({ instance, address, device }: HeldAddress, wasOff: boolean = false): void {
    const known = this.#gathered.get(instance);
    if (known !== undefined) {
      known.addresses.add(address);
      return;
    }
    const timer = setTimeout(() => this.#flush(instance), togetherMs).unref();
    this.#gathered.set(instance, { addresses: new Set([address]), device, wasOff, timer });
  }

  close(): void {
    for (const { timer } of this.#gathered.values()) clearTimeout(timer);
    this.#gathered.clear();
  }

  #flush(instance: InstanceId): void {
    const found = this.#gathered.get(instance);
    this.#gathered.delete(instance);
    const [first, ...others] = found?.addresses ?? [];
    if (found === undefined || first === undefined) return;
    if (found.wasOff)
      return this.#report(
        instance,
        `${found.device} was switched off and has been switched on again`,
      );
    const text =
      others.length === 0
        ? `${first} was removed from ${found.device} and has been restored`
        : `${first} and ${others.length} more were removed from ${found.device} and have been restored`;
    this.#report(instance, text);
  }
}
