import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { findUnifiedMount } from '../../../src/runtime/gate/control-group.ts';
import { bootedUnits } from './booted-units.ts';
import { until } from './support.ts';

const groups = String(findUnifiedMount());

/** For operations while systemd is hardly ever there. */
const busyMs = 60_000;

function run([file, ...argv]: readonly [string, ...string[]]): Promise<unknown> {
  return promisify(execFile)(file, argv);
}

describe('units of a booted systemd', () => {
  const { machine, events, journal, call, perform, show, killMain, writeUnit } = bootedUnits();

  beforeAll(() => {
    writeUnit('web', 'ExecStart=/bin/sh -c "sleep 1001 & exec sleep 1000"');
    writeUnit('stray', 'KillMode=process\nExecStart=/bin/sh -c "sleep 1001 & exec sleep 1000"');
    writeUnit('bad', 'Type=oneshot\nExecStart=/bin/sh -c "exit 3"');
    const words = 'echo 2026/12/20 08:30:15 [emerg] no such thing; echo test failed; exit 1';
    writeUnit('sorry', `Type=oneshot\nExecStart=/bin/sh -c "${words}"`);
    writeUnit('slow', 'Type=notify\nExecStart=/bin/sleep 1000');
    writeUnit('early', 'ExecStart=/bin/sleep 1000');
    writeUnit('lazy', 'ExecStart=/bin/sh -c "sleep 0.2; exec sleep 1000"');
    writeUnit(
      'needy',
      'ExecStart=/bin/sleep 1000\n[Unit]\nRequires=web.service\nAfter=web.service',
    );
    // As Debian's packages mariadb-server and postgresql-common have them.
    writeUnit('maria', 'ExecStart=/bin/sleep 1000');
    machine.run('ln', '-s', 'maria.service', '/etc/systemd/system/my.service');
    const every = 'Type=oneshot\nExecStart=/bin/true\nRemainAfterExit=yes';
    writeUnit('postgres', `${every}\n[Unit]\nWants=postgres@main.service`);
    writeUnit(
      'postgres@',
      'Restart=always\nRestartSec=0\nExecStart=/bin/sleep 1000\n[Unit]\nPartOf=postgres.service\nBefore=postgres.service',
    );
    writeUnit('eager', 'Restart=always\nRestartSec=0\nExecStart=/bin/sleep 1000');
    machine.run('systemctl', 'daemon-reload');
  });

  afterEach(async () => {
    for (const unit of ['web', 'stray', 'bad', 'sorry', 'slow', 'eager', 'lazy'])
      await perform('stop', unit);
  });

  test('a unit starts, runs and stops', async () => {
    expect(await perform('monitor', 'web')).toMatchObject({ exitCode: 7 });
    expect(await perform('start', 'web')).toMatchObject({ status: 'done', exitCode: 0 });
    expect(await perform('monitor', 'web')).toMatchObject({ exitCode: 0 });
    expect(await perform('stop', 'web')).toMatchObject({ exitCode: 0 });
    expect(await perform('monitor', 'web')).toMatchObject({ exitCode: 7 });
    expect(events).toEqual([]);
  });

  test('two stops of one unit both end, although systemd makes one job of them', async () => {
    writeUnit('renamed', 'ExecStart=/bin/sleep 1000\nExecStop=/bin/sleep 1');
    machine.run('systemctl', 'daemon-reload');
    await perform('start', 'renamed');
    const ends = await Promise.all([perform('stop', 'renamed'), perform('stop', 'renamed')]);
    expect(ends.map(({ status, exitCode }) => `${status} ${exitCode}`)).toEqual([
      'done 0',
      'done 0',
    ]);
  });

  test('the death of a unit is told immediately, and its next start works', async () => {
    await perform('start', 'web');
    killMain('web');
    await until(() => events.length > 0);
    expect(events).toEqual([
      { instance: 'web', detail: expect.stringContaining('signal, status 9') },
    ]);
    expect(await perform('start', 'web')).toMatchObject({ exitCode: 0 });
  });

  test('a unit stops while ours is being stopped, which waits for it', async () => {
    const seconds = 'ExecStart=/bin/sleep 1000\nExecStop=/bin/sleep 30';
    writeUnit('holdfast', seconds);
    machine.run('systemctl', 'daemon-reload');
    machine.run('systemctl', 'start', 'holdfast');
    await perform('start', 'web');
    for (const verb of ['restart', 'stop']) {
      machine.run('systemctl', '--no-block', verb, 'holdfast');
      expect(await perform('stop', 'web', 5000), verb).toMatchObject({ exitCode: 0 });
      expect(show('holdfast', 'ActiveState')).toBe('deactivating');
      machine.run('systemctl', 'kill', '--signal=KILL', 'holdfast');
      await until(() => show('holdfast', 'ActiveState').trim() !== 'deactivating', 20_000);
      if (verb === 'restart') await perform('start', 'web');
    }
  });

  test('the journal says why a start by hand is refused', async () => {
    await call('prepare', ['web'], 5);
    await perform('stop', 'web');
    expect(machine.tryRun('systemctl', 'start', 'web')).toBe(false);
    await expect
      .poll(journal, { timeout: busyMs })
      .toContain('the start of web.service was refused: holdfast decides');
  });

  test('a restart that somebody else asks for is no failure', async () => {
    await perform('start', 'web');
    // Often, for a look may fall into each moment of a restart.
    machine.run('sh', '-c', 'for i in $(seq 100); do systemctl restart web || exit; done');
    expect(await perform('monitor', 'web')).toMatchObject({ exitCode: 0 });
    expect(events).toEqual([]);
    killMain('web');
    await until(() => events.length > 0);
  });

  test('a unit that the configuration knows no more is the administrators again once it is stopped', async () => {
    await call('prepare', ['eager'], 5);
    await perform('start', 'eager');
    await call('prepare', [], 5);
    expect(show('eager', 'Restart')).toBe('no');
    await perform('stop', 'eager');
    expect(show('eager', 'Restart')).toBe('always');
  });

  test('a unit that systemd would restart by itself stays down', async () => {
    await perform('start', 'eager');
    expect(show('eager', 'Restart')).toBe('no');
    killMain('eager');
    await until(() => events.length > 0);
    expect(await perform('monitor', 'eager')).toMatchObject({ exitCode: 7 });
  });

  test('processes that a dead unit leaves behind fail its monitor and end before its next start', async () => {
    await perform('start', 'stray');
    killMain('stray');
    await until(() => events.length > 0);
    expect(await perform('monitor', 'stray')).toMatchObject({
      exitCode: 1,
      reason: expect.stringMatching(/its processes are left: process \d+ \(sleep\)/),
    });
    expect(await perform('start', 'stray')).toMatchObject({ exitCode: 0 });
    const file = join(groups, 'system.slice/stray.service/cgroup.procs');
    // The shell starts the one, then becomes the other: none of those from before is there.
    await until(() => machine.run('cat', file).split('\n').length === 2);
    expect(await perform('stop', 'stray')).toMatchObject({ exitCode: 0 });
    expect(await perform('monitor', 'stray')).toMatchObject({ exitCode: 7 });
  });

  test('once the gate is shut its units are dead and start no more, by whoever asks', async () => {
    await perform('start', 'web');
    const guarded = await call('controlGroups', 'web');
    expect(guarded).toEqual([join(groups, 'system.slice/web.service')]);
    await call('putDown', 5, guarded);
    while (((await call('left', 5, guarded)) as string[]).length > 0)
      await call('putDown', 5, guarded);
    expect(await perform('start', 'web')).toMatchObject({
      status: 'refused',
      reason: 'the lease of this node has ended',
    });
    expect(machine.tryRun('systemctl', 'start', 'web')).toBe(false);
    await call('open', 5);
    expect(await perform('start', 'web')).toMatchObject({ exitCode: 0 });
  });

  test.each([
    ['my', 'maria.service'],
    ['postgres', 'postgres@main.service'],
  ])('%s ends with the gate, though the processes are those of %s', async (unit, real) => {
    // Known before it runs: the heart must know them when the start begins.
    const guarded = (await call('controlGroups', unit)) as string[];
    await perform('start', unit);
    expect(show(real, 'ActiveState')).toBe('active');
    expect(guarded).toContain(join(groups, show(real, 'ControlGroup')));
    await call('putDown', 5, guarded);
    while (((await call('left', 5, guarded)) as string[]).length > 0)
      await call('putDown', 5, guarded);
    await until(() => show(real, 'ActiveState') !== 'active');
    expect(machine.tryRun('systemctl', 'start', real)).toBe(false);
    await call('open', 5);
    await perform('stop', unit);
    expect(await perform('start', unit)).toMatchObject({ exitCode: 0 });
    expect(show(real, 'ActiveState')).toBe('active');
    expect(await perform('stop', unit)).toMatchObject({ exitCode: 0 });
    expect(show(real, 'ActiveState')).toBe('inactive');
  });

  test('a unit that fails and one that is too slow are told with the reason', async () => {
    expect(await perform('start', 'bad')).toMatchObject({
      exitCode: 1,
      reason: 'bad.service is failed: exit-code, status 3',
    });
    expect(await perform('start', 'sorry')).toMatchObject({
      exitCode: 1,
      reason: 'sorry.service is failed (exit-code, status 1): [emerg] no such thing',
    });
    await call('prepare', ['slow'], 5);
    expect(await perform('start', 'slow', 1_500)).toMatchObject({
      status: 'timed-out',
      reason: 'no end within 1.5 s; the unit is activating (start)',
    });
    expect(await perform('stop', 'slow')).toMatchObject({ exitCode: 0 });
  });

  test('a unit that does not even begin is not told with the words of a former run', async () => {
    const needs = '[Unit]\nRequires=base.service\nAfter=base.service';
    writeUnit('base', 'Type=oneshot\nExecStart=/bin/true');
    writeUnit('upper', `ExecStart=/bin/sh -c "echo error of yesterday; exec sleep 1000"\n${needs}`);
    // What no other unit speaks of is forgotten once it has ended.
    writeUnit('speaker', 'ExecStart=/bin/sleep 1000\n[Unit]\nAfter=upper.service');
    machine.run('systemctl', 'daemon-reload');
    machine.run('systemctl', 'start', 'speaker');
    expect(await perform('start', 'upper')).toMatchObject({ exitCode: 0 });
    machine.run('systemctl', 'stop', 'upper');
    writeUnit('base', 'Type=oneshot\nExecStart=/bin/false');
    machine.run('systemctl', 'daemon-reload');
    const { reason } = (await perform('start', 'upper')) as { readonly reason: string };
    expect(reason).toBe('upper.service is inactive: dependency');
    await perform('stop', 'upper');
    machine.run('systemctl', 'stop', 'speaker');
  });

  test('a unit that does not exist is told with the nearest one', async () => {
    expect(await perform('start', 'stary')).toMatchObject({
      status: 'not-installed',
      exitCode: 5,
      reason: 'there is no unit stary.service; did you mean stray?',
    });
    expect(await perform('stop', 'stary')).toMatchObject({ exitCode: 0 });
  });

  test('a unit starts only where the cluster starts it, whoever asks', async () => {
    await call('prepare', ['web', 'lazy'], 5);
    expect(machine.tryRun('systemctl', 'start', 'web')).toBe(false);
    expect(machine.tryRun('systemctl', 'start', 'needy')).toBe(false);
    expect(await perform('monitor', 'web')).toMatchObject({ exitCode: 7 });
    expect(await perform('start', 'web')).toMatchObject({ exitCode: 0 });
    machine.run('systemctl', 'restart', 'web');
    machine.run('systemctl', 'start', 'needy');
    machine.run('systemctl', 'stop', 'needy');
    // Another gate while it runs, as where the configuration now keeps it without a lease.
    await call('open', 6);
    await call('prepare', ['web', 'lazy'], 6);
    machine.run('systemctl', 'restart', 'web');
    expect(await perform('stop', 'web')).toMatchObject({ exitCode: 0 });
    expect(machine.tryRun('systemctl', 'start', 'web')).toBe(false);
    expect(events).toEqual([]);
  });

  test('a unit that reports something while it is being stopped has not appeared', async () => {
    await call('prepare', ['web'], 5);
    for (let round = 1; round <= 10; round += 1) {
      expect(await perform('start', 'web')).toMatchObject({ exitCode: 0 });
      const reports = Array.from({ length: 20 }, (_, at) =>
        run(machine.in('systemctl', 'set-property', '--runtime', 'web', `CPUWeight=${at + 1}`)),
      );
      await Promise.race(reports);
      expect(await perform('stop', 'web')).toMatchObject({ exitCode: 0 });
      await Promise.all(reports);
    }
    expect(events).toEqual([]);
  });

  test('the parts of a unit start only where the cluster runs it, and a name without a unit changes nothing', async () => {
    const part = 'postgres@main';
    await call('prepare', ['postgres@', 'postgres'], 5);
    expect(machine.tryRun('systemctl', 'start', part)).toBe(false);
    expect(await perform('start', 'postgres')).toMatchObject({ exitCode: 0 });
    machine.run('systemctl', 'restart', part);
    expect(await perform('stop', 'postgres')).toMatchObject({ exitCode: 0 });
    expect(machine.tryRun('systemctl', 'start', part)).toBe(false);
    await call('prepare', [], 5);
    machine.run('systemctl', 'start', part);
    machine.run('systemctl', 'stop', part);
  });

  test('a unit that runs without an order is reported, and its restart is not refused before the cluster has ruled', async () => {
    machine.run('systemctl', 'start', 'early');
    await call('prepare', ['early'], 5);
    machine.run('systemctl', 'restart', 'early');
    expect(events).toEqual([]);
    // The addition is lost, and with it what holds the unit back.
    expect(await perform('stop', 'early')).toMatchObject({ exitCode: 0 });
    machine.run('systemctl', 'revert', 'early');
    machine.run('systemctl', 'start', 'early');
    await until(() => events.length > 0);
    expect(events[0]).toEqual({ appeared: 'early.service' });
    expect(await perform('stop', 'early')).toMatchObject({ exitCode: 0 });
    expect(machine.tryRun('systemctl', 'start', 'early')).toBe(false);
  });

  test('a unit that its administrator has stopped starts only by order, once a probe has seen that', async () => {
    writeUnit('late', 'ExecStart=/bin/sleep 1000');
    machine.run('systemctl', 'daemon-reload');
    machine.run('systemctl', 'start', 'late');
    await call('prepare', ['late'], 5);
    machine.run('systemctl', 'stop', 'late');
    expect(await perform('probe', 'late')).toMatchObject({ exitCode: 7 });
    expect(machine.tryRun('systemctl', 'start', 'late')).toBe(false);
  });

  test('what happens to systemd, its bus and logind touches no unit and fails no operation', async () => {
    await perform('start', 'web');
    const ran = show('web', 'MainPID');
    const shocks = [
      ['daemon-reexec'],
      ['daemon-reload'],
      ['restart', 'dbus'],
      ['restart', 'systemd-logind'],
    ];
    for (const shock of shocks) {
      const again = `systemctl reset-failed; systemctl ${shock.join(' ')}`;
      const rounds = `for i in 1 2 3 4 5; do ${again} || exit; done; systemctl reset-failed`;
      const over = run(machine.in('sh', '-c', rounds));
      let isOver = false;
      void over.then(() => {
        isOver = true;
      });
      while (!isOver) {
        expect(await perform('monitor', 'web', busyMs), shock[0]).toMatchObject({ exitCode: 0 });
        expect(await perform('start', 'lazy', busyMs), shock[0]).toMatchObject({ exitCode: 0 });
        expect(await perform('stop', 'lazy', busyMs), shock[0]).toMatchObject({ exitCode: 0 });
      }
      await over;
    }
    expect(events).toEqual([]);
    expect(show('web', 'MainPID')).toBe(ran);
  });

  test('events go on after a restart of the bus and of systemd itself', async () => {
    for (const restart of [['restart', 'dbus'], ['daemon-reexec']]) {
      await perform('start', 'web');
      events.length = 0;
      machine.run('systemctl', ...restart);
      killMain('web');
      await until(() => events.length > 0);
    }
  });

  test('everything works while there is no bus', async () => {
    machine.run('systemctl', 'stop', 'dbus.socket', 'dbus.service');
    const started = await perform('start', 'web');
    expect(started, JSON.stringify(started)).toMatchObject({ exitCode: 0 });
    killMain('web');
    await until(() => events.length > 0);
    expect(await perform('stop', 'web')).toMatchObject({ exitCode: 0 });
    machine.run('systemctl', 'start', 'dbus.socket', 'dbus.service');
  });
});
