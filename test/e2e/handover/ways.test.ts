import { describe, expect, it } from 'vitest';
import { floatingIp, holdfast } from '../cluster.ts';
import { OutsideProgram, WaitingClients } from '../waiting-clients.ts';
import { HandoverCluster, siteConfig } from './handover-cluster.ts';
import { serverCommand } from './move-clients.ts';
import { filterSources } from './source-filter.ts';

/** A download of 5 s that has begun. Its last line has the exit code and the time of curl. */
async function download(site: HandoverCluster, place: string): Promise<OutsideProgram> {
  const curl = `curl -sN -m 40 -w '%{stderr}ended %{exitcode} %{size_download}\\n' http://${place}/download/100`;
  const script = `${curl} | { head -c 1 >/dev/null; echo begun; cat >/dev/null; }`;
  const program = new OutsideProgram(site.cluster.lab, ['sh', '-c', script]);
  await program.untilLine(/^begun$/);
  return program;
}

async function endOf(program: OutsideProgram): Promise<string> {
  return (await program.untilLine(/^ended (.*)/))[1];
}

describe('an address outside the network of the nodes', () => {
  const config = siteConfig('warm-standby: true, drain: 2min', 'device: net0').replace(
    /ip: "[^"]*"/,
    'ip: "192.0.2.10/24 2001:db8:1::10/64"',
  );
  const site = new HandoverCluster(2, config.replace(/ +health: .*\n/, ''));

  it('finishes its downloads, and leaves no route', async () => {
    const [first, second] = await site.hosts();
    const joining =
      'ip addr add 192.0.2.254/24 dev net0; ip addr add 2001:db8:1::fe/64 dev net0 nodad';
    await site.cluster.lab.execOutside(['sh', '-c', joining]);
    const all = [await download(site, '192.0.2.10'), await download(site, '[2001:db8:1::10]')];
    await site.move(second);
    expect(await Promise.all(all.map(endOf))).toEqual(['0 2000000', '0 2000000']);
    const routes = async () => (await first.exec(['ip', 'route', 'show', 'table', 'all'])).stdout;
    await expect.poll(routes).not.toContain('1000002');
  });
});

describe('a pair with a rule that takes a port to the address of the node', () => {
  const site = new HandoverCluster(
    2,
    siteConfig('warm-standby: true, drain: 2min'),
    async (host) => {
      const rules = `add table ip own; add chain ip own in { type nat hook prerouting priority -100; }
      add rule ip own in ip daddr ${floatingIp} tcp dport 8082 dnat to ${host.address()}:80`;
      await host.execOrThrow(['nft', rules]);
    },
  );

  it('finishes a download', async () => {
    const [, second] = await site.hosts();
    const program = await download(site, `${floatingIp}:8082`);
    await site.move(second);
    expect(await endOf(program)).toBe('0 2000000');
  });
});

describe('a pair with a published port of another program', () => {
  // A network namespace behind DNAT, as Docker makes one.
  const publish = `set -e; ip netns add box; ip link add box0 type veth peer name eth0 netns box
    ip addr add 172.30.0.1/24 dev box0; ip link set box0 up; sysctl -qw net.ipv4.ip_forward=1
    ip -n box addr add 172.30.0.2/24 dev eth0; ip -n box link set eth0 up; ip -n box route add default via 172.30.0.1
    nft 'add table ip box; add chain ip box in { type nat hook prerouting priority -100; }
      add rule ip box in fib daddr type local tcp dport 8082 dnat to 172.30.0.2:80'
    setsid -f ip netns exec box ${serverCommand(80)} >/dev/null 2>&1 </dev/null
    until curl -s 172.30.0.2; do sleep 0.1; done`;
  const site = new HandoverCluster(
    2,
    siteConfig('warm-standby: true, drain: 2min'),
    async (host) => {
      await host.execOrThrow(['sh', '-c', publish]);
    },
  );

  async function behindFilter(work: (first, second) => Promise<void>): Promise<void> {
    const [first, second] = await site.hosts();
    const removeFilter = await filterSources(first, second);
    await work(first, second);
    await site.untilClean();
    await removeFilter();
  }

  it('finishes a download behind NAT', async () => {
    const [, second] = await site.hosts();
    const program = await download(site, `${floatingIp}:8082`);
    await site.move(second);
    expect(await endOf(program)).toBe('0 2000000');
  });

  it('resets a download behind a filter of source addresses long before the limit, and says why', () =>
    behindFilter(async (first, second) => {
      const program = await download(site, floatingIp);
      await site.move(second);
      expect(await endOf(program)).toMatch(/^56 /);
      await expect
        .poll(() => holdfast(second, ['events']))
        .toContain(`to ${first.name} could not be handed over: their packets get lost`);
    }));

  it('resets idle clients behind that filter too', () =>
    behindFilter(async (_first, second) => {
      const clients = await WaitingClients.open(site.cluster.lab, floatingIp, 3);
      await site.move(second);
      expect((await clients.woken()).reset).toBe(3);
    }));
});
