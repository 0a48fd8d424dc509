import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { programPath } from '../../runtime/run-program.ts';
import { publishesPorts } from '../wake/model.ts';
import type { HandoverHost } from './host/handover-host.ts';
import { Leftovers } from './host/leftovers.ts';
import { handedAddresses } from './model/handed-addresses.ts';
import { type DutyChanges, handoverProtocol } from './model/protocol.ts';

export const featurePort: FeaturePort = { open: (around) => new HandoverPort(around) };

/** Number of looks between two searches for nft. */
const CHECK_LOOKS = 10;

/** Loads the code for the host with the first planned move, and removes what a former agent has left. */
class HandoverPort implements Port<DutyChanges> {
  readonly protocol: typeof handoverProtocol = handoverProtocol;
  readonly #around: PortAround;
  readonly #leftovers: Leftovers;
  readonly #swept: Promise<void> | undefined;
  #host: Promise<HandoverHost> | undefined;
  #looks = 0;
  /** The last report; undefined: there was none. */
  #lacksNft: boolean | undefined;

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
    const lacksNft = isNeeded && !programPath.split(':').some(hasNft);
    if (lacksNft === this.#lacksNft) return;
    this.#lacksNft = lacksNft;
    const trouble = lacksNft ? 'lacks the package nftables' : undefined;
    this.#around.feed(handoverProtocol.answer({ kind: 'checked', trouble }));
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
      hasPublishedPorts: () => publishesPorts(this.#around.state().config),
      answer: (answer) => this.#around.feed(handoverProtocol.answer(answer)),
    });
  }
}

function hasNft(directory: string): boolean {
  return statSync(join(directory, 'nft'), { throwIfNoEntry: false })?.isFile() === true;
}
