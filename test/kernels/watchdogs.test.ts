import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { MeasureReport } from '../../src/cli/nodes/measure-watchdog.ts';
import type { SelfReset } from '../../src/model/fencing/self-reset.ts';
import { watchdogWaitMs } from '../../src/model/fencing/watchdog.ts';
import { type Device, devices, TIMEOUT_MS, WatchedCluster } from './watched-cluster.ts';

/** Times are those of the guests. From a feed to the reset: Intel's TCO counts twice. */
const realMs: Readonly<Record<Device, number>> = {
  i6300esb: TIMEOUT_MS,
  tco: 2 * TIMEOUT_MS,
  softdog: TIMEOUT_MS,
};
/** "Just before": room for the time since the last feed, and for the tick of a device. */
const earlyMs = 900;

/** Shell commands on a node. */
const findHeart = 'heart=$(systemctl show --value --property MainPID holdfast)';
const stopHeart = 'kill -STOP "$heart"';
const killHeart = (device: Device): string =>
  `sleep ${(realMs[device] - earlyMs) / 1000}; kill -KILL "$heart"; echo '<2>test: killed' >/dev/kmsg`;

let watched: WatchedCluster;

/** What became of a node after a fault. */
interface Outcome {
  /** From the beginning of the fault to the reset. */
  readonly resetAfterMs: number;
  readonly isByWatchdog: boolean;
  /** The serial console since the fault. */
  readonly console: string;
  /** The event after its boot. */
  readonly reported: SelfReset;
}

/**
 * Does something to a node, and checks that it is reset before the cluster says that it is off. `fault` resolves with its
 * real time. The node stays cut off until then: a new incarnation that joins would make the fencing unnecessary.
 */
async function fenced(device: Device, fault: () => Promise<number>): Promise<Outcome> {
  const { cluster, judge } = watched;
  const { lab } = cluster;
  const { kernel } = watched.host(device);
  const after = await cluster.lastEvent(judge);
  const before = kernel.console().length;
  const faultAt = await fault();
  await lab.cut(device, 0);
  const down = await watched.event('node-down', device, after);
  const saidAt = await watched.earliestRealMs(down.atMs);
  const resetAt = kernel.resets().find(({ atMs }) => atMs > faultAt)?.atMs ?? Number.NaN;
  const [resetAfterMs, saidAfterMs] = [resetAt, saidAt].map((it) => (it - faultAt) / lab.slow) as [
    number,
    number,
  ];
  console.log(
    `${device}: reset after ${resetAfterMs.toFixed()} ms, confirmed off after ${saidAfterMs.toFixed()} ms`,
  );
  expect(down.what).toMatchObject({ proof: 'fencing' });
  expect(resetAfterMs, `the reset of ${device}`).toBeLessThan(saidAfterMs);
  await watched.repair(watched.host(device));
  const { what } = await watched.event('node-reset', device, after);
  return {
    resetAfterMs,
    isByWatchdog: kernel.events().some(({ name, atMs }) => name === 'WATCHDOG' && atMs > faultAt),
    console: kernel.console().slice(before),
    reported: what as SelfReset,
  };
}

/** Starts a script on a node, and resolves with the real time at which it has done its first part. */
async function begin(device: Device, first: string, then = ''): Promise<number> {
  const { child, ended } = watched.host(device).spawn(['sh', '-ec', `${first}; echo; ${then}`]);
  const begun = new Promise<number>((resolve) =>
    child.stdout?.once('readable', () => resolve(Date.now())),
  );
  const failed = ended.then(({ exitCode, stderr }) =>
    exitCode === 0 ? begun : Promise.reject(new Error(stderr)),
  );
  return Promise.race([begun, failed]);
}

/** All three nodes simultaneously. None is still under way when this ends. */
async function onEach(check: (device: Device) => Promise<void>): Promise<void> {
  const checks = devices.map(check);
  await Promise.allSettled(checks);
  await Promise.all(checks);
}

function expectResetByDevice(device: Device, outcome: Outcome): void {
  if (device === 'softdog') expect(outcome.console).toContain('softdog: Initiating system reboot');
  else expect(outcome.isByWatchdog, `qemu's ${device} has run out`).toBe(true);
}

describe('nodes with i6300esb, TCO and softdog', () => {
  beforeAll(async () => {
    watched = await WatchedCluster.up(`kernels-${process.pid % 10_000}`);
  });
  afterAll(() => watched?.cluster.down());
  beforeEach(() => watched.ready());

  it('are off before the cluster says so when their hearts are stopped', async () => {
    await onEach(async (device) => {
      const outcome = await fenced(device, () => begin(device, `${findHeart}; ${stopHeart}`));
      expectResetByDevice(device, outcome);
      expect(outcome.resetAfterMs).toBeGreaterThan(realMs[device] - earlyMs);
      // Only the driver of i6300esb knows after the boot that its device has run out.
      expect(outcome.reported).toMatchObject({
        cause: device === 'i6300esb' ? 'fault' : 'unknown',
        reason: expect.stringContaining('its watchdog /dev/watchdog0'),
      });
    });
  });

  it('are off before the cluster says so when their hearts are killed just before the time ends', async () => {
    // Otherwise systemd starts the next heart, which finds the order on the disk and does the work of the device.
    const hangSystemd = 'echo 1 >/sys/fs/cgroup/init.scope/cgroup.freeze';
    await onEach(async (device) => {
      const outcome = await fenced(device, () =>
        begin(device, `${findHeart}; ${hangSystemd}; ${stopHeart}`, killHeart(device)),
      );
      expectResetByDevice(device, outcome);
      // The close has fed the device.
      expect(outcome.resetAfterMs).toBeGreaterThan(2 * (realMs[device] - earlyMs));
      expect(outcome.reported).toMatchObject({
        cause: 'fault',
        reason: expect.stringContaining('was killed'),
      });
    });
  });

  it('are off before the cluster says so when their units are stopped, with the same kill', async () => {
    await onEach(async (device) => {
      const stop = `systemctl stop --no-block holdfast & ${killHeart(device)}`;
      const outcome = await fenced(device, () => begin(device, `${findHeart}; ${stopHeart}`, stop));
      expect(outcome.console).toContain('test: killed');
      expect(outcome.reported.reason).toMatch(/killed|watchdog/);
    });
  });

  it('give the reason of a reset by the heart on the console, and in the events after the boot', async () => {
    const { cluster, judge } = watched;
    const cutOff = async (device: Device): Promise<number> => {
      const now = Date.now();
      await cluster.lab.cut(device, 0);
      return now;
    };
    const faults: Readonly<Record<Device, () => Promise<number>>> = {
      i6300esb: async () => {
        await watched.host('i6300esb').kernel.hangDisk('fence');
        return cutOff('i6300esb');
      },
      tco: () => cutOff('tco'),
      softdog: async () => {
        const host = watched.host('softdog');
        const resets = host.kernel.resets().length;
        await host.kernel.hangDisk('data');
        await host.execOrThrow(['pkill', '-USR1', '-x', 'job']);
        // The order of the judge would reset the node before its stop is late.
        await judge.kernel.hangDisk('fence');
        const cutAt = await cutOff('softdog');
        await cluster.until('softdog is reset', () => host.kernel.resets().length > resets);
        await judge.kernel.releaseDisk('fence');
        return cutAt;
      },
    };
    const reasons: Readonly<Record<Device, RegExp>> = {
      i6300esb: /no lease, and (cannot|could not) read the disks of the fence device san/,
      tco: /judge has fenced this node with the device san/,
      softdog: /it had lost its lease, and process \d+ \(job\) did not stop in time/,
    };
    await onEach(async (device) => {
      const outcome = await fenced(device, faults[device]);
      expect(outcome.console).toMatch(reasons[device]);
      expect(outcome.reported).toMatchObject({
        cause: 'fault',
        reason: expect.stringMatching(reasons[device]),
      });
    });
    const { stdout } = await cluster.tryHoldfast(judge, ['status']);
    expect(stdout).toMatch(/softdog.*reset itself/);
  });

  it('are measured on request, and only the exact devices get a shorter wait', async () => {
    const { cluster, judge } = watched;
    const after = await cluster.lastEvent(judge);
    await onEach(async (device) => {
      const text = await cluster.holdfast(
        judge,
        'fence',
        'test',
        '--measure',
        device,
        '--yes',
        '--json',
      );
      const { resetMs, waitMs } = (JSON.parse(text) as { readonly measured: MeasureReport })
        .measured;
      console.log(`${device}: measured at most ${resetMs} ms, others wait ${waitMs} ms`);
      expect(resetMs).toBeGreaterThan(realMs[device]);
      expect(waitMs < watchdogWaitMs(TIMEOUT_MS), `${device}: ${waitMs} ms`).toBe(device !== 'tco');
      const { what } = await watched.event('node-reset', device, after);
      expect(what).toMatchObject({ cause: 'asked' });
    });
  });
});
