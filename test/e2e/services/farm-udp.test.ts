import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { nodePath } from '../../lab/project.ts';
import { holdfast, TestCluster } from '../cluster.ts';

const peers = [nodePath, join(import.meta.dirname, '../udp-peers.ts')];
const dnsAddress = '10.77.0.101';
const logAddress = '10.77.0.102';
const fourAddress = '10.77.0.103';
const sixAddress = 'fd77::103';
const names = ['alpha', 'beta', 'gamma'];
const patience = { timeout: 30_000 };

describe('farms for UDP', { timeout: 120_000 }, () => {
  let cluster: TestCluster;
  const dnsServers = new Map<string, ReturnType<Host['spawn']>>();
  const logServers = new Map<string, ReturnType<Host['spawn']>>();
  const sixOf = (name: string): string => `fd77::${cluster.host(name).address().split('.')[3]}`;

  function config(more = ''): string {
    const all = (port: number): string =>
      names.map((name) => `${cluster.host(name).address()}:${port}`).join(', ');
    return `cluster: lab
farms:
  dns:
    { on: [alpha, beta], listen: [${dnsAddress}/24:53], to: [${all(5353)}], mode: udp, also-tcp: true, check: { dns: example.org } }
  log: { on: [alpha, beta], listen: [${logAddress}/24:514], to: [${all(514)}], mode: udp${more} }
`;
  }

  function startDns(host: Host): void {
    const options = `-d -C /dev/null -R -h -p 5353 --local=/example.org/ --txt-record=example.org,${host.name}`;
    dnsServers.set(host.name, host.spawn(['dnsmasq', ...options.split(' ')]));
  }

  /** The back ends that answer twelve questions; `-` for a question without an answer. */
  async function dnsAnswers(...flags: readonly string[]): Promise<string> {
    const ask = `dig +short +tries=1 +time=1 ${flags.join(' ')} @${dnsAddress} example.org TXT | grep '"' || echo -`;
    const script = `for i in $(seq 12); do ${ask}; done | tr -d '"' | sort -u | xargs`;
    return (await cluster.lab.execOutside(['sh', '-c', script])).stdout.trim();
  }

  async function logAnswers(count = 1, address: string = logAddress): Promise<readonly string[]> {
    const argv = [...peers, 'ask', address, '514', String(count)];
    return (await cluster.lab.execOutside(argv)).stdout.trim().split('\n');
  }

  const farmStatus = (farm: string): Promise<string> =>
    holdfast(cluster.running[0] ?? cluster.host('gamma'), ['farm', 'status', farm]);

  beforeAll(async () => {
    cluster = await TestCluster.up({ name: 'farm-udp', config: 'cluster: lab\n' });
    for (const host of cluster.running) {
      await host.execOrThrow(['sysctl', '-qw', 'net.ipv4.ip_forward=0']);
      startDns(host);
      logServers.set(host.name, host.spawn([...peers, 'serve', '::', '514']));
    }
    await cluster.configure(config());
    await cluster.untilCalm();
  }, 120_000);
  afterAll(async () => cluster?.down());

  it('use only the back end on their own host while it forwards no packets, and say why', async () => {
    await expect.poll(() => farmStatus('dns'), patience).toContain('net.ipv4.ip_forward=1');
    const { name } = await cluster.activeHost(`dns-${dnsAddress}`);
    await expect.poll(() => dnsAnswers(), patience).toBe(name);
  });

  it('distribute the questions of DNS, also over TCP and after `nft flush ruleset`', async () => {
    const forwarding = ['net.ipv4.ip_forward=1', 'net.ipv6.conf.all.forwarding=1'];
    for (const host of cluster.running) await host.execOrThrow(['sysctl', '-qw', ...forwarding]);
    await expect.poll(() => dnsAnswers(), patience).toBe('alpha beta gamma');
    const balancer = await cluster.activeHost(`dns-${dnsAddress}`);
    await balancer.execOrThrow(['nft', 'flush', 'ruleset']);
    expect(await dnsAnswers('+tcp')).toBe('alpha beta gamma');
  });

  it('work with IPv4 and IPv6, and notice a refused datagram before the next check', async () => {
    const gamma = cluster.host('gamma');
    const server = gamma.spawn([...peers, 'serve', '::', '515']);
    await expect.poll(() => gamma.execOrThrow(['ss', '-Hlun']), patience).toContain(':515');
    const listen = `listen: [${fourAddress}/24:514, "[${sixAddress}]/64:514"]`;
    const to = `to: [${gamma.address()}:515, "[${sixOf('gamma')}]:515"]`;
    const farm = `  rare: { on: [alpha], ${listen}, ${to}, mode: udp, check: { every: 10min } }\n`;
    await cluster.configure(`${config()}${farm}`);
    const cases = [
      [fourAddress, `::ffff:${cluster.host('alpha').address()}`],
      [sixAddress, sixOf('alpha')],
    ];
    for (const [address, source] of cases) {
      await expect.poll(() => logAnswers(1, address), patience).toEqual([`gamma ${source}`]);
    }
    server.kill();
    await server.ended;
    for (const [address] of cases) expect(await logAnswers(1, address)).toEqual(['-']);
    const bothDown = /(?:down +nothing listens.*){2}/s;
    await expect.poll(() => farmStatus('rare'), patience).toMatch(bothDown);
  });

  it('send nothing to a back end that is down, and use it again when it is back', async () => {
    dnsServers.get('gamma')?.kill();
    await expect.poll(() => farmStatus('dns'), patience).toMatch(/down +down +nothing listens/);
    expect(await dnsAnswers()).toBe('alpha beta');
    startDns(cluster.host('gamma'));
    await expect.poll(() => dnsAnswers(), patience).toBe('alpha beta gamma');
  });

  it('give a client that keeps its port another back end when its own one ends', async () => {
    const before = new Set((await logAnswers(5)).map((line) => line.split(' ')[0]));
    expect(before.size).toBe(1);
    const [name = ''] = before;
    logServers.get(name)?.kill();
    await logServers.get(name)?.ended;
    const after = await logAnswers(20);
    expect(after.slice(10).filter((line) => line === '-' || line.startsWith(name))).toEqual([]);
    logServers.set(name, cluster.host(name).spawn([...peers, 'serve', '::', '514']));
  });

  it('show back ends the address of the client with `client-address: source`', async () => {
    const gamma = cluster.host('gamma');
    const balancer = await cluster.activeHost(`log-${logAddress}`);
    const route = await cluster.lab.execOutside(['ip', '-o', 'route', 'get', logAddress]);
    const client = /src (\S+)/.exec(route.stdout)?.[1] ?? '';
    const drained = ['alpha', 'beta'].map((name) => `${cluster.host(name).address()}:514`);
    await cluster.configure(config(`, client-address: source, drained: [${drained}], drain: 0ms`));
    await balancer.execOrThrow([
      'sh',
      '-c',
      'for f in /proc/sys/net/ipv4/conf/*/send_redirects; do echo 0 >$f; done',
    ]);
    await gamma.execOrThrow(['ip', 'route', 'add', client, 'via', logAddress]);
    await expect.poll(() => logAnswers(), patience).toEqual([`gamma ::ffff:${client}`]);
    await gamma.execOrThrow(['ip', 'route', 'del', client]);
    await cluster.configure(config());
  });

  it('continue on the other balancer after a power-off, and leave no rules after a stop', async () => {
    const lost = await cluster.activeHost(`log-${logAddress}`);
    await lost.powerOff();
    const others = names.filter((name) => name !== lost.name).join(' ');
    await expect.poll(() => dnsAnswers(), patience).toBe(others);
    await expect.poll(() => farmStatus('log'), patience).toContain('does not answer a ping');
    expect(await logAnswers(3)).not.toContain('-');
    const left = await cluster.activeHost(`log-${logAddress}`);
    await holdfast(left, ['resource', 'stop', 'log', '--wait']);
    expect(await left.execOrThrow(['nft', 'list', 'tables'])).not.toContain('holdfast-farm-log');
  });
});
