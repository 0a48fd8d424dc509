import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { Host } from '../lab/host.ts';
import { holdfast, TestCluster } from './cluster.ts';
import { exampleImage, installPodman } from './services/podman.ts';
import { podmanChoice } from './services/podman-choice.ts';

const address = '10.77.0.100';
const address6 = 'fd77::100';
const patience = { timeout: 30_000 };

/** Answers each datagram with its node and the name of its container, which is new at each start. */
const udpServer = `use IO::Socket::IP; use IO::Select; $SIG{USR1} = sub { exit };
my $all = IO::Select->new(map { IO::Socket::IP->new(LocalHost => "::", LocalPort => $_, Proto => "udp", V6Only => 0) } 514, 9101);
while (1) { for my $s ($all->can_read) { my $to = recv($s, my $text, 99, 0); send($s, "$ENV{HOLDFAST_NODE} $ENV{HOSTNAME}", 0, $to) } }`;

/** One port, one of a range, and both for IPv6. */
const targets = [address, address6].flatMap((to) => [514, 9001].map((port) => ({ to, port })));
/** Like a switch that sends syslog: always from the same port. */
const steadyClient = `for (const [i, { to, port }] of ${JSON.stringify(targets)}.entries()) {
  const socket = require('node:dgram').createSocket(to.includes(':') ? 'udp6' : 'udp4');
  socket.on('message', (text) => console.log(i + ' ' + text));
  setInterval(() => socket.send('x', port, to, () => {}), 20);
}`;

const container = (given: object): object => ({
  agent: 'container',
  with: { image: exampleImage, pull: 'never', ...given },
  monitor: { every: '1s' },
});
const config = stringify({
  cluster: 'ports',
  options: { 'loss-limit': 0 },
  resources: {
    ip: { agent: 'address', with: { ip: `${address}/24,${address6}/64` } },
    web: container({ ports: '80', volumes: '/var/www/site:/usr/share/nginx/html:ro' }),
    log: container({
      network: 'six',
      ports: '514/udp 9000-9002:9100-9102/udp',
      volumes: '/usr:/usr:ro /lib:/lib:ro /lib64:/lib64:ro /var/www/site:/site:ro',
      command: '/usr/bin/perl /site/server.pl',
    }),
  },
  groups: { site: { members: ['ip', 'web', 'log'] } },
});

let cluster: TestCluster;
let client: ChildProcess;
/** The last answer for each target. */
const answers: string[] = [];

beforeAll(async () => {
  const prepare = async (host: Host): Promise<void> => {
    await installPodman(host, true);
    await host.writeFile('/var/www/site/server.pl', udpServer);
    await host.execOrThrow(['podman', 'network', 'create', '--ipv6', 'six']);
  };
  cluster = await TestCluster.up({
    name: `podman${process.pid % 100_000}`,
    hosts: 3,
    config,
    prepare,
  });
  const { argv, env } = cluster.lab.outsideCommand(
    'client',
    [process.execPath, '-e', steadyClient],
    'exec:client',
  );
  const child = spawn(argv[0] ?? '', argv.slice(1), { env, stdio: ['ignore', 'pipe', 'inherit'] });
  createInterface({ input: child.stdout }).on('line', (line) => {
    answers[Number(line[0])] = line.slice(2);
  });
  client = child;
});
afterAll(async () => {
  client?.kill();
  await cluster?.down();
});

/** Each steady client gets a new answer from the container that runs on this host now. */
async function expectUdp(host: Host): Promise<void> {
  const format = '--format={{.Config.Hostname}}';
  const name = (await host.execOrThrow(['podman', 'inspect', format, 'holdfast-log'])).trim();
  answers.length = 0;
  await expect.poll(() => answers, patience).toEqual(targets.map(() => `${host.name} ${name}`));
}

async function expectWeb(host: Host): Promise<void> {
  const curl = ['curl', '-s', '-m', '1', address];
  await expect
    .poll(async () => (await cluster.lab.execOutside(curl)).stdout, patience)
    .toBe(`${host.name}\n`);
}

/** Does something to the firewall of the active host, and expects that all traffic returns without a restart. */
async function expectRepair(script: string): Promise<Host> {
  await cluster.untilCalm();
  const active = await cluster.activeHost();
  const since = await cluster.lastEvent();
  await expectWeb(active);
  await active.execOrThrow(['sh', '-c', script]);
  await expectWeb(active);
  await expectUdp(active);
  // The client has no route to the containers, so it answers only if their address is translated.
  const ping = 'nsenter --net --target "$(pgrep -x serve)" ping -c 1 -W 1 10.77.0.254';
  await expect.poll(async () => (await active.exec(['sh', '-c', ping])).exitCode, patience).toBe(0);
  expect(
    (await cluster.events(active, since)).filter(({ what }) => what.kind === 'failed'),
  ).toEqual([]);
  return active;
}

/** How an administrator saves the firewall with the rules of podman, and loads it again. */
const [save, restore] =
  podmanChoice().release === 'trixie'
    ? ['(echo flush ruleset; nft list table inet netavark) >/run/saved', 'nft -f /run/saved']
    : ['iptables-save >/run/saved', 'iptables-restore </run/saved'];

describe('steady UDP clients of a container', () => {
  it('reach it after a restart', async () => {
    await cluster.untilCalm();
    const active = await cluster.activeHost();
    await expectUdp(active);
    await holdfast(active, ['resource', 'restart', 'log', '--wait']);
    await expectUdp(active);
  });

  it('reach it after a move, and after a takeover', async () => {
    const former = await cluster.activeHost();
    const others = cluster.hosts.filter((host) => host !== former).map(({ name }) => name);
    await holdfast(former, ['resource', 'move', 'site', '--wait']);
    const active = await cluster.activeHost();
    await expectUdp(active);
    await holdfast(former, ['resource', 'clear', 'site']);
    const rest = [former.name, ...others].filter((name) => name !== active.name);
    await cluster.lab.partition([[active.name], rest]);
    await expect
      .poll(() => rest.find((name) => answers[0]?.startsWith(name)), patience)
      .toBeDefined();
    await cluster.lab.heal();
    await cluster.untilCalm();
    await expectUdp(await cluster.activeHost());
  });
});

describe('the rules of containers in the firewall', () => {
  it('return after nft flush ruleset', async () => {
    const active = await expectRepair('nft flush ruleset');
    expect(await holdfast(active, ['logs', '--resource', 'web'])).toContain(
      'restored the firewall rules for port 80/tcp, outgoing traffic',
    );
  });

  it('return when only the jump to them is lost', async () => {
    const isNft = podmanChoice().release === 'trixie';
    await expectRepair(
      isNft ? 'nft flush chain inet netavark PREROUTING' : 'iptables -t nat -F PREROUTING',
    );
  });

  it('replace those of former containers in a saved firewall', async () => {
    const active = await cluster.activeHost();
    await active.execOrThrow(['sh', '-c', save]);
    await holdfast(active, ['resource', 'restart', 'web', '--wait']);
    await expectRepair(restore);
  });

  it('are a failure if podman cannot restore them, so the containers move', async () => {
    const active = await cluster.activeHost();
    const since = await cluster.lastEvent();
    const script = 'mount --bind /bin/false /usr/lib/podman/netavark; nft flush ruleset';
    await active.execOrThrow(['sh', '-c', script]);
    const event = await cluster.untilEvent(({ what }) => what.kind === 'failed', since);
    expect(JSON.stringify(event)).toContain('podman network reload does not restore them');
    await expect.poll(() => answers[0]?.split(' ')[0], { timeout: 60_000 }).not.toBe(active.name);
  });
});
