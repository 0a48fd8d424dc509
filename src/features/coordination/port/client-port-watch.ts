import { hasAllLinks } from '../../../daemon/has-all-links.ts';
import type { PortAround } from '../../../daemon/port.ts';
import type { NodeId } from '../../../model/ids.ts';
import { isLoopback } from '../../../model/network/ip-address.ts';
import { listenAddresses } from '../../../model/network/listen-addresses.ts';
import { networkOf } from '../../../model/network/networks.ts';
import { ask } from '../../../runtime/checks/ask.ts';
import { type DeviceAddress, isFloating } from '../../../runtime/gate/devices.ts';
import {
  type ClientPortItem,
  clientAddressesOf,
  clientPortProtocol,
  watchedPort,
} from '../model/client-ports.ts';
import type { CoordinationConfig } from '../model.ts';
import { type PlannedServer, watchingServers } from '../node.ts';

const IDLE_MS = 20_000;
const SUSPECT_MS = 5000;
/** This many failures in a row take longer than a node needs to report that its server has died. */
const FAILURES = 4;
/** Longer than the first retransmission of a SYN. */
const TIMEOUT_MS = 1500;
const ADDRESSES_MAX = 8;

type OwnAddress = DeviceAddress & { readonly device: string };

/** Connects to the client port of the other servers, because a server cannot see that a firewall keeps its clients away. */
export class ClientPortWatch {
  readonly #around: PortAround;
  /** The failures in a row, for each server whose last try has failed. */
  #failures = new Map<NodeId, number>();
  #askedMs = -Infinity;
  #isAsking = false;
  #reported: string | undefined;

  constructor(around: PortAround) {
    this.#around = around;
  }

  /** Call it every second. */
  look(): void {
    if (this.#isAsking) return;
    const { state, voters, self } = this.#around;
    const config = state().config?.coordination;
    const servers = watchingServers(state(), config === undefined ? [] : voters());
    if (config === undefined || !servers.some(({ node }) => node === self)) {
      this.#failures.clear();
      this.#askedMs = -Infinity;
      return this.#report([]);
    }
    const isSuspect = this.#failures.values().some((count) => count < FAILURES);
    if (performance.now() - this.#askedMs < (isSuspect ? SUSPECT_MS : IDLE_MS)) return;
    this.#askedMs = performance.now();
    this.#isAsking = true;
    const others = servers.filter(({ node }) => node !== self);
    void this.#askAll(config, others)
      // The next round tries again.
      .catch(() => {})
      .finally(() => {
        this.#isAsking = false;
      });
  }

  async #askAll(config: CoordinationConfig, others: readonly PlannedServer[]): Promise<void> {
    const devices = await this.#around.resources.devices();
    const own = devices.flatMap(({ name: device, addresses }) =>
      addresses.filter((it) => !isFloating(it)).map((it) => ({ ...it, device })),
    );
    const failed = await Promise.all(
      others.map(async (server) =>
        (await this.#isClosed(server, watchedPort(config), own)) ? [server.node] : [],
      ),
    );
    this.#failures = new Map(failed.flat().map((it) => [it, (this.#failures.get(it) ?? 0) + 1]));
    this.#report([
      ...[...this.#failures].flatMap(([closed, count]) => (count < FAILURES ? [] : { closed })),
      ...listenedAmong(own, config.listen).map((listens) => ({ listens })),
    ]);
  }

  /** A firewall may open the port in one network only, so one address that answers is enough. */
  async #isClosed(
    server: PlannedServer,
    port: number,
    own: readonly OwnAddress[],
  ): Promise<boolean> {
    const hosts = clientAddressesOf(server).filter((host) => isNeighbour(host, own));
    const findings = await Promise.all(
      hosts.map((host) =>
        ask({ kind: 'port', to: { host, port }, needsReaction: false, timeoutMs: TIMEOUT_MS }),
      ),
    );
    const hasFailed = findings.length > 0 && findings.every(({ kind }) => kind === 'failed');
    return hasFailed && (await hasAllLinks(this.#around, server.node));
  }

  #report(items: readonly ClientPortItem[]): void {
    const text = JSON.stringify(items);
    if (text === this.#reported) return;
    this.#reported = text;
    this.#around.feed(clientPortProtocol.answer({ items }));
  }
}

/** The addresses of this host at which its server listens for other machines. */
function listenedAmong(own: readonly OwnAddress[], listen: readonly string[]): readonly string[] {
  const listened = listenAddresses(listen, own);
  const covers = (address: string): boolean =>
    [address, '::', ...(address.includes(':') ? [] : ['0.0.0.0'])].some((it) =>
      listened.includes(it),
    );
  return own
    .filter(({ address, scope }) => scope !== 'link' && !isLoopback(address) && covers(address))
    .map(({ address }) => address)
    .slice(0, ADDRESSES_MAX);
}

/** Whether the address is another host's, in a network of this one. Each host has the same address on its bridge of Docker. */
function isNeighbour(host: string, own: readonly OwnAddress[]): boolean {
  const isNear = ({ address, prefix }: OwnAddress): boolean =>
    address.includes(':') === host.includes(':') &&
    networkOf(address, prefix) === networkOf(host, prefix);
  return own.some(isNear) && own.every(({ address }) => address !== host);
}
