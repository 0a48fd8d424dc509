import { endsOf } from '../../wake/model.ts';
import type { Duty, HostAnswer } from '../model/protocol.ts';
import { busyConnections, openConnections } from './open-connections.ts';

export interface Counted {
  readonly duty: Duty & { readonly kind: 'keep' | 'close' };
  readonly addresses: readonly string[];
}

/** New clients wait during `close`, so it is counted more often. */
const everyMs = { keep: 200, close: 50 } as const;
/** Counting takes at most this part of the time, however many connections there are. */
const SHARE = 0.2;

/** Counts the connections of the departures of this host, again and again. */
export class DutyCounts {
  readonly #withForwarded: () => boolean;
  readonly #answer: (answer: HostAnswer) => void;
  #counted: readonly Counted[] = [];
  readonly #deserted = new Set<number>();
  #timer: NodeJS.Timeout | undefined;
  #isCounting = false;

  constructor(withForwarded: () => boolean, answer: (answer: HostAnswer) => void) {
    this.#withForwarded = withForwarded;
    this.#answer = answer;
  }

  /** Counts these from now on, beginning immediately. */
  follow(counted: readonly Counted[]): void {
    this.#counted = counted;
    for (const id of this.#deserted)
      if (counted.every(({ duty }) => duty.id !== id)) this.#deserted.delete(id);
    clearTimeout(this.#timer);
    if (!this.#isCounting) void this.#count();
  }

  async #count(): Promise<void> {
    const given = this.#counted;
    const counted = given.filter(({ duty }) => !this.#deserted.has(duty.id));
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
    this.#timer = setTimeout(() => void this.#count(), given === this.#counted ? pauseMs : 0);
    this.#timer.unref();
  }

  /** Without `quietMs`, idle connections count too. */
  async #countAlike(quietMs: number | undefined, counted: readonly Counted[]): Promise<void> {
    const all = counted.flatMap(({ addresses }) => addresses);
    const { found, hasIdle } =
      quietMs === undefined
        ? { found: await openConnections(all, this.#withForwarded()), hasIdle: false }
        : await busyConnections(all, this.#withForwarded(), quietMs);
    for (const { duty, addresses } of found === undefined ? [] : counted) {
      const own = addresses.flatMap((address) => [...(found?.get(address) ?? [])]);
      const left = own.filter((it) => !duty.ignored.includes(endsOf(it).peer)).length;
      const { id, round } = duty;
      const isDeserted = duty.kind === 'close' && left === 0 && !hasIdle;
      if (isDeserted) this.#deserted.add(id);
      this.#answer(isDeserted ? { kind: 'deserted', id } : { kind: 'counted', id, round, left });
    }
  }
}
