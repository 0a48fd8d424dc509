/** docs/guides/maintenance.md on README's pair, with a database beside the site. The catalogue has the same for many services. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { currentPackage } from '../kernels/current-package.ts';
import type { Host } from '../lab/host.ts';
import { debianReleases } from '../lab/machine-image.ts';
import { follow } from '../remedies/follow.ts';
import { floatingIp, holdfast, MachineCluster } from './machine-cluster.ts';

const config = `cluster: machines
nodes:
  beta: { role: learner }
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx", health: http }
  db: { agent: "systemd:redis-server", health: 6379, data: disposable }
groups:
  site: { members: [ip, web], overlap: allowed, warm-standby: true }
`;
const packages = ['redis-server', 'ansible-core', 'python3-apt', 'certbot', 'pebble'];
const soon = { timeout: 60_000, interval: 500 };

describe.each(debianReleases)('maintenance on %s', (release) => {
  let cluster: MachineCluster;
  let alpha: Host;
  let beta: Host;

  const sh = async (host, line) =>
    (await host.execOrThrow(['sh', '-ec', line], { timeoutMs: 180_000 })).trim();
  const says = async (host, line) =>
    (await host.exec(['sh', '-c', `${line} 2>&1`])).stdout.replace(/\s+/g, ' ').trim();
  const shows = (pattern, host = alpha) =>
    expect.poll(() => says(host, 'holdfast status'), soon).toMatch(pattern);
  const onBoth = (line) => Promise.all([alpha, beta].map((it) => says(it, line)));
  const states = () => onBoth('systemctl is-active redis-server');
  const pids = () => onBoth('systemctl show -P MainPID redis-server nginx');
  const holders = () => onBoth(`ip -o address | grep -c ${floatingIp}/`);
  const facts = async () => JSON.parse(await holdfast(alpha, 'status', '--json')).status.facts;

  async function cut() {
    await cluster.lab.partition([['alpha'], ['beta']]);
    await shows(/beta (down|lost)/);
  }

  async function endWithoutRestart(command = 'maintenance off') {
    await shows(/ db running /);
    const before = [await pids(), await holders()];
    expect(await sh(alpha, `holdfast ${command} --dry-run`)).not.toMatch(
      /(start|stop) (db|web|ip)/,
    );
    await sh(alpha, `holdfast ${command} --wait`);
    expect([await pids(), await holders()]).toEqual(before);
    const { failures, instances } = await facts();
    expect([failures, instances.filter((it) => it.outside)]).toEqual([[], []]);
  }

  beforeAll(async () => {
    cluster = await MachineCluster.up(
      'handsoff',
      await currentPackage(),
      { hosts: 2, release, packages },
      config,
    );
    [alpha, beta] = [cluster.lab.host('alpha'), cluster.lab.host('beta')];
    await onBoth('update-rc.d -f redis-server remove; systemctl enable redis-server');
    await sh(alpha, 'holdfast resource move db beta --wait');
  });
  afterAll(() => cluster?.down());

  test.each([
    ['maintenance on', 'maintenance off', /failover: none until the maintenance ends/],
    ['resource maintenance db', 'resource maintenance db --off', / db running \(maintenance\)/],
  ])(
    'after `%s` a typo can be corrected, and a standby starts no second copy',
    async (begin, end, screen) => {
      expect(await sh(alpha, `holdfast ${begin}`)).not.toContain('note:');
      await shows(screen);
      await sh(alpha, 'systemctl start redis-server');
      expect(await says(alpha, 'systemctl status redis-server')).toContain('db runs on beta');
      await sh(beta, 'echo typo >>/etc/redis/redis.conf; ! systemctl restart redis-server');
      await shows(/ db stopped /);
      expect(await says(alpha, 'holdfast resource restart db')).toContain('db is not restarted');
      await sh(beta, 'sed -i /^typo/d /etc/redis/redis.conf; systemctl reset-failed redis-server');
      await follow(beta, {
        code: 'resource-not-running',
        proposes: 'on beta: systemctl start redis-server.service',
      });
      expect(await states()).toEqual(['inactive', 'active']);
      await endWithoutRestart(end);
    },
  );

  test('a cut and a stop of holdfast touch nothing', async () => {
    await sh(alpha, 'holdfast maintenance on');
    const before = [await pids(), await holders()];
    await cut();
    expect([await sh(beta, 'timeout 5 redis-cli ping'), await holders()]).toEqual([
      'PONG',
      before[1],
    ]);
    await cluster.lab.heal();
    await shows(/ beta maintenance .* db running /);
    for (const host of [beta, alpha]) await sh(host, 'systemctl stop holdfast');
    expect([await pids(), await holders()]).toEqual(before);
    await onBoth('systemctl start holdfast');
    await shows(
      / beta maintenance .* site running .* db running | beta maintenance .* db running .* site running /,
    );
    await endWithoutRestart();
    expect([await pids(), await holders()]).toEqual(before);
  });

  test('a unit that was stopped without a quorum stays down until the end', async () => {
    await sh(alpha, 'holdfast maintenance on');
    await cut();
    await sh(
      beta,
      'for verb in stop start stop; do systemctl $verb redis-server; done; systemctl restart holdfast',
    );
    await cluster.lab.heal();
    await shows(/db is stopped on beta/);
    await says(alpha, 'holdfast wait');
    expect(await states()).toEqual(['inactive', 'inactive']);
    await sh(alpha, 'holdfast maintenance off --wait');
    expect(await states()).toEqual(['inactive', 'active']);
  });

  test('a stop by hand from before outlasts a stop of holdfast and the end, and needs no quorum for its start', async () => {
    await sh(beta, 'systemctl stop redis-server');
    await shows(/ db stopped by hand /);
    await sh(beta, 'holdfast maintenance on; systemctl stop holdfast');
    await shows(/beta is away, and may still be running db/);
    await sh(beta, 'systemctl start holdfast');
    await shows(/ beta maintenance .* db stopped by hand /);
    await sh(alpha, 'holdfast maintenance off');
    await says(alpha, 'holdfast resource refresh db --wait');
    expect(await states()).toEqual(['inactive', 'inactive']);
    await sh(alpha, 'holdfast maintenance on');
    await cut();
    await sh(beta, 'systemctl start redis-server');
    await cluster.lab.heal();
    await endWithoutRestart();
  });

  test('an init script whose stop leaves a second copy running is reported', async () => {
    for (const host of [alpha, beta]) {
      await host.writeFile(
        '/etc/init.d/deaf',
        '#!/bin/sh\n[ "$1" != status ] || [ -e /run/deaf ] || exit 3\n',
      );
      await sh(host, 'chmod +x /etc/init.d/deaf; touch /run/deaf');
    }
    await sh(alpha, 'holdfast resource create deaf lsb:deaf');
    await shows(/deaf is blocked: .*still runs/);
    await onBoth('rm /run/deaf');
    await sh(alpha, 'holdfast resource delete deaf --yes; holdfast resource cleanup --wait');
  });

  test('an enabled warm standby keeps its process after a power cut', async () => {
    await sh(beta, 'systemctl enable nginx');
    await beta.powerOff();
    await beta.powerOn();
    await shows(/ beta \(here\) online .* web running [^:]*beta/, beta);
    await sh(alpha, 'holdfast wait; holdfast resource move db beta --wait');
    expect(await sh(alpha, 'holdfast events')).not.toContain('stop web:1');
  });

  test('a unit moves by hand, a standby boots without starting it, and the lease covers it after the end', async () => {
    await sh(alpha, 'holdfast maintenance on');
    await sh(beta, 'systemctl stop redis-server');
    for (const host of [alpha, beta]) await sh(host, 'systemctl start redis-server');
    expect(await states()).toEqual(['active', 'inactive']);
    await beta.powerOff();
    await beta.powerOn();
    await shows(/ beta \(here\) maintenance /, beta);
    await says(beta, 'holdfast wait');
    expect(await states()).toEqual(['active', 'inactive']);
    await sh(alpha, 'systemctl stop redis-server');
    await sh(beta, 'systemctl start redis-server nginx');
    await shows(/ db running beta /);
    await sh(alpha, 'holdfast maintenance off --wait');
    await cut();
    await shows(/ db running alpha /);
    expect(await says(beta, 'timeout 2 redis-cli ping')).not.toContain('PONG');
  });
});
