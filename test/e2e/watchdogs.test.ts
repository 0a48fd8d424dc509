import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { durationText } from '../../src/model/text/duration.ts';
import type { Host } from '../lab/host.ts';
import { type WatchdogKind, watchdogKinds } from '../lab/watchdog-device.ts';
import { holdfast } from './cluster.ts';
import { DiskCluster } from './disk-cluster.ts';

const watchdogMs = 2000;
const patienceMs = 60_000;
/** The heart is ended this long before its watchdog would reset the host. */
const lastMomentMs = 700;

let disk: DiskCluster;

beforeAll(async () => {
  const name = `watchdog${process.pid % 10_000}`;
  disk = await DiskCluster.up(name, ['alpha', 'beta', 'gamma'], watchdogMs);
});
afterAll(() => disk?.down());
afterEach(({ task }) => {
  if (task.result?.state !== 'fail') return;
  for (const host of disk.cluster.hosts)
    console.log(`--- ${host.name}\n${host.unitLog('holdfast')}`);
});

/** alpha with a device of that kind, and the service on it. */
async function activeWith(kind: WatchdogKind): Promise<Host> {
  const alpha = disk.cluster.host('alpha');
  const watchdog = disk.watchdogOf(alpha);
  if (watchdog.kind !== kind) {
    // The pipe looks the same for each kind, so the node would keep the measurement of another one.
    await disk.untilReady();
    await alpha.execOrThrow(['rm', '-f', '/var/lib/holdfast/watchdog-measurement']);
    await alpha.powerOff();
  }
  watchdog.kind = kind;
  await disk.untilReady();
  await holdfast(alpha, ['resource', 'move', 'site', 'alpha', '--wait']);
  return alpha;
}

const killedInStop = 'is killed at the last moment, in a stop of its unit';

/** What becomes of a heart that hangs. */
const ends = {
  'stays stopped': async (): Promise<void> => {},
  'is killed at the last moment': (host: Host): Promise<void> => killLate(host),
  [killedInStop]: async (host: Host): Promise<void> => {
    void host.stopUnit('holdfast').catch(() => {}); // The host is reset meanwhile.
    await killLate(host);
  },
};

async function killLate(host: Host): Promise<void> {
  const watchdog = disk.watchdogOf(host);
  const pid = (await host.unit('holdfast'))?.mainPid;
  const seconds = Math.max(0, (watchdog.leftMs ?? 0) - lastMomentMs) / 1000;
  await host.execOrThrow(['sh', '-c', `sleep ${seconds}; kill -KILL ${pid}`]);
  await expect.poll(() => watchdog.leftMs, { interval: 10 }).toBeGreaterThan(lastMomentMs);
}

/** The host is off at the first moment at which another node says that it is down. */
async function expectOffInTime(host: Host, end: (host: Host) => Promise<void>): Promise<void> {
  const { cluster } = disk;
  disk.setDisk(host, 'missing');
  await host.signalUnit('holdfast', 'SIGSTOP');
  const stateWhenDown = cluster
    .until(
      `${host.name} is down`,
      ({ facts }) => facts.members.find(({ node }) => node === host.name)?.presence === 'down',
      { host: cluster.host('beta'), timeoutMs: patienceMs },
    )
    .then(() => host.state);
  const [state] = await Promise.all([stateWhenDown, end(host)]);
  expect(state).toBe('off');
}

describe.each(Object.entries(watchdogKinds))('a host with the watchdog %s', (_, kind) => {
  it.each(Object.entries(ends))(
    'is off before a disk proves it, if its heart %s',
    async (_, end) => {
      await expectOffInTime(await activeWith(kind), end);
    },
  );
});

describe('a measured watchdog', () => {
  const remedy = 'holdfast fence test --measure alpha';

  it('is proposed by the doctor', async () => {
    await disk.untilReady();
    const said = await holdfast(disk.cluster.host('beta'), ['doctor']).catch(String);
    expect(said).toContain(remedy);
  });

  async function measured(
    kind: WatchdogKind,
  ): Promise<{ readonly alpha: Host; readonly waitMs: number }> {
    const alpha = await activeWith(kind);
    const command = [...remedy.split(' ').slice(1), '--yes', '--json'];
    const running = holdfast(disk.cluster.host('beta'), command);
    const isOff = expect.poll(() => alpha.state, { timeout: patienceMs }).toBe('off');
    await Promise.race([isOff, running]);
    await disk.watchdogOf(alpha).idle();
    await alpha.powerOn();
    const { resetMs, waitMs } = JSON.parse(await running).measured;
    expect(resetMs).toBeGreaterThanOrEqual(kind.rounds * watchdogMs);
    return { alpha, waitMs };
  }

  it('shortens the wait if it is exact, and the host is still off in time', async () => {
    const { alpha, waitMs } = await measured(watchdogKinds.exact);
    expect(waitMs).toBeLessThan(4 * watchdogMs);
    await expectOffInTime(await activeWith(watchdogKinds.exact), ends[killedInStop]);
    const events = await disk.cluster.events(disk.cluster.host('beta'), 0);
    expect(JSON.stringify(events)).toContain(`${durationText(waitMs)} for the watchdog`);
    expect(alpha.unitLog('holdfast')).toContain('asked to measure it');
  });

  it('lengthens it if it is slower than every known device', async () => {
    const slowest = { ...watchdogKinds.exact, rounds: 2.4 };
    expect((await measured(slowest)).waitMs).toBeGreaterThan(4 * watchdogMs);
    await expectOffInTime(await activeWith(slowest), ends[killedInStop]);
  });
});

describe('a host with a slow watchdog', () => {
  it('resets itself when holdfast stops and the cluster cannot learn that its service has', async () => {
    const alpha = await activeWith(watchdogKinds.tco);
    const before = disk.watchdogOf(alpha).resets;
    await disk.cluster.lab.partition([['alpha'], ['beta'], ['gamma']]);
    await alpha.stopUnit('holdfast').catch(() => {});
    await expect.poll(() => alpha.state, { timeout: patienceMs }).toBe('off');
    expect(alpha.unitLog('holdfast')).toContain('resetting this host: holdfast stops');
    expect(disk.watchdogOf(alpha).resets).toBe(before);
  });

  it('is off before its resources start elsewhere by time alone', async () => {
    const alpha = await activeWith(watchdogKinds.tco);
    await holdfast(alpha, ['set', 'takeover=lease']);
    await holdfast(alpha, ['fence', 'delete', 'san']);
    await expectOffInTime(alpha, ends[killedInStop]);
  });
});
