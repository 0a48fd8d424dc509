/** Clients that wait on a connection to the former holder of a floating address. How fast they are woken is for the bench. */

import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Host } from '../lab/host.ts';
import { installWeb, webConfiguration } from '../lab/web.ts';
import { floatingIp, holdfast, TestCluster } from './cluster.ts';
import { exampleConfig, exampleHosts } from './services/example.ts';
import { installPodman } from './services/podman.ts';
import {
  dualConfig,
  floatingIp6,
  installPatientWeb,
  listeningPsql,
  startPostgres,
  WaitingClients,
} from './waiting-clients.ts';

const patience = { timeout: 30_000, interval: 100 };
const warm = ', warm-standby: true, drain: 0s';
let cluster: TestCluster;

function useCluster(
  hosts: number | readonly string[],
  config: string,
  prepare = installPatientWeb,
): void {
  beforeAll(async () => {
    cluster = await TestCluster.up({
      name: `wake-${process.pid % 100_000}`,
      hosts,
      config,
      prepare,
    });
  });
  afterAll(() => cluster?.down());
}

async function holder(): Promise<Host> {
  for (const host of cluster.hosts) if (host.state === 'off') await host.powerOn();
  await cluster.untilCalm();
  return await cluster.activeHost('ip');
}

async function moveAway(from: Host, to = cluster.running.find((it) => it !== from)): Promise<Host> {
  await cluster.post('/v1/resources/site/move', { to: to?.name });
  const moved = (): Promise<void> => expect(holder()).resolves.toBe(to);
  await vi.waitFor(moved, patience);
  return await holder();
}

async function untilNoRules(host: Host): Promise<void> {
  const tables = (): Promise<string> => host.execOrThrow(['nft', 'list', 'tables']);
  await vi.waitFor(async () => expect(await tables()).not.toContain('holdfast'), patience);
}

/** Default deny, with connection tracking. */
function firewall(opened: string): string {
  return `table inet guard { chain input { type filter hook input priority 0; policy drop;
    iif lo accept; ct state invalid drop; ct state established,related accept;
    meta l4proto { icmp, ipv6-icmp } accept; ${opened}
  }; }`;
}

describe('three nodes', () => {
  useCluster(3, dualConfig());

  it('resets the connections of IPv4 and IPv6 after a power-off, and leaves no rule', async () => {
    const former = await holder();
    const clients = await Promise.all(
      [floatingIp, floatingIp6].map((address) => WaitingClients.open(cluster.lab, address, 300)),
    );
    await former.powerOff();
    for (const each of clients) expect((await each.woken()).reset).toBe(300);
    for (const host of cluster.running) await untilNoRules(host);
  });

  it('wakes them when the address leaves a warm standby that hangs, through firewalls on both sides', async () => {
    await holder();
    await cluster.configure(dualConfig(warm));
    const former = await holder();
    const input = firewall('th dport { 80, 7400 } accept;');
    for (const host of cluster.hosts) await host.execOrThrow(['nft', '-f', '-'], { input });
    const ofClient = await cluster.lab.execOutside(['nft', '-f', '-'], { input: firewall('') });
    expect(ofClient.stderr).toBe('');
    const clients = await Promise.all(
      [floatingIp, floatingIp6].map((address) => WaitingClients.open(cluster.lab, address, 100)),
    );
    const signal = ['sh', '-c', 'kill -$0 $(cat /run/web.pid) $(pgrep -P $(cat /run/web.pid))'];
    await former.execOrThrow([...signal, 'STOP']);
    await moveAway(former);
    for (const each of clients) expect((await each.woken()).reset).toBe(100);
    await former.execOrThrow([...signal, 'CONT']);
    await cluster.lab.execOutside(['nft', 'delete table inet guard']);
  });

  it('leaves a client alone that has connected again from the same port', async () => {
    const former = await holder();
    const first = await WaitingClients.open(cluster.lab, floatingIp, 1, { own: 20_000 });
    const moved = moveAway(former);
    await first.woken();
    const second = await WaitingClients.open(cluster.lab, floatingIp, 1, { own: 20_000 });
    await untilNoRules(await moved);
    expect(second.hasEnded).toBe(false);
    second.kill();
  });

  it('leaves the clients alone when the agent restarts, and when the address returns to their sockets', async () => {
    const host = await holder();
    const clients = await WaitingClients.open(cluster.lab, floatingIp, 1);
    await host.execOrThrow(['sh', '-c', 'kill -KILL $(pgrep -f "[a]gent[.]js")']);
    await cluster.untilCalm();
    const since = await cluster.lastEvent();
    await cluster.post('/v1/resources/ip/restart', {});
    await cluster.untilEvent(
      ({ what }) => what.kind === 'done' && what.action === 'start' && what.instance === 'ip',
      since,
    );
    await untilNoRules(await holder());
    expect(clients.hasEnded).toBe(false);
    await moveAway(await holder());
    expect((await clients.woken()).reset).toBe(1);
  });

  it('leaves no rule when the agent is killed meanwhile', async () => {
    const former = await holder();
    const next = cluster.running.find((host) => host !== former) ?? expect.fail('no other host');
    const clients = await WaitingClients.open(cluster.lab, floatingIp, 1);
    const script = `until nft list tables | grep -q holdfast_wake; do sleep 0.1; done
      kill -KILL $(pgrep -f "[a]gent[.]js")`;
    await Promise.all([next.execOrThrow(['sh', '-c', script]), moveAway(former, next)]);
    await untilNoRules(next);
    clients.kill();
  });

  it('takes over without nft, and says why the clients still wait', async () => {
    const former = await holder();
    const next = cluster.running.find((host) => host !== former) ?? expect.fail('no other host');
    const clients = await WaitingClients.open(cluster.lab, floatingIp, 1);
    await next.execOrThrow(['mount', '--bind', '/dev/null', '/usr/sbin/nft']);
    await moveAway(former, next);
    await expect.poll(() => next.unitLog('holdfast')).toMatch(/not woken; that needs .*nftables/);
    await next.execOrThrow(['umount', '/usr/sbin/nft']);
    clients.kill();
  });

  it('ends the wait of a psql that listens', async () => {
    const former = await holder();
    await startPostgres(former);
    for (const host of cluster.hosts) await host.execOrThrow(['nft', 'flush ruleset']);
    const psql = await listeningPsql(cluster.lab);
    await former.powerOff();
    await psql.untilLine(/connection to server was lost/);
  });

  it('does nothing with wake-clients: false', async () => {
    await holder();
    await cluster.configure(dualConfig(warm).replace('options: {', '$& wake-clients: false,'));
    const former = await holder();
    const clients = await WaitingClients.open(cluster.lab, floatingIp, 1);
    await untilNoRules(await moveAway(former));
    expect(clients.hasEnded).toBe(false);
    clients.kill();
  });
});

describe('a pair', () => {
  useCluster(2, dualConfig(', overlap: allowed'));

  it('wakes them from the survivor, which has no quorum', async () => {
    const voter = await cluster.leader();
    if ((await holder()) !== voter) await moveAway(await holder());
    const clients = await WaitingClients.open(cluster.lab, floatingIp, 10);
    await voter.powerOff();
    expect((await clients.woken()).reset).toBe(10);
  });
});

describe('an address whose server is outside the cluster', () => {
  const config = `cluster: lab
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
groups:
  site: { members: [ip], overlap: allowed }
`;
  useCluster(2, config, async (host) => {
    await installWeb(host);
    await host.execOrThrow(['sh', '-c', `nginx -c ${webConfiguration} >/dev/null 2>&1`]);
  });

  it('has its clients reset in a planned move, as the dry run says', async () => {
    const former = await holder();
    const next = cluster.running.find((it) => it !== former)?.name ?? '';
    expect(await holdfast(former, ['resource', 'move', 'site', next, '--dry-run'])).toMatch(
      /its clients are reset.*holdfast resource set ip drain=30s/s,
    );
    const clients = await WaitingClients.open(cluster.lab, floatingIp, 10);
    const startMs = Date.now();
    await moveAway(former);
    const { reset, atMs } = await clients.woken();
    expect(reset).toBe(10);
    // A handover would keep these idle clients for 30 s.
    expect(atMs - startMs).toBeLessThan(20_000);
  });

  it('is handed over after the advice of that dry run', async () => {
    const former = await holder();
    const next = cluster.running.find((it) => it !== former) ?? former;
    await former.execOrThrow(['sh', '-c', 'holdfast resource set ip drain=30s']);
    const clients = await WaitingClients.open(cluster.lab, floatingIp, 10);
    await holdfast(former, ['resource', 'move', 'site', next.name]);
    await expect.poll(() => holdfast(next, ['status'])).toContain('finishes 10 connections of ip');
    clients.kill();
  });
});

describe('a container', () => {
  useCluster(exampleHosts, exampleConfig('container'), (host) => installPodman(host, true));

  it('wakes the clients of a published port', async () => {
    const former = await holder();
    const clients = await WaitingClients.open(cluster.lab, floatingIp, 10);
    await former.powerOff();
    expect((await clients.woken()).reset).toBe(10);
  });
});
