import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { condaPrograms } from '../../lab/conda.ts';
import type { Host } from '../../lab/host.ts';
import { holdfast, TestCluster } from '../cluster.ts';
import { exampleConfig, exampleHosts } from './example.ts';

const soon = { timeout: 120_000, interval: 2000 };
const directory = '/etc/kubernetes-test';

let cluster: TestCluster;
let programs: string;
beforeAll(async () => {
  programs = await condaPrograms('kubernetes-server', '1.34.3');
  cluster = await TestCluster.up({
    name: `k8s-${process.pid % 100_000}`,
    hosts: exampleHosts,
    config: exampleConfig('kubernetes-api'),
  });
}, 900_000);
afterAll(() => cluster?.down());

/** An API server with a certificate that has the name of its host. */
async function startApiServer(host: Host, etcd: string): Promise<void> {
  const files = [
    `mkdir -p ${directory} && cd ${directory}`,
    `openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out certificate -days 9 -subj /CN=${host.name}`,
  ];
  await host.execOrThrow(['/bin/sh', '-c', files.join(' && ')]);
  const flags = {
    'etcd-servers': etcd,
    'advertise-address': host.address(),
    'tls-cert-file': `${directory}/certificate`,
    'tls-private-key-file': `${directory}/key`,
    'service-account-issuer': 'https://kubernetes.default.svc',
    'service-account-key-file': `${directory}/key`,
    'service-account-signing-key-file': `${directory}/key`,
    'service-cluster-ip-range': '10.96.0.0/24',
    'authorization-mode': 'RBAC',
  };
  const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  host.spawn([join(programs, 'kube-apiserver'), ...words]).child.stderr?.resume();
}

/** The hosts whose API servers answer six clients outside, and the statuses of other answers. */
async function servers(): Promise<readonly string[]> {
  const found = new Set<string>();
  for (let i = 0; i < 6; i += 1) {
    const url = 'https://10.77.0.100:8443/version';
    const argv = ['curl', '-skv', '-m', '5', url];
    const { stdout, stderr } = await cluster.lab.execOutside(argv);
    const name = /subject: CN ?= ?(\w+)/.exec(stderr)?.[1] ?? '';
    found.add(stdout.includes('gitVersion') ? name : 'failure');
  }
  return [...found].toSorted();
}

describe('examples/kubernetes-api', { timeout: 300_000 }, () => {
  let holder: Host;
  let hanging: Host;
  let last: Host;

  it('gives clients all API servers that are ready', async () => {
    holder = await cluster.activeHost('api-10.77.0.100');
    [hanging, last] = cluster.lab.hosts.filter((host) => host !== holder) as [Host, Host];
    const etcd = `http://${last.address()}:2379`;
    const urls = ['--listen-client-urls', etcd, '--advertise-client-urls', etcd];
    last.spawn(['etcd', '--data-dir', '/var/lib/etcd-test', ...urls]).child.stderr?.resume();
    await Promise.all(cluster.lab.hosts.map((host) => startApiServer(host, etcd)));
    await expect.poll(servers, soon).toEqual(exampleHosts);
  });

  it('leaves out a server that accepts connections and is not ready', async () => {
    await hanging.execOrThrow([
      'nft',
      `add table ip t; add chain ip t o { type filter hook output priority 0; }; add rule ip t o tcp dport 2379 drop`,
    ]);
    await expect
      .poll(() => holdfast(last, ['farm', 'status', 'api']), soon)
      .toMatch(new RegExp(`${hanging.address()}:6443.*down`));
    await expect.poll(servers, soon).toEqual([holder.name, last.name].toSorted());
  });

  it('answers at the same address after the power-off of its holder', async () => {
    await holder.powerOff();
    await expect.poll(servers, soon).toEqual([last.name]);
  });
});
