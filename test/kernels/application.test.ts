/** docs/start/application.md, typed on hosts with kernels. Each test continues where the previous one has ended. */

import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { PageReader } from '../machines/page-reader.ts';
import {
  blogAddress,
  blogFile,
  offerPackages,
  setUpWordpress,
  Visitor,
  wordpressPackages,
  wordpressUnits,
} from '../machines/wordpress.ts';
import { currentPackage } from './current-package.ts';
import { KernelCluster, slowOptions } from './kernel-cluster.ts';
import { script } from './script.ts';

let cluster: KernelCluster;
let alpha: Host;
let bravo: Host;
let page: PageReader;
let visitor: Visitor;

beforeAll(async () => {
  const deb = await currentPackage();
  const lab = await Lab.up({
    name: `blog-${process.pid % 100_000}`,
    hosts: ['alpha', 'bravo', 'gamma'],
    owned: true,
    packages: wordpressPackages,
    kernels: { deb, slow: Number(process.env.HOLDFAST_LAB_SLOW ?? 6) },
  });
  cluster = new KernelCluster(lab);
  [alpha, bravo] = [lab.host('alpha'), lab.host('bravo')];
  page = new PageReader(lab, 'application.md');
  // The lab's image lacks the links that these packages make, and systemctl cannot enable or disable their units without them.
  const links = `for unit in ${wordpressUnits}; do update-rc.d $unit remove; update-rc.d $unit defaults; done`;
  await Promise.all([alpha, bravo].map((host) => script(host, links)));
  // The emulator would need half an hour for all packages, so the second server lacks only one, and its user.
  await Promise.all([
    script(bravo, 'dpkg --purge redis-server redis-tools; userdel redis || true').then(() =>
      offerPackages(lab, bravo, ['redis-server']),
    ),
    setUpWordpress(alpha),
    page.prepare(deb),
  ]);
  await alpha.writeFile('/srv/blog.yaml', `${blogFile()}options:\n${slowOptions}`);
  visitor = new Visitor(lab, alpha.address());
  await visitor.logIn();
  await visitor.publish();
});
afterAll(() => cluster?.down());

/** Waits until the site answers from this host, and expects all that was written before. */
async function expectSiteOn(host: Host): Promise<void> {
  await cluster.until(
    `${host.name} serves the site`,
    async () =>
      (await host.exec(['systemctl', 'is-active', 'nginx'])).exitCode === 0 &&
      (await visitor.isServed()),
    300_000,
  );
  await visitor.expectAll();
}

/** WordPress does not sync an upload. holdfast has half a second for that. */
async function publish(): Promise<void> {
  await visitor.publish();
  await pause(500 * cluster.lab.slow);
}

function untilInSync(): Promise<void> {
  return cluster.until(
    'both copies are current',
    async () => {
      const { facts, settled } = await cluster.status(cluster.lab.host('gamma'));
      return (
        settled &&
        facts.volumes?.[0]?.current.length === 2 &&
        facts.members.every((it) => it.presence === 'joined')
      );
    },
    600_000,
  );
}

test('the file has at most 15 lines', () =>
  expect(blogFile().trim().split('\n').length).toBeLessThanOrEqual(15));

test('one command makes the cluster, with one restart', async () => {
  await page.next('cluster create', { shown: /cron job|is ready/ });
  await page.next('rm /etc/cron.d');
  visitor.address = blogAddress;
  await expectSiteOn(alpha);
  const starts = (await cluster.events()).flatMap(({ what }) =>
    what.kind === 'done' && what.action === 'start' ? what.instance : [],
  );
  expect(starts.filter((it) => ['db', 'redis', 'php', 'web'].includes(it))).toEqual([
    'db',
    'redis',
    'php',
    'web',
  ]);
  expect(await script(bravo, 'id redis')).toBe(await script(alpha, 'id redis'));
});

test('posts, uploads and the login survive a power-off', async () => {
  await untilInSync();
  await publish();
  await alpha.powerOff();
  await expectSiteOn(bravo);
  await page.next('holdfast status', { shown: /^site-data +(?:alpha|bravo)/ });
  await script(bravo, 'holdfast task run wp-cron --wait=2min');
  await publish();
});

test('they survive a planned move', async () => {
  await alpha.powerOn();
  await untilInSync();
  await page.next('resource move');
  await expectSiteOn(alpha);
});

test('they survive a partition', async () => {
  await untilInSync();
  await publish();
  await cluster.lab.partition([['alpha'], ['bravo', 'gamma']]);
  await expectSiteOn(bravo);
  await cluster.lab.heal();
});

test('they survive a reboot, and each due time of the task has run once', async () => {
  await untilInSync();
  await visitor.publish();
  await script(bravo, 'systemd-run -q --no-block systemctl reboot');
  await expectSiteOn(alpha);
  await untilInSync();
  await script(alpha, 'holdfast task run wp-cron --wait=2min');
  const dues = (await visitor.get('/wp-content/uploads/cron'))?.trim().split('\n') ?? [];
  expect(dues.length).toBeGreaterThan(1);
  expect([...new Set(dues)]).toEqual(dues);
});

test('the units start on a plain server after the end of the cluster', async () => {
  await visitor.publish();
  await script(bravo, 'systemctl enable -q mariadb');
  await page.next('cluster destroy', { shown: /is destroyed|current data/ });
  expect((await bravo.exec(['systemctl', 'is-enabled', 'mariadb'])).stdout).toBe('disabled\n');
  await page.next('systemctl enable');
  visitor.address = alpha.address();
  await expectSiteOn(alpha);
  expect(page.left).toEqual([]);
});
