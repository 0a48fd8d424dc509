/** Faults of the host itself, and services that resist their stop, on the release whose systemd can hang. */
import { describeCatalogue } from './describe-catalogue.ts';
import { type CatalogueEvent, events } from './events.ts';
import type { Row } from './row.ts';
import { catalogue, named, systemFor } from './table.ts';
import type { Trial } from './trial.ts';

const [fuse, docker] = named(catalogue, ['fuse', 'docker-run']) as [Row, Row];
const generator = '/run/systemd/system-generators/slow';

const rows: readonly Row[] = [
  ...named(catalogue, [
    'template',
    'sliced',
    'alias',
    'part-of',
    'stop-post',
    'timer',
    'socket-accept',
    'nginx',
  ]),
  {
    // The first process of this container ignores SIGTERM, and only its image shows whose it is.
    ...docker,
    units: {
      'docker-run.service':
        '[Unit] | After=docker.service | [Service] | TimeoutStopSec=2 | ExecStart=docker run --rm --stop-timeout 1 -p 8011:8011 localhost/web /bin/busybox httpd -f -p 8011',
    },
  },
];

/** The daemon is frozen because the configuration says so, while processes wait for its answers. */
const frozenFuse: Row = {
  ...fuse,
  base:
    fuse.base
      ?.replace('options: write-rate=100, ', '')
      .replace(/ }$/, ', on-lease-lost: pause }') ?? '',
  resource: '{ agent: process, with: { command: sh /srv/busy } }',
  setUp: `${fuse.setUp}
    cat >/srv/busy <<'END'
perl -e 'fork; fork; open F, ">>/srv/fuse/busy"; syswrite F, "x" and truncate F, 0 while 1' &
exec /usr/local/bin/writer /srv/fuse/fuse main
END`,
};

/** Keeps the owner's systemd in a reload for 9 s. Runs a command meanwhile, and returns 4 s after it. */
async function inSlowReload({ owner }: Trial, command: string): Promise<void> {
  await owner.execOrThrow([
    'sh',
    '-c',
    `mkdir -p $(dirname ${generator}); printf '#!/bin/sh\\nrm $0; exec sleep 9\\n' >${generator}; chmod +x ${generator}
    systemctl daemon-reload >/dev/null 2>&1 &
    while [ -e ${generator} ]; do sleep 0.05; done
    ${command} || exit; timeout 4 sh -c 'while pgrep -fx "sleep 9"; do sleep 0.2; done'; true`,
  ]);
}

async function cutOff({ cluster, owner, successor }: Trial): Promise<void> {
  await cluster.lab.partition([[owner.name], [successor.name, cluster.witness.name]]);
}

const faults: readonly CatalogueEvent[] = [
  {
    name: 'slow-systemd',
    title: 'the owner gets a new agent and is cut off while its systemd does not answer',
    async run(trial) {
      await inSlowReload(trial, `pkill -f 'dist/agent[.]js'`);
      await cutOff(trial);
      await trial.served('during the cut', trial.successor);
    },
  },
  {
    name: 'slow-start',
    title: 'the owner is cut off while a start waits for its systemd',
    async run(trial) {
      await trial.cluster.command('resource', 'stop', 'nginx', '--wait');
      await inSlowReload(trial, 'holdfast resource start nginx');
      await cutOff(trial);
      await trial.served('during the cut', trial.successor);
    },
  },
  {
    name: 'reload',
    title: 'a paused unit is reloaded by hand',
    async run(trial) {
      await cutOff(trial);
      await trial.served('during the cut', trial.successor);
      await trial.owner.execOrThrow(['timeout', '15', 'sh', '-c', '! systemctl reload nginx']);
    },
  },
  {
    name: 'stuck-heart',
    title: 'the heart of the owner stands still',
    async run(trial) {
      await trial.owner.execOrThrow([
        'systemctl',
        'kill',
        '--kill-who=main',
        '-s',
        'STOP',
        'holdfast',
      ]);
      await trial.served('without a heart', trial.successor);
    },
  },
];

const system = systemFor(catalogue, 'trixie');
describeCatalogue(rows, system, faults);
describeCatalogue([frozenFuse], system, named(events, ['hiccup']));
