/** The upgrade to the safe defaults, with one of each kind of resource whose behaviour changes. */

import { basename } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import {
  holdfast,
  MachineCluster,
  config as site,
  TestPackages,
  until,
} from './machine-cluster.ts';

const resources = `resources:
  cache: { agent: "systemd:redis-server" }
  disk: { agent: "systemd:srv-data.mount" }
  db: { agent: postgresql, with: { address: 10.77.0.150/24 } }
`;
const config = `${site.replace('resources:\n', resources)}coordination: {}\ndiscovery: { etcd: {} }\n`;
const mount = '[Mount]\nWhat=tmpfs\nWhere=/srv/data\nType=tmpfs\n';
const clients = {
  database: 'PGPASSWORD=word psql -h 10.77.0.150 -U shop -d postgres -c select',
  etcd: `curl -fsS -m 20 -d '{"key":"YQ==","value":"Yg=="}' http://127.0.0.1:2379/v3/kv/put`,
};
const running = `pgrep -x redis-server; pgrep -x nginx; pgrep -f '^/usr/lib/postgresql/.*/postgres '
findmnt -no ID /srv/data; true`;

test('lists what changes, ends no process, and shuts no client out', {
  timeout: 1_200_000,
}, async () => {
  const packages = new TestPackages();
  onTestFinished(() => packages.remove());
  const former = await packages.former('4a063df5');
  const { deb } = await packages.current();
  const system = { packages: ['postgresql', 'redis-server'] };
  const { lab } = await MachineCluster.up('old-defaults', former, system);
  onTestFinished(() => lab.down());
  const [alpha] = lab.hosts;
  const onAll = (script: string) =>
    Promise.all(lab.hosts.map((host) => host.execOrThrow(['sh', '-c', script])));
  for (const host of lab.hosts) await host.writeFile('/etc/systemd/system/srv-data.mount', mount);
  await onAll('systemctl daemon-reload; systemctl stop redis-server');
  await alpha.writeFile('/srv/cluster.yaml', config);
  await holdfast(alpha, 'apply', '-f', '/srv/cluster.yaml', '--yes', '--wait');
  await onAll(`runuser -u postgres -- psql -c "create role shop login password 'word'" || true`);
  const work = async (script: string) => (await alpha.exec(['sh', '-c', script])).exitCode === 0;
  for (const [name, script] of Object.entries(clients))
    await until(`${name} works`, () => work(script));
  await until('it has three copies', async () =>
    (await onAll('pgrep -cf "^postgres: .*wal(receiver|sender)"; true')).every(Number),
  );
  const before = await onAll(running);

  await alpha.copyIn(deb, `/srv/${basename(deb)}`);
  const upgrade = ['holdfast', 'cluster', 'upgrade', '--package', `/srv/${basename(deb)}`, '--yes'];
  expect(await alpha.exec(upgrade, { timeoutMs: 600_000 })).toMatchObject({ exitCode: 107 });
  const listed = await holdfast(alpha, 'cluster', 'upgrade', '--finish', '--dry-run');
  for (const subject of ['cache', 'disk', 'db', 'port 2379'])
    expect(listed).toContain(`${subject}: `);

  for (const [name, script] of Object.entries(clients)) {
    await alpha.writeFile(`/srv/${name}.sh`, `while ${script}; do sleep 0.2; done\n`);
    await alpha.execOrThrow([
      'systemd-run',
      '-q',
      `--unit=client-${name}`,
      'sh',
      `/srv/${name}.sh`,
    ]);
  }
  await holdfast(alpha, 'cluster', 'upgrade', '--finish', '--yes');
  await until(
    'the database needs TLS',
    async () => !(await work(`PGSSLMODE=disable ${clients.database}`)),
  );
  expect(await holdfast(alpha, 'status')).toMatch(/no automatic failover for disk/);
  expect(await holdfast(alpha, 'status')).toMatch(/cache has no failover/);
  expect(await onAll(running)).toEqual(before);
  expect(
    await work('for it in database etcd; do systemctl is-active client-$it || exit; done'),
  ).toBe(true);
});
