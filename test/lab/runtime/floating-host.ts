import { constants, getPriority, setPriority } from 'node:os';
import { instanceId } from '../../../src/model/ids.ts';
import { gateNumber } from '../../../src/model/lease/gate-number.ts';
import type { Operation, OperationResult } from '../../../src/model/operation.ts';
import type { HeldAddress } from '../../../src/runtime/gate/addresses.ts';
import { MacAddresses } from '../../../src/runtime/gate/mac-addresses.ts';
import { Network } from '../../../src/runtime/kernel/network.ts';
import { AddressAgent } from '../../../src/runtime/resources/address-agent.ts';
import { RouteFiles } from '../../../src/runtime/routes/route-files.ts';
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
  #hasAgent = true;
  #isPaused = false;
  readonly #priority = getPriority();
  readonly gone: string[] = [];
  readonly mended: string[] = [];

  constructor(networks: TwoNetworks, runDirectory?: string) {
    // A heart has real-time priority: on a busy machine its addresses do not end for want of a renewal.
    setPriority(constants.priority.PRIORITY_HIGHEST);
    const namespace = networks.path(networks.left);
    this.#heart = new MacAddresses(
      new Network(namespace),
      runDirectory === undefined ? undefined : new RouteFiles(runDirectory),
    );
    this.#renewal = setInterval(() => {
      this.#heart.renew(this.#held);
      this.#renewals += 1;
    }, renewMs);
    this.#agent = new AddressAgent({
      node: 'left',
      ...(runDirectory === undefined ? {} : { runDirectory }),
      heart: {
        setAddress: (held) => {
          if (this.#isPaused) return Promise.resolve('the gate is paused');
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
      namespace,
    });
  }

  perform(
    action: Operation['action'],
    ip: string,
    more: Operation['parameters'] = {},
    others: Partial<Operation> = {},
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
      ...others,
    });
  }

  /** Removes the addresses as the end of the lease does. The result sets them again. */
  async pause(): Promise<() => Promise<void>> {
    const held = this.#held;
    const gate = gateNumber(5, false);
    this.#held = [];
    this.#isPaused = true;
    this.#agent.followGate(gate, 'paused');
    await new Promise((resolve) => this.#heart.removeAll(held, resolve));
    return async () => {
      await Promise.all(held.map((it) => new Promise((resolve) => this.#heart.set(it, resolve))));
      this.#held = held;
      this.#isPaused = false;
      if (this.#hasAgent) this.#agent.followGate(gate, 'open');
    };
  }

  /** The heart continues alone. */
  endAgent(): void {
    this.#hasAgent = false;
    this.#agent.close();
  }

  /** Waits until the heart has renewed its addresses so many times. */
  async renewed(times: number): Promise<void> {
    const last = this.#renewals + times;
    await until(() => this.#renewals >= last);
  }

  close(): void {
    clearInterval(this.#renewal);
    if (this.#hasAgent) this.#agent.close();
    this.#heart.close();
    setPriority(this.#priority);
  }
}
