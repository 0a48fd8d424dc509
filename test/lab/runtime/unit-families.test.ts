import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { OPEN_CALLS_MAX } from '../../../src/runtime/systemd/call-window.ts';
import { bootedUnits } from './booted-units.ts';
import { until } from './support.ts';

const { machine, events, call, perform, show, killMain, writeUnit, startWorker, stopWorker } =
  bootedUnits();
const server = 'ExecStart=/bin/sleep 1000';
const wrapper = 'Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true';
/** The reload lasts until the test ends its process. With the file, it only leaves that process behind. */
const reload =
  'ExecReload=/bin/sh -c "sleep 1000 & echo $$! >/run/%N.reload; [ -e /run/quick ] || wait"';
const sh = (line: string) => machine.run('sh', '-c', line);
const states = (...units: string[]) => units.map((unit) => show(unit, 'ActiveState'));
const soon = { timeout: 20_000 };

async function expectCode(action: string, unit: string, exitCode: number, timeoutMs = 30_000) {
  const answer = await perform(action, unit, timeoutMs);
  expect(answer, `${action} ${unit}: ${answer.reason}`).toMatchObject({ status: 'done', exitCode });
}

async function start(unit: string) {
  await call('prepare', [unit], 5);
  await expectCode('start', unit, 0);
}

beforeAll(() => {
  const units = {
    db: `${wrapper}\n[Unit]\nWants=db@main.service`,
    'db@': `${server}\n[Unit]\nPartOf=db.service\nBefore=db.service`,
    script:
      'Type=forking\nRemainAfterExit=yes\nGuessMainPID=no\nExecStart=/bin/sh -c "sleep 1000 &"',
    hollow: 'Type=forking\nRemainAfterExit=yes\nGuessMainPID=no\nExecStart=/bin/true',
    front: `${wrapper}\n${reload}\n[Unit]\nWants=back.service`,
    back: `${server}\n[Unit]\nPartOf=front.service`,
    switch: `${wrapper}\n${reload}\nExecStop=/bin/true`,
    filter: `Type=forking\nRemainAfterExit=yes\nGuessMainPID=no\nExecStart=/bin/true\n${reload}`,
    launcher: `Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh -c "sleep 1000 & echo $$! >/run/launcher.pid"\n${reload}`,
    app: `${server}\n[Unit]\nWants=side.service`,
    side: `${server}\n[Unit]\nPartOf=app.service`,
    ...Object.fromEntries(
      ['PartOf', 'BindsTo', 'Requires'].map((key) => [
        key,
        `${server}\n[Unit]\n${key}=app.service\nAfter=app.service`,
      ]),
    ),
    'app.socket': '[Socket]\nListenStream=/run/app.sock\n[Install]\nWantedBy=sockets.target',
    tidy: [
      server,
      ...['Reload', 'Stop', 'StopPost'].map((it) => `Exec${it}=/bin/touch /run/tidy/${it}`),
    ].join('\n'),
    'job.timer': '[Timer]\nOnActiveSec=1h',
    'job-too.timer': '[Timer]\nOnActiveSec=1h\nUnit=job.service',
    job: server,
    'lazy.socket': '[Socket]\nListenStream=/run/lazy.sock',
    lazy: server,
    rules: `${wrapper}\nExecStop=/bin/touch /run/rules-removed`,
    exports: `${wrapper}\nExecStop=/bin/touch /run/unexported\n[Unit]\nWants=mountd.service\nAfter=mountd.service`,
    mountd: `${server}\n[Unit]\nBindsTo=exports.service`,
    'srv.mount': '[Mount]\nWhat=tmpfs\nWhere=/srv\nType=tmpfs',
    memory: `${server}\nSlice=apps.slice`,
    'tenant@': server,
  };
  for (const [name, lines] of Object.entries(units)) writeUnit(name, lines);
  sh('systemctl daemon-reload');
});

describe('a unit that only wraps its server', () => {
  test('fails with that server, and not with a restart of it by hand', async () => {
    await start('db');
    sh(
      'for i in $(seq 10); do systemctl reset-failed; systemctl restart db@main && systemctl restart db; done',
    );
    await expectCode('monitor', 'db', 0);
    expect(events).toEqual([]);
    killMain('db@main');
    await until(() => events.length > 0);
    expect(events[0]).toEqual({
      instance: 'db',
      detail: 'db@main.service is failed: signal, status 9',
    });
    await expectCode('monitor', 'db', 7);
    await expectCode('stop', 'db', 0);
  });

  test('does not take the processes of a reload for its server', async () => {
    const units = ['front', 'switch', 'filter', 'launcher'];
    const monitorAll = async () => {
      for (const unit of units) await expectCode('monitor', unit, 0);
    };
    const areAll = (state: RegExp) => units.every((unit) => state.test(show(unit, 'SubState')));
    const endReloads = async () => {
      sh('kill $(cat /run/*.reload)');
      await until(() => areAll(/exited/));
      await monitorAll();
    };
    const ages = () => sh('ps -o etimes= $(cat /run/*.reload) || true').match(/\d+/g);
    await call('prepare', units, 5);
    for (const unit of units) await expectCode('start', unit, 0);
    await monitorAll();
    sh(`systemctl reload --no-block ${units.join(' ')}`);
    // A process of a one-shot unit counts as a server after 5 s.
    await until(() => ages()?.filter((it) => Number(it) > 5).length === units.length, 60_000);
    await monitorAll();
    const duringReload = [await call('hazards', 'switch'), await call('reach', 'switch')];
    await endReloads();
    sh(`touch /run/quick; systemctl reload ${units.join(' ')}`);
    await monitorAll();
    await endReloads();
    expect(events).toEqual([]);
    // A reload does not make a unit look as if the lease could stop it.
    expect(duringReload).toMatchObject([null, { controlGroups: [], commandPermits: [] }]);

    sh('kill $(cat /run/launcher.pid)');
    await until(() => sh('ps -o pid= $(cat /run/launcher.pid) || true') === '');
    await expectCode('monitor', 'launcher', 7);
    for (const unit of units) await expectCode('stop', unit, 0);
  });

  test('gains a part that is started by hand', async () => {
    await start('db');
    sh('systemctl start db@other');
    await expect
      .poll(async () => String(await call('controlGroups', 'db')), soon)
      .toContain('db@other');
    await expectCode('stop', 'db', 0);
    expect(machine.tryRun('systemctl', 'start', 'db@other')).toBe(false);
  });

  test('has failed if its processes have exited while no agent was running, and starts again', async () => {
    await start('script');
    await stopWorker();
    sh('systemctl kill --signal=KILL script');
    await until(() => show('script', 'SubState') === 'exited');
    await startWorker();
    await expectCode('monitor', 'script', 7);
    await expectCode('start', 'script', 0);
    expect(show('script', 'SubState')).toBe('running');
    await expectCode('stop', 'script', 0);
  });

  test('fails to start without a process only if it is known as a server', async () => {
    await start('hollow');
    await expectCode('stop', 'hollow', 0);
    const asServer = (unit) => call('perform', 'start', unit, 5, 30_000, { isServer: true });
    expect(await asServer('hollow')).toMatchObject({
      exitCode: 1,
      reason: 'hollow.service is active, but its processes have exited',
    });
    for (const unit of ['script', 'rules']) {
      await call('prepare', [unit], 5);
      expect(await asServer(unit)).toMatchObject({ exitCode: 0 });
      await expectCode('stop', unit, 0);
    }
    sh('rm /run/rules-removed');
  });
});

test('a socket shows the crash of its server, and keeps that server when it is restarted by hand', async () => {
  await start('lazy.socket');
  sh('systemctl start lazy');
  killMain('lazy');
  await until(() => show('lazy', 'ActiveState') === 'failed');
  await expectCode('monitor', 'lazy.socket', 190);
  sh('systemctl start lazy');
  await expectCode('monitor', 'lazy.socket', 0);
  expect(machine.tryRun('systemctl', 'restart', 'lazy.socket')).toBe(false);
  await expectCode('monitor', 'lazy.socket', 190);
  expect(events).toEqual([]);
  killMain('lazy');
  await until(() => events.length > 0);
  await expectCode('stop', 'lazy.socket', 0);
});

describe('the units around a server', () => {
  const around = ['PartOf', 'BindsTo', 'Requires', 'app.socket'];

  test('stop with it, and return with its restart, even after a crash', async () => {
    sh('systemctl enable app.socket');
    await start('app');
    sh(`systemctl start ${around.join(' ')}`);
    for (const hasCrashed of [false, true]) {
      await expectCode('monitor', 'app', 0);
      if (hasCrashed) killMain('app');
      await until(() => !hasCrashed || events.length > 0);
      await expectCode('stop', 'app', 0);
      expect(states('PartOf', 'BindsTo', 'app.socket')).not.toContain('active');
      await expectCode('start', 'app', 0);
      await expect.poll(() => states(...around), soon).toEqual(around.map(() => 'active'));
    }
    await expectCode('stop', 'app', 0);
  });

  test('only degrade it when they fail', async () => {
    await start('app');
    killMain('side');
    await expect
      .poll(() => perform('monitor', 'app'), soon)
      .toMatchObject({ exitCode: 190, reason: 'side.service is failed: signal, status 9' });
    expect(events).toEqual([]);
    await expectCode('stop', 'app', 0);
  });
});

test('the service of two timers starts only where one of them runs', async () => {
  await call('prepare', ['job.timer', 'job-too.timer'], 5);
  for (const timer of ['job.timer', 'job-too.timer']) {
    expect(machine.tryRun('systemctl', 'start', 'job')).toBe(false);
    await expectCode('start', timer, 0);
    sh('systemctl start job');
    await expectCode('stop', timer, 0);
    expect(states('job')).toEqual(['inactive']);
  }
  await call('prepare', [], 5);
  expect(sh('ls /run/holdfast-test/units-runs /run/systemd/system')).not.toContain('job');
});

describe('at the end of the lease', () => {
  test('no command of a unit runs in a pause or after the kill, and its cgroup is never frozen', async () => {
    sh('mkdir /run/tidy');
    await start('tidy');
    await call('leaseEnds', 'tidy', 'pause');
    expect(sh(`cat ${await call('controlGroups', 'tidy')}/cgroup.freeze`)).toBe('0');
    expect(machine.tryRun('systemctl', 'reload', 'tidy')).toBe(false);
    await call('thaw', 'tidy');
    expect(sh('ls /run/tidy')).toBe('');
    sh('systemctl reload tidy');
    await call('leaseEnds', 'tidy', 'pause');
    await call('leaseEnds', 'tidy', 'kill');
    await expectCode('probe', 'tidy', 7);
    expect(sh('ls /run/tidy')).toBe('Reload');
    await call('open', 5);
    await expectCode('start', 'tidy', 0);
    await expectCode('stop', 'tidy', 0);
    expect(sh('ls /run/tidy')).toBe('Reload\nStop\nStopPost');
  });

  test.each(['db', 'job.timer', 'memory', 'tenant@a\\x2db'])(
    '%s is down for the next agent',
    async (unit) => {
      await start(unit);
      await call('leaseEnds', unit, 'kill');
      expect(machine.tryRun('pgrep', '-x', 'sleep')).toBe(false);
      await stopWorker();
      await startWorker();
      await expectCode('probe', unit, 7);
      expect(states(unit)).toEqual(['inactive']);
    },
  );

  test('a unit without a process keeps its stop command, even if a daemon that belongs to it is killed', async () => {
    await start('exports');
    expect(await call('hazards', 'exports')).toEqual({
      outlives: 'exports.service is active without any process',
    });
    await call('leaseEnds', 'exports', 'kill');
    await until(() => show('mountd', 'ActiveState') === 'failed');
    await expectCode('probe', 'exports', 1);
    await expectCode('stop', 'exports', 0);
    expect(machine.tryRun('test', '-e', '/run/unexported')).toBe(true);
  });

  test.each([
    ['rules', 'rules.service is active without any process'],
    ['srv.mount', 'the kernel keeps the file system mounted'],
  ])('%s cannot be stopped, so it is found and stopped later', async (unit, outlives) => {
    await start(unit);
    expect(await call('hazards', unit)).toEqual({ outlives });
    await call('leaseEnds', unit, 'kill');
    await expectCode('probe', unit, 0);
    await expectCode('stop', unit, 0);
    expect(machine.tryRun('sh', '-c', 'test -e /run/rules-removed && ! mountpoint /srv')).toBe(
      true,
    );
  });
});

test('while systemd does not answer, a unit keeps its cgroup, is found without it, and no probe concludes anything', async () => {
  await start('tenant@slow');
  const reach = await call('reach', 'tenant@slow');
  const generator = '/run/systemd/system-generators/slow';
  sh(`mkdir -p /run/systemd/system-generators; mkfifo /run/hold; printf '#!/bin/sh\\nexec head /run/hold\\n' >${generator}
    chmod +x ${generator}; systemctl daemon-reload >/dev/null 2>&1 &`);
  onTestFinished(
    () => void sh(`rm ${generator}; : >/run/hold; systemctl kill -s KILL tenant@slow`),
  );
  await until(() => machine.tryRun('pgrep', '-x', 'head'));
  await expectCode('monitor', 'tenant@slow', 190, 300);
  expect(await call('reach', 'tenant@slow')).toEqual(reach);
  expect(await perform('probe', 'tenant@new', 300)).toMatchObject({ status: 'cancelled' });
  await stopWorker();
  await startWorker();
  expect(await call('reach', 'tenant@slow')).toMatchObject({ isIncomplete: true });
  await call('leaseEnds', 'tenant@slow', 'pause');
  expect(sh(`cat ${reach.controlGroups}/holdfast-paused/cgroup.events`)).toBe(
    'populated 1\nfrozen 1',
  );
});

test('the calls to systemd grow in proportion to the units, and few are open at once', async () => {
  const sent = [];
  for (const count of [10, 100]) {
    const units = Array.from({ length: count }, (_, at) => `tenant@${count}-${at}`);
    await call('prepare', [], 5);
    const before = (await call('busCalls')).sent;
    await call('prepare', units, 5);
    for (const [action, exitCode] of Object.entries({ probe: 7, start: 0, monitor: 0, stop: 0 }))
      expect((await call('all', action, units)).filter((it) => it.exitCode !== exitCode)).toEqual(
        [],
      );
    sent.push((await call('busCalls')).sent - before);
  }
  expect(sent[1]).toBeLessThan(15 * sent[0]);
  expect((await call('busCalls')).openMax).toBe(OPEN_CALLS_MAX);
  expect(events).toEqual([]);
}, 180_000);
