import { connect } from 'node:net';
import { instanceId } from '../../../model/ids.ts';
import { addressIdentity } from '../../../model/network/address-identity.ts';
import type { MemberAddress, MemberStatus } from '../../../model/status.ts';
import { withNetwork } from '../../../runtime/kernel/network.ts';
import { HolderCheck } from '../../../runtime/resources/holder-check.ts';
import type { EmergencyRun } from '../model/emergency-run.ts';

const answerMs = 500;

/** Signs that another host may run the service, as sentences. Their absence proves nothing: the network may be cut. */
export async function signsOfOwners(
  runs: readonly EmergencyRun[],
  peers: readonly MemberStatus[],
): Promise<readonly string[]> {
  return (await Promise.all([holdersOf(runs), ...peers.map(signOfPeer)])).flat();
}

async function holdersOf(runs: readonly EmergencyRun[]): Promise<readonly string[]> {
  const asked = runs.flatMap(({ resource, addresses }) =>
    addresses.map((place) => ({ ...place, instance: instanceId(resource) })),
  );
  const holders = await withNetwork((network) => new HolderCheck(network).find(asked, {}));
  return asked.flatMap((place) => {
    const mac = holders.get(addressIdentity(place));
    return mac === undefined ? [] : `another host (${mac}) has ${place.address}`;
  });
}

async function signOfPeer({ node, addresses }: MemberStatus): Promise<readonly string[]> {
  const answers = await Promise.all(addresses.map(knock));
  if (answers.includes('open')) return [`holdfast answers on ${node}`];
  return answers.includes('closed')
    ? [`${node} is on, although holdfast does not answer there`]
    : [];
}

function knock({ host, port }: MemberAddress): Promise<'open' | 'closed' | 'silent'> {
  const { promise, resolve } = Promise.withResolvers<'open' | 'closed' | 'silent'>();
  const socket = connect({ host, port, timeout: answerMs }, () => resolve('open'));
  // On a busy host the answer may already be waiting when the timer fires.
  socket.on('timeout', () => setImmediate(resolve, 'silent'));
  socket.on('error', ({ code }: NodeJS.ErrnoException) =>
    resolve(code === 'ECONNREFUSED' ? 'closed' : 'silent'),
  );
  return promise.finally(() => socket.destroy());
}
