/** docs/guides/systemctl.md on README's pair, with a database beside the site. The catalogue has the same for many services. */
import { setTimeout as pause } from 'node:timers/promises';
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
const playbook = `- hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - apt: { name: [nginx, redis-server] }
    - template: { src: /srv/site.j2, dest: /etc/nginx/conf.d/site.conf }
      notify: restart
    - systemd: { name: "{{ item }}", enabled: true, state: started }
      loop: [nginx, redis-server]
  handlers:
    - name: restart
      systemd: { name: "{{ item }}", state: restarted }
      loop: [nginx, redis-server]
`;
const exporter = `[Unit]\nRequires=redis-server.service\nAfter=redis-server.service
[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n`;
const packages = ['redis-server', 'ansible-core', 'python3-apt', 'certbot', 'pebble'];
const pebble = {
  listenAddress: '127.0.0.1:14000',
  certificate: '/srv/ca.pem',
  privateKey: '/srv/ca.key',
  httpPort: 80,
  tlsPort: 443,
};
const startPebble = `echo 127.0.0.1 shop.example >>/etc/hosts
openssl req -x509 -newkey ed25519 -nodes -keyout /srv/ca.key -out /srv/ca.pem -subj /CN=ca -addext subjectAltName=IP:127.0.0.1
systemd-run -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 -E PEBBLE_AUTHZREUSE=0 pebble -config /srv/pebble.json
curl -fsS --cacert /srv/ca.pem --retry 20 --retry-delay 1 --retry-connrefused https://${pebble.listenAddress}/dir`;
const certbot = `REQUESTS_CA_BUNDLE=/srv/ca.pem certbot -n --server https://${pebble.listenAddress}/dir`;
const soon = { timeout: 60_000, interval: 500 };

describe.each(debianReleases)('systemctl on %s', (release) => {
  let cluster: MachineCluster;
  let alpha: Host;
  let beta: Host;

  const sh = async (host: Host, line: string) =>
    (await host.execOrThrow(['sh', '-ec', line], { timeoutMs: 180_000 })).trim();
  const says = async (host: Host, line: string) =>
    (await host.exec(['sh', '-c', `${line} 2>&1`])).stdout.replace(/\s+/g, ' ').trim();
  const shows = (pattern: RegExp) =>
    expect.poll(() => says(alpha, 'holdfast status'), soon).toMatch(pattern);
  const runs = async (host: Host, unit = 'redis-server') =>
    (await says(host, `systemctl is-active ${unit}`)) === 'active';
  const failures = async () =>
    JSON.parse(await holdfast(alpha, 'status', '--json')).status.facts.failures;
  const mainPid = () => sh(alpha, 'systemctl show -P MainPID redis-server');
  const mistype = (host: Host) => sh(host, 'echo typo >>/etc/redis/redis.conf');
  const correct = (host: Host) => sh(host, 'sed -i /^typo/d /etc/redis/redis.conf');

  beforeAll(async () => {
    cluster = await MachineCluster.up(
      'systemctl',
      await currentPackage(),
      { hosts: 2, release, packages },
      config,
    );
    [alpha, beta] = [cluster.lab.host('alpha'), cluster.lab.host('beta')];
    // The image keeps the alias of the unit, which counts as enabled although no target wants it.
    for (const host of [alpha, beta])
      await sh(host, 'update-rc.d -f redis-server remove; systemctl disable redis-server');
    await holdfast(alpha, 'resource', 'move', 'db', 'alpha', '--wait');
  });
  afterAll(() => cluster?.down());

  test('a new resource gets a warning about its enabled unit only below feature level 28', async () => {
    const create = 'holdfast resource create early systemd:early --dry-run';
    await alpha.writeFile(
      '/etc/systemd/system/early.service',
      exporter.slice(exporter.indexOf('[Service]')),
    );
    await sh(alpha, 'systemctl enable early; holdfast cluster upgrade --level 27 --yes');
    const before = await says(alpha, create);
    await sh(alpha, 'holdfast cluster upgrade --finish --yes');
    expect(before).toContain('early.service is enabled');
    expect(await says(alpha, create)).not.toContain('enabled');
  });

  test('a restore works, even with a restart of holdfast and a failed start in the middle', async () => {
    await sh(
      alpha,
      'redis-cli set key good; redis-cli save; cp /var/lib/redis/dump.rdb /srv; redis-cli set key bad',
    );
    await sh(alpha, 'systemctl stop redis-server');
    await shows(/ db stopped by hand alpha /);
    expect((await alpha.exec(['holdfast', 'check'])).exitCode).toBe(2);
    for (const line of [
      'holdfast why db',
      'holdfast events',
      'holdfast apply --yes -f /srv/cluster.yaml --wait',
      'systemctl status redis-server',
    ])
      await expect.poll(() => says(alpha, line), soon).toContain('db was stopped by hand on alpha');
    await sh(alpha, 'systemctl restart holdfast; holdfast resource refresh db --wait || true');
    await mistype(alpha);
    await sh(alpha, '! systemctl start redis-server');
    await correct(alpha);
    await pause(12_000); // The monitor and the health check would have acted by now.
    await sh(alpha, 'cp /srv/dump.rdb /var/lib/redis');
    await follow(alpha, {
      code: 'stopped-by-hand',
      proposes: 'on alpha: systemctl start redis-server.service',
    });
    expect(await sh(alpha, 'redis-cli get key')).toBe('good');
    expect(await failures()).toEqual([]);
  });

  test('a server that exits by itself is repaired, and so is a stop with on-manual-stop: restart', async () => {
    await sh(alpha, 'sleep 5; redis-cli shutdown');
    await expect.poll(failures, soon).toHaveLength(1);
    await sh(
      alpha,
      'holdfast resource set db on-manual-stop=restart --wait; systemctl stop redis-server',
    );
    await expect.poll(failures, soon).toHaveLength(2);
    await sh(
      alpha,
      'holdfast resource set db on-manual-stop=hold --wait; holdfast resource cleanup db',
    );
    await shows(/ db running alpha /);
  });

  test('a stop during a restart of the agent holds, and a crash just after the start is repaired', async () => {
    await sh(
      alpha,
      `agent=$(pgrep -P "$(systemctl show -P MainPID holdfast)" -f agent)
      kill -STOP $agent; systemctl stop redis-server; kill -KILL $agent`,
    );
    await shows(/ db stopped by hand alpha /);
    expect(await failures()).toEqual([]);
    await sh(alpha, 'systemctl start redis-server; systemctl kill --signal=KILL redis-server');
    await expect.poll(failures, soon).toHaveLength(1);
    await shows(/ db running alpha /);
    await sh(alpha, 'holdfast resource cleanup db --wait');
  });

  test('resource start ends a hold from any node, and says why it cannot', async () => {
    const typed = (line: string) => says(beta, `holdfast resource ${line} 2>&1; echo exit $?`);
    await sh(alpha, 'systemctl stop redis-server');
    await shows(/ db stopped by hand alpha /);
    expect(await typed('move db alpha')).toMatch(/stopped by hand on alpha.* exit 113$/);
    expect(await typed('start db --dry-run')).toMatch(/start db on alpha exit 0$/);
    await mistype(alpha);
    expect(await typed('start db --wait')).toMatch(/did not start on alpha.* exit 113$/);
    await correct(alpha);
    await sh(alpha, 'systemctl mask redis-server');
    expect(await typed('start db')).toMatch(/systemctl unmask redis-server.* exit 113$/);
    await shows(/systemctl unmask redis-server.service && systemctl start/);
    await sh(alpha, 'systemctl unmask redis-server');
    expect(await typed('start db --wait')).toBe('db is started exit 0');
    expect([await runs(alpha), await failures()]).toEqual([true, []]);
  });

  test('certbot gets and renews a certificate with stop and start hooks, while the warm standby serves', async () => {
    await alpha.writeFile('/srv/pebble.json', JSON.stringify({ pebble }));
    await sh(alpha, startPebble);
    const hooks = `--pre-hook 'systemctl stop nginx' --post-hook 'systemctl start nginx'`;
    const certificates = new Set();
    for (const verb of [
      `certonly --standalone -d shop.example --agree-tos --register-unsafely-without-email ${hooks}`,
      'renew --force-renewal --no-random-sleep-on-renew',
    ]) {
      await sh(alpha, `holdfast resource move site alpha --wait; ${certbot} ${verb}`);
      certificates.add(await sh(alpha, 'cat /etc/letsencrypt/live/shop.example/cert.pem'));
      expect((await cluster.activeHost()).name).toBe('beta');
      await shows(/ web running /);
    }
    expect([certificates.size, await runs(alpha, 'nginx'), await failures()]).toEqual([
      2,
      true,
      [],
    ]);
  });

  test('the address goes to the first copy that is started, and resource start leaves that copy alone', async () => {
    for (const host of [alpha, beta]) await sh(host, 'systemctl stop nginx');
    await shows(/ site stopped by hand /);
    await sh(beta, 'systemctl start nginx');
    expect(await cluster.activeHost()).toBe(beta);
    const pid = await sh(beta, 'systemctl show -P MainPID nginx');
    await sh(beta, 'holdfast resource start site --wait');
    expect(await runs(alpha, 'nginx')).toBe(true);
    expect(await sh(beta, 'systemctl show -P MainPID nginx')).toBe(pid);
    expect(await failures()).toEqual([]);
  });

  test.each([
    ['node maintenance alpha', 'node online alpha'],
    ['resource unmanage db', 'resource manage db'],
  ])(
    'after `%s`, only the owner can start a unit that was stopped or has failed',
    async (begin, end) => {
      await sh(alpha, `holdfast ${begin}`);
      for (const line of ['systemctl stop redis-server', '! systemctl restart redis-server']) {
        await mistype(alpha);
        await sh(alpha, line);
        await shows(/ db failed /);
        await pause(3000); // A probe finds the unit stopped.
        await sh(beta, 'systemctl start redis-server');
        await correct(alpha);
        await sh(alpha, 'systemctl start redis-server');
        expect([await runs(alpha), await runs(beta)]).toEqual([true, false]);
        await shows(/ db running /);
      }
      const pid = await mainPid();
      await sh(alpha, `holdfast ${end} --wait`);
      expect([await mainPid(), await failures()]).toEqual([pid, []]);
    },
  );

  test('a start brings back a service that has failed on all nodes', async () => {
    for (const host of [alpha, beta]) await mistype(host);
    await sh(alpha, '! systemctl restart redis-server');
    await expect.poll(async () => (await failures()).length, soon).toBeGreaterThan(2);
    await shows(/ db (failed|stopped) /);
    await correct(alpha);
    await sh(alpha, 'systemctl start redis-server');
    expect(await runs(alpha)).toBe(true);
    await correct(beta);
    await sh(alpha, 'holdfast resource cleanup db --wait');
  });

  test('a plain playbook succeeds on both hosts, twice, and the standby says where the service runs', async () => {
    for (const round of [1, 2]) {
      for (const host of [alpha, beta]) {
        await host.writeFile('/srv/site.j2', `# ${round}\n`);
        await host.writeFile('/srv/site.yml', playbook);
        await sh(
          host,
          'LC_ALL=C.UTF-8 ansible-playbook /srv/site.yml </dev/null >/srv/log 2>&1 || ! cat /srv/log >&2',
        );
      }
    }
    expect([await runs(alpha), await runs(beta), await failures()]).toEqual([true, false, []]);
    expect(await says(beta, 'systemctl status redis-server')).toContain('because it runs on alpha');
  });

  test('a client of a socket on a standby closes the socket without a failure', async () => {
    await beta.writeFile(
      '/run/systemd/system/door.socket',
      '[Socket]\nListenStream=127.0.0.1:7000\nService=redis-server.service\n',
    );
    await sh(
      beta,
      'systemctl daemon-reload; systemctl start door.socket; systemctl start redis-server',
    );
    expect(await runs(beta, 'door.socket')).toBe(true);
    await sh(beta, '! curl -m 20 http://127.0.0.1:7000/');
    expect(await says(beta, 'systemctl is-active door.socket redis-server')).toBe(
      'inactive inactive',
    );
    await sh(beta, 'rm /run/systemd/system/door.socket; systemctl daemon-reload');
  });

  test('a unit that requires the service waits on a standby, even at boot, and starts with the service', async () => {
    await beta.writeFile('/etc/systemd/system/exporter.service', exporter);
    await sh(beta, '! systemctl enable --now exporter');
    await beta.powerOff();
    await beta.powerOn();
    await cluster.settled();
    expect(
      await says(beta, 'systemctl show -P InactiveExitTimestampMonotonic exporter redis-server'),
    ).toBe('0 0');
    expect(await says(beta, 'systemctl --failed')).not.toMatch(/redis|exporter|holdfast/);
    await sh(alpha, 'systemctl stop redis-server');
    await shows(/ db stopped by hand /);
    await holdfast(alpha, 'resource', 'move', 'db', '--wait');
    await expect.poll(() => runs(beta, 'exporter'), soon).toBe(true);
  });

  test('a node that is cut off loses a service that was stopped by hand, and cannot start it', async () => {
    await sh(beta, 'systemctl stop redis-server');
    await shows(/ db stopped by hand beta /);
    await cluster.lab.partition([['alpha'], ['beta']]);
    await shows(/ db running alpha /);
    await sh(beta, '! systemctl start redis-server');
    await expect
      .poll(() => says(beta, 'systemctl status redis-server'), soon)
      .toContain('holdfast run-here db');
    await cluster.lab.heal();
    await cluster.settled();
    await sh(beta, 'systemctl start redis-server');
    expect(await runs(beta)).toBe(false);
  });

  test('while holdfast is stopped, only a unit that may overlap starts', async () => {
    await sh(
      beta,
      'systemctl stop holdfast; systemctl start nginx; ! systemctl start redis-server',
    );
    expect(await runs(beta, 'nginx')).toBe(true);
    await expect
      .poll(() => says(beta, 'systemctl status redis-server'), soon)
      .toContain('holdfast run-here');
    await sh(beta, 'systemctl start holdfast');
    await cluster.settled();
  });

  test('a unit that may overlap is skipped at the boot of a standby, unless holdfast is disabled', async () => {
    for (const host of [alpha, beta]) {
      await host.writeFile(
        '/etc/systemd/system/proxy.service',
        exporter.slice(exporter.indexOf('[Service]')),
      );
      await sh(host, 'systemctl enable proxy');
    }
    expect(await says(alpha, 'holdfast resource create proxy systemd:proxy')).not.toContain(
      'enabled',
    );
    await sh(
      alpha,
      'holdfast resource set proxy overlap=allowed --wait; holdfast resource move proxy alpha --wait',
    );
    const started = [];
    for (const verb of ['enable', 'disable']) {
      await sh(beta, `systemctl ${verb} holdfast`);
      await beta.powerOff();
      await beta.powerOn();
      await says(beta, 'systemctl is-system-running --wait');
      started.push(
        await says(beta, 'systemctl show -P InactiveExitTimestampMonotonic proxy redis-server'),
      );
    }
    expect(started).toEqual(['0 0', expect.stringMatching(/^[1-9]\d* 0$/)]);
    await sh(beta, 'systemctl enable --now holdfast');
    await cluster.settled();
    await sh(alpha, 'holdfast resource delete proxy --yes --wait');
  });

  test('removing the package or the resource leaves only the drop-ins of the administrator', async () => {
    const own = '/etc/systemd/system/redis-server.service.d/own.conf';
    for (const host of [alpha, beta]) await host.writeFile(own, '[Service]\nNice=1\n');
    expect(await says(beta, 'dpkg --remove holdfast')).toContain('redis-server.service is enabled');
    await sh(alpha, 'holdfast resource delete db --yes --wait');
    await expect.poll(() => alpha.readFile('/etc/holdfast/units'), soon).toBe('');
    for (const host of [alpha, beta]) {
      await expect
        .poll(() => sh(host, 'systemctl show -P DropInPaths redis-server'), soon)
        .toBe(own);
      await host.powerOff();
      await host.powerOn();
      await expect.poll(() => runs(host), soon).toBe(true);
    }
  });
});
