import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { prepareAsRoot, routerPackages } from '../../build/prepare.ts';
import { problemsOf } from '../../src/api/problems.ts';
import type { Host } from '../lab/host.ts';
import { webConfiguration } from '../lab/web.ts';
import { follow } from '../remedies/follow.ts';
import { holdfast, type TestCluster } from './cluster.ts';
import { anycastIp, RoutedCluster, routedIp, routedIp6, routedSite } from './routed-cluster.ts';

const patience = { timeout: 60_000, interval: 200 };
const all = ['alpha', 'beta', 'gamma'];

let routed: RoutedCluster;
let cluster: TestCluster;

beforeAll(async () => {
  await prepareAsRoot({ packages: routerPackages });
  routed = await RoutedCluster.up('routes-bgp', routedSite);
  cluster = routed.cluster;
  await routed.untilConnected();
}, 240_000);
afterAll(async () => cluster?.down());

async function answerAt(address: string, port = 80): Promise<string> {
  const host = address.includes(':') ? `[${address}]` : address;
  const argv = ['curl', '-s', '-m', '2', `http://${host}:${port}/`];
  return (await cluster.lab.execOutside(argv)).stdout.trim();
}

async function problems(): Promise<readonly string[]> {
  const status = await cluster.status();
  const found = status === undefined ? [] : problemsOf(status);
  return found.flatMap(({ code, text }) => (code.startsWith('bgp-') ? `${code}: ${text}` : []));
}

/** Both families are announced by one node, which answers there. */
async function untilServed(by: (name: string) => boolean): Promise<Host> {
  let name = '';
  const seen = async (): Promise<readonly string[]> => {
    const addresses = [routedIp, routedIp6];
    const routes = await Promise.all(addresses.map((address) => routed.announcers(address)));
    name = routes[0]?.[0] ?? '';
    const answers = name === '' ? [] : await Promise.all(addresses.map((it) => answerAt(it)));
    return [...routes.map(String), ...answers];
  };
  await expect
    .poll(seen, patience)
    .toSatisfy((names) => name !== '' && by(name) && names.every((it: string) => it === name));
  return cluster.host(name);
}

/** Lines of the router's log about sessions that end. */
function sessionEnds(): number {
  return routed.router.unitLog('router').match(/Received: |BFD session down/g)?.length ?? 0;
}

/** The number of withdrawals that the router has received. */
async function withdrawals(): Promise<number> {
  const counts = (await routed.ask('show', 'protocols', 'all')).matchAll(
    /Import withdraws: +(\d+)/g,
  );
  return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
}

describe('an address with via: bgp', { timeout: 240_000 }, () => {
  it('is announced by its node alone, for IPv4 and IPv6, and status shows the sessions', async () => {
    const holder = await untilServed(() => true);
    expect(holder).toBe(await cluster.activeHost('ip'));
    const screen = await holdfast(holder, ['status']);
    expect(screen).toContain('BGP sessions: router 3 of 3 up, router6 3 of 3 up');
    expect(await problems()).toEqual([]);
    expect(await routed.ask('show', 'route', 'count')).toContain('Total: 2 of 2 routes');
  });

  it('keeps its route through a restart of the heart and the agent', async () => {
    const holder = await cluster.activeHost('ip');
    const before = await withdrawals();
    const ends = sessionEnds();
    const heart = (await holder.unit('holdfast'))?.mainPid;
    await holder.signalUnit('holdfast', 'SIGKILL');
    await expect.poll(async () => (await holder.unit('holdfast'))?.mainPid).not.toBe(heart);
    await cluster.untilCalm();
    // The new agent has written the file when it has followed a change, which touches no other route either.
    const more = `  more: { agent: address, with: { ip: 10.77.1.102, via: bgp } }\ngroups:`;
    const rule = `rules: [{ only: { resource: more, nodes: [${holder.name}] } }]`;
    await cluster.configure(routedSite(routed.peers).replace('groups:', more) + rule);
    await expect.poll(() => routed.announcers('10.77.1.102'), patience).toEqual([holder.name]);
    expect(await withdrawals()).toBe(before);
    expect(sessionEnds()).toBe(ends);
    await cluster.configure(routedSite(routed.peers));
    await expect.poll(() => routed.announcers('10.77.1.102'), patience).toEqual([]);
  });

  it('is withdrawn at the end of the lease, while the sessions of its node stay up', async () => {
    const cut = await cluster.activeHost('ip');
    const before = await withdrawals();
    const ends = sessionEnds();
    await cluster.lab.partition([[cut.name], all.filter((name) => name !== cut.name)]);
    await untilServed((name) => name !== cut.name);
    expect(await withdrawals()).toBe(before + 2);
    expect(sessionEnds()).toBe(ends);
    await cluster.lab.heal();
    await cluster.untilCalm();
  });

  it('leaves a node without a session, and status is critical if no node has one', async () => {
    await routed.untilConnected();
    const first = await cluster.activeHost('ip');
    await routed.ask('disable', `"${first.name}*"`);
    const second = await untilServed((name) => name !== first.name);
    expect(await holdfast(second, ['why', 'ip'])).toContain(`${first.name} has no BGP session`);
    await routed.ask('disable', '"*a4"');
    await expect
      .poll(problems, patience)
      .toContain(
        `bgp-no-route: no BGP peer has the IPv4 route of ip, so clients do not reach it: ${second.name} has no session`,
      );
    await follow(cluster.host('alpha'), {
      code: 'bgp-session',
      proposes: 'on alpha: birdc -s /run/holdfast/bgp/bird.ctl show protocols all',
      shows: /Last error/,
    });
    await routed.ask('enable', 'all');
    await expect.poll(problems, patience).toEqual([]);
    expect(await untilServed(() => true)).toBe(second);
  });

  it('is stopped before BIRD on a standby, and comes back after BIRD has died', async () => {
    await routed.untilConnected();
    const first = await cluster.activeHost('ip');
    const before = await cluster.lastEvent();
    await holdfast(first, ['node', 'standby', first.name, '--wait']);
    const second = await untilServed((name) => name !== first.name);
    const stops = (await cluster.events(undefined, before)).flatMap(({ what }) =>
      what.kind === 'ordered' && what.action === 'stop' ? what.instance.replace(/:.*/, '') : [],
    );
    expect(stops.filter((id) => id !== 'web')).toEqual(['ip', 'bgp-bird']);
    await holdfast(first, ['node', 'unstandby', first.name, '--wait']);
    const record = await second.execOrThrow(['sh', '-c', 'cat /run/holdfast/resources/bgp-bird*']);
    const ends = sessionEnds();
    await second.execOrThrow(['kill', record.split(' ')[0] ?? '']);
    await expect.poll(sessionEnds, patience).toBeGreaterThan(ends);
    await untilServed(() => true);
    await holdfast(second, ['resource', 'cleanup', 'bgp']);
  });

  it('uses a password from a secret, and says what is wrong with it', async () => {
    const alpha = cluster.host('alpha');
    const { four, six } = routed.peers;
    const password = ', password: secret://bgp';
    await routed.configureRouter('password "open\\ sesame;";');
    await cluster.configure(routedSite({ four: four + password, six: six + password }));
    const said = async (): Promise<string> => (await problems()).join('\n');
    await expect.poll(said, patience).toContain('does not have the secret bgp');
    await follow(alpha, {
      code: 'bgp-no-route',
      proposes: `on ${(await cluster.activeHost('ip')).name}: birdc -s /run/holdfast/bgp/bird.ctl show protocols all`,
      shows: /floating/,
    });
    await holdfast(alpha, ['secret', 'set', 'bgp'], { input: 'open "sesame"\n' });
    await expect.poll(said, patience).toContain('the secret bgp must have 1 to 80 characters');
    await holdfast(alpha, ['secret', 'set', 'bgp'], { input: 'open\\ sesame;\n' });
    await expect.poll(problems, patience).toEqual([]);
    await untilServed(() => true);
    const mode = await alpha.execOrThrow(['stat', '-c', '%U %G %a', '/run/holdfast/bgp/bird.conf']);
    expect(mode.trim()).toBe('root bird 640');
  });

  it('warns of a router without BFD, and of a file that cannot be replaced', async () => {
    const alpha = cluster.host('alpha');
    await routed.configureRouter('', false);
    await cluster.configure(routedSite(routed.peers));
    await follow(alpha, {
      code: 'bgp-no-bfd',
      proposes: 'on alpha: birdc -s /run/holdfast/bgp/bird.ctl show protocols all',
      shows: /Established/,
    });
    await alpha.execOrThrow(['mkdir', '/run/holdfast/bgp/.bird.conf.new']);
    const { four, six } = routed.peers;
    await routed.configureRouter('multihop 2;');
    await cluster.configure(
      routedSite({ four: `${four}, multihop: 2`, six: `${six}, multihop: 2` }),
    );
    // These hosts have no journal.
    await follow(alpha, {
      code: 'bgp-refused',
      proposes: 'on alpha: journalctl -u holdfast -e',
      on: [],
      shows: /./,
    });
    expect(alpha.unitLog('holdfast')).toContain('BIRD does not accept its file');
    await alpha.execOrThrow(['rmdir', '/run/holdfast/bgp/.bird.conf.new']);
    const bfd = async (): Promise<number> =>
      (await routed.ask('show', 'bfd', 'sessions')).match(/--- +Up/g)?.length ?? 0;
    await expect.poll(bfd, patience).toBe(6);
    await routed.configureRouter('');
    await cluster.configure(routedSite(routed.peers));
    await expect.poll(problems, patience).toEqual([]);
  });
});

describe('a clone of such an address', { timeout: 240_000 }, () => {
  const announcers = (): Promise<readonly string[]> => routed.announcers(anycastIp);
  const sick = `location /health { if (-f /run/sick) { return 500; } return 200; }`;

  it('is announced where its server answers, and not before', async () => {
    for (const host of cluster.running) {
      const web = await host.readFile(webConfiguration);
      const own = web.replaceAll(':80', ':81').replace(' 80;', ` 81; ${sick}`);
      await host.writeFile('/etc/holdfast/any.conf', own.replace('web.pid', 'any.pid'));
    }
    const gamma = cluster.host('gamma');
    await gamma.writeFile('/run/sick', '');
    const resources = `  any-ip: { agent: address, with: { ip: ${anycastIp}, via: bgp } }
  any-web: { agent: process, with: { command: "nginx -g 'daemon off;' -c /etc/holdfast/any.conf" }, health: ":81/health" }
clones:
  everywhere: { of: any }
groups:
  any: { members: [any-ip, any-web] }`;
    await cluster.configure(routedSite(routed.peers).replace('groups:', resources));
    await cluster.untilCalm();
    await expect.poll(announcers, patience).toEqual(['alpha', 'beta']);
    expect(await gamma.execOrThrow(['ip', 'address', 'show', 'lo'])).toContain(anycastIp);
    await gamma.execOrThrow(['rm', '/run/sick']);
    await expect.poll(announcers, patience).toEqual(all);
    const answers = new Set<string>();
    await expect
      .poll(async () => answers.add(await answerAt(anycastIp, 81)).size, patience)
      .toBe(3);
    expect([...answers].toSorted()).toEqual(all);
  });

  it('is withdrawn where the check fails, also on the last node', async () => {
    await cluster.host('alpha').writeFile('/run/sick', '');
    await expect.poll(announcers, patience).toEqual(['beta', 'gamma']);
    for (const host of cluster.running) await host.writeFile('/run/sick', '');
    await expect.poll(announcers, patience).toEqual([]);
    await expect
      .poll(problems, patience)
      .toContainEqual(expect.stringMatching(/route of any-ip.*any-web does not answer/));
    for (const host of cluster.running) await host.execOrThrow(['rm', '/run/sick']);
    await expect.poll(announcers, patience).toEqual(all);
  });

  it('is withdrawn by a power-off, and the other address moves', async () => {
    const lost = await cluster.activeHost('ip');
    await lost.powerOff();
    await untilServed((name) => name !== lost.name);
    await expect.poll(announcers, patience).toEqual(all.filter((name) => name !== lost.name));
  });
});
