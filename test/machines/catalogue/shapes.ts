import { cleanupWriter } from './judge.ts';
import { type ClassKind, type Row, shared, unit } from './row.ts';

const writer = '/usr/local/bin/writer';
const ledgers = `${shared}/ledgers`;
const everyTwoSeconds = '[Timer] | OnCalendar=*:*:0/2 | AccuracySec=10ms';

const write = (row: string, name = 'main'): string => `${writer} ${ledgers}/${row} ${name}`;
const cleanUp = (row: string): string => `${write(row, cleanupWriter)} once`;
const service = (row: string, name = 'main'): string => `[Service] | ExecStart=${write(row, name)}`;
const job = (row: string): string =>
  `[Unit] | StartLimitIntervalSec=0 | ${service(row, 'job')} once | Type=oneshot`;

/** The client calls both nodes at their own addresses, so a socket that is left open starts its service. */
const callers = (port: number): string =>
  `for node in alpha beta; do systemd-run /usr/local/bin/caller $node ${port}; done`;

/** A row whose server is the writer `main`. */
function shape(name: string, leaseClass: ClassKind, title: string): Row {
  const server = new RegExp(`^/usr/bin/perl ${writer} \\S+/${name} main`);
  return { name, title, leaseClass, resource: unit(name), writers: ['main'], server };
}

/** A service that wants a second one, which has these lines in its section `[Unit]`. */
function withSecond(name: string, title: string, lines: string): Row {
  return {
    ...shape(name, 'pause', title),
    units: {
      [`${name}.service`]: `[Unit] | Wants=${name}-second.service | ${service(name)}`,
      [`${name}-second.service`]: `[Unit] | ${lines} | ${service(name, 'second')}`,
    },
    writers: ['main', 'second'],
  };
}

/** The forms that a unit can have. Their processes append to a ledger on shared storage. */
export const shapes: readonly Row[] = [
  { ...shape('plain', 'pause', 'a plain service'), units: { 'plain.service': service('plain') } },
  {
    ...shape('template', 'pause', 'an instance of a template'),
    units: { 'tenant@.service': service('template') },
    resource: unit('tenant@main'),
  },
  {
    ...shape('sliced', 'pause', 'a service with `Slice=`'),
    units: { 'sliced.service': `${service('sliced')} | Slice=apps.slice` },
  },
  {
    ...shape('alias', 'pause', 'an alias of a service'),
    units: { 'original.service': service('alias') },
    setUp: 'ln -s original.service /etc/systemd/system/alias.service',
  },
  withSecond('part-of', 'a service with a `PartOf=` part', 'PartOf=part-of.service'),
  withSecond(
    'binds-to',
    'a service with a `BindsTo=` companion',
    'BindsTo=binds-to.service | After=binds-to.service',
  ),
  withSecond('unneeded', 'a service with a `StopWhenUnneeded=` helper', 'StopWhenUnneeded=yes'),
  {
    ...shape('target', 'pause', 'a target with parts'),
    units: {
      'stack.target': '[Unit] | Wants=stack-main.service stack-second.service',
      'stack-main.service': `[Unit] | PartOf=stack.target | ${service('target')}`,
      'stack-second.service': `[Unit] | PartOf=stack.target | ${service('target', 'second')}`,
    },
    resource: unit('stack.target'),
    writers: ['main', 'second'],
  },
  {
    ...shape('exec-stop', 'stop', 'a service whose `ExecStop=` writes to shared storage'),
    units: { 'exec-stop.service': `${service('exec-stop')} | ExecStop=${cleanUp('exec-stop')}` },
  },
  {
    ...shape('stop-post', 'stop', 'a service whose `ExecStopPost=` writes to shared storage'),
    units: {
      'stop-post.service': `${service('stop-post')} | ExecStopPost=${cleanUp('stop-post')}`,
    },
  },
  {
    ...shape('pid-file', 'stop', 'a service with a `PIDFile=` on shared storage'),
    units: {
      'pid-file.service': `[Service] | Type=forking | PIDFile=${shared}/pid | ExecStart=sh -c '${write('pid-file')} & echo $! >${shared}/pid'`,
    },
    client: `cat ${shared}/pid`,
  },
  {
    ...shape('watchdog-sec', 'pause', 'a service with `WatchdogSec=`'),
    units: { 'watchdog-sec.service': `${service('watchdog-sec')} | WatchdogSec=20` },
  },
  {
    ...shape('flock', 'stop', 'a service that locks a file on shared storage'),
    units: { 'flock.service': `[Service] | ExecStart=flock -F ${shared}/lock ${write('flock')}` },
  },
  {
    ...shape('fuse', 'pause', 'a service that writes to a FUSE file system'),
    packages: ['bindfs', 'fuse3', 'kmod', 'psmisc'],
    units: { 'fuse.service': `[Service] | ExecStart=${writer} /srv/fuse/fuse main busy` },
    setUp: 'mkdir /srv/fuse',
    // The low rate keeps the writer waiting for the FUSE daemon nearly all the time, at no cost in CPU time.
    base: `{ agent: "ocf:heartbeat:Filesystem", with: { device: ${ledgers}, directory: /srv/fuse, fstype: fuse.bindfs, options: write-rate=100, run_fsck: "no" } }`,
  },
  {
    ...shape('foreground', 'stop', 'a client of another daemon (`systemd-run --wait`)'),
    units: {
      'foreground.service': `[Service] | ExecStart=systemd-run --wait --collect -u foreground-work ${write('foreground')} | ExecStop=-systemctl stop foreground-work`,
    },
  },
  {
    name: 'timer',
    title: 'a timer',
    units: { 'billing.timer': everyTwoSeconds, 'billing.service': job('timer') },
    resource: unit('billing.timer'),
    leaseClass: 'stop',
    writers: ['job'],
  },
  {
    ...shape('with-timer', 'stop', 'a service with a `PartOf=` timer'),
    units: {
      'with-timer.service': `[Unit] | Wants=tick.timer | ${service('with-timer')}`,
      'tick.timer': `[Unit] | PartOf=with-timer.service | ${everyTwoSeconds}`,
      'tick.service': job('with-timer'),
    },
    writers: ['main', 'job'],
  },
  {
    ...shape('socket', 'stop', 'a socket'),
    units: { 'door.socket': '[Socket] | ListenStream=8021', 'door.service': service('socket') },
    clientSetUp: callers(8021),
    resource: unit('door.socket'),
    port: 8021,
  },
  {
    ...shape('socket-accept', 'stop', 'a socket with `Accept=yes`'),
    units: {
      'desk.socket': '[Socket] | ListenStream=8022 | Accept=yes',
      'desk@.service': service('socket-accept'),
    },
    clientSetUp: callers(8022),
    resource: unit('desk.socket'),
    port: 8022,
  },
  {
    name: 'path',
    title: 'a path unit',
    units: { 'inbox.path': `[Path] | PathChanged=${shared}/inbox`, 'inbox.service': job('path') },
    clientSetUp: `systemd-run sh -c 'while :; do echo >${shared}/inbox; sleep 2; done'`,
    resource: unit('inbox.path'),
    leaseClass: 'stop',
    writers: ['job'],
  },
  {
    name: 'mount',
    title: 'a mount unit',
    units: { 'srv-data.mount': `[Mount] | What=${shared} | Where=/srv/data | Options=bind` },
    resource: unit('srv-data.mount'),
    leaseClass: 'unstoppable',
    mountPoint: '/srv/data',
  },
  {
    // Nothing ties the writer to the unit, so the row has no server whose death could be noticed.
    name: 'oneshot',
    title: 'a one-shot unit with `RemainAfterExit=` and no process',
    units: {
      'oneshot.service':
        '[Service] | Type=oneshot | RemainAfterExit=yes | ExecStart=touch /run/switched-on | ExecStop=rm -f /run/switched-on',
    },
    setUp: `printf '%s\\n' '[Service]' "ExecStart=sh -c 'while sleep 1; do [ ! -e /run/switched-on ] || ${write('oneshot')} once; done'" \\
        '[Install]' WantedBy=multi-user.target >/etc/systemd/system/appliance.service
      systemctl enable --now appliance`,
    resource: unit('oneshot'),
    leaseClass: 'unstoppable',
    writers: ['main'],
  },
];
