import { afterAll, beforeAll, expect, test } from 'vitest';
import { containerPackages, prepareAsRoot } from '../../build/prepare.ts';
import type { Host } from '../lab/host.ts';
import { holdfast, TestCluster } from './cluster.ts';
import { untilReady } from './files-cluster.ts';
import { exampleImage, installPodman } from './services/podman.ts';

const file = '/etc/shop/page';
const config = `cluster: lab
options: { loss-limit: 0, detect: { min: 4s, max: 8s } }
resources:
  web:
    agent: container
    with: { image: "${exampleImage}", network: host, volumes: "${file}:/usr/share/nginx/html/index.html:ro" }
    files: { paths: [/etc/shop], reload: "off" }
`;

let cluster: TestCluster;

beforeAll(async () => {
  await prepareAsRoot({ packages: containerPackages });
  const prepare = async (host: Host): Promise<void> => {
    await installPodman(host);
    await host.writeFile(file, 'first');
  };
  const name = `bound-${process.pid % 100_000}`;
  cluster = await TestCluster.up({ name, hosts: 2, config, prepare });
  await untilReady(cluster);
});
afterAll(() => cluster?.down());

test('a running container sees each push of a single file that it has mounted', async () => {
  const host = await cluster.activeHost();
  const other = cluster.host(host.name === 'alpha' ? 'beta' : 'alpha');
  const page = (): Promise<string> => host.execOrThrow(['curl', '-fs', 'http://127.0.0.1/']);
  const server = (): Promise<string> => host.execOrThrow(['pgrep', '-ox', 'httpd']);
  await expect.poll(page).toBe('first');
  const before = await server();
  for (const text of ['a longer text', 'short']) {
    await other.writeFile(file, text);
    await holdfast(other, ['files', 'push', 'web'], { timeoutMs: 120_000 });
    expect(await page()).toBe(text);
  }
  expect(await server()).toBe(before);
});
