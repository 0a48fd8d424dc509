import { startDns } from '../../../src/features/services/process/dns/dns-service.ts';
import { nodeId } from '../../../src/model/ids.ts';
import {
  catalogOf,
  instance,
  node,
  TestView,
} from '../../features/services/process/support/catalog.ts';

/*
 * dns-server.ts PORT: the DNS part of the discovery service alone, with ten instances of `web`. Answers each message of its parent
 * with the processor time that it has used, in ms.
 */

const nodes = Array.from({ length: 10 }, (_, at) => node(`node${at}`, at + 1));
const view = new TestView(
  catalogOf(
    nodes,
    nodes.map((one) => instance('web', one, { port: 8080 })),
  ),
);
const [port] = process.argv.slice(2);
startDns(
  view,
  { listen: [], port: Number(port), domain: 'consul', self: nodeId('node0') },
  () => undefined,
);
process.on('message', () => {
  const { user, system } = process.cpuUsage();
  process.send?.((user + system) / 1000);
});
process.on('disconnect', () => process.exit());
process.send?.(0);
