import { networkInterfaces } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';
import { isLoopback } from '../../../model/network/ip-address.ts';
import { frozenAmong } from '../../../runtime/gate/freezer.ts';
import type { HostTrials } from '../../../runtime/gate/host-trials.ts';
import {
  RENEWAL_MS,
  type RefusalForm,
  refusalCommands,
  removalCommands,
} from '../../../runtime/gate/refusal-table.ts';
import { journal } from '../../../runtime/journal.ts';
import { allHoldersOf, listeningSockets } from '../../../runtime/kernel/sockets.ts';
import { NftSession } from '../../../runtime/nft-session.ts';
import { listenerText, portOf } from '../../../runtime/readiness/listeners.ts';

interface Pause {
  readonly form: RefusalForm;
  nft?: NftSession;
}

/**
 * The kernel completes the handshakes of a frozen server, so a load balancer would keep choosing it. These rules refuse new
 * connections at the addresses that the node has during the pause. They end with the agent.
 */
export class Refusals {
  readonly #trials: Pick<HostTrials, 'refusalForm'>;
  #pause: Pause | undefined;
  #hasLease = false;

  constructor(trials: Pick<HostTrials, 'refusalForm'>) {
    this.#trials = trials;
  }

  followLease(hasLease: boolean): void {
    this.#hasLease = hasLease;
    if (hasLease) this.end();
  }

  /** Call it when everything is frozen, and the floating addresses are gone. */
  async begin(): Promise<void> {
    if (this.#pause !== undefined || this.#hasLease) return;
    const pause: Pause = { form: this.#trials.refusalForm };
    this.#pause = pause;
    const sockets = await listeningSockets('tcp').catch(() => []);
    const holders = await allHoldersOf(sockets);
    const frozen = new Set(frozenAmong([...holders.values()].flat()));
    const paused = sockets.filter(({ inode }) => holders.get(inode)?.some((it) => frozen.has(it)));
    const own = Object.values(networkInterfaces()).flatMap((all = []) =>
      all.map((it) => it.address),
    );
    const matches = refusedPlaces(paused.map(listenerText), own);
    if (matches.length === 0 || this.#pause !== pause) return;
    pause.nft = new NftSession((reason) => {
      if (this.#pause !== pause) return;
      this.end();
      journal(
        'warning',
        `agent: paused services still accept connections at the addresses of this node: ${reason}`,
      );
    });
    const commands = refusalCommands(pause.form, matches);
    await pause.nft.run(commands);
    while (pause.form === 'expiring') {
      await wait(RENEWAL_MS, undefined, { ref: false });
      if (this.#pause !== pause) return;
      await pause.nft.run(commands); // A reload of the firewall may have deleted the table.
    }
  }

  end(): void {
    const pause = this.#pause;
    this.#pause = undefined;
    if (pause?.form === 'expiring') pause.nft?.closeAfter(removalCommands);
    else pause?.nft?.close();
  }
}

/**
 * Clients on the loopback have no other server to go to, so they may wait for the end of the pause.
 * @param listeners as `listenerText` gives them: `0.0.0.0:80`, `[::]:80`, `*:80`
 */
function refusedPlaces(listeners: readonly string[], own: readonly string[]): readonly string[] {
  return [...new Set(own)].flatMap((address) => {
    const [family, ...hosts] = address.includes(':')
      ? ['ip6', '*', '[::]', `[${address}]`]
      : ['ip', '*', '0.0.0.0', address];
    const ports = new Set(
      listeners.filter((it) => hosts.includes(it.replace(/:\d+$/, ''))).map(portOf),
    );
    if (ports.size === 0 || isLoopback(address)) return [];
    return `${family} daddr ${address} tcp dport { ${[...ports].join(', ')} }`;
  });
}
