import { afterAll, beforeAll, expect, test } from 'vitest';
import { prepareAsRoot, routerPackages } from '../../../build/prepare.ts';
import type { Host } from '../../lab/host.ts';
import { nodePath } from '../../lab/project.ts';
import { holdfast } from '../cluster.ts';
import { type Download, FirewallPair, pairFile } from '../firewall-pair.ts';

const options = 'options: { loss-limit: 0, detect: { min: 4s, max: 8s } }\n';
const config = pairFile('cluster.yaml').replace(/rules:.*/s, options);
const soon = { timeout: 60_000, interval: 500 };
const server = `const all = [];
net.createServer((it) => all.push(it)).listen(9100);
process.on('SIGHUP', () => all.splice(0).forEach((it) => it.resetAndDestroy()));`;
const clients = `for (let i = 0; i < 100; i++) net.connect(9100, '10.99.0.1').on('error', () => {}).resume();`;

/** Entries for a connection of the host at an address that is no link of the cluster, and for one of a container. */
const others = `ip link add containers type bridge; ip address add 10.88.0.1/16 dev containers
for from in 10.77.2.1 10.88.0.5; do
  conntrack -I -p tcp -s $from -d 10.99.0.1 --sport 1 --dport 9200 --state ESTABLISHED -t 3600
done`;

let pair: FirewallPair;
let download: Download;

beforeAll(async () => {
  await prepareAsRoot({ packages: routerPackages });
  pair = await FirewallPair.up(`ended-${process.pid % 100_000}`, config);
});
afterAll(async () => {
  download?.stop();
  await pair?.cluster.down();
});

async function established(host: Host, port: number, list = 'conntrack -L'): Promise<number> {
  const { stdout } = await host.exec([
    'sh',
    '-c',
    `${list} | grep -c 'ESTABLISHED.*dport=${port} '`,
  ]);
  return Number(stdout);
}

async function moveTo(host: Host): Promise<void> {
  await pair.untilSynced(host);
  await holdfast(host, ['resource', 'move', 'gateway', host.name, '--wait']);
  expect((await download.report()).error).toBeUndefined();
}

test('connections that end on the next gateway do not return, and all others stay', async () => {
  const { cluster } = pair;
  const alpha = cluster.host('alpha');
  const bravo = cluster.host('bravo');
  const copies = 'conntrackd -C /run/holdfast/conntrackd/conntrackd.conf -e';
  const outside = cluster.host('server');
  await outside.startUnit({ name: 'holder', argv: [nodePath, '-e', server] });
  await expect.poll(() => outside.execOrThrow(['ss', '-ltn']), soon).toContain(':9100');
  download = await pair.download();
  if ((await cluster.activeHost('lan')).name !== 'alpha') await moveTo(alpha);
  await alpha.execOrThrow(['sh', '-ec', others]);
  const ended = cluster.lab.execOutside([nodePath, '-e', clients], { timeoutMs: 240_000 });
  await expect.poll(() => established(bravo, 9100, copies), soon).toBe(100);

  await moveTo(bravo);
  expect(await established(bravo, 9100)).toBe(100);
  await outside.signalUnit('holder', 'SIGHUP');
  await ended;
  await expect.poll(() => established(alpha, 9100), soon).toBe(0);
  expect(await established(alpha, 9200)).toBe(2);

  for (const host of [alpha, bravo]) {
    await moveTo(host);
    expect(await established(host, 9100)).toBe(0);
  }
});

test('the files of conntrackd go when no resource keeps its connections', async () => {
  const { cluster } = pair;
  const files = (host: Host): Promise<string> => host.execOrThrow(['ls', '/run/holdfast']);
  for (const host of cluster.hosts) expect(await files(host)).toContain('conntrackd');
  await cluster.configure(config.replace(/^resources:.*/ms, ''));
  for (const host of cluster.hosts)
    await expect.poll(() => files(host), soon).not.toContain('conntrackd');
});
