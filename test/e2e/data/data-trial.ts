import { setTimeout as pause } from 'node:timers/promises';
import { vi } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { holdfast, type TestCluster } from '../cluster.ts';

/** A client outside the cluster that writes to one address. */
export interface DataClient {
  /**
   * Resolves when the service has confirmed the entry. Rejects if it refuses or does not answer within a few seconds.
   * @returns the name of the host that confirmed it, if the client can know that
   */
  write(entry: string): Promise<string | undefined>;
  close?(): void | Promise<void>;
}

/** A service with data, as its clients and its operator see it. */
export interface DataService {
  /** The first one writes as applications do; others may write to single nodes. */
  readonly clients: readonly DataClient[];
  /** All hosts take writes. Then a split brain is any write that a host confirms after its fault. */
  readonly hasSeveralPrimaries?: boolean;
  /** The host that serves the first client; waits until there is one, and another than `except`. */
  serving(except?: Host): Promise<Host>;
  /** Waits until a host is a full part of the service again, and does what the README demands for that. */
  rejoin(host: Host): Promise<void>;
  /** All entries that the service has. */
  read(): Promise<readonly string[]>;
}

/** An entry that was confirmed. Times are of performance.now(). */
export interface Confirmed {
  readonly entry: string;
  readonly by: string | undefined;
  readonly sentMs: number;
  readonly doneMs: number;
}

/** What a fault did. */
export interface Takeover {
  readonly from: Host;
  readonly to: Host;
  /** Split brain: entries that `from` confirmed although they were sent after `to` had confirmed one. */
  readonly late: readonly Confirmed[];
}

const betweenMs = 50;
const afterFailureMs = 300;
/** Bounds what hangs, also on a busy machine. */
const patience = { timeout: 240_000, interval: 100 };
/** Number of confirmed entries that show that the service works. */
const enough = 10;

/** Clients write all the time while the host of a service fails; in the end every confirmed entry must be there. */
export class DataTrial {
  readonly #cluster: TestCluster;
  readonly #service: DataService;
  readonly #confirmed: Confirmed[] = [];
  readonly #writers: readonly Promise<void>[];
  #firstClientCount = 0;
  #lastRefusal = 'none';
  #isEnding = false;

  constructor(cluster: TestCluster, service: DataService) {
    this.#cluster = cluster;
    this.#service = service;
    this.#writers = service.clients.map((client, index) => this.#keepWriting(client, index));
  }

  /** Ends the clients. The cluster stays. */
  async stop(): Promise<void> {
    this.#isEnding = true;
    await Promise.all(this.#writers);
  }

  /** Waits until some more entries of the first client are confirmed. */
  async untilWrites(): Promise<void> {
    const wanted = this.#firstClientCount + enough;
    await vi.waitFor(() => {
      if (this.#firstClientCount >= wanted) return;
      throw new Error(`writes are not confirmed; the last refusal: ${this.#lastRefusal}`);
    }, patience);
  }

  async powerOff(): Promise<Takeover> {
    return await this.takeover(
      (host) => host.powerOff(),
      (host) => powerOn(host),
    );
  }

  /** Cuts the serving host off from the other hosts. Clients still reach it. */
  async partition(): Promise<Takeover> {
    const { lab } = this.#cluster;
    const others = (host: Host): readonly string[] =>
      lab.hosts.filter((other) => other !== host).map(({ name }) => name);
    return await this.takeover(
      (host) => lab.partition([[host.name], others(host)]),
      async (host) => {
        await lab.heal();
        await powerOn(host);
      },
    );
  }

  /** Takes the serving host into standby, and back. */
  async plannedMove(): Promise<Takeover> {
    const options = { timeoutMs: patience.timeout };
    return await this.takeover(
      (host) => holdfast(host, ['node', 'standby', host.name, '--wait=3min'], options),
      (host) => holdfast(host, ['node', 'online', host.name], options),
    );
  }

  /** Applies a fault to the serving host, waits until another one serves, repairs, and waits until the host is back. */
  async takeover(
    fault: (host: Host) => Promise<unknown>,
    repair: (host: Host) => Promise<unknown>,
  ): Promise<Takeover> {
    await this.untilWrites();
    const from = await this.#service.serving();
    const beginMs = performance.now();
    await fault(from);
    const faultMs = performance.now();
    const to = await this.#service.serving(from);
    await this.untilWrites();
    const during = this.#confirmed.filter(({ sentMs }) => sentMs > beginMs);
    const takenMs = this.#service.hasSeveralPrimaries
      ? faultMs
      : (during.find(({ by }) => by === to.name)?.doneMs ?? Infinity);
    const late = during.filter(({ by, sentMs }) => by === from.name && sentMs > takenMs);
    await repair(from);
    await this.#service.rejoin(from);
    await this.untilWrites();
    return { from, to, late };
  }

  /** The entries that were confirmed until now. */
  get confirmed(): readonly Confirmed[] {
    return [...this.#confirmed];
  }

  /** Confirmed entries that the service does not have. The clients may continue meanwhile. */
  async lost(): Promise<readonly string[]> {
    const { confirmed } = this;
    const there = new Set(await this.#service.read());
    return confirmed.map(({ entry }) => entry).filter((entry) => !there.has(entry));
  }

  async #keepWriting(client: DataClient, index: number): Promise<void> {
    for (let number = 1; !this.#isEnding; number += 1) {
      const entry = `${index}-${number}`;
      const sentMs = performance.now();
      try {
        const by = await client.write(entry);
        this.#confirmed.push({ entry, by, sentMs, doneMs: performance.now() });
        if (index === 0) this.#firstClientCount += 1;
        await pause(betweenMs);
      } catch (error) {
        // The entry may be stored all the same, but no client relies on that.
        if (index === 0) this.#lastRefusal = String(error);
        await pause(afterFailureMs);
      }
    }
    await client.close?.();
  }
}

/** A fence device may have switched the host off, or on again. */
async function powerOn(host: Host): Promise<void> {
  if (host.state === 'off') await host.powerOn();
}
