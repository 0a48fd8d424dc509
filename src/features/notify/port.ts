import type { FeaturePort, Port, PortAround, PortMessage } from '../../daemon/port.ts';
import { floatingAddresses } from '../../model/config-file/checks/check-addresses.ts';
import { type NodeId, primitiveOf } from '../../model/ids.ts';
import {
  mayBeSameAddress,
  type PlacedAddress,
  plainAddress,
} from '../../model/network/address-identity.ts';
import { deviceOfAddresses } from '../../model/network/virtual-mac.ts';
import type { Operation } from '../../model/operation.ts';
import { type OwnerNews, type Owners, ownersOf } from './host/owners.ts';

export const featurePort: FeaturePort = { open: (around) => new NotifyPort(around) };

type NotifyMessage = PortMessage & OwnerNews;

/** Carries the news of `Owners` between the nodes. It needs no log, so it also works without a quorum. */
class NotifyPort implements Port {
  readonly #around: PortAround;
  readonly #owners: Owners;

  constructor(around: PortAround) {
    this.#around = around;
    this.#owners = ownersOf(around.gate);
    this.#owners.send = (news) => {
      for (const { node } of around.state().members()) this.#send(node, news);
    };
  }

  finished({ instance, action, parameters }: Operation): void {
    if (action !== 'stop') return;
    const stopped = primitiveOf(instance);
    const { resources = [] } = this.#around.state().config ?? {};
    const hasAddress = (followed: PlacedAddress): boolean =>
      floatingAddresses({ resources }).some(
        ({ id, address }) =>
          id === stopped &&
          mayBeSameAddress(
            { address: plainAddress(address), device: deviceOfAddresses(parameters) },
            followed,
          ),
      );
    this.#owners.stopped(({ address, device, process }) =>
      address === undefined ? process === stopped : hasAddress({ address, device }),
    );
  }

  receive(_from: NodeId, message: PortMessage): void {
    if (message.feature === 'notify') this.#owners.hear(message as NotifyMessage);
  }

  connected(peer: NodeId): void {
    for (const news of this.#owners.pastNews()) this.#send(peer, news);
  }

  #send(node: NodeId, news: OwnerNews): void {
    const message: NotifyMessage = { kind: 'port', feature: 'notify', ...news };
    if (node !== this.#around.self) this.#around.send(node, message);
  }
}
