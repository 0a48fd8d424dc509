import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { holdfast, install, TestPackages } from './machine-cluster.ts';
import { MachinePair, serverPid } from './machine-pair.ts';

const packages = new TestPackages();
const soon = { timeout: 30_000, interval: 500 };
const broken = '/etc/nginx/conf.d/broken.conf';
let deb: string;

beforeAll(async () => {
  ({ deb } = await packages.current());
});
afterAll(() => packages.remove());

const says = async (host: Host, ...argv: readonly string[]): Promise<string> =>
  (await host.exec(['holdfast', ...argv])).stdout.replace(/\s+/g, ' ');

describe.each([
  ['alpha', 'bravo'],
  ['bravo', 'alpha'],
])('the life of a pair whose node %s dies', (first, second) => {
  let pair: MachinePair;
  let gone: Host;
  let left: Host;

  beforeAll(async () => {
    pair = await MachinePair.up('test-life', deb);
    [gone, left] = [pair.host(first), pair.host(second)];
    await holdfast(left, 'resource', 'move', 'site', first, '--wait');
  });
  afterAll(() => pair?.cluster.down());

  test('the other one serves, also after its own reboot', async () => {
    await gone.powerOff();
    await pair.untilServedBy(left);
    await left.exec(['systemctl', 'poweroff']);
    await left.waitUntilOff(60_000);
    await left.powerOn();
    await pair.untilServedBy(left);
    expect(await says(left, 'status')).toContain(`holdfast node replace ${first}`);
  });

  test('a restart of holdfast disturbs no client', async () => {
    await pair.undisturbed(left, async () => {
      await left.execOrThrow(['systemctl', 'restart', 'holdfast']);
      await expect.poll(() => says(left, 'status'), soon).toContain(`ip running ${second}`);
      await holdfast(left, 'wait');
    });
  });

  test('it restarts, stops and starts its services', async () => {
    const before = await serverPid(left);
    await holdfast(left, 'resource', 'restart', 'web', '--wait');
    expect(await serverPid(left)).not.toBe(before);
    await pair.undisturbed(left, () => holdfast(left, 'resource', 'stop', 'site', '--dry-run'));
    await holdfast(left, 'resource', 'stop', 'site', '--wait');
    expect(await serverPid(left)).toBe('0\n');
    await holdfast(left, 'resource', 'start', 'site', '--wait');
    expect(await pair.cluster.active()).toBe(left);
  });

  test.each(['holdfast resource cleanup web', 'systemctl restart nginx'])(
    'its server breaks, and is repaired by %s',
    async (command) => {
      await left.writeFile(broken, 'typo;\n');
      await left.exec(['systemctl', 'restart', 'nginx']);
      await expect.poll(() => says(left, 'status'), soon).toContain('unknown directive');
      await left.execOrThrow(['rm', broken]);
      await left.execOrThrow(command.split(' '));
      await pair.untilServedBy(left);
      await holdfast(left, 'resource', 'cleanup', '--wait');
    },
  );

  test('one command puts an empty machine in its place', async () => {
    await pair.bootWithDisk(gone, { out: 'old', in: 'new' });
    const command = await pair.replaceCommand(left, gone);
    await pair.undisturbed(left, async () => {
      await holdfast(left, 'node', 'remove', first, '--dry-run');
      await holdfast(left, ...command, '--dry-run');
      const began = performance.now();
      await holdfast(left, ...command);
      await pair.untilWhole();
      const tookMs = Math.round(performance.now() - began);
      console.log(`two working nodes after ${tookMs} ms`);
      expect(await holdfast(left, ...command)).toContain('unchanged');
    });
  });

  test('the former machine returns, takes nothing away, and says what to do', async () => {
    await pair.undisturbed(left, async () => {
      await gone.powerOff();
      await pair.bootWithDisk(gone, { out: 'new', in: 'old' });
      await expect.poll(() => says(gone, 'status'), soon).toContain('was removed from the cluster');
      const { problems } = JSON.parse(await says(gone, 'status', '--json'));
      expect(problems[0].next).toBe(
        'systemctl stop holdfast && rm -r /var/lib/holdfast /etc/holdfast/node.* /etc/holdfast/authority.*',
      );
      await gone.execOrThrow(['sh', '-c', problems[0].next]);
      await gone.powerOff();
      await pair.bootWithDisk(gone, { out: 'old', in: 'new' });
      await pair.untilWhole();
    });
  });

  test('then the other one dies, and is removed', async () => {
    await left.powerOff();
    await pair.untilServedBy(gone);
    await pair.undisturbed(gone, async () => {
      await holdfast(gone, 'node', 'remove', second, '--yes', '--wait');
      await holdfast(gone, 'cluster', 'token');
    });
  });
});

test('a pair of a release that kept the CA key only on its lost voter gets a second node', async (context) => {
  const pair = await MachinePair.up('test-life', await packages.former('f8e31fba'));
  context.onTestFinished(() => pair.cluster.down());
  const gone = pair.host('alpha');
  const left = pair.host('bravo');
  await gone.powerOff();
  await pair.untilServedBy(left);
  await install(left, deb);
  await pair.bootWithDisk(gone, { out: 'old', in: 'new' });
  await pair.untilServedBy(left);
  await pair.undisturbed(left, async () => {
    await holdfast(left, ...(await pair.replaceCommand(left, gone)));
    await pair.untilWhole();
  });
  await left.powerOff();
  await pair.untilServedBy(gone);
}, 600_000);
