import { mkdirSync, mkdtempSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { instant } from '../../src/base/instant.ts';
import type { ChannelToAgent } from '../../src/heart/channel-messages.ts';
import { DiskLink } from '../../src/heart/disk-link.ts';
import { initDisk } from '../../src/host-answers/init-fence-disks.ts';
import { watchdogVariable } from '../../src/model/fencing/watchdog.ts';
import { nodeId } from '../../src/model/ids.ts';
import { FenceDisks } from '../../src/runtime/fence/fence-disks.ts';
import { storeNodeFile } from '../../src/runtime/identity/node-file.ts';
import { removeScratch } from '../remove-scratch.ts';

const alpha = nodeId('alpha');
const patience = { timeout: 20_000 };

let directory: string;
let disk: string;
let links: DiskLink[];
let sent: ChannelToAgent[];

const directories = () => ({ etc: join(directory, 'etc'), state: directory, run: directory });

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'disk-link-'));
  disk = join(directory, 'disk');
  writeFileSync(disk, '');
  initDisk(disk, 'ours');
  storeNodeFile(directories(), {
    format: 1,
    clusterId: 'ours',
    node: alpha,
    number: 1,
    links: [],
    seeds: [],
    secrets: { datagramKeys: [] },
  });
  vi.stubEnv(watchdogVariable, `${directory}/watchdog 60s`);
  [links, sent] = [[], []];
});
afterEach(() => {
  for (const link of links) link.close(false);
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  removeScratch(directory);
});

/** A heart that has a lease. The one before it ends. */
async function nextHeart(): Promise<DiskLink> {
  links.at(-1)?.close(false);
  const link = new DiskLink({ directories: directories(), resetHost: () => {} });
  links.push(link);
  link.attach({
    leaseUntil: () => instant(Number.POSITIVE_INFINITY),
    send: (message) => sent.push(message),
  });
  await link.resume();
  link.observe({ kind: 'open-gate', gate: 7 });
  return link;
}

function tell(link: DiskLink, index: number, hasResources: boolean): void {
  const place = { device: 'san', disks: [disk], since: 3, node: alpha, slot: 0 };
  const duty = { index, place, hasResources, left: undefined, ordered: undefined };
  link.take({ kind: 'disk-duty', duty });
}

test('a heart without a slot says since when it has granted no lease', async () => {
  (await nextHeart()).take({ kind: 'grant-query', node: nodeId('bravo'), detectMaxMs: 1000 });
  await expect.poll(() => sent, patience).toMatchObject([{ kind: 'no-grant', node: 'bravo' }]);
});

test('a heart watches its slot for the incarnation that has resumed a paused gate', async () => {
  const link = await nextHeart();
  const watched = () =>
    JSON.parse(readFileSync(join(directory, 'heart-disk.json'), 'utf8')).memory.watched;
  tell(link, 10, true);
  await expect.poll(watched, patience).toMatchObject({ incarnation: 7 });
  link.observe({ kind: 'thaw-gate', gate: 7, usedBy: 12, controlGroups: [] });
  await expect.poll(watched, patience).toMatchObject({ incarnation: 12 });
});

describe('where no file can be created in the run directory, a heart', () => {
  const obstacle = (): string => join(directory, '.heart-disk.json.new');

  test('still leaves to the next one that the node has resources', async () => {
    const link = await nextHeart();
    tell(link, 10, true);
    await expect.poll(() => link.mayDisarm(), patience).toBe(false);
    mkdirSync(obstacle());
    tell(link, 11, false);
    const second = await nextHeart();
    expect(second.mayDisarm()).toBe(true);
    tell(second, 12, true);
    expect((await nextHeart()).mayDisarm()).toBe(false);
  });

  test('writes no record to the disk until it has a note', async () => {
    const access = vi.spyOn(FenceDisks.prototype, 'access');
    const kinds = (): readonly string[] => access.mock.calls.map(([{ kind }]) => kind);
    mkdirSync(obstacle());
    tell(await nextHeart(), 10, true);
    await expect.poll(() => kinds().length, patience).toBeGreaterThan(1);
    expect(kinds()).not.toContain('write-watch');
    rmdirSync(obstacle());
    await expect.poll(kinds, patience).toContain('write-watch');
    expect((await nextHeart()).mayDisarm()).toBe(false);
  });
});
