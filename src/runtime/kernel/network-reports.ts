import { closeSync } from 'node:fs';
import type { DeviceAddress } from '../gate/devices.ts';
import type { Route } from '../routes/route.ts';
import { decodeAddress, decodeLink, RTM } from './device-messages.ts';
import { nameOfDevice } from './device-questions.ts';
import { whileReadable } from './libc.ts';
import { type Message, messagesIn } from './netlink-messages.ts';
import { DATAGRAM_BYTES } from './netlink-socket.ts';
import { openReports, reportGroups } from './report-socket.ts';
import { decodeRoute } from './route-messages.ts';
import { receive } from './socket-calls.ts';

export type NetworkReport =
  | {
      readonly kind: 'address';
      readonly device: string;
      readonly address: DeviceAddress;
      readonly isDeleted: boolean;
    }
  | { readonly kind: 'route'; readonly route: Route; readonly isDeleted: boolean }
  /** `before`: its name in the previous report. */
  | {
      readonly kind: 'link';
      readonly device: string;
      readonly before: string;
      readonly hasCarrier: boolean;
    }
  /** The kernel has dropped reports. Those that follow are newer than the loss, so a new read of the state is complete. */
  | { readonly kind: 'lost' };

/** A flood of reports leaves the event loop to others after this many. */
const READS_MAX = 500;

/** The changes of this host's network, in the kernel's order, from the construction on. That throws if no socket can be opened. */
export class NetworkReports {
  readonly #socket: number;
  readonly #on: (report: NetworkReport) => void;
  readonly #namespace: string | undefined;
  readonly #buffer = Buffer.allocUnsafeSlow(DATAGRAM_BYTES);
  readonly #names = new Map<number, string>();
  readonly #endWait: () => void;
  #hasLost = false;
  #isClosed = false;

  constructor(on: (report: NetworkReport) => void, namespace?: string) {
    [this.#on, this.#namespace] = [on, namespace];
    this.#socket = openReports(reportGroups.devices | reportGroups.routes, namespace);
    this.#endWait = whileReadable(this.#socket, () => this.#read());
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#endWait();
    closeSync(this.#socket);
  }

  #read(): void {
    for (let reads = 0; (reads < READS_MAX || this.#hasLost) && !this.#isClosed; reads += 1) {
      const messages = this.#next();
      if (messages === undefined) break;
      for (const report of messages.map((it) => this.#reportOf(it))) if (report) this.#on(report);
    }
    // The kernel reports a loss before the older messages in the buffer, and accepts new ones only when that is empty.
    if (!this.#hasLost || this.#isClosed) return;
    this.#hasLost = false;
    this.#names.clear();
    this.#on({ kind: 'lost' });
  }

  #next(): readonly Message[] | undefined {
    try {
      const datagram = receive(this.#socket, this.#buffer);
      return datagram && [...messagesIn(datagram)];
    } catch {
      const wasLost = this.#hasLost;
      this.#hasLost = true;
      return wasLost ? undefined : [];
    }
  }

  readonly #nameOf = (index: number): string => {
    const name = this.#names.get(index) ?? nameOfDevice(index, this.#namespace);
    this.#names.set(index, name);
    return name;
  };

  #reportOf({ type, body }: Message): NetworkReport | undefined {
    const isDeleted = type === RTM.delAddress || type === RTM.delRoute;
    if (type === RTM.newAddress || type === RTM.delAddress) {
      const found = decodeAddress(body);
      if (found === undefined) return undefined;
      return {
        kind: 'address',
        device: this.#nameOf(found.index),
        address: found.address,
        isDeleted,
      };
    }
    if (type === RTM.newRoute || type === RTM.delRoute) {
      const route = decodeRoute(body, this.#nameOf);
      return route && { kind: 'route', route, isDeleted };
    }
    // A bridge reports its ports with the same types, in a family of its own.
    if ((type !== RTM.newLink && type !== RTM.delLink) || body[0] !== 0) return undefined;
    const { index, name: device, hasCarrier } = decodeLink(body);
    const before = this.#names.get(index) ?? device;
    if (type === RTM.delLink) return void this.#names.delete(index);
    this.#names.set(index, device);
    return { kind: 'link', device, before, hasCarrier };
  }
}
