import { type NetworkReport, NetworkReports } from '../kernel/network-reports.ts';
import type { Route } from '../routes/route.ts';

/** A change of the addresses or devices of this host, reported by the kernel. */
export type KernelEvent =
  | {
      readonly kind: 'address-gone';
      readonly device: string;
      readonly address: string;
      /** The address is on the device with no other prefix length either. */
      readonly isCertain: boolean;
    }
  /** The device did not have it before. */
  | { readonly kind: 'address-new'; readonly device: string; readonly address: string }
  /** An address came, behind another one of its network. */
  | { readonly kind: 'address-second'; readonly device: string; readonly address: string }
  /** A device has a carrier again, or has lost it. */
  | { readonly kind: 'carrier'; readonly device: string; readonly isThere: boolean }
  | { readonly kind: 'renamed'; readonly device: string; readonly to: string }
  /** Events may have been missed, because this is the start or the agent was too slow: check the state. */
  | { readonly kind: 'missed' };

type RouteListener = (route: Route, isDeleted: boolean) => void;

const RETRY_MS = 1000;

/** Makes events of the kernel's reports, for everything that is watched on this host. */
export class KernelEvents {
  readonly #on: (event: KernelEvent) => void;
  readonly #namespace: string | undefined;
  readonly #onRoute: RouteListener | undefined;
  readonly #up = new Map<string, boolean>();
  /** The prefix lengths with which an address is on a device, as far as reports have shown. */
  readonly #prefixes = new Map<string, Set<number>>();
  /** The floating addresses that were reported since the last other report. A further renewal is no event. */
  readonly #renewed = new Set<string>();
  #reports: NetworkReports | undefined;
  #closed = false;

  /**
   * @param namespace as in `Network`
   * @param onRoute gets the changes of routes, in the kernel's order with the other events
   */
  constructor(on: (event: KernelEvent) => void, namespace?: string, onRoute?: RouteListener) {
    this.#onRoute = onRoute;
    this.#on = on;
    this.#namespace = namespace;
  }

  start(): void {
    if (this.#reports !== undefined || this.#closed) return;
    try {
      this.#reports = new NetworkReports((report) => this.#take(report), this.#namespace);
      setImmediate(() => this.#closed || this.#on({ kind: 'missed' }));
    } catch {
      setTimeout(() => this.start(), RETRY_MS).unref(); // No descriptor or memory is left now.
    }
  }

  close(): void {
    this.#closed = true;
    this.#reports?.close();
  }

  #take(report: NetworkReport): void {
    if (report.kind === 'address' && !report.isDeleted) return this.#addressSet(report);
    this.#renewed.clear();
    if (report.kind === 'address') this.#addressDeleted(report);
    else if (report.kind === 'route') this.#onRoute?.(report.route, report.isDeleted);
    else if (report.kind === 'link') this.#linkChanged(report);
    else {
      this.#prefixes.clear();
      this.#on({ kind: 'missed' });
    }
  }

  #linkChanged({ device, before, hasCarrier }: NetworkReport & { kind: 'link' }): void {
    if (before !== device) this.#on({ kind: 'renamed', device: before, to: device });
    const hadCarrier = this.#up.get(device) ?? true;
    this.#up.set(device, hasCarrier);
    if (hasCarrier !== hadCarrier) this.#on({ kind: 'carrier', device, isThere: hasCarrier });
  }

  #addressSet({ device, address: form }: NetworkReport & { kind: 'address' }): void {
    const { address, prefix, isSecondary, lifetimeS } = form;
    const key = `${device} ${address}`;
    const renewal = `${key}/${prefix} ${isSecondary}`;
    if (lifetimeS !== 1) this.#renewed.clear();
    else if (this.#renewed.has(renewal)) return;
    else this.#renewed.add(renewal);
    const known = this.#prefixes.get(key);
    if (known === undefined) {
      this.#prefixes.set(key, new Set([prefix]));
      this.#on({ kind: 'address-new', device, address });
    } else known.add(prefix);
    if (isSecondary) this.#on({ kind: 'address-second', device, address });
  }

  #addressDeleted({ device, address: form }: NetworkReport & { kind: 'address' }): void {
    const { address, prefix } = form;
    const key = `${device} ${address}`;
    const known = this.#prefixes.get(key);
    known?.delete(prefix);
    if (known !== undefined && known.size > 0) return;
    this.#prefixes.delete(key);
    this.#on({ kind: 'address-gone', device, address, isCertain: known !== undefined });
  }
}
