import { isSameData } from '../../../base/same-data.ts';
import { endsOf } from '../../../model/network/client-connections.ts';
import { identityOn } from '../../../runtime/connection-list.ts';
import type { Socket } from '../../../runtime/kernel/sockets.ts';
import type { Duty, HostAnswer } from '../model/protocol.ts';
import { isBusy, openConnections } from './open-connections.ts';
import type { WayCheck } from './way-check.ts';

export interface Counted {
  readonly duty: Duty & { readonly kind: 'keep' | 'close' };
  readonly addresses: readonly string[];
  readonly way?: WayCheck | undefined;
}

/** New clients wait during `close`, so it is counted more often. */
const everyMs = { keep: 200, close: 50 } as const;
/** Counting takes at most this part of the time, however many connections there are. */
const SHARE = 0.2;

/** Counts the connections of the departures of this host, again and again. */
export class DutyCounts {
  readonly #answer: (answer: HostAnswer) => void;
  #counted: readonly Counted[] = [];
  /** The last answer for each duty. Only a different one costs a step of the machine. */
  readonly #reported = new Map<number, HostAnswer>();
  #timer: NodeJS.Timeout | undefined;
  #isCounting = false;
  #isUrgent = false;

  constructor(answer: (answer: HostAnswer) => void) {
    this.#answer = answer;
  }

  /** Counts these from now on. A new duty or round is counted immediately. */
  follow(counted: readonly Counted[]): void {
    const rounds = new Map(this.#counted.map(({ duty }) => [duty.id, duty.round]));
    const ids = new Set(counted.map(({ duty }) => duty.id));
    this.#counted = counted;
    for (const id of this.#reported.keys()) if (!ids.has(id)) this.#reported.delete(id);
    if (this.#open.every(({ duty }) => rounds.get(duty.id) === duty.round)) return;
    this.#isUrgent = true;
    clearTimeout(this.#timer);
    if (!this.#isCounting) void this.#count();
  }

  get #open(): readonly Counted[] {
    return this.#counted.filter(({ duty }) => this.#reported.get(duty.id)?.kind !== 'deserted');
  }

  async #count(): Promise<void> {
    const counted = this.#open;
    this.#isUrgent = false;
    if (counted.length === 0) return;
    const beganMs = performance.now();
    this.#isCounting = true;
    const alike = Map.groupBy(counted, ({ duty }) =>
      duty.kind === 'close' ? duty.quietMs : undefined,
    );
    await Promise.all([...alike].map(([quietMs, some]) => this.#countAlike(quietMs, some)));
    this.#isCounting = false;
    const leastMs = counted.some(({ duty }) => duty.kind === 'close')
      ? everyMs.close
      : everyMs.keep;
    const pauseMs = Math.max(leastMs, (performance.now() - beganMs) / SHARE);
    this.#timer = setTimeout(() => void this.#count(), this.#isUrgent ? 0 : pauseMs);
    this.#timer.unref();
  }

  /** Without `quietMs`, idle connections count too. */
  async #countAlike(quietMs: number | undefined, counted: readonly Counted[]): Promise<void> {
    const all = counted.flatMap(({ addresses }) => addresses);
    const sockets: Socket[] = [];
    const found = await openConnections(all, (socket) => {
      sockets.push(socket);
      return quietMs === undefined || isBusy(socket, quietMs);
    });
    const byAddress = Map.groupBy(sockets, (it) => identityOn(it.address, it));
    for (const { duty, addresses, way } of found === undefined ? [] : counted) {
      const own = addresses.flatMap((address) => [...(found?.get(address) ?? [])]);
      const left = own.filter((it) => !duty.ignored.includes(endsOf(it).peer)).length;
      const { id, round, ignored } = duty;
      const ofClients = addresses
        .flatMap((address) => byAddress.get(address) ?? [])
        .filter(({ peer, address }) => peer !== address && !ignored.includes(peer));
      const isDeserted = duty.kind === 'close' && left === 0 && ofClients.length === 0;
      const answer: HostAnswer = isDeserted
        ? { kind: 'deserted', id }
        : { kind: 'counted', id, round, left };
      if (round > 0 && left > 0 && way?.isBlocked(ofClients, performance.now()))
        this.#answer({ kind: 'blocked', id });
      if (isSameData(answer, this.#reported.get(id))) continue;
      this.#reported.set(id, answer);
      this.#answer(answer);
    }
  }
}
