import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { prepareAsRoot, routerPackages } from '../../../build/prepare.ts';
import { problemsOf } from '../../../src/api/problems.ts';
import type { Host } from '../../lab/host.ts';
import { byFamily, inFamily } from '../../lab/ip-family.ts';
import { follow } from '../../remedies/follow.ts';
import { holdfast, type TestCluster } from '../cluster.ts';
import { type Download, FirewallPair, lanIp, lanMac, pairFile, wanIp } from '../firewall-pair.ts';

const patience = { timeout: 60_000, interval: 200 };
const RETURN_MS = 6000;
const six = { ip: 'fd77::100', mac: '00:00:5e:00:02:34' };

/** The example with a shorter delay, and an IPv6 address with the MAC address of VRRP. */
const config = pairFile('cluster.yaml')
  .replace('return-after: 30s', `return-after: ${RETURN_MS}ms`)
  .replace('[wan, lan]', '[wan, lan, six]')
  .replace(
    'groups:',
    `  six: { agent: address, with: { ip: "${six.ip}/64", mac: "${six.mac}" } }\ngroups:`,
  );

let pair: FirewallPair;
let cluster: TestCluster;
let download: Download;
let alpha: Host;
let bravo: Host;

beforeAll(async () => {
  await prepareAsRoot({ packages: [...routerPackages, 'keepalived'] });
  pair = await FirewallPair.up('routes-gw', config, ['charlie']);
  cluster = pair.cluster;
  [alpha, bravo] = [cluster.host('alpha'), cluster.host('bravo')];
  download = await pair.download();
}, 240_000);
afterAll(async () => {
  download?.stop();
  await cluster?.down();
});

/** The number of macvlan devices. */
async function macsOn(host: Host): Promise<number> {
  const text = await host.execOrThrow(['ip', '-o', 'link', 'show', 'type', 'macvlan']);
  return text.split('\n').filter(Boolean).length;
}

/** The same download arrives through this host. */
async function untilThrough(host: Host): Promise<void> {
  await expect.poll(() => macsOn(host), patience).toBe(3);
  expect((await download.report()).error).toBeUndefined();
}

/** The time from the start of conntrackd on alpha to the start of the gateway there. */
async function failbackDelayMs(): Promise<number> {
  const { instances } = (await cluster.untilCalm()).facts;
  const sinceMs = (name: RegExp): number =>
    instances.find((it) => it.node === 'alpha' && name.test(it.instance))?.sinceMs ?? Number.NaN;
  return sinceMs(/^wan$/) - sinceMs(/^conntrack-sync/);
}

describe('examples/firewall-pair', { timeout: 240_000 }, () => {
  it('answers for each address with its virtual MAC alone, and has the label', async () => {
    const outside = async (script: string): Promise<string> =>
      (await cluster.lab.execOutside(['sh', '-c', script])).stdout.toLowerCase();
    const macs = (text: string): readonly string[] => [
      ...new Set(text.match(/(?:[\da-f]{2}:){5}[\da-f]{2}/g)),
    ];
    const ask = (ip: string): string =>
      byFamily(`arping -b -c 2 -I net0 ${ip}`, `ndisc6 -m ${ip} net0`);
    expect(macs(await outside(ask(lanIp)))).toEqual([lanMac]);
    expect(macs(await outside(ask(inFamily(alpha.address()))))).toEqual([alpha.mac()]);
    expect(macs(await outside(`ndisc6 -m ${six.ip} net0`))).toEqual([six.mac]);
    expect(await outside(`ping -c 1 -W 5 ${six.ip}`)).toContain(' 1 received');
    expect(
      await alpha.execOrThrow([
        'ip',
        '-o',
        'address',
        'show',
        ...byFamily(['label', 'gw-lan:gw'], ['gw-lan']),
      ]),
    ).toContain(lanIp);
    expect([await macsOn(alpha), await macsOn(bravo)]).toEqual([3, 0]);
    expect((await download.report()).seenAs).toBe(wanIp);
  });

  it('keeps a download through a power-off, for a client with a fixed ARP entry', async () => {
    await pair.untilSynced(bravo);
    await alpha.powerOff();
    await untilThrough(bravo);
  });

  it('returns after the delay, and the same download continues', async () => {
    await alpha.powerOn();
    await untilThrough(alpha);
    expect(await failbackDelayMs()).toBeGreaterThanOrEqual(RETURN_MS);
    expect(await macsOn(bravo)).toBe(0);
  });

  it('does the same for a standby, and why names the delay', async () => {
    await pair.untilSynced(bravo);
    await holdfast(bravo, ['node', 'standby', 'alpha', '--wait']);
    await untilThrough(bravo);
    await holdfast(bravo, ['node', 'unstandby', 'alpha']);
    expect(await holdfast(bravo, ['why', 'gateway'])).toContain('alpha has not been back for 6s');
    await untilThrough(alpha);
    expect(await failbackDelayMs()).toBeGreaterThanOrEqual(RETURN_MS);
  });

  it('keeps its devices through a restart of holdfast, and repairs one that is deleted or switched off', async () => {
    const device = (): Promise<string> => alpha.execOrThrow(['ip', '-o', 'link', 'show', 'gw-lan']);
    const before = await device();
    const heart = (await alpha.unit('holdfast'))?.mainPid;
    await alpha.signalUnit('holdfast', 'SIGKILL');
    await expect.poll(async () => (await alpha.unit('holdfast'))?.mainPid).not.toBe(heart);
    await cluster.untilCalm();
    expect(await device()).toBe(before);
    await alpha.execOrThrow(['ip', 'link', 'delete', 'gw-lan']);
    await untilThrough(alpha);
    await alpha.execOrThrow(['ip', 'link', 'set', 'gw-lan', 'down']);
    await expect.poll(device, patience).toContain('LOWER_UP');
    await untilThrough(alpha);
    expect((await cluster.untilCalm()).facts.failures).toEqual([]);
  });

  it('warns while the connections do not reach the standby', async () => {
    await bravo.execOrThrow(['nft', 'insert rule inet gateway input udp dport 3780 drop']);
    await follow(alpha, {
      code: 'connections-not-kept',
      proposes: 'on bravo: nft list ruleset',
      on: [bravo],
      shows: /udp dport 3780 drop/,
    });
    await bravo.execOrThrow(['nft', '-f', '/etc/nftables.conf']);
    await cluster.until('no warning', (status) =>
      problemsOf(status).every(({ code }) => code !== 'connections-not-kept'),
    );
  });

  it('takes the device and the address of keepalived over, and leaves a foreign device alone', async () => {
    const vrrp = `vrrp_instance old { interface net0; virtual_router_id 51; priority 255; advert_int 1
use_vmac; virtual_ipaddress { ${inFamily('10.77.0.110/24')}${byFamily(' label vrrp.51:old', '')} } }`;
    await alpha.writeFile('/etc/old.conf', vrrp.replaceAll(/; |(?<=\{) | (?=\})/g, '\n'));
    await alpha.startUnit({ name: 'old', argv: ['keepalived', '-nlP', '-f', '/etc/old.conf'] });
    const shown = async (): Promise<string> =>
      (await alpha.exec(['ip', '-o', 'address', 'show', 'dev', 'vrrp.51', 'scope', 'global']))
        .stdout;
    await expect.poll(shown, patience).toContain(inFamily('10.77.0.110'));
    const [index] = (await shown()).split(':');
    // On any other signal it removes both.
    const end =
      'kill -STOP $(cat /run/keepalived.pid); kill -KILL $(cat /run/vrrp.pid /run/keepalived.pid)';
    await alpha.execOrThrow(['sh', '-c', end]);
    const parameters = byFamily(
      'mac: "00:00:5e:00:01:33", mac-device: vrrp.51, label: "vrrp.51:old"',
      'mac: "00:00:5e:00:02:33", mac-device: vrrp.51',
    );
    const more = `  old: { agent: address, with: { ip: 10.77.0.110/24, device: net0, ${parameters} } }
  wrong: { agent: address, with: { ip: 10.77.0.111/24, mac: virtual, mac-device: net1 } }\ngroups:`;
    await cluster.configure(config.replace('groups:', inFamily(more)));
    await expect
      .poll(shown, patience)
      .toMatch(new RegExp(`^${index}: .*${byFamily('vrrp.51:old', 'inet6')}.*valid_lft 1sec`));
    await cluster.until('the start fails', ({ facts }) =>
      facts.failures.some(({ reason }) => reason.includes('macvlan device cannot be made')),
    );
    await cluster.configure(config);
    await untilThrough(alpha);
    expect(await alpha.execOrThrow(['ip', 'address', 'show', 'net1'])).toContain(alpha.address(1));
  });

  it('works with three nodes, where the MAC addresses end with the lease', async () => {
    const charlie = cluster.lab.host('charlie');
    await cluster.join(charlie, alpha);
    await pair.untilSynced(charlie);
    await cluster.until('all three vote', ({ raft }) => raft.voters.length === 3);
    // A node that was allowed to continue alone keeps that right until it joins again.
    const three = config.replace('overlap: allowed, ', '');
    await cluster.configure(three.replace('node: alpha', 'node: charlie'));
    await untilThrough(charlie);
    await cluster.untilCalm();
    await cluster.lab.partition([['charlie'], ['alpha', 'bravo']]);
    await expect.poll(() => macsOn(charlie), patience).toBe(0);
    await expect.poll(async () => (await macsOn(alpha)) + (await macsOn(bravo)), patience).toBe(3);
    expect((await download.report()).error).toBeUndefined();
  });
});
