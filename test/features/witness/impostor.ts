import { defined } from '../../../src/base/assert.ts';
import type { NodeFile } from '../../../src/runtime/identity/node-file.ts';
import { Datagrams } from '../../../src/runtime/net/datagrams.ts';
import { datagramConfiguration } from '../../../src/runtime/net/heart-network.ts';
import { until } from '../../runtime/net/until.ts';

/**
 * Sends one heartbeat under the shared key in the name of a member. It says that a copy of the receiver runs, so a receiver
 * that accepts it ends. Each `attempt` names higher runs than the one before.
 */
export async function sendAsCopy(as: NodeFile, to: NodeFile, attempt: number): Promise<void> {
  const { link, host } = defined(to.links[0], 'a link');
  const run = 2 ** 31 + 1000 * attempt;
  const datagrams = new Datagrams({
    self: as.node,
    number: as.number,
    clusterUuid: as.clusterId,
    run,
    links: [{ link, number: 0, host, port: 0 }],
    onPacket: () => {},
  });
  await datagrams.start();
  datagrams.configure(
    datagramConfiguration(as.clusterId, { peers: as.seeds, secrets: as.secrets }),
  );
  datagrams.send(to.node, link, {
    kind: 'heartbeat',
    incarnation: 0,
    run,
    sequence: 1,
    configuration: 1,
    peerRun: run,
    hears: [],
    agent: true,
    rttMs: undefined,
    calm: true,
  });
  await until(() => datagrams.counters().sent === 1);
  await datagrams.close();
}
