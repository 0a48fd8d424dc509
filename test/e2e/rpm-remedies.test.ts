/** The hosts are Debian with the real rpm, dnf and zypper, and with the os-release of another distribution. */
import { join } from 'node:path';
import { afterAll, beforeAll, test } from 'vitest';
import { runOrThrow } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import { TestRepository } from '../machines/test-repository.ts';
import { follow } from '../remedies/follow.ts';
import { TestCluster } from './cluster.ts';
import { makeUsrPrivate } from './private-usr.ts';

const config = `cluster: lab
resources: { cache: { agent: process, with: { command: memcached } } }
rules: [prefer: { resource: cache, node: alpha }]
`;
const repository = new TestRepository();
let cluster: TestCluster;
let [alpha, beta] = [] as unknown as [Host, Host];

beforeAll(async () => {
  const { served, directory } = repository;
  await repository.small(
    served,
    'memcached',
    '1',
    { '/usr/bin/memcached': '#!/bin/sh\nexec sleep 1000\n' },
    'memcached, /bin/sh',
  );
  for (const version of ['1', '2']) await repository.small(served, 'fence-agents', version, {});
  await runOrThrow(['createrepo_c', '--no-database', served]);
  const archive = join(directory, 'served.tar');
  await runOrThrow(['tar', '-C', served, '-cf', archive, '.']);
  const prepare = async (host: Host): Promise<void> => {
    await makeUsrPrivate(host);
    await host.copyIn(archive, '/var/served.tar');
    await sh(
      host,
      `mkdir -p /var/served /etc/rpm /etc/yum.repos.d /etc/zypp/repos.d; tar -C /var/served -xf /var/served.tar
      echo '%_dbpath /var/lib/rpm' > /etc/rpm/macros; rpm --initdb
      echo 9 | install -D /dev/stdin /etc/dnf/vars/releasever
      printf '[system]\\nbaseurl=file:///var/served\\ngpgcheck=0\\n' | tee /etc/yum.repos.d/system.repo > /etc/zypp/repos.d/system.repo`,
    );
  };
  const name = `rpm-${process.pid % 100_000}`;
  cluster = await TestCluster.up({ name, hosts: 2, config: 'cluster: lab\n', prepare });
  [alpha, beta] = [cluster.host('alpha'), cluster.host('beta')];
  await sh(
    alpha,
    'rpm -i /var/served/memcached-1-1.noarch.rpm /var/served/fence-agents-2-1.noarch.rpm',
  );
});
afterAll(async () => {
  await cluster?.down();
  await repository.remove();
});

function sh(host: Host, script: string): Promise<string> {
  return host.execOrThrow(['sh', '-ec', script]);
}

/** Gives both hosts this distribution. beta lacks one package, and has an old version of another one. */
async function become(id: string): Promise<void> {
  await cluster.configure('cluster: lab\n');
  for (const host of [alpha, beta])
    await sh(host, `rm /etc/os-release; echo ID=${id} > /etc/os-release`);
  await sh(
    beta,
    'rpm -e memcached || true; rpm -U --oldpackage /var/served/fence-agents-1-1.noarch.rpm',
  );
  await cluster.configure(config);
}

test('the remedies with dnf', async () => {
  await become('fedora');
  await follow(beta, {
    code: 'node-not-ready',
    proposes: 'on beta: dnf install memcached',
    answer: 'y',
  });
  await follow(beta, {
    doctor: /fence-agents differs/,
    proposes: 'on all nodes: dnf --refresh upgrade fence-agents',
    on: [alpha, beta],
    answer: 'y',
  });
});

test('the remedies with zypper', async () => {
  await become('sles');
  await follow(beta, {
    code: 'node-not-ready',
    proposes: 'on beta: zypper install memcached',
    answer: 'y',
  });
  await follow(beta, {
    doctor: /fence-agents differs/,
    proposes: 'on all nodes: zypper update fence-agents',
    on: [alpha, beta],
    answer: 'y',
  });
});
