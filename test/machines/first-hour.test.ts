/** docs/start/first-hour.md, typed on README's pair. Each test continues where the former one has ended. */

import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Lab } from '../lab/lab.ts';
import { TestPackages } from './machine-cluster.ts';
import { PageReader } from './page-reader.ts';
import { readmeSystem } from './readme-reader.ts';
import { headings, readmeSection } from './readme-section.ts';

const address = '10.77.0.10';
const summary = { shown: /^shop:|could take over/ };
let lab: Lab;
let page: PageReader;

beforeAll(async () => {
  const { deb } = await new TestPackages().current();
  const name = `hour-${process.pid % 100_000}`;
  lab = await Lab.up({
    name,
    hosts: ['alpha', 'bravo'],
    machines: true,
    owned: true,
    ...readmeSystem,
  });
  page = new PageReader(lab, 'first-hour.md');
  await page.prepare(deb);
  const { commands, yaml } = readmeSection(headings.webServer);
  await lab.host('alpha').writeFile('/srv/site.yaml', yaml.replace('192.0.2.10', address));
  for (const command of commands) await page.type('alpha', command);
});
afterAll(() => lab?.down());

const untilServedBy = (name: string) =>
  page.until('client', `curl -s -m 2 http://${address}/`, name);
const processesOn = (name: string) => page.type(name, 'pgrep -x nginx');

/** Waits until the pair can survive the next fault. */
async function untilWhole(): Promise<void> {
  for (const { name } of lab.hosts)
    await page.until(name, 'curl -sI -m 2 http://127.0.0.1/', '200 OK');
  await page.untilCalm(({ checks }) =>
    expect(checks?.[0]?.passed.toSorted()).toEqual(['others', 'own', 'owner']),
  );
}

/** A client outside gets an answer to each request during the work. A lost SYN counts as a failure. */
async function expectNoFailure(work: () => Promise<unknown>): Promise<void> {
  const client = await lab.observe({
    address,
    intervalMs: 50,
    connectTimeoutMs: 900,
    answerTimeoutMs: 5000,
  });
  try {
    await client.waitForAnswer();
    await work();
    await client.waitForAnswer();
  } finally {
    expect.soft((await client.stop()).failures).toEqual({});
  }
}

test('the pair serves from alpha', async () => {
  await page.next('hostname');
  await untilWhole();
  // As the page tells a reader whose address is on bravo.
  await page.type('alpha', 'holdfast resource move site alpha --wait');
  await untilWhole();
  expect(await page.next('curl')).toBe('alpha\n');
  expect(await page.next('holdfast status', summary)).toContain('bravo could take over');
});

test('a hang moves the address, and then restarts nginx', async () => {
  const before = await processesOn('alpha');
  await page.next('--signal=STOP');
  await untilServedBy('bravo');
  await untilWhole();
  await page.next('curl');
  await page.next('holdfast why');
  expect(await processesOn('alpha')).not.toBe(before);
  await page.next('resource cleanup');
  await untilWhole();
});

test('a hiccup moves the address, and ends no process', async () => {
  const before = await page.next('pgrep');
  await page.next('cut.sh');
  await untilWhole();
  expect(await page.next('pgrep')).toBe(before);
  expect(await page.next('curl')).toBe('alpha\n');
});

test('after a power-off bravo serves, and keeps the address when alpha returns', async () => {
  await lab.host('alpha').powerOff();
  await untilServedBy('bravo');
  await page.next('curl');
  await page.until('bravo', 'holdfast status', 'continues alone and runs ip and web');
  await page.next('holdfast status', {
    shown: /^shop:|^! alpha|^ +- switch it on|holdfast node re|could take over/,
  });
  await lab.host('alpha').powerOn();
  await untilWhole();
  expect(await page.next('holdfast status', summary)).toContain('is on bravo; alpha could');
});

test('a broken file stays on its node, and a good one reaches both without a failed request', async () => {
  await expectNoFailure(async () => {
    await page.next('site.yaml');
    await page.next('holdfast apply');
    // A push needs --overwrite if a file is edited before the nodes have noted that theirs are equal.
    for (const { name } of lab.hosts)
      await page.until(name, 'ls /var/lib/holdfast/files/web', 'base.json');
    await page.next('slow.conf');
    await page.next('files push', { exitCode: 107 });
    await page.type('bravo', 'test ! -e /etc/nginx/conf.d/slow.conf');
    await page.next('slow.conf');
    await page.next('files push');
  });
  await page.type('bravo', 'grep limit_rate /etc/nginx/conf.d/slow.conf');
  await untilWhole();
});

test('a reboot breaks no download, and loses no request', async () => {
  await page.next('truncate');
  await page.type('bravo', 'touch /run/former-boot');
  async function reboot(): Promise<void> {
    await page.until(
      'bravo',
      'ls -l $(pgrep -x nginx | sed "s|.*|/proc/&/fd|") | grep -c html/big',
      /^20$/m,
    );
    await page.next('node reboot', { shown: /^bravo(?::| is back)/ });
  }
  async function download(): Promise<void> {
    const bytes = await page.next('curl');
    expect(bytes).toBe('50000000\n');
    expect(await page.type('client', `curl -s http://${address}/`), 'moved meanwhile').toBe(
      'alpha\n',
    );
  }
  await expectNoFailure(() => Promise.all([download(), reboot()]));
  await page.type('bravo', 'test ! -e /run/former-boot');
  await untilWhole();
});

test('an empty server replaces bravo, gets the pushed file, and can serve', async () => {
  await expectNoFailure(async () => {
    await lab.host('bravo').powerOff();
    const disk = join(lab.directory, 'hosts/bravo/disk');
    renameSync(disk, `${disk}.old`);
    await lab.host('bravo').powerOn();
    await page.until('alpha', 'ssh-keyscan -t ed25519 bravo', 'ssh-ed25519');
    await page.next('ssh-keygen', { shown: /Host bravo found/ });
    await page.next('node replace', {
      shown: /installed holdfast|joined|no watchdog|is a (?:member|node)/,
    });
    await untilWhole();
    await page.until('bravo', 'cat /etc/nginx/conf.d/slow.conf', 'limit_rate');
    // The file is in place before the turn of the push has ended.
    await page.untilCalm(({ facts }) => {
      for (const { attributes } of facts.members) expect(attributes['files-of-web']).toBe('ready');
    });
    await page.next('files diff');
  });
  await page.next('hostname');
  await page.next('resource move', { shown: /^(?!.* finishes )/ });
  expect(await page.next('curl')).toBe('bravo\n');
});

test('the page has no other command', () => expect(page.left).toEqual([]));
