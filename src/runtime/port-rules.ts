import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { NftSession } from './nft-session.ts';

/** Rules of nftables for the packets that this process sends from one port. */
export interface PortRules {
  /** The source port. The kernel gives it to no outgoing connection of another program. */
  readonly port: number;
  /** Replaces the rules. They see a packet before connection tracking and before the firewall of the host. */
  set(rules: readonly string[]): Promise<void>;
}

/**
 * Runs `work` with a table of its own. The table belongs to an nft that ends with `work` or with this process, so no rule
 * stays behind. Rejects if nft is missing or refuses a rule.
 */
export async function withPortRules<T>(
  name: string,
  work: (rules: PortRules) => Promise<T>,
): Promise<T> {
  const failure = Promise.withResolvers<never>();
  failure.promise.catch(() => {}); // The end of nft is reported also when nothing waits.
  const nft = new NftSession((reason) => failure.reject(new Error(reason)));
  const reservation = createServer((socket) => socket.destroy());
  try {
    await once(reservation.listen(0, '127.0.0.1'), 'listening');
    const { port } = reservation.address() as AddressInfo;
    const table = `inet holdfast_${name}_${port}`;
    const chain = `${table} packets`;
    let first = [
      `add table ${table} { flags owner; }`,
      `add chain ${chain} { type filter hook output priority -310; }`,
    ];
    const set = async (rules: readonly string[]): Promise<void> => {
      const added = rules.map((rule) => `add rule ${chain} tcp sport ${port} ${rule}`);
      const commands = [...first, `flush chain ${chain}`, ...added];
      first = [];
      await Promise.race([failure.promise, nft.run(commands.join('; '))]);
      // nft answers before the kernel has a long list of rules. The kernel has it when nft answers again.
      if (rules.length > 1) await Promise.race([failure.promise, nft.run('describe meta mark')]);
    };
    return await work({ port, set });
  } finally {
    nft.close();
    reservation.close();
  }
}

/** The condition of a rule for packets from one of these addresses; one for each version of IP among them. */
export function fromAddresses(addresses: readonly string[]): readonly string[] {
  const byFamily = Map.groupBy(addresses, (address) => (address.includes(':') ? 'ip6' : 'ip'));
  return [...byFamily].map(([family, some]) => `${family} saddr { ${some.join(', ')} }`);
}
