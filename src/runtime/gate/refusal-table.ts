/** The table of nftables that refuses new connections to paused services. */

import { runProgram } from '../run-program.ts';

/**
 * How the rules end if the agent dies. `owned`: with the `nft` that has made them. `expiring`: they match only for some seconds
 * after each renewal, because nftables before 0.9.9 and Linux before 5.12 cannot give a table an owner.
 */
export type RefusalForm = 'owned' | 'expiring';

const TABLE = 'inet holdfast_paused';
const LIFE_S = 3;
export const RENEWAL_MS: number = (LIFE_S * 1000) / 3;

export const removalCommands: string = `add table ${TABLE}; delete table ${TABLE}`;

/** To renew rules that expire, run these commands again. `matches`: the addresses and ports of the services, one text for each rule */
export function refusalCommands(form: RefusalForm, matches: readonly string[]): string {
  const owned = [`add table ${TABLE} { flags owner; }`];
  const expiring = [
    `add table ${TABLE}`,
    `add set ${TABLE} alive { type inet_proto; flags timeout; }`,
    `flush set ${TABLE} alive`,
    `add element ${TABLE} alive { tcp timeout ${LIFE_S}s }`,
  ];
  const when = form === 'owned' ? '' : 'meta l4proto @alive ';
  return [
    ...(form === 'owned' ? owned : expiring),
    // The chain comes before NAT, which takes the connections to the published ports of containers.
    `add chain ${TABLE} refuse { type filter hook prerouting priority -150; }`,
    `flush chain ${TABLE} refuse`,
    ...matches.map(
      (match) =>
        `add rule ${TABLE} refuse ${when}${match} tcp flags & (syn | ack) == syn reject with tcp reset`,
    ),
  ].join('; ');
}

/** Has the kernel check the rules without loading them. The result is why it does not take them. Rejects if nft does not finish. */
export async function refusalFailure(form: RefusalForm): Promise<string | undefined> {
  const commands = refusalCommands(form, ['ip daddr 192.0.2.1 tcp dport { 9 }']);
  // A pause may have the real table at this moment.
  const end = await runProgram(['nft', '--check', commands.replaceAll(TABLE, `${TABLE}_trial`)]);
  if (end.exitCode === 0) return undefined;
  if (end.kind === 'timed-out') throw new Error('nft does not answer');
  if (end.exitCode === undefined) return 'nft cannot be started';
  const [, reason = 'no reason given'] =
    /Error: (?:Could not process rule: )?(.{1,80})/.exec(end.stderr) ?? [];
  return `nft cannot load its rules (${reason})`;
}
