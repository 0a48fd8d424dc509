import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import type { HandoverHost } from './host/handover-host.ts';
import { findTroubles, hasNft } from './host/host-troubles.ts';
import { Leftovers } from './host/leftovers.ts';
import { handedAddresses } from './model/handed-addresses.ts';
import { type DutyChanges, type HostTroubles, handoverProtocol } from './model/protocol.ts';

export const featurePort: FeaturePort = { open: (around) => new HandoverPort(around) };

/** Number of looks between two searches for nft. */
const CHECK_LOOKS = 10;
/** The same between two tries of rules that the kernel has refused. Rules that it has accepted are not tried again. */
const RETRY_LOOKS = 600;

/** Loads the code for the host with the first planned move, and removes what a former agent has left. */
class HandoverPort implements Port<DutyChanges> {
  readonly protocol: typeof handoverProtocol = handoverProtocol;
  readonly #around: PortAround;
  readonly #leftovers: Leftovers;
  readonly #swept: Promise<void> | undefined;
  #host: Promise<HandoverHost> | undefined;
  #looks = 0;
  /** What the last check went by; undefined: there was none. */
  #basis: 'unneeded' | 'nft' | 'no nft' | undefined;
  #isRefused = false;

  constructor(around: PortAround) {
    this.#around = around;
    this.#leftovers = new Leftovers(around.directories.run);
    this.#swept = this.#leftovers.mayExist ? this.#leftovers.remove() : undefined;
  }

  look(): void {
    const { config } = this.#around.state();
    if (config === undefined) return;
    const isNeeded = handedAddresses(config).size > 0;
    this.#looks = isNeeded ? this.#looks + 1 : 0;
    if (isNeeded && this.#looks % CHECK_LOOKS !== 1) return;
    const basis = !isNeeded ? 'unneeded' : hasNft() ? 'nft' : 'no nft';
    if (basis === this.#basis && !(this.#isRefused && this.#looks % RETRY_LOOKS === 1)) return;
    this.#basis = basis;
    const report = (troubles: HostTroubles): void => {
      if (this.#basis !== basis) return;
      this.#isRefused = troubles.passTrouble !== undefined;
      this.#around.feed(handoverProtocol.answer({ kind: 'checked', ...troubles }));
    };
    if (isNeeded) void findTroubles().then(report);
    else report({ trouble: undefined });
  }

  perform(changes: DutyChanges): void {
    this.#host ??= this.#load();
    void this.#host.then((host) => host.follow(changes));
  }

  async close(): Promise<void> {
    await (await this.#host)?.endAll();
  }

  async #load(): Promise<HandoverHost> {
    const [loaded] = await Promise.all([import('./host/handover-host.ts'), this.#swept]);
    return new loaded.HandoverHost({
      runDirectory: this.#around.directories.run,
      leftovers: this.#leftovers,
      answer: (answer) => this.#around.feed(handoverProtocol.answer(answer)),
    });
  }
}
