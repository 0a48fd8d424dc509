/** A warm standby that needs a setting of the kernel, which a booted machine of the lab may not change. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { webConfiguration } from '../lab/web.ts';
import { follow } from '../remedies/follow.ts';
import { floatingIp, TestCluster, webConfig } from './cluster.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.up({ name: `warm-${process.pid % 100_000}`, hosts: 2 });
});
afterAll(() => cluster?.down());

test('a server that listens only on the floating address waits as a standby after the proposed command', async () => {
  const active = await cluster.activeHost('ip');
  const standby = cluster.running.find((host) => host !== active) ?? expect.fail('no other host');
  const listen = `s/listen 80/listen ${floatingIp}:80/`;
  await standby.execOrThrow(['sed', '-i', listen, webConfiguration]);
  await cluster.configure(webConfig('default').replace('web] }', 'web], warm-standby: true }'));
  await follow(active, {
    code: 'needs-floating-address',
    proposes: `on ${standby.name}: sysctl -w net.ipv4.ip_nonlocal_bind=1 >> /etc/sysctl.d/zz-holdfast.conf && holdfast resource cleanup web`,
    on: [standby],
  });
  await cluster.untilCalm();
  expect(await standby.readFile('/etc/sysctl.d/zz-holdfast.conf')).toContain(
    'ip_nonlocal_bind = 1',
  );
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer({ from: active.name });
  await cluster.post('/v1/resources/site/move', {});
  await observer.waitForAnswer({ from: standby.name });
  expect((await observer.stop()).overlaps).toEqual([]);
});
