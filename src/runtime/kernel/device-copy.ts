import { closeSync } from 'node:fs';
import { type Link, RTM } from './device-messages.ts';
import { askLink, withOwnAddresses } from './device-questions.ts';
import { whileReadable } from './libc.ts';
import { messagesIn } from './netlink-messages.ts';
import { DATAGRAM_BYTES, type NetlinkSocket } from './netlink-socket.ts';
import { openReports, reportGroups } from './report-socket.ts';
import { receive } from './socket-calls.ts';

/** A question for one device takes about as long as this many devices in a list. */
export const QUESTION_COST = 10;
/** A flood of reports leaves the event loop to others after this many. */
const READS_MAX = 500;
const reportTypes: readonly number[] = [RTM.newLink, RTM.delLink, RTM.newAddress, RTM.delAddress];

/**
 * The devices of a host that has so many that a list of them is slow. The kernel's reports say which have changed, and only those
 * are asked for again. The lifetimes of their addresses are as of the last report, and so are the alternative
 * names of a device that is down.
 */
export class DeviceCopy {
  readonly #reports: number;
  readonly #endWait: () => void;
  readonly #buffer = Buffer.allocUnsafeSlow(DATAGRAM_BYTES);
  readonly #changed = new Set<number>();
  /** By index. Undefined: there was no list yet, or reports were lost since. */
  #links: Map<number, Link> | undefined;

  constructor(namespace: string | undefined) {
    this.#reports = openReports(reportGroups.devices, namespace);
    this.#endWait = whileReadable(this.#reports, () => this.#read(READS_MAX));
  }

  /** The devices as they are now. Close the copy after a rejection. */
  async current(
    socket: NetlinkSocket,
    listAll: () => Promise<readonly Link[]>,
  ): Promise<readonly Link[]> {
    const isRead = this.#read(4 * READS_MAX);
    const known = this.#links;
    const changed = [...this.#changed];
    this.#changed.clear();
    if (!isRead || known === undefined || changed.length * QUESTION_COST > known.size) {
      const fresh = new Map<number, Link>();
      this.#links = fresh; // A loss of reports during the list must discard its result.
      const all = await listAll();
      for (const link of all) fresh.set(link.index, link);
      return all;
    }
    for (const index of changed) {
      const link = await askLink(socket, index);
      const [found] = await withOwnAddresses(socket, link === undefined ? [] : [link]);
      if (found === undefined) known.delete(index);
      else known.set(index, found);
    }
    return [...known.values()].map((link) => {
      const parent = known.get(link.parentIndex ?? 0)?.name;
      return parent === link.parent ? link : { ...link, parent };
    });
  }

  close(): void {
    this.#endWait();
    closeSync(this.#reports);
  }

  /** Returns whether no report is left. */
  #read(readsMax: number): boolean {
    for (let reads = 0; reads < readsMax; reads += 1) {
      try {
        const datagram = receive(this.#reports, this.#buffer);
        if (datagram === undefined) return true;
        // The messages about a device and about an address have its index in the same place.
        for (const { type, body } of messagesIn(datagram))
          if (reportTypes.includes(type)) this.#changed.add(body.readUInt32LE(4));
      } catch {
        this.#links = undefined;
      }
    }
    return false;
  }
}
