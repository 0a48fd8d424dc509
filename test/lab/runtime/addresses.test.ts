import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  test,
} from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import {
  Addresses,
  type HeldAddress,
  type LeftAddress,
} from '../../../src/runtime/gate/addresses.ts';
import { Network } from '../../../src/runtime/kernel/network.ts';
import { type KernelEvent, KernelEvents } from '../../../src/runtime/resources/kernel-events.ts';
import { byFamily, inFamily } from '../ip-family.ts';
import { TwoNetworks } from './network.ts';
import { until } from './support.ts';

const v4: HeldAddress = {
  instance: instanceId('vip'),
  address: '10.99.0.50',
  prefix: 24,
  device: 'net0',
};
const v6: HeldAddress = { ...v4, address: 'fd99::50', prefix: 64 };
const vip = byFamily(v4, v6);

describe('addresses that the heart holds', () => {
  let networks: TwoNetworks;
  let addresses: Addresses;

  beforeAll(() => {
    networks = new TwoNetworks();
  });
  afterAll(() => networks.remove());
  beforeEach(() => {
    addresses = new Addresses(new Network(networks.path(networks.left)));
  });
  afterEach(() => addresses.close());

  const set = (held: HeldAddress): Promise<string | undefined> =>
    new Promise((resolve) => addresses.set(held, resolve));
  const remove = (held: HeldAddress): Promise<string | undefined> =>
    new Promise((resolve) => addresses.remove(held, resolve));
  const isThere = ({ address }: HeldAddress): boolean =>
    networks.ip(networks.left, 'addr', 'show', 'dev', 'net0').includes(` ${address}/`);

  test("renewals do not reach the agent, and the loss of the host's own address is still repaired", async () => {
    const events: KernelEvent[] = [];
    const monitor = new KernelEvents((event) => events.push(event), networks.path(networks.left));
    const own = ['10.99.0.1/24', 'dev', 'net0'];
    onTestFinished(async () => {
      monitor.close();
      await remove(v4);
      networks.ip(networks.left, 'addr', 'replace', ...own);
    });
    monitor.start();
    await expect.poll(() => events).toContainEqual({ kind: 'missed' });
    await set(v4);
    let renewals = 0;
    const timer = setInterval(() => {
      renewals += 1;
      addresses.renew([v4]);
    }, 25);
    onTestFinished(() => clearInterval(timer));
    const patient = { timeout: 10_000 };
    await expect.poll(() => renewals, patient).toBeGreaterThan(60);
    expect(events.filter(({ kind }) => kind === 'address-second')).toHaveLength(1);
    networks.ip(networks.left, 'addr', 'del', ...own);
    await expect
      .poll(() => events, patient)
      .toContainEqual(expect.objectContaining({ kind: 'address-gone', address: '10.99.0.1' }));
    const shown = (): string => networks.ip(networks.left, 'addr', 'show', 'dev', 'net0');
    await expect.poll(shown, patient).toContain(`${v4.address}/32`);
  });

  for (const held of [v4, v6]) {
    test(`${held.address} is there when set, and gone when removed`, async () => {
      expect(await set(held)).toBeUndefined();
      expect(isThere(held)).toBe(true);
      expect(await remove(held)).toBeUndefined();
      expect(isThere(held)).toBe(false);
    });

    test(`${held.address} ends by itself about a second after its last renewal`, async () => {
      await set(held);
      let renewals = 0;
      await new Promise<void>((resolve) => {
        const timer = setInterval(() => {
          addresses.renew([held]);
          renewals += 1;
          if (renewals < 6) return;
          clearInterval(timer);
          resolve();
        }, 300);
      });
      expect(isThere(held)).toBe(true);
      const tookMs = await until(() => !isThere(held));
      expect(tookMs).toBeGreaterThan(700);
      // The time is the behaviour: the takeover relies on it. The kernel's timer does not depend on the load.
      expect(tookMs).toBeLessThan(4_000);
    });

    test(`the end of ${held.address} leaves the device's own address and route`, async () => {
      const family = held === v4 ? '-4' : '-6';
      const routes = networks.ip(networks.left, family, 'route');
      await set(held);
      await until(() => !isThere(held));
      expect(networks.ip(networks.left, family, 'route')).toBe(routes);
    });
  }

  test('what goes wrong is told in the words of the kernel', async () => {
    expect(await set({ ...vip, device: 'nope' })).toBe('Cannot find device "nope"');
    expect(await set(vip)).toBeUndefined();
  });

  test('removing an address that is not there is no error', async () => {
    expect(await remove({ ...vip, address: inFamily('10.99.0.60') })).toBeUndefined();
  });

  test('a hundred are taken away in one go', async () => {
    const many = Array.from({ length: 100 }, (_, at) => ({
      ...vip,
      address: inFamily(`10.99.0.${100 + at}`),
    }));
    expect(await Promise.all(many.map(set))).toEqual(many.map(() => undefined));
    const removeAll = (): Promise<readonly LeftAddress[]> =>
      new Promise((resolve) => addresses.removeAll(many, resolve));
    expect(await removeAll()).toEqual([]);
    expect(many.some(isThere)).toBe(false);
  });

  test('each answer belongs to its own request', async () => {
    const many = Array.from({ length: 40 }, (_, i) => ({
      ...vip,
      address: inFamily(`10.99.0.${100 + i}`),
      device: i % 3 === 0 ? 'nope' : 'net0',
    }));
    const answers = await Promise.all(many.map(set));
    expect(answers.map((error) => error === undefined)).toEqual(many.map((_, i) => i % 3 !== 0));
    await Promise.all(many.map(remove));
  });

  test('one that is taken away before it was set is not set afterwards', async () => {
    const other = { ...vip, address: inFamily('10.99.0.61') };
    // The first one keeps the kernel busy: what follows has to wait for its turn.
    const answers = [set(other), set(vip), remove(vip)];
    expect(await Promise.all(answers)).toEqual([undefined, 'it was taken away again', undefined]);
    expect(isThere(vip)).toBe(false);
    const last = [set(other), remove(vip), set(vip)];
    expect(await Promise.all(last)).toEqual([undefined, undefined, undefined]);
    expect(isThere(vip)).toBe(true);
    await Promise.all([remove(vip), remove(other)]);
  });

  test('a renewal that still waits when its address is taken away does not set it again', async () => {
    await set(vip);
    networks.ip(networks.left, 'addr', 'del', `${vip.address}/${vip.prefix}`, 'dev', 'net0');
    const events: KernelEvent[] = [];
    const monitor = new KernelEvents((event) => events.push(event), networks.path(networks.left));
    onTestFinished(() => monitor.close());
    monitor.start();
    addresses.renew([vip]);
    expect(await remove(vip)).toBeUndefined();
    const last = { ...vip, address: inFamily('10.99.0.62') };
    await set(last);
    const added = () => events.flatMap((it) => (it.kind === 'address-new' ? it.address : []));
    await expect.poll(added).toEqual([last.address]);
    await remove(last);
  });

  test('a device that was made again under its old name is found', async () => {
    const bridge = { ...vip, device: 'br9', address: inFamily('10.98.0.5') };
    for (let i = 0; i < 2; i += 1) {
      networks.ip(networks.left, 'link', 'add', 'br9', 'type', 'bridge');
      expect(await set(bridge)).toBeUndefined();
      networks.ip(networks.left, 'link', 'del', 'br9');
      expect(await set(bridge)).toMatch(/device/i);
    }
  });

  test('one floating IP that goes does not take another of its network along', () => {
    const script = `
      import { Addresses } from ${JSON.stringify(new URL('../../../src/runtime/gate/addresses.ts', import.meta.url))};
      const held = (n) => ({ instance: 'vip', address: '10.97.0.' + n, prefix: 24, device: 'net0' });
      const addresses = new Addresses();
      addresses.set(held(5), () => addresses.set(held(6), () => addresses.remove(held(5), () => addresses.close())));`;
    const node = [process.execPath, '--input-type=module', '-e', script];
    networks.run(networks.left, 'sysctl', '-qw', 'net.ipv4.conf.net0.promote_secondaries=0');
    networks.run(networks.left, ...node);
    const shown = networks.ip(networks.left, 'addr', 'show', 'dev', 'net0');
    expect(shown).not.toContain('10.97.0.5/');
    expect(shown).toContain('10.97.0.6/');
  });
});
