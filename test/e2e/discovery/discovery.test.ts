import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { replyTo } from '../../../src/client/exchange.ts';
import type { Host } from '../../lab/host.ts';
import { nodePath, projectRoot } from '../../lab/project.ts';
import { agentUnit, holdfast, TestCluster, webConfig } from '../cluster.ts';
import { startService } from '../service-unit.ts';

const token = 'f3a9c1d27be04856';
const tokens = '/etc/holdfast/tokens';
const config = `${webConfig('default')}services:
  web: { of: web, port: 80 }
discovery: { listen: [net0], tokens: ${tokens}, clear-text-passwords: true }
`;

type Rows = readonly { readonly Node: { readonly Node: string } }[];

let cluster: TestCluster;
let first: Host;
beforeAll(async () => {
  cluster = await TestCluster.up({ name: 'discovery', config });
  const agent = await agentUnit();
  await Promise.all(
    cluster.lab.hosts.map(async (host) => {
      await host.writeFile(tokens, `${token} register\n`);
      await host.execOrThrow(['chmod', '600', tokens]);
      await startService(host, 'discovery', [agent]);
    }),
  );
  [first] = cluster.lab.hosts as [Host];
}, 300_000);
afterAll(() => cluster?.down());

/** Asks the service of a host by its own socket. */
async function ask(
  host: Host,
  path: string,
): Promise<{ readonly rows: Rows; readonly index: string }> {
  const socket = join('/proc', String(host.pid), 'root/run/holdfast-discovery/http.sock');
  const { text, headers } = await replyTo({ socket, method: 'GET', path, timeoutMs: 70_000 });
  return { rows: JSON.parse(text) as Rows, index: String(headers['x-consul-index']) };
}

/** Where clients find the web server. */
async function nodesOf(host: Host, query = ''): Promise<readonly string[]> {
  const { rows } = await ask(host, `/v1/health/service/web?passing=1${query}`);
  return rows.map(({ Node }) => Node.Node);
}

describe('service discovery in a cluster', { timeout: 120_000 }, () => {
  it('answers on every node where the web server runs', async () => {
    const { name } = await cluster.activeHost();
    for (const host of cluster.lab.hosts) {
      await expect.poll(() => nodesOf(host).catch(() => [])).toEqual([name]);
    }
  });

  it('shows browsers the status of the cluster, with its services', async () => {
    const page = await first.execOrThrow(['curl', '-s', 'http://127.0.0.1:8500/']);
    expect(page).toContain('<h1>lab</h1>');
    expect(page).toMatch(/<section id="services"[\s\S]*<th scope="row">web<\/th>/);
  });

  it('is used by a program with python3-consul', async () => {
    const script = join(projectRoot, 'test/e2e/discovery/python-client.py');
    const seen = JSON.parse(await first.execOrThrow(['python3', script]));
    expect(seen).toEqual({
      address: first.address(0),
      port: 9000,
      services: ['v1'],
      nodes: cluster.lab.hosts.map(({ name }) => name),
      during: [],
      own: expect.arrayContaining(['cart-py']),
      after: [],
      leader: `${first.address(0)}:8300`,
      datacenters: ['lab'],
    });
  });

  it('is used by a program with the npm package consul', async () => {
    const script = join(projectRoot, 'test/e2e/discovery/npm-client.ts');
    const lines = (await first.execOrThrow([nodePath, script])).trim().split('\n');
    expect(lines.map((line) => JSON.parse(line)).slice(-2)).toEqual([[9001], []]);
  });

  it('gives Prometheus its targets', async () => {
    const settings = `scrape_configs:
  - job_name: services
    http_sd_configs: [{ url: "http://127.0.0.1:8500/v1/prometheus", refresh_interval: 1s }]
`;
    await first.writeFile('/run/prometheus.yml', settings);
    const running = first.spawn([
      ...['prometheus', '--config.file=/run/prometheus.yml', '--storage.tsdb.path=/run/tsdb'],
      '--web.listen-address=127.0.0.1:9090',
    ]);
    const targets = async (): Promise<string> => {
      const url = 'http://127.0.0.1:9090/api/v1/targets?state=active';
      return (await first.exec(['curl', '-s', url])).stdout;
    };
    await expect.poll(targets).toContain('"__meta_holdfast_service":"web"');
    running.kill('SIGTERM');
    await running.ended;
  });

  it('notifies watchers on other hosts when the process ends, and when it runs again', async () => {
    const active = await cluster.activeHost();
    const other = cluster.running.find((host) => host !== active) as Host;
    const path = '/v1/health/service/web?passing=1';
    const { index } = await ask(other, path);
    const waiting = ask(other, `${path}&index=${index}&wait=1m`);
    await active.execOrThrow(['pkill', '-KILL', '-o', 'nginx']);
    const { rows, index: next } = await waiting;
    expect(rows).toEqual([]);
    // The reason why it is not available may change meanwhile.
    let again = await ask(other, `${path}&index=${next}&wait=1m`);
    while (again.rows.length === 0)
      again = await ask(other, `${path}&index=${again.index}&wait=1m`);
    expect(again.rows.map(({ Node }) => Node.Node)).toEqual([active.name]);
  });

  it('lets other machines read, and register only with a token', async () => {
    const url = `http://${first.address(0)}:8500/v1/agent/service/register`;
    const other = cluster.lab.hosts[1] as Host;
    const put = ['curl', '-s', '-X', 'PUT', '-d', '{"Name":"mail","Port":25}', url];
    expect((await other.exec(put)).stdout).toContain('needs the role register');
    const headers = ['-H', `X-Consul-Token: ${token}`];
    expect((await other.exec([...put, ...headers])).stdout).toBe('');
    const list = await holdfast(other, ['service', 'list', 'mail', '--json']);
    expect(JSON.parse(list).services[0].instances).toMatchObject([{ node: first.name, port: 25 }]);
    expect(await holdfast(other, ['service', 'list', 'mail'])).toMatch(/ ID\nmail .* mail\n$/);
  });

  it('opens only the parts that `listen-for` names, and keeps programs out of declared services', async () => {
    const parts = 'listen-for: { services: [net0] }';
    const ldap = 'services:\n  ldap: { at: [10.77.0.31:389] }\n';
    await cluster.configure(config.replace('listen: [net0]', parts).replace('services:\n', ldap));
    const other = cluster.lab.hosts[1] as Host;
    const get = async (path: string, ...more: readonly string[]): Promise<string> =>
      (await other.exec(['curl', '-s', ...more, `http://${first.address(0)}:8500${path}`])).stdout;
    await expect.poll(() => get('/')).toContain('is not open for page');
    expect(await get('/v1/kv/?recurse')).toContain('is not open for keys');
    expect(await get('/v1/%6Bv/?recurse')).toContain('is not open for keys');
    expect(await get('/', '-H', `X-Consul-Token: ${token}`)).toContain('<h1>lab</h1>');
    expect(await get('/v1/catalog/services')).toContain('"web"');
    const listening = await first.execOrThrow(['ss', '-Hlntu', 'sport', '=', ':8600']);
    expect(listening).toContain('127.0.0.1:8600');
    expect(listening).not.toContain(first.address(0));

    const body = '{"Name":"ldap","ID":"x1","Address":"10.77.0.66","Port":389}';
    const url = 'http://127.0.0.1:8500/v1/agent/service/register';
    const refusal = await first.execOrThrow(['curl', '-s', '-X', 'PUT', '-d', body, url]);
    expect(refusal).toContain('give it `open: true`');
    await cluster.configure(config);
  });

  it('never shows an empty list while agents restart and leaders fail', async () => {
    const host = cluster.running.find((item) => item !== first) as Host;
    const lists = '/run/lists';
    const watch = host.spawn([
      ...[nodePath, join(projectRoot, 'src/cli/main.ts'), 'service', 'watch', 'mail', '--'],
      ...['/bin/sh', '-c', `cat >> ${lists}`],
    ]);
    await expect.poll(async () => (await host.exec(['cat', lists])).stdout).toContain('"port":25');
    for (let i = 0; i < 3; i += 1) {
      const leader = await cluster.leader();
      await leader.exec(['pkill', '-KILL', '-f', 'agent.js']);
      await cluster.untilCalm();
    }
    watch.kill('SIGTERM');
    await watch.ended;
    expect((await host.readFile(lists)).trim().split('\n')).toHaveLength(1);
  });

  it('removes the instances of a host without power from every list', async () => {
    const active = await cluster.activeHost();
    const others = cluster.running.filter((host) => host !== active);
    await active.powerOff();
    for (const host of others) {
      await expect.poll(() => nodesOf(host)).not.toContain(active.name);
      await expect.poll(() => nodesOf(host)).toHaveLength(1);
    }
  });
});
