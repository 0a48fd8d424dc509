/** Storage that comes back with other data than the cluster expects. The tests share one cluster. */

import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import type { Host } from '../../lab/host.ts';
import { script } from '../script.ts';
import { recordsDirectory } from './services.ts';
import { Site } from './site.ts';

let site: Site;
const replicate = `resource set site replicate.paths=${recordsDirectory} replicate.size=64MB`;

beforeAll(async () => {
  site = await Site.up({});
  await site.open();
  await site.type(`${replicate} --wait=20min`);
});
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') console.error(await site.account());
});
afterAll(() => site?.down());

async function resyncedKb(host: Host): Promise<number> {
  const line = await script(host, "dmesg | grep 'Began resync' | tail -n 1");
  return Number(/will sync (\d+) KB/.exec(line)?.[1]);
}

it('copies every write again to a secondary whose file is restored', async () => {
  const { secondary } = await site.whole();
  const file = `/var/lib/holdfast-volumes/${(await site.volume()).id}.img`;
  await script(secondary, `cp ${file} /var/tmp/saved; systemctl disable -q holdfast; sync`);
  const count = site.records.length;
  await site.cluster.until('more is written', () => site.records.length > count + 20, 200_000);
  await secondary.powerOff();
  await secondary.powerOn();
  await script(secondary, `mv /var/tmp/saved ${file}; systemctl enable -q --now holdfast`);
  await site.whole();
  await site.type(`resource move site ${secondary.name} --wait=10min`);
  expect((await site.serving()).name).toBe(secondary.name);
});

it('fails a backup on the secondary, also after a move', async () => {
  const backup = (host: Host): Promise<string> =>
    script(host, `ls ${recordsDirectory} 2>&1 || true`);
  const { primary, secondary } = await site.whole();
  await site.cluster.until('it fails', async () => /not permitted/.test(await backup(secondary)));
  await site.type(`resource move site ${secondary.name} --wait=10min`);
  expect(await backup(secondary)).toContain('log');
  await site.cluster.until('it fails', async () => /not permitted/.test(await backup(primary)));
});

it('copies only the changes after a reboot', async () => {
  const { secondary } = await site.whole();
  const resets = secondary.kernel.resets().length;
  await script(secondary, 'systemd-run -q --no-block systemctl reboot');
  await site.cluster.until('it boots', () => secondary.kernel.resets().length > resets, 300_000);
  await secondary.whenUsable();
  await site.whole();
  expect(await resyncedKb(secondary)).toBeLessThan(16_000);
});

it('keeps the data of a running service although the other node has an earlier volume', async () => {
  const { primary, secondary } = await site.whole();
  await script(secondary, 'cp -a /var/lib/holdfast-volumes/*.json /var/tmp');
  await site.type('resource set site replicate= --yes --wait=20min');
  await site.cluster.until(
    'the volume has gone',
    async () => (await site.cluster.status()).facts.volumes === undefined,
  );
  await script(secondary, 'mv /var/tmp/*.json /var/lib/holdfast-volumes');
  await expect(site.type(`${replicate} --wait=20min`)).rejects.toThrow(/has an earlier volume/);
  const { next } = problemsOf(await site.cluster.status()).find(
    ({ code }) => code === 'volume-earlier',
  );
  await site.type(`${/directories on \w+: holdfast ([^;]+)/.exec(next)[1]} --yes`);
  expect((await site.whole()).primary.name).toBe(primary.name);
});
