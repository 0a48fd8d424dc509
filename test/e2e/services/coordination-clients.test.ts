import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { servingNodes } from '../../../src/features/coordination/problems.ts';
import { runOrThrow } from '../../lab/command.ts';
import type { Host } from '../../lab/host.ts';
import { projectRoot } from '../../lab/project.ts';
import { agentUnit, holdfast, TestCluster } from '../cluster.ts';
import { startCoordination } from '../coordination-unit.ts';

const sources = join(projectRoot, 'test/e2e/coordination/clients');
/** Hosts have a `/tmp` of their own, and see this directory. */
const programs = join(projectRoot, '.cache/coordination-clients');
const rounds = 40;

let cluster: TestCluster;
beforeAll(async () => {
  mkdirSync(programs, { recursive: true });
  const config = 'cluster: shop\ncoordination: { listen: [net0], remote-writes: true }\n';
  cluster = await TestCluster.up({ name: 'clients', config });
  const agent = await agentUnit();
  await Promise.all(cluster.lab.hosts.map((host) => startCoordination(host, [agent])));
  await untilServing();
}, 300_000);

afterAll(async () => {
  await cluster?.down();
  rmSync(programs, { recursive: true, force: true });
});

async function untilServing(): Promise<void> {
  await cluster.until('all servers serve', (status) => servingNodes(status).length === 3);
}

/** Servers for a client, that of one host first. */
function serversFrom(first: Host): string {
  const others = cluster.lab.hosts.filter((host) => host !== first);
  return [first, ...others].map((host) => `${host.address(0)}:2181`).join(',');
}

/** A program on a host; the lines that it has printed. */
class Program {
  readonly lines: string[] = [];
  readonly errors: string[] = [];
  readonly #running: ReturnType<Host['spawn']>;

  constructor(host: Host, argv: readonly string[]) {
    this.#running = host.spawn(argv);
    const { stdout, stderr } = this.#running.child;
    for (const [stream, lines] of [
      [stdout, this.lines],
      [stderr, this.errors],
    ] as const) {
      let rest = '';
      stream?.setEncoding('utf8').on('data', (text: string) => {
        const parts = (rest + text).split('\n');
        rest = parts.pop() ?? '';
        lines.push(...parts);
      });
    }
  }

  async end(): Promise<void> {
    this.#running.kill('SIGKILL');
    await this.#running.ended;
  }
}

describe('the C client', { timeout: 180_000 }, () => {
  it('keeps its session, its ephemeral node and its watch when the host of its server fails', async () => {
    const program = join(programs, 'follower');
    const source = join(sources, 'follower.c');
    await runOrThrow(['gcc', '-DTHREADED', '-o', program, source, '-lzookeeper_mt', '-lpthread']);
    const [own, other, third] = cluster.lab.hosts as [Host, Host, Host];
    await holdfast(own, ['tree', 'create', '/c', 'one']);
    const client = new Program(own, [program, serversFrom(other), '/c']);
    await expect.poll(() => client.lines).toContain('data one');
    const [connected = ''] = client.lines;
    expect(connected).toMatch(/^connected [0-9a-f]+$/);
    await holdfast(third, ['tree', 'set', '/c', 'two']);
    await expect.poll(() => client.lines).toContain('data two');

    await other.powerOff();
    await expect.poll(() => client.lines.at(-1)).toBe(connected);
    await holdfast(third, ['tree', 'set', '/c', 'three']);
    await expect.poll(() => client.lines.at(-1)).toBe('data three');
    expect(client.lines).not.toContain('expired');
    expect(await holdfast(third, ['tree', 'ls', '/c'])).toBe('member\n');

    await client.end();
    await expect.poll(() => holdfast(third, ['tree', 'ls', '/c'])).toBe('');
    await other.powerOn();
    await untilServing();
  });
});

describe('Apache Curator', { timeout: 300_000 }, () => {
  it('excludes other processes by its lock, and elects another leader when one fails', async () => {
    const jars = ['curator-recipes', 'curator-framework', 'curator-client', 'zookeeper', 'guava'];
    const path = jars.map((name) => `/usr/share/java/${name}.jar`).join(':');
    await runOrThrow(['javac', '-cp', path, '-d', programs, join(sources, 'Recipes.java')]);
    const [own] = cluster.lab.hosts as [Host];
    await holdfast(own, ['tree', 'create', '/recipes/sum', '0', '--parents']);
    const clients = new Map<Host, Program>();
    for (const host of cluster.lab.hosts) {
      const argv = ['java', '-Xmx128m', '-cp', `${programs}:${path}`, 'Recipes'];
      clients.set(host, new Program(host, [...argv, serversFrom(host), String(rounds)]));
    }
    const having = (line: string): readonly Host[] =>
      cluster.running.filter((host) => clients.get(host)?.lines.includes(line));
    await expect.poll(() => having('done'), { timeout: 180_000 }).toHaveLength(3);
    expect(await holdfast(own, ['tree', 'get', '/recipes/sum'])).toBe(String(3 * rounds));

    await expect.poll(() => having('leads')).toHaveLength(1);
    const [leader] = having('leads') as [Host];
    await leader.powerOff();
    await expect.poll(() => having('leads')).toHaveLength(1);
    expect(having('leads')).not.toContain(leader);
    await Promise.all([...clients.values()].map((client) => client.end()));
  });
});
