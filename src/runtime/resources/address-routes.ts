import type { HeldAddress } from '../gate/addresses.ts';
import type { Device } from '../gate/devices.ts';
import type { Network } from '../kernel/network.ts';
import type { Route } from '../routes/route.ts';
import type { RouteFiles } from '../routes/route-files.ts';
import { RouteLedger } from '../routes/route-ledger.ts';
import { RareJournal } from '../service/rare-journal.ts';
import { WorkQueue } from '../work-queue.ts';
import type { HostDevices } from './host-devices.ts';
import type { KernelEvent } from './kernel-events.ts';

/** The routes are listed after this many reports at the latest, which drops the ones that went without a report. */
const REPORTS_PER_LIST = 1000;
/** A list is void if the routes change while it is read. A stop waits for at most this many, and the next repair continues. */
const LISTS_MAX = 5;
const RETRY_MS = 1000;

/** Keeps the routes of the host when a floating address goes, and gives them their source back when it returns (docs/dev/adr/0160). */
export class AddressRoutes {
  readonly #network: Network;
  readonly #devices: HostDevices;
  readonly #files: RouteFiles | undefined;
  readonly #ledger: RouteLedger;
  readonly #journal = new RareJournal();
  /** Never rejects: trouble with routes must not fail the stop of an address. */
  readonly #repair = new WorkQueue().shared(() =>
    this.#compareAndChange().catch((error: unknown) => this.#repairFailed(error)),
  );
  #timer: NodeJS.Timeout | undefined;
  #reports = 0;
  #changes = 0;
  #listMs = 0;
  #isClosed = false;

  constructor(network: Network, devices: HostDevices, files: RouteFiles | undefined) {
    this.#network = network;
    this.#devices = devices;
    this.#files = files;
    this.#ledger = new RouteLedger(files?.load() ?? []);
  }

  get isInUse(): boolean {
    return this.#ledger.dependents.length > 0;
  }

  hold(held: readonly HeldAddress[], devices: readonly Device[]): void {
    if (this.#ledger.hold(held, devices)) this.#changed();
  }

  /** Waits until the routes of these addresses are as they should be. If they have none, nothing is done. */
  async settle(addresses: readonly string[]): Promise<void> {
    if (this.#areUsed(addresses)) await this.#repair();
  }

  /** The cluster no longer holds these addresses here, so their routes do not get them as their source again. */
  async stop(addresses: readonly string[]): Promise<void> {
    for (const address of addresses) this.#ledger.stop(address);
    // A list that began earlier may lack the substitutes that the heart has just added, and those would stay for ever.
    if (this.#areUsed(addresses)) this.#changes += 1;
    await this.settle(addresses);
  }

  /** These addresses stay on the host without the cluster, and their routes stay as they are. */
  async release(addresses: readonly string[]): Promise<void> {
    const wereUsed = this.#areUsed(addresses);
    for (const address of addresses) this.#ledger.release(address);
    if (wereUsed) await this.#repair();
  }

  takeRoute(route: Route, isDeleted: boolean): void {
    this.#reports += 1;
    if (this.#ledger.routeChanged(route, isDeleted)) this.#changed();
    else if (this.#reports % REPORTS_PER_LIST === 0) this.#repairLater(0);
  }

  take(event: KernelEvent): void {
    if (event.kind === 'missed' || (event.kind === 'carrier' && this.isInUse)) this.#repairLater(0);
    if (event.kind === 'address-gone' && this.#ledger.addressGone(event.address)) this.#changed();
    if (event.kind === 'address-new' && this.#areUsed([event.address])) this.#changed();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #areUsed(addresses: readonly string[]): boolean {
    return this.#ledger.dependents.some(({ address }) => addresses.includes(address));
  }

  #changed(): void {
    this.#changes += 1;
    void this.#repair();
  }

  /** The delay keeps a router with large tables from listing them all the time. */
  #repairLater(minMs: number): void {
    const repair = (): void => {
      this.#timer = undefined;
      void this.#repair();
    };
    this.#timer ??= setTimeout(repair, Math.max(minMs, 10 * this.#listMs)).unref();
  }

  #repairFailed(error: unknown): void {
    if (this.#isClosed) return;
    const text = `agent: cannot protect the routes that use floating addresses: ${error}`;
    this.#journal.warn('routes', text);
    if (this.isInUse) this.#repairLater(RETRY_MS);
  }

  async #compareAndChange(): Promise<void> {
    for (let lists = 0; lists < LISTS_MAX && !this.#isClosed; lists++) {
      const changes = this.#changes;
      const begun = performance.now();
      const routes = await this.#network.routes();
      this.#listMs = performance.now() - begun;
      // The addresses are read second: a route that went with its address must not seem deleted on purpose.
      const devices = await this.#devices.look();
      if (this.#isClosed || changes !== this.#changes) continue;
      const commands = this.#ledger.compare(routes, devices);
      try {
        this.#files?.save(this.#ledger.dependents);
      } finally {
        await this.#network.change(commands);
      }
      return;
    }
  }
}
