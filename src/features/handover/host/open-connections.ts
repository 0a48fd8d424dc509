import { placeOfIdentity } from '../../../model/network/address-identity.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { listConnections, sourceFilter } from '../../wake/host/connection-list.ts';
import type { Connections } from '../../wake/model.ts';

/** Beside the usual ones: a connection in these states still needs segments from its client. */
const moreStates = ['syn-recv', 'last-ack', 'closing'];

/** Undefined: ss(8) does not work. `withForwarded`: as for `listConnections`. */
export function openConnections(
  addresses: readonly string[],
  withForwarded: boolean,
): Promise<Connections | undefined> {
  return listConnections(addresses, withForwarded, { moreStates });
}

/**
 * Those with a request in progress. Of a connection to a container the host cannot know that, so all of those count.
 * `hasIdle`: there are also other ones.
 */
export async function busyConnections(
  addresses: readonly string[],
  withForwarded: boolean,
  quietMs: number,
): Promise<{ readonly found: Connections | undefined; readonly hasIdle: boolean }> {
  let hasIdle = false;
  const isMeant = (line: string): boolean => {
    if (isBusy(line, quietMs)) return true;
    hasIdle = true;
    return false;
  };
  const found = await listConnections(addresses, withForwarded, { moreStates, isMeant });
  return { found, hasIdle };
}

/** `line`: of `ss --info --oneline`, which leaves out times of 0. */
export function isBusy(line: string, quietMs: number): boolean {
  const [, unread, unsent] = line.split(/ +/, 3);
  const agoMs = (name: string): number =>
    Number(new RegExp(` ${name}:(\\d+)`).exec(line)?.[1] ?? 0);
  const [sentMs, receivedMs] = [agoMs('lastsnd'), agoMs('lastrcv')];
  return unread !== '0' || unsent !== '0' || receivedMs < sentMs || sentMs < quietMs;
}

/** Needs a kernel with INET_DIAG_DESTROY. Otherwise the new owner resets the clients, and the server's own timeouts end the rest. */
export async function resetConnections(addresses: readonly string[]): Promise<void> {
  for (const [device, some] of Map.groupBy(addresses, (it) => placeOfIdentity(it).device)) {
    const on = device === undefined ? [] : ['and', 'dev', device];
    await runProgram(['ss', '-HtnK', sourceFilter(some), ...on]);
  }
}
