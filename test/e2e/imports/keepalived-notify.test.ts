import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { importKeepalived } from '../../../src/import/keepalived/import-keepalived.ts';
import type { Host } from '../../lab/host.ts';
import { Lab } from '../../lab/lab.ts';
import { projectRoot } from '../../lab/project.ts';
import type { Unit } from '../../lab/unit.ts';
import { floatingIp, TestCluster } from '../cluster.ts';

/** The four scripts and the generic one. keepalived runs the two kinds simultaneously, so each has a file of its own. */
const scripts = (name: string, user: string): string =>
  [
    ...['master', 'backup', 'fault', 'stop'].map(
      (state) => `notify_${state} "/etc/record ${name}-own '${state} script'"`,
    ),
    `notify "/etc/record ${name}-generic" ${user}`,
  ].join('\n');

const instance = (name: string, id: number, priority: number, more: string): string => `
vrrp_instance ${name} {
  state BACKUP
  interface net0
  virtual_router_id ${id}
  priority ${priority}
  ${more}
}`;

const address = (ip: string): string => `virtual_ipaddress {\n${ip}/24\n}`;
const tracked = 'track_script {\nservice\n}';

/** An instance, a sync group whose second member has no check of its own, and an instance without an address. */
const fileOf = (priority: number): string => `global_defs {
  script_user root
}
vrrp_script service {
  script "/usr/bin/test ! -e /run/broken"
  interval 1
  timeout 10
}
vrrp_sync_group G {
  group {
    V2
    V3
  }
  ${scripts('G', 'root')}
}
${instance('V1', 1, priority, [address(floatingIp), tracked, scripts('V1', 'nobody')].join('\n'))}
${instance('V2', 2, priority, [address('10.77.0.102'), tracked].join('\n'))}
${instance('V3', 3, priority, [address('10.77.0.103'), scripts('V3', '')].join('\n'))}
${instance('V4', 4, priority, [tracked, scripts('V4', '')].join('\n'))}
`;

const priorities: Readonly<Record<string, number>> = { alpha: 150, bravo: 100 };
const owners = ['G', 'V1', 'V3', 'V4'];
const holdfast = join(projectRoot, 'bin/holdfast');
const record = '#!/bin/sh\nfile=$1; shift\necho "$(id -un): $*" >> /var/states/$file\n';
const keepalived: Unit = {
  name: 'keepalived',
  argv: ['keepalived', '--dont-fork', '--log-console', '--vrrp'],
  killMode: 'process',
};

let lab: Lab;
let alpha: Host;
let bravo: Host;
let cluster: TestCluster;

beforeAll(async () => {
  const hosts = Object.keys(priorities);
  lab = await Lab.up({ name: `import-${process.pid % 100_000}`, hosts, owned: true });
  alpha = lab.host('alpha');
  bravo = lab.host('bravo');
  for (const host of lab.hosts) {
    await host.writeFile('/etc/keepalived/keepalived.conf', fileOf(priorities[host.name] ?? 0));
    await host.writeFile('/etc/record', record);
    await host.execOrThrow(['sh', '-c', 'chmod 755 /etc/record; mkdir -m 777 /var/states']);
  }
});
afterAll(async () => {
  await lab?.down();
});

/** The lines that the scripts have written, each with its host and file. */
async function recorded(): Promise<readonly string[]> {
  const hosts = lab.hosts.filter(({ state }) => state === 'on');
  const texts = await Promise.all(
    hosts.map(async (host) => {
      const text = await host.execOrThrow(['sh', '-c', 'cd /var/states; grep -sH . *; true']);
      return text.split('\n').flatMap((line) => (line === '' ? [] : `${host.name} ${line}`));
    }),
  );
  return texts.flat();
}

/** Waits until all scripts of these hosts have last run for these states. Returns and forgets what they have written. */
async function until(
  states: Readonly<Record<string, string>>,
  names: readonly string[] = owners,
): Promise<readonly string[]> {
  const missing = async (): Promise<readonly string[]> => {
    const lines = await recorded();
    return Object.entries(states).flatMap(([host, state]) =>
      names
        .flatMap((name) => [`${host} ${name}-own:`, `${host} ${name}-generic:`])
        .filter((start) => {
          const last = lines.findLast((line) => line.startsWith(start));
          return last?.toUpperCase().includes(state) !== true;
        }),
    );
  };
  await expect.poll(missing, { interval: 300 }).toEqual([]);
  const lines = await recorded();
  for (const host of lab.hosts.filter(({ state }) => state === 'on')) {
    await host.execOrThrow([
      'find',
      '/var/states',
      '-type',
      'f',
      '-exec',
      'cp',
      '/dev/null',
      '{}',
      ';',
    ]);
  }
  return lines;
}

interface Manager {
  /** The one difference: at its start, keepalived runs no script for a member whose FAULT comes from its sync group. */
  readonly notifiedOfFirstFault: readonly string[];
  start(host: Host): Promise<unknown>;
  stop(host: Host): Promise<unknown>;
}

/** What the scripts write at each event. */
async function course(manager: Manager): Promise<Readonly<Record<string, readonly string[]>>> {
  const seen: Record<string, readonly string[]> = {};
  await manager.start(alpha);
  seen['alpha starts'] = await until({ alpha: 'MASTER' });
  await bravo.writeFile('/run/broken', '');
  await manager.start(bravo);
  const first = await until({ bravo: 'FAULT' }, manager.notifiedOfFirstFault);
  seen['bravo starts with a failing check'] = first.filter((line) => !line.includes(' V3-'));
  await bravo.execOrThrow(['rm', '/run/broken']);
  seen['its check passes'] = await until({ bravo: 'BACKUP' });
  await alpha.writeFile('/run/broken', '');
  seen['the check fails on alpha'] = await until({ alpha: 'FAULT', bravo: 'MASTER' });
  await alpha.execOrThrow(['rm', '/run/broken']);
  seen['it passes again'] = await until({ alpha: 'MASTER', bravo: 'BACKUP' });
  await bravo.execOrThrow(['ip', 'link', 'set', 'net0', 'down']);
  seen['the device of bravo is down'] = await until({ bravo: 'FAULT' });
  await bravo.execOrThrow(['ip', 'link', 'set', 'net0', 'up']);
  seen['it is up'] = await until({ bravo: 'BACKUP' });
  await manager.stop(bravo);
  seen['bravo stops'] = await until({ bravo: 'STOP' });
  await manager.start(bravo);
  seen['bravo starts'] = await until({ bravo: 'BACKUP' });
  await alpha.powerOff();
  seen['alpha loses power'] = await until({ bravo: 'MASTER' });
  return seen;
}

const standby = (host: Host, verb: string): Promise<string> =>
  alpha.execOrThrow([holdfast, 'node', verb, host.name]);

test('the scripts run for the same events, with the same arguments and users, as under keepalived', async () => {
  const expected = await course({
    notifiedOfFirstFault: owners.filter((name) => name !== 'V3'),
    start: (host) => host.startUnit(keepalived),
    stop: (host) => host.stopUnit(keepalived.name),
  });
  await bravo.stopUnit(keepalived.name);
  await until({ bravo: 'STOP' });
  await alpha.powerOn();

  const files = Object.entries(priorities).map(([node, priority]) => ({
    node,
    path: `${node}.conf`,
    bytes: Buffer.from(fileOf(priority)),
  }));
  const { text } = importKeepalived(files);
  cluster = await TestCluster.among(lab, Object.keys(priorities), 'cluster: keepalived\n');
  await cluster.configure(text.replaceAll(/(alpha|bravo): \{\}/g, '$1: { standby: true }'));
  // The hardest case: the node that loses power is the one with the vote.
  expect(await cluster.leader()).toBe(alpha);
  const seen = await course({
    notifiedOfFirstFault: owners,
    start: (host) => standby(host, 'online'),
    stop: (host) => standby(host, 'standby'),
  });
  expect(seen).toEqual(expected);
});

test('a node that boots alone runs them, and takes the addresses', async () => {
  await bravo.powerOff();
  await bravo.powerOn();
  expect(await until({ bravo: 'MASTER' })).toContain('bravo V1-own:root: backup script');
  await alpha.powerOn();
  await until({ alpha: 'MASTER', bravo: 'BACKUP' });
  await cluster.untilCalm();
});

test('a restart of holdfast runs no script, and the next change is noticed', async () => {
  const starts = async (): Promise<unknown> => (await bravo.unit('holdfast'))?.restarts;
  const before = await starts();
  await bravo.signalUnit('holdfast', 'SIGKILL');
  await expect.poll(starts).not.toBe(before);
  await cluster.untilCalm();
  await alpha.writeFile('/run/broken', '');
  const lines = await until({ alpha: 'FAULT', bravo: 'MASTER' });
  expect(lines.filter((line) => line.includes(' V1-own'))).toEqual([
    'alpha V1-own:root: fault script',
    'bravo V1-own:root: master script',
  ]);
});

test('status names a script that has failed, and a stop of holdfast runs the scripts for STOP', async () => {
  await alpha.writeFile('/etc/record', `${record}echo no way >&2; exit 3\n`);
  await alpha.execOrThrow(['rm', '/run/broken']);
  await until({ alpha: 'MASTER', bravo: 'BACKUP' });
  const status = async (): Promise<string> => (await bravo.exec([holdfast, 'status'])).stdout;
  await expect.poll(status, { interval: 2000 }).toMatch(/script\sfor\sMASTER\sfailed:\sno\sway/);
  // As the unit of holdfast does at its stop.
  await alpha.execOrThrow([holdfast, 'leave', '--wait']);
  await until({ alpha: 'STOP', bravo: 'MASTER' });
});
