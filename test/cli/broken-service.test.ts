import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusProblem } from '../../src/api/status-problem.ts';
import { resourceId } from '../../src/model/ids.ts';
import type { Operation } from '../../src/model/operation.ts';
import { goodAgents } from '../sim/operation-script.ts';
import { statusOf } from '../sim/support/cluster.ts';
import { ServedCluster } from './support/served-cluster.ts';

const site = `cluster: simulated
resources:
  ip: { agent: address, with: { ip: 192.0.2.10/24 } }
  web: { agent: "systemd:nginx" }
  db: { agent: process, with: { command: db } }
`;
const group = 'groups:\n  site: { members: [ip, web] }\n';
const GENERIC_ERROR = 1;
const NOT_INSTALLED = 5;

let served: ServedCluster;
beforeEach(async () => {
  served = await ServedCluster.start();
});
afterEach(() => served.stop());

async function run(line: string): Promise<string> {
  const { out, error } = await served.run(...line.split(' '));
  expect(error).toBe('');
  return out;
}

async function apply(text: string): Promise<void> {
  const file = join(served.directory, 'cluster.yaml');
  writeFileSync(file, text);
  await run(`apply --yes -f ${file} --wait`);
}

/** From now on web starts on no node. */
async function breakWeb(exitCode: number): Promise<void> {
  const broken = ({ instance, action }: Operation) =>
    instance === 'web' && action === 'start' ? { exitCode, reason: 'cannot bind' } : undefined;
  for (const host of served.cluster.simulation.hosts) host.quality = { ...goodAgents, broken };
  await run('resource restart web');
}

describe('status', () => {
  const lack = {
    resources: [resourceId('web')],
    text: 'the program /usr/sbin/nginx does not exist',
    fix: 'apt-get install nginx',
  };

  function lacksProgram(...hosts: readonly number[]): void {
    for (const host of hosts)
      served.cluster.host(host).agent?.deliver({ kind: 'readiness', lacks: [lack], listening: [] });
    served.cluster.run(1000);
  }

  function problemsOfWeb(): readonly StatusProblem[] {
    return problemsOf(statusOf(served.cluster, served.cluster.host(0))).filter(
      ({ about, severity }) => about === 'web' && severity !== 'note',
    );
  }

  test('lists a unit that fails on every node once', async () => {
    await apply(site);
    await breakWeb(GENERIC_ERROR);
    // The time covers the first round over all nodes, and the retry after it.
    const codes = new Set<string>();
    for (let ms = 0; ms < 40_000; ms += 100) {
      served.cluster.run(100);
      const problems = problemsOfWeb();
      expect(problems.slice(1)).toEqual([]);
      for (const { code } of problems) codes.add(code);
    }
    expect(codes).toEqual(new Set(['resource-failed', 'resource-not-running']));
  });

  test('lists a unit without its program once, with the cause and the repair', async () => {
    await apply(site);
    lacksProgram(0, 1, 2);
    await breakWeb(NOT_INSTALLED);
    served.cluster.run(5000);
    expect(problemsOfWeb()).toMatchObject([
      {
        code: 'resource-not-running',
        text: expect.stringContaining(`on alpha, bravo and charlie: ${lack.text}`),
        next: 'on alpha, bravo and charlie: apt-get install nginx',
      },
    ]);
  });

  test('lists a node that lacks the program separately if the unit is down for another reason', async () => {
    await apply(site);
    lacksProgram(2);
    await run('node standby charlie --wait');
    await breakWeb(NOT_INSTALLED);
    served.cluster.run(5000);
    expect(problemsOfWeb().map(({ code }) => code)).toEqual([
      'resource-not-running',
      'node-not-ready',
    ]);
  });
});

describe('the dry run of the end of a maintenance', () => {
  const retry = /web would be tried again at \S+Z: .*cannot bind/;

  test.each([
    ['maintenance on', 'maintenance off'],
    ['maintenance on --disarm', 'maintenance off'],
    ['resource maintenance site', 'resource maintenance site --off'],
    ['resource unmanage site', 'resource manage site'],
  ])('shows the next try of a service that was broken before %s', async (begin, end) => {
    await apply(site + group);
    await breakWeb(GENERIC_ERROR);
    served.cluster.run(15_000);
    await run(begin);
    const out = await run(`${end} --dry-run`);
    expect(out).toMatch(retry);
    expect(out).not.toContain('nothing would be started');
  });

  test('is silent about a broken service that the command does not concern', async () => {
    await apply(site + group);
    await breakWeb(GENERIC_ERROR);
    served.cluster.run(15_000);
    await run('resource maintenance db');
    expect(await run('resource maintenance db --off --dry-run')).not.toContain('web');
  });
});

test('resource move --wait reports a server that dies just after its start', async () => {
  await apply(site + group);
  const { cluster } = served;
  const { world } = cluster.simulation;
  const target = cluster.otherThan(cluster.ownerOf('web'));
  const start = world.start.bind(world);
  vi.spyOn(world, 'start').mockImplementation((host, instance, ...more) => {
    if (host === target.index && instance === 'web')
      world.onHost(host, 500, () => world.kill(host, instance, true));
    return start(host, instance, ...more);
  });
  const { exitCode, error } = await served.run('resource', 'move', 'site', target.id, '--wait');
  expect([exitCode, error]).toEqual([
    113,
    expect.stringMatching(`web (?:died|failed) on ${target.id}`),
  ]);
});

describe('rebalance', () => {
  const others = [...'abcdef'].map((id) => `  ${id}: { agent: "systemd:${id}" }\n`).join('');

  test('makes all its moves while a broken service keeps failing', async () => {
    await apply(`${site}${others}`);
    for (const node of ['bravo', 'charlie']) await run(`node standby ${node} --wait`);
    for (const node of ['bravo', 'charlie']) await run(`node online ${node} --wait`);
    await breakWeb(GENERIC_ERROR);
    served.cluster.run(15_000);
    // The next try of web falls between the moves.
    const { bans = [], wallMs } = served.status;
    served.cluster.run(Math.min(...bans.map(({ untilMs = 0 }) => untilMs)) - wallMs - 800);
    const lastFailureMs = (): number =>
      Math.max(...served.status.facts.failures.map(({ atMs }) => atMs));
    const before = lastFailureMs();
    expect((await run('rebalance')).match(/^moved /gm)?.length).toBeGreaterThan(3);
    expect(lastFailureMs()).toBeGreaterThan(before);
  });
});
