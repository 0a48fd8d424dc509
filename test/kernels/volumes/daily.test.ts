/** The life of a replicated directory, from the plain one and back. The tests share one cluster, because each boot takes long. */

import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { script } from '../script.ts';
import { recordsDirectory } from './services.ts';
import { Site } from './site.ts';

let site: Site;

beforeAll(async () => {
  site = await Site.up({});
  await site.open();
});
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') console.error(await site.account());
});
afterAll(() => site?.down());

const pidsSince = (first: number): number =>
  new Set(site.records.slice(first).map(({ node, pid }) => node + pid)).size;
const note = (what: string, ms: number): void => console.error(`${what}: ${ms} ms without a write`);

it('refuses a directory that exists nowhere', async () => {
  await expect(site.type('resource set site replicate=/srv/recrods')).rejects.toThrow(
    /exists on no node/,
  );
});

it('takes the data of a running service over with one restart, and keeps the original', async () => {
  const host = await site.serving();
  const words = `resource set site replicate.paths=${recordsDirectory} replicate.size=64MB --wait=20min`;
  note('the takeover', await site.gapMs(() => site.type(words)));
  expect((await site.whole()).primary.name).toBe(host.name);
  expect(pidsSince(0)).toBe(2);
  expect(await script(host, `head -n 1 ${recordsDirectory}.before-holdfast/log`)).toBe(
    await script(host, `head -n 1 ${recordsDirectory}/log`),
  );
  expect((await site.type('status')).match(/site-data .* in sync/g)).toHaveLength(2);
});

it('warns of a user who has another id on the other node, until its advice is typed', async () => {
  const { primary, secondary } = await site.whole();
  const found = async () =>
    problemsOf(await site.cluster.status()).find(({ code }) => code === 'volume-owner');
  await script(secondary, 'useradd -N -u 951 clerk');
  await script(primary, `useradd -N -u 950 clerk; chown clerk ${recordsDirectory}`);
  await site.cluster.until('it warns', async () => /usermod/.test((await found())?.next), 200_000);
  const commands = [
    'usermod -u 950 clerk',
    'HOLDFAST_ALLOW_STALE=1 find / -xdev -uid 951 -exec chown -h clerk {} +',
  ];
  expect((await found()).next).toBe(
    `on ${secondary.name}, while none of its processes runs: ${commands.join('; then give it its other files again: ')}`,
  );
  await script(secondary, commands.join('\n'));
  await site.cluster.until('the warning ends', async () => (await found()) === undefined, 200_000);
  await script(primary, `chown root ${recordsDirectory}`);
});

it('moves with its group, although a shell is in the directory', async () => {
  const { primary, secondary } = await site.whole();
  await script(primary, `systemd-run -q -p WorkingDirectory=${recordsDirectory} sleep infinity`);
  note(
    'a move',
    await site.gapMs(() => site.type(`resource move site ${secondary.name} --wait=10min`)),
  );
  expect((await site.whole()).primary.name).toBe(secondary.name);
});

it('keeps the directory mounted while the service is stopped', async () => {
  const { primary } = await site.whole();
  await site.type('resource stop site --yes --wait=10min');
  expect(await script(primary, `df ${recordsDirectory}`)).toContain('/dev/drbd');
  await site.type('resource start site --wait=10min');
});

it('takes no write below a mount that a person has removed', async () => {
  const { primary } = await site.whole();
  await expect(
    script(primary, `umount -l ${recordsDirectory}; touch ${recordsDirectory}/hidden`),
  ).rejects.toThrow('Read-only file system');
  await site.cluster.until('it is mounted again', async () =>
    (await script(primary, `df ${recordsDirectory}`)).includes('/dev/drbd'),
  );
  await site.whole();
});

it('grows while it is in use', async () => {
  const { primary } = await site.whole();
  const first = site.records.length;
  await site.type('resource set site replicate.size=128MB --wait=10min');
  const sizeMb = async () =>
    Number(await script(primary, `df -m --output=size ${recordsDirectory} | tail -n 1`));
  await site.cluster.until('the file system has grown', async () => (await sizeMb()) > 100);
  await site.whole();
  expect(pidsSince(first)).toBe(1);
});

it('keeps its processes through a cut of all nodes', async () => {
  const { lab, nodes } = site.cluster;
  await site.whole();
  const first = site.records.length;
  const gapMs = await site.gapMs(async () => {
    await lab.partition(nodes.map(({ name }) => [name]));
    const cutAtMs = Date.now();
    await site.cluster.until(
      'the cut has lasted 8 s',
      () => Date.now() - cutAtMs > 8000 * lab.slow,
    );
    await lab.partition([]);
  });
  note('a cut of 8 s', gapMs);
  await site.whole();
  expect(pidsSince(first)).toBe(1);
});

it('fails over in a partition, and the former primary returns without a reset', async () => {
  const { primary, secondary } = await site.whole();
  const boot = () => script(primary, 'cat /proc/sys/kernel/random/boot_id');
  const before = await boot();
  await site.cluster.lab.partition([[primary.name], [secondary.name, 'gamma']]);
  expect((await site.serving()).name).toBe(secondary.name);
  await script(
    primary,
    'dd if=/dev/zero of=/var/tmp/free bs=1M count=4 conv=fsync; rm /var/tmp/free',
  );
  await site.cluster.lab.partition([]);
  await site.whole();
  expect(await boot()).toBe(before);
});

it('continues without the secondary, and starts on old data only when a person accepts that', async () => {
  const { primary, secondary } = await site.whole();
  const first = site.records.length;
  note('a power-off of the secondary', await site.gapMs(() => secondary.powerOff()));
  expect(pidsSince(first)).toBe(1);
  await primary.powerOff();
  await secondary.powerOn();
  const advice = async () =>
    problemsOf(await site.cluster.status(secondary)).find(({ code }) => code === 'volume-old-data')
      ?.next ?? '';
  await site.cluster.until('status names the way out', async () =>
    (await advice()).includes('force-promote'),
  );
  expect((await secondary.exec(['systemctl', 'is-active', 'records'])).exitCode).not.toBe(0);
  site.records.length = first - 1;
  await site.type(`${(await advice()).split(': holdfast ')[1]} --yes`);
  expect((await site.serving()).name).toBe(secondary.name);
  await primary.powerOn();
  await site.whole();
});

it('survives a reboot of its primary', async () => {
  const { primary, secondary } = await site.whole();
  const resets = primary.kernel.resets().length;
  await script(primary, 'systemd-run -q --no-block systemctl reboot');
  await site.cluster.until(
    'the host has rebooted',
    () => primary.kernel.resets().length > resets,
    300_000,
  );
  await primary.whenUsable();
  expect((await site.whole()).primary.name).toBe(secondary.name);
});

it('leaves a plain directory with the current data', async () => {
  const { primary } = await site.whole();
  await site.type('resource set site replicate= --yes --wait=20min');
  await site.cluster.until(
    'the volume has gone',
    async () => (await site.cluster.status()).facts.volumes === undefined,
  );
  expect((await site.serving()).name).toBe(primary.name);
  for (const host of site.pair)
    expect(await script(host, 'cat /proc/drbd /proc/mounts; losetup -l')).not.toMatch(
      /cs:|loop|site-data/,
    );
});
