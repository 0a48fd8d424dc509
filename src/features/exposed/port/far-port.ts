import type { NodeId } from '../../../model/ids.ts';
import { type Reaction, takesConnections } from '../host/knock.ts';
import { type ExposedPort, LASTING_MS, type PortNews } from '../model.ts';
import type { Service } from '../node/services.ts';

/** Between two questions, in ms. Each knock changes the rules of nftables, which auditd logs. */
const pausesMs = {
  visit: { usual: 2000, faulty: 2000 },
  knock: { usual: 60_000, faulty: 15_000 },
  suspect: 2000,
  /** A port that has never been open, or that this node cannot ask: a firewall may log each try. */
  closed: 600_000,
};
/** Tries before a port that has never been open counts as closed. */
const FIRST_TRIES = 3;

/** When another node than the holder asks one port, and what it reports. */
export class FarPort {
  readonly #self: NodeId;
  #askedMs = -Infinity;
  #failing: { readonly sinceMs: number; readonly count: number } | undefined;
  #unknowns = 0;

  constructor(self: NodeId) {
    this.#self = self;
  }

  get askedMs(): number {
    return this.#askedMs;
  }

  /** Whether the port was open at the last try, and no node doubts it. */
  isIdle({ wasOpen, faults }: ExposedPort, { run }: Service): boolean {
    const wasFine = this.#askedMs > -Infinity && this.#failing === undefined;
    return wasOpen && wasFine && faults.every((fault) => fault.run !== run);
  }

  isDue(port: ExposedPort, service: Service, nowMs: number): boolean {
    const pauseMs = this.pauseMs(port, service);
    // The looks come once a second, a little early or late.
    return pauseMs !== undefined && nowMs - this.#askedMs >= pauseMs - 500;
  }

  /** Undefined: all is well, so only the first observer asks. */
  pauseMs(port: ExposedPort, { server, observers, run, mustBeOpen }: Service): number | undefined {
    const isFaulty = port.faults.some((fault) => fault.run === run);
    const hasReported = port.faults.some((it) => it.run === run && it.node === this.#self);
    if (port.wasOpen && !isFaulty && observers[0] !== this.#self) return undefined;
    const pauses = takesConnections(port, server) ? pausesMs.visit : pausesMs.knock;
    const failures = this.#failing?.count ?? 0;
    let pauseMs = isFaulty ? pauses.faulty : pauses.usual;
    if ((failures > 0 && !hasReported) || this.#unknowns > 0) pauseMs = pausesMs.suspect;
    if (this.#unknowns >= FIRST_TRIES)
      pauseMs = port.wasOpen ? pausesMs.knock.usual : pausesMs.closed;
    if (!port.wasOpen && !mustBeOpen && failures >= FIRST_TRIES) pauseMs = pausesMs.closed;
    return pauseMs;
  }

  asked(nowMs: number): void {
    this.#askedMs = nowMs;
  }

  reacted(
    reaction: Reaction,
    known: ExposedPort,
    { run, mustBeOpen }: Service,
    nowMs: number,
  ): readonly PortNews[] {
    const { address, port, wasOpen, faults } = known;
    const place = { address, port, node: this.#self };
    const opened = { kind: 'open', address, port } as const;
    this.#unknowns = reaction === 'unknown' ? this.#unknowns + 1 : 0;
    if (reaction === 'open' || reaction === 'unknown') {
      this.#failing = undefined;
      return [...(reaction === 'open' ? [opened] : []), { kind: 'fine', ...place }];
    }
    const { sinceMs = this.#askedMs, count = 0 } = this.#failing ?? {};
    this.#failing = { sinceMs, count: count + 1 };
    if (!wasOpen && reaction === 'silent') return [opened];
    if (!wasOpen && !mustBeOpen) return [];
    // Another node has seen it last already.
    const isLasting = nowMs - sinceMs >= LASTING_MS || faults.some((it) => it.run === run);
    return isLasting ? [{ kind: 'fault', ...place, run, cause: reaction }] : [];
  }
}
