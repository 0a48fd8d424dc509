import { spawnSync } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import type { Operation, OperationResult } from '../../../src/model/operation.ts';
import { Addresses, type HeldAddress } from '../../../src/runtime/gate/addresses.ts';
import { Network } from '../../../src/runtime/kernel/network.ts';
import { AddressAgent } from '../../../src/runtime/resources/address-agent.ts';
import { byFamily, inFamily } from '../ip-family.ts';
import { TwoNetworks } from './network.ts';
import { until } from './support.ts';

const vip = instanceId('vip');

describe('floating IPs between two hosts', () => {
  let networks: TwoNetworks;
  let heart: Addresses;
  let agent: AddressAgent;
  let gone: string[];
  let mended: string[];
  let doubts: string[];
  let possible: string[];
  let refusal: string | undefined;
  let setCalls: number;
  /** The heart sets an address when this has been settled. */
  let setting: Promise<void> | undefined;
  let renews: boolean;
  let renewed: HeldAddress[];
  let renewal: NodeJS.Timeout;

  beforeAll(() => {
    networks = new TwoNetworks();
    // Tests unplug the cable by switching that device off.
    networks.run(networks.right, 'sysctl', '-qw', 'net.ipv6.conf.net0.keep_addr_on_down=1');
  });
  afterAll(() => networks.remove());

  beforeEach(() => {
    gone = [];
    mended = [];
    doubts = [];
    possible = [];
    refusal = undefined;
    setCalls = 0;
    setting = undefined;
    renews = true;
    renewed = [];
    renewal = setInterval(() => heart.renew(renewed), 200);
    heart = new Addresses(new Network(networks.path(networks.left)));
    agent = new AddressAgent({
      node: 'left',
      heart: {
        setAddress: async (held) => {
          setCalls += 1;
          if (refusal !== undefined) return refusal;
          if (renews) renewed.push(held);
          await setting;
          return await new Promise((resolve) => heart.set(held, resolve));
        },
        removeAddress: (held) => {
          renewed = [];
          return new Promise((resolve) => heart.remove(held, resolve));
        },
      },
      onGone: (instance, detail) => gone.push(`${instance}: ${detail}`),
      onRestored: (instance, detail) => mended.push(`${instance}: ${detail}`),
      onDoubt: (_instance, detail) => doubts.push(detail),
      onPossible: (_instance, detail) => possible.push(detail),
      conflictIntervalMs: 200,
      namespace: networks.path(networks.left),
    });
  });
  afterEach(async () => {
    clearInterval(renewal);
    await perform('stop', { ip: inFamily('10.99.0.50') });
    agent.close();
    heart.close();
  });

  function perform(
    action: Operation['action'],
    parameters: Record<string, string>,
    meta: Record<string, string> = {},
  ): Promise<OperationResult> {
    return agent.perform(operationOf(action, parameters, meta));
  }

  function operationOf(
    action: Operation['action'],
    parameters: Record<string, string>,
    meta: Record<string, string> = {},
  ): Operation {
    return {
      id: 1,
      instance: vip,
      agent: { kind: 'address' },
      action,
      parameters,
      meta,
      timeoutMs: 10_000,
      incarnation: 5,
      exclusive: true,
    };
  }

  test('a prepared start sets a free address, and refuses one that has become static meanwhile', async () => {
    const parameters = { ip: inFamily('10.99.0.50') };
    agent.prepare(operationOf('start', parameters));
    expect(await perform('start', parameters)).toMatchObject({ exitCode: 0 });
    await perform('stop', parameters);
    agent.prepare(operationOf('start', parameters));
    await agent.devices();
    const own = [inFamily('10.99.0.50/24'), 'dev', 'net0'];
    networks.ip(networks.left, 'addr', 'add', ...own);
    renews = false;
    const answer = await perform('start', parameters);
    const shown = networks.ip(networks.left, '-o', 'addr', 'show', 'to', parameters.ip);
    networks.ip(networks.left, 'addr', 'del', ...own);
    expect(answer).toMatchObject({ exitCode: 1, reason: expect.stringContaining('static') });
    expect(shown).toContain('valid_lft forever');
  });

  test('an address that nobody has is set, answers, and is taken away', async () => {
    for (const ip of ['10.99.0.50', 'fd99::50']) {
      const answer = await perform('start', { ip });
      expect(answer).toMatchObject({ exitCode: 0, reason: expect.stringContaining('on net0') });
      networks.ip(networks.right, 'neigh', 'flush', 'to', ip, 'dev', 'net0');
      networks.ip(networks.right, 'neigh', 'replace', ip, 'dev', 'net0', 'use');
      await until(() => networks.ip(networks.right, 'neigh', 'show', ip).includes(' lladdr '));
      expect(await perform('monitor', { ip })).toMatchObject({ exitCode: 0 });
      expect(await perform('stop', { ip })).toMatchObject({ exitCode: 0 });
      expect(await perform('monitor', { ip })).toMatchObject({ exitCode: 7 });
    }
    expect(gone).toEqual([]);
  });

  test('an address that another host has is refused, with that host named', async () => {
    const mac = /link\/ether (\S+)/.exec(networks.ip(networks.right, 'link', 'show', 'net0'))?.[1];
    for (const ip of ['10.99.0.51', 'fd99::51']) {
      const prefix = ip.includes(':') ? '64' : '24';
      networks.ip(networks.right, 'addr', 'add', `${ip}/${prefix}`, 'dev', 'net0', 'nodad');
      const answer = await perform('start', { ip });
      expect(answer).toMatchObject({
        exitCode: 1,
        reason: `${ip} is in use on the network of net0 by ${mac}`,
      });
    }
    expect(setCalls).toBe(0);
  });

  test("a take-over waits until the former owner's kernel has ended the address", async () => {
    for (const ip of ['10.99.0.52', 'fd99::52']) {
      const lifetime = ['valid_lft', '1', 'preferred_lft', ip.includes(':') ? '0' : '1', 'nodad'];
      const prefix = ip.includes(':') ? '64' : '24';
      networks.ip(networks.right, 'addr', 'add', `${ip}/${prefix}`, 'dev', 'net0', ...lifetime);
      const answer = await perform('start', { ip }, { takeover: 'yes' });
      expect(answer).toMatchObject({ exitCode: 0 });
      expect(answer.durationMs).toBeGreaterThan(500);
      await perform('stop', { ip });
    }
  });

  test('neighbours that remember another host are corrected', async () => {
    for (const ip of ['10.99.0.53', 'fd99::53']) {
      const stale = ['lladdr', '02:00:00:00:00:99', 'dev', 'net0', 'nud', 'stale'];
      networks.ip(networks.right, 'neigh', 'replace', ip, ...stale);
      await perform('start', { ip });
      await until(() => !networks.ip(networks.right, 'neigh', 'show', ip).includes('00:99'));
      await perform('stop', { ip });
    }
  });

  test('an address that somebody deletes is there again immediately, and that is told', async () => {
    const ip = inFamily('10.99.0.50');
    await perform('start', { ip });
    networks.ip(networks.left, 'addr', 'del', `${ip}/${byFamily(24, 64)}`, 'dev', 'net0');
    await until(() => mended.length > 0);
    expect(mended).toEqual([
      inFamily('vip: 10.99.0.50 was removed from net0 and has been restored'),
    ]);
    expect(await perform('monitor', { ip })).toMatchObject({ exitCode: 0 });
    expect(gone).toEqual([]);
  });

  test('a monitor that comes before a deleted address is set again waits for that', async () => {
    const ip = inFamily('10.99.0.50');
    renews = false;
    await perform('start', { ip });
    let answer = (): void => {};
    setting = new Promise((resolve) => {
      answer = resolve;
    });
    networks.ip(networks.left, 'addr', 'del', `${ip}/${byFamily(24, 64)}`, 'dev', 'net0');
    await until(() => setCalls === 2);
    const monitor = perform('monitor', { ip });
    // Without waiting it would have answered by then that the address is not set.
    expect(await Promise.race([monitor, pause(300)])).toBeUndefined();
    answer();
    expect(await monitor).toMatchObject({ exitCode: 0 });
    expect(gone).toEqual([]);
  });

  test('addresses that are taken away together are told together', async () => {
    const ip = inFamily('10.99.0.224-10.99.0.239/24');
    renews = false; // Or they would be there again before anybody looked.
    expect(await perform('start', { ip })).toMatchObject({ exitCode: 0 });
    networks.ip(networks.left, 'addr', 'flush', 'dev', 'net0', 'to', inFamily('10.99.0.224/28'));
    await until(() => mended.length > 0);
    expect(mended[0]).toMatch(
      /^vip: (?:10\.99\.0\.\d+|fd99::\w+) and \d+ more were removed from net0 and have been restored$/,
    );
    await perform('stop', { ip });
  });

  test('an address that the heart does not set again is told as gone', async () => {
    const ip = inFamily('10.99.0.50');
    renews = false;
    await perform('start', { ip });
    refusal = 'the gate is shut';
    networks.ip(networks.left, 'addr', 'del', `${ip}/${byFamily(24, 64)}`, 'dev', 'net0');
    await until(() => gone.length > 0);
    expect(gone).toEqual([inFamily('vip: 10.99.0.50 was removed from net0: the gate is shut')]);
  });

  test('an address that is taken away again and again has failed, and is not renewed', async () => {
    const ip = inFamily('10.99.0.50');
    clearInterval(renewal);
    await perform('start', { ip });
    for (let times = 1; times <= 6; times += 1) {
      networks.ip(networks.left, 'addr', 'del', `${ip}/${byFamily(24, 64)}`, 'dev', 'net0');
      await until(() => mended.length + gone.length === times);
    }
    expect(mended).toHaveLength(5);
    expect(gone).toEqual([
      inFamily('vip: 10.99.0.50 was removed from net0: removed 5 times within a minute'),
    ]);
    expect(renewed).toEqual([]);
  });

  test('an address whose link is unplugged says so, and is announced again when it comes back', async () => {
    const ip = inFamily('10.99.0.54');
    await perform('start', { ip });
    networks.ip(networks.right, 'link', 'set', 'net0', 'down');
    await until(() => networks.ip(networks.left, 'link', 'show', 'net0').includes('NO-CARRIER'));
    expect(await perform('monitor', { ip })).toMatchObject({
      exitCode: 190,
      reason: `net0 has no carrier: ${ip} is unreachable`,
    });
    networks.ip(networks.right, 'link', 'set', 'net0', 'up');
    const stale = ['lladdr', '02:00:00:00:00:99', 'dev', 'net0', 'nud', 'stale'];
    networks.ip(networks.right, 'neigh', 'replace', ip, ...stale);
    await until(() => !networks.ip(networks.right, 'neigh', 'show', ip).includes('00:99'), 3_000);
    expect(await perform('monitor', { ip })).toMatchObject({ exitCode: 0 });
    await perform('stop', { ip });
  });

  test('all of many addresses are announced when their link comes back', async () => {
    const addresses = Array.from({ length: 50 }, (_, at) => inFamily(`10.99.0.${100 + at}`));
    await perform('start', { ip: inFamily('10.99.0.100-10.99.0.149/24') });
    networks.ip(networks.right, 'link', 'set', 'net0', 'down');
    await until(() => doubts.includes('net0 has lost its carrier'));
    networks.ip(networks.right, 'link', 'set', 'net0', 'up');
    const stale = ['lladdr', '02:00:00:00:00:99', 'dev', 'net0', 'nud', 'stale'];
    for (const ip of addresses) networks.ip(networks.right, 'neigh', 'replace', ip, ...stale);
    await until(() => !networks.ip(networks.right, 'neigh', 'show').includes('00:99'));
    await perform('stop', { ip: inFamily('10.99.0.100-10.99.0.149/24') });
  });

  test.each(['net0:1', 'enp1s0', undefined])(
    'an address is set, watched and removed on a device that is called %s',
    async (device) => {
      const left = (...argv: string[]): string => networks.ip(networks.left, ...argv);
      // As `iface net0:1` of ifupdown sets the host's own address.
      left('addr', 'del', '10.99.0.1/24', 'dev', 'net0');
      left('addr', 'add', '10.99.0.1/24', 'dev', 'net0', 'label', 'net0:1');
      left('link', 'property', 'add', 'dev', 'net0', 'altname', 'enp1s0');
      const parameters = { ip: '10.99.0.58', ...(device === undefined ? {} : { device }) };
      expect(await perform('start', parameters)).toMatchObject({
        exitCode: 0,
        reason: '10.99.0.58/24 is on net0',
      });
      expect(await perform('monitor', parameters)).toMatchObject({ exitCode: 0 });
      expect(await perform('stop', parameters)).toMatchObject({ exitCode: 0 });
      expect(left('addr', 'show')).not.toContain('10.99.0.58');
      left('link', 'property', 'del', 'dev', 'net0', 'altname', 'enp1s0');
    },
  );

  test('an address of the host itself is neither taken over nor removed', async () => {
    const own = { ip: inFamily('10.99.0.1/24') };
    const reason = inFamily(
      '10.99.0.1 is a static address of left (net0): remove it there, or choose another floating address',
    );
    expect(await perform('monitor', own)).toMatchObject({ exitCode: 7, reason });
    expect(await perform('start', own)).toMatchObject({ exitCode: 1, reason });
    expect(await perform('stop', own)).toMatchObject({ exitCode: 0, reason });
    expect(setCalls).toBe(0);
    const shown = networks.ip(networks.left, 'addr', 'show', 'dev', 'net0', 'permanent');
    expect(shown).toContain(inFamily(' 10.99.0.1/24 '));
  });

  test('an address whose network comes late is an ordinary failure, and possible as soon as that is there', async () => {
    const late = { ip: inFamily('10.50.0.100/24') };
    expect(await perform('start', late)).toMatchObject({
      exitCode: 1,
      reason: inFamily('no network of this host contains 10.50.0.100: set a device and a prefix'),
    });
    // The cluster stops what has failed, before it tries elsewhere.
    expect(await perform('stop', late)).toMatchObject({ exitCode: 0 });
    expect(possible).toEqual([]);
    networks.ip(networks.left, 'addr', 'add', inFamily('10.50.0.1/24'), 'dev', 'net0');
    await until(() => possible.length > 0);
    expect(possible).toEqual([inFamily('net0 can now hold 10.50.0.100')]);
    expect(await perform('start', late)).toMatchObject({ exitCode: 0 });
    expect(await perform('stop', late)).toMatchObject({ exitCode: 0 });
    networks.ip(networks.left, 'addr', 'del', inFamily('10.50.0.1/24'), 'dev', 'net0');
  });

  test('an address is restored although the kernel has dropped the report of its deletion', async () => {
    const ip = inFamily('10.99.0.50');
    renews = false;
    await perform('start', { ip });
    // This process reads nothing until all of these are done.
    const flood = Array.from(
      { length: 9000 },
      (_, at) => `route add 10.6.${at >> 8}.${at & 255} dev net0 table 66`,
    );
    const deletion = `addr del ${ip}/${byFamily(24, 64)} dev net0`;
    const input = [...flood, deletion, 'route flush table 66', ''].join('\n');
    // On a busy machine the address has expired by then, and that report is lost too.
    spawnSync('ip', ['-n', networks.left, '-force', '-batch', '-'], { input });
    await until(() => mended.length > 0);
  });

  test('an address is taken away from wherever it is, whatever this host would choose now', async () => {
    const ip = inFamily('10.99.0.55');
    // As the heart sets it for the devices of its host: the floating address stays when the host's own one is removed.
    networks.run(networks.left, 'sysctl', '-qw', 'net.ipv4.conf.net0.promote_secondaries=1');
    await perform('start', { ip });
    networks.ip(networks.left, 'addr', 'del', inFamily('10.99.0.1/24'), 'dev', 'net0');
    await until(() => networks.ip(networks.left, 'addr', 'show', 'dev', 'net0').includes(ip));
    expect(await perform('monitor', { ip })).toMatchObject({ exitCode: 0 });
    expect(await perform('stop', { ip })).toMatchObject({ exitCode: 0 });
    expect(await perform('monitor', { ip })).toMatchObject({ exitCode: 7 });
    networks.ip(networks.left, 'addr', 'add', inFamily('10.99.0.1/24'), 'dev', 'net0');
  });

  test('a hundred addresses of one resource are there, watched and gone within a moment each', async () => {
    const ip = '10.99.0.100-10.99.0.199/24, fd99::100-fd99::163/64';
    const alone = await perform('start', { ip: '10.99.0.99/24' });
    await perform('stop', { ip: '10.99.0.99/24' });
    const start = await perform('start', { ip });
    expect(start).toMatchObject({ exitCode: 0, reason: '10.99.0.100/24 is on net0 and 199 more' });
    // One after the other they would take two hundred times as long as one.
    expect(start.durationMs).toBeLessThan(60 * alone.durationMs);
    expect(await perform('monitor', { ip })).toMatchObject({ exitCode: 0 });
    networks.ip(networks.left, 'addr', 'del', '10.99.0.150/24', 'dev', 'net0');
    // Others may end meanwhile, for this test is their heart, and a machine that is busy holds it up.
    await until(() => mended.length > 0);
    networks.ip(networks.left, 'link', 'set', 'net0', 'mtu', '1400');
    expect(await perform('monitor', { ip })).toMatchObject({ exitCode: 0 });
    networks.ip(networks.left, 'link', 'set', 'net0', 'mtu', '1500');
    const stop = await perform('stop', { ip });
    expect(stop.exitCode).toBe(0);
    expect(stop.durationMs).toBeLessThan(60 * alone.durationMs);
    expect(await perform('monitor', { ip })).toMatchObject({ exitCode: 7 });
  });

  test('neighbours that remember another host for the last of a hundred addresses are corrected with the first', async () => {
    const ip = inFamily('10.99.0.100-10.99.0.199/24');
    const stale = ['lladdr', '02:00:00:00:00:99', 'dev', 'net0', 'nud', 'stale'];
    networks.ip(networks.right, 'neigh', 'replace', inFamily('10.99.0.199'), ...stale);
    await perform('start', { ip });
    // All in turn, some at a time, took half a minute.
    await until(
      () =>
        !networks.ip(networks.right, 'neigh', 'show', inFamily('10.99.0.199')).includes('00:99'),
      15_000,
    );
    await perform('stop', { ip });
  });

  test('of many addresses those that somebody has are told with his hardware address', async () => {
    const mac = /link\/ether (\S+)/.exec(networks.ip(networks.right, 'link', 'show', 'net0'))?.[1];
    for (const ip of [inFamily('10.99.0.211'), inFamily('10.99.0.212')]) {
      networks.ip(networks.right, 'addr', 'add', `${ip}/${byFamily(24, 64)}`, 'dev', 'net0');
    }
    expect(await perform('start', { ip: inFamily('10.99.0.210-10.99.0.215/24') })).toMatchObject({
      exitCode: 1,
      reason: inFamily(
        `10.99.0.211 is in use on the network of net0 by ${mac}, and 1 more are in use`,
      ),
    });
    expect(setCalls).toBe(0);
  });

  test('neighbours are corrected again and again where that is asked for', async () => {
    const ip = inFamily('10.99.0.56');
    await perform('start', { ip, announce: '1s' });
    // After the announcements that follow a start.
    await new Promise((resolve) => setTimeout(resolve, 5_200));
    const stale = ['lladdr', '02:00:00:00:00:99', 'dev', 'net0', 'nud', 'stale'];
    networks.ip(networks.right, 'neigh', 'replace', ip, ...stale);
    await until(() => !networks.ip(networks.right, 'neigh', 'show', ip).includes('00:99'), 3_000);
    await perform('stop', { ip });
  });

  test.each([
    ['10.99.0.57', 24],
    ['fd99::57', 64],
  ])(
    '%s, which another host sets too, is degraded, with that host named, until it is gone',
    async (ip, prefix) => {
      const mac = /link\/ether (\S+)/.exec(
        networks.ip(networks.right, 'link', 'show', 'net0'),
      )?.[1];
      await perform('start', { ip });
      networks.ip(networks.right, 'addr', 'add', `${ip}/${prefix}`, 'dev', 'net0', 'nodad');
      await until(() => doubts.length > 0);
      expect(doubts).toEqual([`${ip}: ${mac} has it too`]);
      expect(await perform('monitor', { ip })).toMatchObject({
        exitCode: 190,
        reason: `${ip} is in use on the network of net0 by ${mac} too`,
      });
      networks.ip(networks.right, 'addr', 'del', `${ip}/${prefix}`, 'dev', 'net0');
      await until(() => doubts.length > 1);
      expect(await perform('monitor', { ip })).toMatchObject({ exitCode: 0 });
      await perform('stop', { ip });
    },
  );

  test('parameters that cannot be are told', async () => {
    expect(
      await perform('start', { ip: inFamily('10.99.0.50'), device: 'no device' }),
    ).toMatchObject({
      exitCode: 6,
    });
    expect(await perform('stop', { ip: inFamily('10.1.1.1') })).toMatchObject({ exitCode: 0 });
  });
});
