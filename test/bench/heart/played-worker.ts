import { Prng } from '../../../src/base/prng.ts';
import { Heart } from '../../../src/core/membership/heart.ts';
import type { HeartEffect, HeartInput } from '../../../src/core/membership/heart-machine.ts';
import { Driver } from '../../../src/driver/driver.ts';
import { Datagrams } from '../../../src/runtime/net/datagrams.ts';
import { datagramConfiguration } from '../../../src/runtime/net/heart-network.ts';
import { AlarmClock } from '../../../src/runtime/time/alarm-clock.ts';
import { agentMessages, clusterId, type PlannedNode } from './plan.ts';

/** The real heart of a node without a vote, with real sockets and keys, as one of many in a process. */
export class PlayedWorker {
  readonly own: PlannedNode;
  readonly #voter: PlannedNode;
  readonly #datagrams: Datagrams;
  readonly #driver: Driver<HeartInput, HeartEffect>;
  hasLease = false;
  leasesLost = 0;

  constructor(own: PlannedNode, voter: PlannedNode) {
    this.own = own;
    this.#voter = voter;
    const clock = new AlarmClock();
    const start = { self: own.node, run: 1, memory: undefined, prng: new Prng(own.number) };
    const heart = new Heart({ ...start, now: clock.now(), isEmbedded: true });
    this.#driver = new Driver<HeartInput, HeartEffect>(
      heart,
      { kind: 'wake' },
      (effect) => this.#perform(effect),
      clock,
    );
    this.#datagrams = new Datagrams({
      self: own.node,
      number: own.number,
      clusterUuid: clusterId,
      run: 1,
      links: own.addresses.map((link, number) => ({ ...link, number })),
      onPacket: (from, link, packet) => this.#driver.feed({ kind: 'packet', from, link, packet }),
    });
  }

  get packetsSent(): number {
    return this.#datagrams.counters().sent;
  }

  async start(): Promise<void> {
    const peers = [{ ...this.#voter, pairSecretBase64: this.own.pairSecretBase64 }];
    const network = { peers, secrets: { datagramKeys: [] } };
    this.#datagrams.configure(datagramConfiguration(clusterId, network));
    await this.#datagrams.start();
    this.#driver.feed({ kind: 'agent-up' });
    for (const message of agentMessages([this.#voter, this.own])) {
      this.#driver.feed({ kind: 'agent', message });
    }
  }

  async powerOff(): Promise<void> {
    this.#driver.stop();
    await this.#datagrams.close();
  }

  #perform(effect: HeartEffect): void {
    if (effect.kind === 'send') this.#datagrams.send(effect.to, effect.link, effect.packet);
    if (effect.kind !== 'agent' || effect.message.kind !== 'lease') return;
    this.hasLease = effect.message.standing;
    if (!this.hasLease) this.leasesLost += 1;
  }
}
