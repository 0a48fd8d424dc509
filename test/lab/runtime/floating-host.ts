import { constants, getPriority, setPriority } from 'node:os';
import { instanceId } from '../../../src/model/ids.ts';
import type { Operation, OperationResult } from '../../../src/model/operation.ts';
import type { HeldAddress } from '../../../src/runtime/gate/addresses.ts';
import { IpBatch } from '../../../src/runtime/gate/ip-batch.ts';
import { MacAddresses } from '../../../src/runtime/gate/mac-addresses.ts';
import { AddressAgent } from '../../../src/runtime/resources/address-agent.ts';
import { Launcher } from '../../../src/runtime/resources/launcher.ts';
import type { TwoNetworks } from './network.ts';
import { until } from './support.ts';

/** How often a heart renews what it holds. */
const renewMs = 300;

/** The address agent of a host with its heart, in the left one of two networks. */
export class FloatingHost {
  readonly #heart: MacAddresses;
  readonly #agent: AddressAgent;
  readonly #renewal: NodeJS.Timeout;
  #held: readonly HeldAddress[] = [];
  #renewals = 0;
  readonly #priority = getPriority();
  readonly gone: string[] = [];
  readonly mended: string[] = [];
  readonly #launcher = new Launcher();

  constructor(networks: TwoNetworks) {
    // A heart has real-time priority: on a busy machine its addresses do not end for want of a renewal.
    setPriority(constants.priority.PRIORITY_HIGHEST);
    const inside = networks.in(networks.left);
    this.#heart = new MacAddresses(new IpBatch([...inside, 'ip']));
    this.#renewal = setInterval(() => {
      this.#heart.renew(this.#held);
      this.#renewals += 1;
    }, renewMs);
    this.#agent = new AddressAgent({
      node: 'left',
      launcher: this.#launcher,
      heart: {
        setAddress: (held) => {
          this.#held = [...this.#held.filter(({ address }) => address !== held.address), held];
          return new Promise((resolve) => this.#heart.set(held, resolve));
        },
        removeAddress: (held) => {
          this.#held = this.#held.filter(({ address }) => address !== held.address);
          return new Promise((resolve) => this.#heart.remove(held, resolve));
        },
      },
      onGone: (_instance, detail) => this.gone.push(detail),
      onRestored: (_instance, detail) => this.mended.push(detail),
      prefixCommand: inside,
    });
  }

  perform(
    action: Operation['action'],
    ip: string,
    more: Operation['parameters'] = {},
  ): Promise<OperationResult> {
    return this.#agent.perform({
      id: 1,
      instance: instanceId('vip'),
      agent: { kind: 'address' },
      action,
      parameters: { ip, ...more },
      meta: {},
      timeoutMs: 10_000,
      incarnation: 5,
      exclusive: true,
    });
  }

  /** Waits until the heart has renewed its addresses so many times. */
  async renewed(times: number): Promise<void> {
    const last = this.#renewals + times;
    await until(() => this.#renewals >= last);
  }

  close(): void {
    clearInterval(this.#renewal);
    this.#agent.close();
    this.#launcher.close();
    this.#heart.close();
    setPriority(this.#priority);
  }
}
