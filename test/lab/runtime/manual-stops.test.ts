import { beforeAll, expect, test } from 'vitest';
import { bootedUnits } from './booted-units.ts';
import { until } from './support.ts';

const { machine, events, call, perform, show, writeUnit, startWorker, stopWorker } = bootedUnits();
const sh = (line: string) => machine.run('sh', '-c', line);
const server = 'ExecStart=/bin/sleep 1000';
const fragile = `ExecStart=/bin/sh -c 'sleep 0.1; [ ! -e /run/typo ] && exec sleep 1000'`;
const needing = (key: string, other: string) =>
  `${server}\n[Unit]\n${key}=${other}.service\nAfter=${other}.service`;
const kill = (unit: string, signal = 'KILL') =>
  `systemctl kill --kill-who=main -s ${signal} ${unit}`;
const resources = [
  'plain',
  'simple',
  'deaf',
  'db',
  'app',
  'bound',
  'far',
  'needy',
  'keen',
  'limited',
];

beforeAll(() => {
  const units = {
    plain: `${server}\nExecStartPre=/bin/test ! -e /run/typo\nExecReload=/bin/sh -c "kill $MAINPID; sleep 0.2"\n[Install]\nWantedBy=multi-user.target`,
    deaf: `${server}\nKillSignal=SIGCONT\nTimeoutStopSec=200ms`,
    db: 'Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n[Unit]\nWants=db@main.service',
    'db@': `ExecStart=/bin/sh -c 'sleep 0.1; [ ! -e /run/typo ] && exec sleep 1000'\n[Unit]\nPartOf=db.service\nBefore=db.service`,
    app: needing('Requires', 'plain'),
    base: `${server}\nRestart=always\nRestartSec=0\n[Unit]\nStartLimitIntervalSec=0`,
    simple: fragile,
    worker: `${needing('Requires', 'plain')}\n[Install]\nWantedBy=multi-user.target`,
    keen: 'Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n[Unit]\nWants=keen@main.service',
    'keen@': `${fragile}\n[Unit]\nPartOf=keen.service\nBefore=keen.service`,
    limited: fragile,
    disk: server,
    bound: needing('BindsTo', 'disk'),
    middle: needing('BindsTo', 'disk'),
    far: needing('Requires', 'middle'),
    needy: needing('Requires', 'base'),
  };
  for (const [name, lines] of Object.entries(units)) writeUnit(name, lines);
  sh('systemctl daemon-reload');
});

const allowHolds = () =>
  call(
    'allowHolds',
    resources.map((it) => `${it}.service`),
  );

async function start(...units: string[]) {
  sh('rm -f /run/typo');
  await call('all', 'stop', resources);
  await call('prepare', resources, 5);
  await allowHolds();
  for (const unit of units) expect(await perform('start', unit)).toMatchObject({ exitCode: 0 });
}

const isHeld = async (unit: string) => (await perform('monitor', unit)).isStoppedByHand === true;

const ends = [
  ['a stop', 'plain', 'systemctl stop plain', true],
  ['a stop that ends with a kill', 'deaf', 'systemctl stop deaf', true],
  ['a stop of a wrapper', 'db', 'systemctl stop db', true],
  ['a stop of the server behind a wrapper', 'db', 'systemctl stop db@main', true],
  ['a stop of a unit whose dependency runs', 'needy', 'systemctl stop needy', true],
  ['a crash', 'plain', kill('plain'), false],
  ['a clean exit', 'plain', kill('plain', 'TERM'), false],
  ['an exit during a reload', 'plain', 'systemctl reload plain; true', false],
  ['a failed restart', 'plain', 'touch /run/typo; ! systemctl restart plain', false],
  ['the crash of a dependency', 'bound', kill('disk'), false],
  ['the crash of the dependency of a dependency', 'far', kill('disk'), false],
] as const;

test.each(ends)('%s (%s: %s) holds: %s', async (_, unit, line, holds) => {
  await start(unit);
  sh(line);
  await until(() => events.length > 0);
  expect([events[0].detail === 'by hand', await isHeld(unit)]).toEqual([holds, holds]);
});

test.each([
  ...ends,
  ['the clean exit of a dependency', 'bound', kill('disk', 'TERM'), false],
  ['a crash after a restart', 'plain', `systemctl restart plain; ${kill('plain', 'TERM')}`, false],
])('while no agent runs, %s (%s: %s) holds: %s', async (_, unit, line, holds) => {
  await start(unit);
  await stopWorker();
  sh(line);
  await startWorker();
  await allowHolds();
  expect(await isHeld(unit)).toBe(holds);
});

test.each([
  ['plain', 'plain', 'KILL'],
  ['plain', 'plain', 'TERM'],
  ['db', 'db@main', 'SEGV'],
])('a crash just after the start of %s is reported (%s, %s)', async (unit, inner, signal) => {
  await start(unit);
  for (const [verb, holds] of [
    ['stop', true],
    ['start', false],
    ['stop', true],
    ['start', false],
  ]) {
    sh(`systemctl ${verb} ${unit}`);
    expect(await isHeld(unit)).toBe(holds);
  }
  sh(kill(inner, signal));
  await until(() => events.some(({ detail }) => detail !== 'by hand'));
  expect(await isHeld(unit)).toBe(false);
});

test.each([
  ['simple', 'simple'],
  ['db', 'db@main'],
])('a start of %s ends a hold only when %s has survived it', async (unit, inner) => {
  await start(unit);
  sh(`systemctl stop ${unit}`);
  await until(() => events.length > 0);
  sh(`touch /run/typo; systemctl start ${unit}`);
  await until(() => show(inner, 'ActiveState') === 'failed');
  expect(await isHeld(unit)).toBe(true);
  sh(`rm /run/typo; systemctl start ${unit} ${inner}`);
  expect(await perform('monitor', unit)).toMatchObject({ exitCode: 0 });
  expect(events.filter(({ detail }) => detail !== 'by hand')).toEqual([]);
  sh(`sleep 5; ${kill(inner)}`);
  await until(() => events.at(-1).detail !== 'by hand');
});

test.each([
  ['limited', 'limited'],
  ['keen', 'keen@main'],
])('a hold of %s ends as a failure when %s reaches its start limit', async (unit, inner) => {
  const lines =
    '[Unit]\\nStartLimitIntervalSec=1h\\nStartLimitBurst=4\\n[Service]\\nRestart=on-failure\\n';
  const directory = `/run/systemd/system/${inner}.service.d`;
  sh(
    `mkdir -p ${directory}; printf '${lines}' >${directory}/60-limit.conf; systemctl daemon-reload`,
  );
  await start(unit);
  sh(`systemctl stop ${unit}`);
  await until(() => events.length > 0);
  sh(`touch /run/typo; systemctl start ${unit}`);
  await until(() => events.some(({ detail }) => detail !== 'by hand'));
  expect(await isHeld(unit)).toBe(false);
  await start(unit);
  expect(show(inner, 'ActiveState')).toBe('active');
});

test('the stop of a wrapper that is no resource fails its servers if it was active, and else holds them', async () => {
  const servers = ['pair@one', 'pair@two'];
  writeUnit('pair', 'Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true');
  writeUnit('pair@', `${server}\n[Unit]\nPartOf=pair.service\nBefore=pair.service`);
  sh('systemctl daemon-reload');
  await call('prepare', servers, 5);
  await call('allowHolds', ['pair@one.service', 'pair@two.service']);
  const seen = [];
  for (const verb of ['start', 'stop']) {
    sh(`systemctl ${verb} pair`);
    for (const unit of servers) expect(await perform('start', unit)).toMatchObject({ exitCode: 0 });
    // Two stops within a second count as one.
    sh('sleep 1.5; systemctl stop pair');
    await until(() => servers.every((unit) => show(unit, 'ActiveState') === 'inactive'));
    seen.push([await isHeld('pair@one'), await isHeld('pair@two')]);
  }
  expect(seen).toEqual([
    [false, false],
    [true, true],
  ]);
  await call('all', 'stop', servers);
});

test('a start by the cluster brings back an enabled unit that a stop by hand has taken down', async () => {
  await start('plain');
  sh('systemctl enable --now worker; systemctl stop plain');
  await start('plain');
  await until(() => show('worker', 'ActiveState') === 'active');
  sh('systemctl disable --now worker');
});

test('a resource that requires the stopped one is not repaired, because that would start both', async () => {
  await start('plain', 'app');
  sh('systemctl stop plain');
  expect([await isHeld('plain'), await isHeld('app')]).toEqual([true, true]);
  await start('plain', 'app');
  await perform('stop', 'plain');
  expect(await perform('monitor', 'app')).toMatchObject({ exitCode: 7 });
});

test('a hold outlasts the agent and a probe, and makes the unit look enabled to a package', async () => {
  await start('plain');
  sh('systemctl stop plain');
  await until(() => events.length > 0);
  await stopWorker();
  await startWorker();
  expect(await perform('probe', 'plain')).toMatchObject({ isStoppedByHand: true });
  expect(sh('systemctl is-enabled plain')).toBe('enabled-runtime');
  sh('systemctl start plain');
  expect(await perform('monitor', 'plain')).toMatchObject({ exitCode: 0 });
  expect(sh('systemctl is-enabled plain; true')).toBe('disabled');
});

test('the end of the lease ends a hold with its permit', async () => {
  await start('plain');
  sh('systemctl stop plain');
  await until(() => events.length > 0);
  await call('leaseEnds', 'plain', 'kill');
  await call('open', 5);
  expect(await perform('monitor', 'plain')).toMatchObject({ exitCode: 7 });
  expect([machine.tryRun('systemctl', 'start', 'plain'), show('plain', 'MainPID')]).toEqual([
    false,
    '0',
  ]);
});

test('a probe after a lost lease neither cancels a waiting start by hand nor takes it for a copy', async () => {
  await start('plain');
  writeUnit('ask-holdfast@', `Type=oneshot\n${server}`);
  sh('systemctl daemon-reload; systemctl stop plain');
  await until(() => events.length > 0);
  await call('leaseEnds', 'plain', 'kill');
  await call('open', 5);
  sh('systemctl start --no-block plain');
  expect(await perform('probe', 'plain')).toMatchObject({ exitCode: 7 });
  expect(show('plain', 'Job')).not.toBe('');
  sh('systemctl stop ask-holdfast@plain.service.service');
  await until(() => show('plain', 'Job') === '');
  expect(show('plain', 'MainPID')).toBe('0');
});
