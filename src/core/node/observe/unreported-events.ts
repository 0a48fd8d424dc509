import { type Instant, instant, msBetween } from '../../../base/instant.ts';
import type { LocalReport } from '../../../model/command.ts';
import type { LocalHappening } from '../../../model/event.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { StoredEvent } from '../node-io.ts';

/** Number of events that wait for a quorum: they must not push all others out of the history. */
export const UNREPORTED_MAX = 300;
/** The first ones show how it began, so they are kept as well as the newest. */
const FIRST_KEPT = 100;

type Waiting = Omit<StoredEvent, 'wallMs'> & { readonly at: Instant };

/** The events of this node that are not in the log, oldest first. */
export class UnreportedEvents {
  #waiting: readonly Waiting[];
  /** Wall clock of this node minus its monotonic clock. Only the former means something after a reboot. */
  #offsetMs: number;
  #lastReport: number;

  constructor(stored: readonly StoredEvent[], offsetMs: number, now: Instant) {
    this.#offsetMs = offsetMs;
    // A host without a clock of its own may boot into the past.
    const aheadMs = Math.max(0, ...stored.map(({ wallMs }) => wallMs - offsetMs - now));
    this.#waiting = stored.map(({ wallMs, ...event }) => ({
      ...event,
      at: instant(wallMs - offsetMs - aheadMs),
    }));
    this.#lastReport = Math.max(0, ...stored.map(({ report }) => report));
  }

  /** A new object after each change. */
  get all(): readonly Waiting[] {
    return this.#waiting;
  }

  clockSet(offsetMs: number): void {
    this.#offsetMs = offsetMs;
    if (this.#waiting.length > 0) this.#waiting = [...this.#waiting];
  }

  add(what: LocalHappening, at: Instant, follows: number): void {
    this.#lastReport = Math.max(this.#lastReport + 1, Math.round(at + this.#offsetMs));
    const all = [...this.#waiting, { report: this.#lastReport, at, follows, what }];
    this.#waiting = all.length > UNREPORTED_MAX ? shortened(all) : all;
  }

  /** Notes that a silent peer had not failed. */
  continued(node: NodeId, incarnation: number): void {
    const isIt = (peer: { node: NodeId; incarnation: number; hasContinued?: true }): boolean =>
      peer.node === node && peer.incarnation === incarnation && peer.hasContinued !== true;
    const isOpen = ({ what }: Waiting): boolean =>
      what.kind === 'contact-lost' && what.peers.some(isIt);
    if (!this.#waiting.some(isOpen)) return;
    this.#waiting = this.#waiting.map((event) => {
      if (event.what.kind !== 'contact-lost') return event;
      const peers = event.what.peers.map((peer) =>
        isIt(peer) ? { ...peer, hasContinued: true as const } : peer,
      );
      return { ...event, what: { ...event.what, peers } };
    });
  }

  /** The mark stays beside `what`, by whose identity other parts know their events. */
  markAlerted(reports: readonly number[], alert: string): void {
    this.#waiting = this.#waiting.map((event) =>
      reports.includes(event.report)
        ? { ...event, alerted: [...new Set(event.alerted).add(alert)] }
        : event,
    );
  }

  remove(isGone: (event: Waiting) => boolean): void {
    const left = this.#waiting.filter((event) => !isGone(event));
    if (left.length < this.#waiting.length) this.#waiting = left;
  }

  reports(now: Instant): readonly LocalReport[] {
    return this.#waiting.map(({ at, alerted, ...event }) => ({
      ...event,
      ...(alerted && { what: { ...event.what, alerted } }),
      agoMs: Math.round(msBetween(at, now)),
    }));
  }

  stored(): readonly StoredEvent[] {
    return this.#waiting.map(({ at, ...event }) => ({
      ...event,
      wallMs: Math.round(at + this.#offsetMs),
    }));
  }
}

/** Two events in the middle become one that counts them. */
function shortened(all: readonly Waiting[]): readonly Waiting[] {
  const first = all[FIRST_KEPT];
  if (first === undefined) return all;
  const count = (first.what.kind === 'events-dropped' ? first.what.count : 1) + 1;
  const what = { kind: 'events-dropped', node: first.what.node, count } as const;
  return all.toSpliced(FIRST_KEPT, 2, { ...first, what });
}
