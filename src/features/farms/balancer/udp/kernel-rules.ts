import { writeFileSync } from 'node:fs';
import { isIpv4 } from '../../../../model/network/ip-address.ts';
import { forgetUdpFlows } from '../../../../runtime/conntrack.ts';
import { NftSession } from '../../../../runtime/nft-session.ts';
import { WorkQueue } from '../../../../runtime/work-queue.ts';
import { readRefusals, refusalsCommand } from '../../core/nft-table.ts';
import { serverAddress, type UdpPlan } from '../../core/udp-plan.ts';
import { farmPlace } from '../../model.ts';

/** The rules of a farm in the kernel, and the clients that it remembers. Does one thing after the other. */
export class KernelRules {
  readonly #farm: string;
  readonly #fail: (reason: string) => void;
  readonly #nft: NftSession;
  readonly #queue = new WorkQueue();

  constructor(farm: string, fail: (reason: string) => void) {
    this.#farm = farm;
    this.#fail = fail;
    this.#nft = new NftSession(fail);
  }

  replace(text: string): void {
    const { table } = farmPlace(this.#farm);
    this.#change(() => {
      writeFileSync(table, text, { mode: 0o600 });
      return this.#nft.run(`include "${table}"`);
    });
  }

  /** Connections of TCP stay: their clients notice an end. */
  forget({ listeners }: UdpPlan, server: string | undefined): void {
    const backEnd = server === undefined ? undefined : serverAddress(server);
    for (const { address, port } of listeners) {
      if (backEnd !== undefined && isIpv4(backEnd.address) !== isIpv4(address)) continue;
      this.#change(async () => {
        const trouble = await forgetUdpFlows({
          'orig-dst': { address, port },
          'reply-src': backEnd,
        });
        if (trouble !== undefined) this.#fail(trouble);
      });
    }
  }

  /** The back ends that have refused a datagram of a client lately. */
  async refusals(): Promise<readonly string[]> {
    return readRefusals(await this.#queue.run(() => this.#nft.run(refusalsCommand(this.#farm))));
  }

  #change(work: () => Promise<unknown>): void {
    this.#queue.run(work).catch(({ message }: Error) => this.#fail(message));
  }
}
