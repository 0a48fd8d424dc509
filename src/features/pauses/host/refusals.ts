import { networkInterfaces } from 'node:os';
import { isLoopback } from '../../../model/network/ip-address.ts';
import { frozenAmong } from '../../../runtime/gate/freezer.ts';
import { journal } from '../../../runtime/journal.ts';
import { allHoldersOf, listeningSockets } from '../../../runtime/kernel/sockets.ts';
import { NftSession } from '../../../runtime/nft-session.ts';
import { listenerText, portOf } from '../../../runtime/readiness/listeners.ts';

const TABLE = 'inet holdfast_paused';

/**
 * The kernel completes the handshakes of a frozen server, so a load balancer would keep choosing it. These rules refuse new
 * connections at the addresses that the node has during the pause. They end with their `nft`, which ends with the agent.
 */
export class Refusals {
  #pause: { nft?: NftSession } | undefined;
  #hasLease = false;

  followLease(hasLease: boolean): void {
    this.#hasLease = hasLease;
    if (hasLease) this.end();
  }

  /** Call it when everything is frozen, and the floating addresses are gone. */
  async begin(): Promise<void> {
    if (this.#pause !== undefined || this.#hasLease) return;
    const pause: { nft?: NftSession } = {};
    this.#pause = pause;
    const sockets = await listeningSockets('tcp').catch(() => []);
    const holders = await allHoldersOf(sockets);
    const frozen = new Set(frozenAmong([...holders.values()].flat()));
    const paused = sockets.filter(({ inode }) => holders.get(inode)?.some((it) => frozen.has(it)));
    const own = Object.values(networkInterfaces()).flatMap((all = []) =>
      all.map((it) => it.address),
    );
    const rules = refusalRules(paused.map(listenerText), own);
    if (rules.length === 0 || this.#pause !== pause) return;
    pause.nft = new NftSession((reason) => {
      if (this.#pause !== pause) return;
      this.end();
      journal(
        'warning',
        `agent: paused services still accept connections at the addresses of this node: ${reason}`,
      );
    });
    // The chain comes before NAT, which takes the connections to the published ports of containers.
    const chain = `add chain ${TABLE} refuse { type filter hook prerouting priority -150; }`;
    const added = rules.map((rule) => `add rule ${TABLE} refuse ${rule}`);
    await pause.nft.run([`add table ${TABLE} { flags owner; }`, chain, ...added].join('; '));
  }

  end(): void {
    const nft = this.#pause?.nft;
    this.#pause = undefined;
    nft?.close();
  }
}

/**
 * Clients on the loopback have no other server to go to, so they may wait for the end of the pause.
 * @param listeners as `listenerText` gives them: `0.0.0.0:80`, `[::]:80`, `*:80`
 */
export function refusalRules(
  listeners: readonly string[],
  own: readonly string[],
): readonly string[] {
  return [...new Set(own)].flatMap((address) => {
    const [family, ...hosts] = address.includes(':')
      ? ['ip6', '*', '[::]', `[${address}]`]
      : ['ip', '*', '0.0.0.0', address];
    const ports = new Set(
      listeners.filter((it) => hosts.includes(it.replace(/:\d+$/, ''))).map(portOf),
    );
    if (ports.size === 0 || isLoopback(address)) return [];
    const match = `${family} daddr ${address} tcp dport { ${[...ports].join(', ')} }`;
    return `${match} tcp flags & (syn | ack) == syn reject with tcp reset`;
  });
}
