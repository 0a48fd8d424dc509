import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { TaskStatus } from '../../src/features/tasks/model.ts';
import { cutOff } from './cut-off.ts';
import { config, holdfast, MachineCluster, TestPackages, until } from './machine-cluster.ts';
import { type ServiceSigns, ServiceWatch } from './service-watch.ts';

/** The watch looks every 10 ms, and a busy machine lets it wait. */
const marginMs = 300;

const dump: ServiceSigns = { process: /^(?:\S*\/)?sleep 81818$/ };

const units: Readonly<Record<string, string>> = {
  'good.service': '[Service]\nType=oneshot\nExecStart=/bin/sh -c "echo 12 files saved"\n',
  'bad.service': '[Service]\nExecStart=/bin/sh -c "echo disk full; exit 3"\n',
  'dump.service': '[Service]\nType=oneshot\nExecStart=/bin/sleep 81818\n',
  'dump.timer': '[Timer]\nOnCalendar=daily\n[Install]\nWantedBy=timers.target\n',
};

const text = `${config.replace('resources:', 'options: { loss-limit: 0 }\nresources:')}tasks:
  good: { run: "systemd:good" }
  bad: { run: "systemd:bad.service" }
  dump: { run: "systemd:dump" }
`;

describe('a task that runs a systemd unit', () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;

  beforeAll(async () => {
    const { deb } = await packages.current();
    cluster = await MachineCluster.up('units', deb);
    for (const host of cluster.lab.hosts) {
      for (const [name, unit] of Object.entries(units)) {
        await host.writeFile(`/etc/systemd/system/${name}`, unit);
      }
      await host.execOrThrow(['systemctl', 'daemon-reload']);
      await host.execOrThrow(['systemctl', 'enable', '--now', 'dump.timer']);
    }
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });

  async function dumpStatus(): Promise<TaskStatus | undefined> {
    const { tasks } = JSON.parse(await holdfast(cluster.running, 'task', 'list', '--json')) as {
      readonly tasks: readonly { readonly status: TaskStatus | undefined }[];
    };
    return tasks.flatMap(({ status }) => status ?? []).find(({ task }) => task === 'dump');
  }

  test('whose timer is enabled is a warning', async () => {
    const { running } = cluster;
    await running.writeFile('/srv/tasks.yaml', text);
    const applied = await running.exec([
      'holdfast',
      'apply',
      '--yes',
      '-f',
      '/srv/tasks.yaml',
      '--wait',
    ]);
    expect(applied.exitCode, applied.stderr).toBe(0);
    expect(`${applied.stdout}${applied.stderr}`).toContain(
      'dump.timer starts dump.service as well, on each node where it is enabled',
    );
    for (const host of cluster.lab.hosts) {
      await host.execOrThrow(['systemctl', 'disable', '--now', 'dump.timer']);
    }
  });

  test('ends with the lease before another node runs it, and on request', async () => {
    const { lab, running } = cluster;
    await holdfast(running, 'task', 'run', 'dump');
    const watch = new ServiceWatch(lab, [dump]);
    try {
      await until('one host runs it', async () => watch.hosts(dump).length === 1);
      const owner = lab.host(watch.hosts(dump)[0] ?? '');
      const { atMs, takeoverMs } = await cutOff(cluster, owner, () =>
        until('another host runs it', async () =>
          watch.hosts(dump).some((name) => name !== owner.name),
        ),
      );
      expect(watch.overlaps()).toEqual([]);
      const stoppedAfterMs = (watch.lastSeenMs(dump, owner.name) ?? atMs) - atMs;
      expect(stoppedAfterMs).toBeLessThan(takeoverMs + marginMs);
      await holdfast(running, 'task', 'stop', 'dump');
      await until('it has ended', async () => (await dumpStatus())?.run === undefined);
      expect((await dumpStatus())?.ends.at(-1)).toMatchObject({ outcome: 'stopped' });
      await until('no host runs it', async () => watch.hosts(dump).length === 0);
    } finally {
      await watch.stop();
    }
  });

  // At the end: the failure remains a problem of the cluster.
  test('has the result of the unit, and what it has logged', async () => {
    const { running } = cluster;
    const good = await holdfast(running, 'task', 'run', 'good', '--wait');
    expect(good).toMatch(/^good is done on \w+: 12 files saved\n$/);
    const bad = await running.exec(['holdfast', 'task', 'run', 'bad', '--wait']);
    expect([bad.exitCode, bad.stderr]).toEqual([113, expect.stringContaining('disk full')]);
    const history = JSON.parse(await holdfast(running, 'task', 'history', 'bad', '--json'));
    expect(history).toMatchObject({ status: { ends: [{ outcome: 'failed', exitCode: 3 }] } });
  });
});
