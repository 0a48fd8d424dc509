import type { AgentToHeart, HeldAddress } from '../core/membership/heart-protocol.ts';
import type { ChannelFromAgent, ChannelToAgent, DiskMessage } from '../heart/channel-messages.ts';
import type { GateNumber } from '../model/lease/gate-number.ts';
import type { MemberAddress } from '../model/status.ts';
import type { HeartNetwork } from '../runtime/net/heart-network.ts';
import { LocalChannel } from '../runtime/net/local-channel.ts';
import type { HeartAddresses } from '../runtime/resources/address-agent.ts';

export class HeartPort implements HeartAddresses {
  readonly #channel: LocalChannel<ChannelFromAgent, ChannelToAgent>;
  /** Requests about addresses that the heart has not answered. */
  readonly #asked = new Map<number, (error: string | undefined) => void>();
  #nextRequest = 1;
  #network: HeartNetwork | undefined;

  constructor(onMessage: (message: ChannelToAgent) => void, onGone: () => void) {
    this.#channel = LocalChannel.toHeart({
      onMessage: (message) => {
        if (message.kind === 'address-done') this.#answered(message.request, message.error);
        else onMessage(message);
      },
      onClose: onGone,
    });
  }

  send(message: AgentToHeart): void {
    this.#channel.send({ kind: 'machine', message });
  }

  sendDisk(message: DiskMessage): void {
    this.#channel.send(message);
  }

  measureWatchdog(by: string): void {
    this.#channel.send({ kind: 'measure-watchdog', by });
  }

  /** Before `configure`: the sockets must know the peers of whom the machine hears. */
  sendNetwork(network: HeartNetwork, links: readonly MemberAddress[]): void {
    this.#network = network;
    this.#channel.send({ kind: 'network', ...network, links });
  }

  /** This node listens on other addresses. Before the first network they wait for that. */
  sendLinks(links: readonly MemberAddress[]): void {
    if (this.#network !== undefined) this.sendNetwork(this.#network, links);
  }

  setAddress(held: HeldAddress, gate: GateNumber): Promise<string | undefined> {
    return this.#ask((request) => ({ kind: 'set-address', request, gate, held }));
  }

  removeAddress(held: HeldAddress): Promise<string | undefined> {
    return this.#ask((request) => ({ kind: 'remove-address', request, held }));
  }

  close(): void {
    this.#channel.close();
  }

  #ask(message: (request: number) => AgentToHeart): Promise<string | undefined> {
    const request = this.#nextRequest;
    this.#nextRequest += 1;
    return new Promise((resolve) => {
      this.#asked.set(request, resolve);
      this.send(message(request));
    });
  }

  #answered(request: number, error: string | undefined): void {
    this.#asked.get(request)?.(error);
    this.#asked.delete(request);
  }
}
