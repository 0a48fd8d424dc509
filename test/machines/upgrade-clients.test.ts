import { basename } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import {
  holdfast,
  MachineCluster,
  config as site,
  TestPackages,
  until,
} from './machine-cluster.ts';

/** The last release in which every client of these ports could write. */
const release = '4a063df5';
const token = 'f3a9c1d27be04856';
/** beta has no coordination server, so its discovery service uses that of another node. */
const config = `${site}coordination: { listen: [10.77.0.0/24], nodes: [alpha] }
discovery:
  listen: [10.77.0.0/24]
  tokens: /etc/tokens
  etcd: { listen: [10.77.0.0/24], users: /etc/etcd-users }
`;
const curl = 'curl -fsS -m 20';
const etcd = 'http://10.77.0.2:2379/v3';
/** Each makes one write, as a user without any group. */
const clients: Readonly<Record<string, string>> = {
  zookeeper: 'holdfast tree set /app x --server 10.77.0.1',
  consul: `${curl} -X PUT -d x http://127.0.0.1:8500/v1/kv/local`,
  token: `${curl} -X PUT -d x -H 'X-Consul-Token: ${token}' http://10.77.0.2:8500/v1/kv/remote`,
  etcd: `token=$(${curl} -d '{"name":"patroni","password":"word"}' ${etcd}/auth/authenticate) &&
    ${curl} -H "Authorization: $(echo "$token" | grep -oP '"token":"\\K\\w+')" -d '{"key":"YQ==","value":"Yg=="}' ${etcd}/kv/put`,
};

const packages = new TestPackages();
let cluster: MachineCluster | undefined;
afterAll(async () => {
  await cluster?.down();
  packages.remove();
});

async function succeeds(host: Host, script: string): Promise<boolean> {
  return (await host.exec(['runuser', '-u', 'nobody', '--', 'sh', '-c', script])).exitCode === 0;
}

test('clients that were admitted before the level rises lose no write, and a lock stays held', async () => {
  const current = (await packages.current()).deb;
  const old = await MachineCluster.up('old-clients', await packages.former(release));
  cluster = old;
  const [alpha, beta] = old.lab.hosts as [Host, Host];
  const files = `umask 077; echo ${token} register >/etc/tokens; echo patroni:word >/etc/etcd-users`;
  for (const host of old.lab.hosts) await host.execOrThrow(['sh', '-ec', files]);
  await alpha.writeFile('/srv/cluster.yaml', config);
  await holdfast(alpha, 'apply', '-f', '/srv/cluster.yaml', '--yes', '--wait');
  await until('the tree works', () =>
    succeeds(beta, 'holdfast tree create /app --server 10.77.0.1'),
  );
  const allWork = async (): Promise<void> => {
    for (const [name, script] of Object.entries(clients)) {
      await until(`${name} works`, () => succeeds(beta, script));
    }
  };
  await allWork();
  const readsKeys = (): Promise<boolean> =>
    succeeds(beta, 'holdfast tree ls /etcd --server 10.77.0.1');
  expect(await readsKeys()).toBe(true);
  const lock = 'holdfast lock long --ttl 90s -- sleep 86400'.split(' ');
  await alpha.execOrThrow(['systemd-run', '--quiet', '--unit=holder', ...lock]);
  const holder = async (): Promise<string> =>
    (await alpha.exec(['pgrep', '-xf', 'sleep 86400'])).stdout;
  await expect.poll(holder, { timeout: 60_000 }).not.toBe('');
  const held = await holder();

  const file = `/srv/${basename(current)}`;
  await alpha.copyIn(current, file);
  // The previous release runs this command, and must not raise the level unseen.
  const upgrade = ['holdfast', 'cluster', 'upgrade', '--package', file, '--yes'];
  expect(await alpha.exec(upgrade, { timeoutMs: 400_000 })).toMatchObject({
    exitCode: 107,
    stderr: expect.stringContaining('port 2181'),
  });
  await allWork();
  for (const [name, script] of Object.entries(clients)) {
    await beta.writeFile(`/srv/${name}.sh`, `while ${script}; do sleep 0.2; done\n`);
    const unit = ['systemd-run', '--quiet', '--uid=nobody', `--unit=client-${name}`];
    await beta.execOrThrow([...unit, 'sh', `/srv/${name}.sh`]);
  }
  await beta.execOrThrow(['usermod', '-aG', 'holdfast-register', 'nobody']);
  await holdfast(
    alpha,
    'set',
    'coordination.remote-writes=true',
    'discovery.clear-text-passwords=true',
  );
  await holdfast(alpha, 'cluster', 'upgrade', '--finish', '--yes');

  await until('the keys are hidden', async () => !(await readsKeys()));
  await allWork();
  const place = (await holdfast(alpha, 'tree', 'ls', '/holdfast-locks/long')).trim();
  const stat = (): Promise<string> =>
    holdfast(alpha, 'tree', 'stat', `/holdfast-locks/long/${place}`);
  const before = await stat();
  await until('the previous release renews its lock', async () => (await stat()) !== before);
  const units = Object.keys(clients).map((name) => `client-${name}`);
  const { stdout } = await beta.exec(['systemctl', 'is-active', ...units]);
  expect(stdout).toBe('active\n'.repeat(units.length));
  expect(await holder()).toBe(held);
  const asDaemon = ['runuser', '-u', 'daemon', '--', 'sh', '-c', clients.consul ?? ''];
  expect((await beta.exec(asDaemon)).stderr).toContain('403');
});
