import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Forecast } from '../../src/forecast/forecast.ts';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';
import { TestCluster } from './cluster.ts';

const holdfast = join(projectRoot, 'bin/holdfast');

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.up({ name: `decide-${process.pid % 100_000}` });
});
afterAll(async () => {
  await cluster?.down();
});

async function command(host: Host, ...argv: readonly string[]): Promise<string> {
  return await host.execOrThrow([holdfast, ...argv]);
}

async function forecast(host: Host, ...argv: readonly string[]): Promise<Forecast> {
  return JSON.parse(await command(host, 'simulate', ...argv, '--json')) as Forecast;
}

/** The number of the decision that started the web server last. */
async function lastStart(host: Host): Promise<number> {
  const events = await cluster.events(host, 0);
  const starts = events.flatMap(({ what }) =>
    what.kind === 'ordered' && what.instance === 'web' && what.action === 'start'
      ? [what.decision]
      : [],
  );
  return starts.at(-1) ?? 0;
}

/** The host that has kept a decision: whoever led at that time. It writes it down when there is time for that. */
async function keeperOf(decision: string): Promise<Host> {
  const keepers = async (): Promise<readonly Host[]> => {
    const lists = cluster.running.map(async (host) => {
      const list = await command(host, 'decision', 'list', '--here', '--lines', '300');
      return list.includes(decision) ? [host] : [];
    });
    return (await Promise.all(lists)).flat();
  };
  await expect.poll(keepers).toHaveLength(1);
  const [keeper] = await keepers();
  if (keeper === undefined) throw new Error('nobody has kept it');
  return keeper;
}

it('what simulate says of the loss of a node is what then happens, and it can be replayed', async () => {
  const active = await cluster.activeHost();
  const [alpha, beta, gamma] = ['alpha', 'beta', 'gamma'].map((name) => cluster.host(name));
  if (alpha === undefined || beta === undefined || gamma === undefined) throw new Error('no host');
  const told = await forecast(alpha, '--fail', active.name);
  for (const host of [beta, gamma]) {
    const other = await forecast(host, '--fail', active.name);
    expect(other.after).toEqual(told.after);
    expect(other.steps).toEqual(told.steps);
  }
  expect(told.end.kind).toBe('rest');
  const target = told.after.web?.[0]?.node ?? '';
  expect(target).not.toBe(active.name);
  expect(await command(alpha, 'simulate')).toContain('nothing would move');

  await active.powerOff();
  const survivor = cluster.host(target);
  await cluster.until(
    'web runs where it was foretold',
    ({ facts }) =>
      facts.instances.some(
        ({ instance, node, assignment }) =>
          instance === 'web' && node === target && assignment !== undefined,
      ),
    { host: survivor },
  );

  const decision = String(await lastStart(survivor));
  const keeper = await keeperOf(decision);
  // Of another node the leader is asked, which may be a new one by now.
  const asked = (await cluster.leader()) === keeper ? survivor : keeper;
  expect(await command(asked, 'decision', 'list')).toContain(decision);
  expect(await command(survivor, 'events')).toContain(`(decision ${decision})`);
  expect(await command(asked, 'decision', 'show', decision)).toContain(`start web on ${target}`);
  await asked.execOrThrow(['sh', '-c', `holdfast decision export ${decision} > /tmp/bug.json`]);
  const replayed = await asked.execOrThrow([
    'env',
    'HOLDFAST_SOCKET=/no/such/socket',
    holdfast,
    'replay',
    '/tmp/bug.json',
  ]);
  expect(replayed).toContain('makes the same decision');

  // Kept beyond a restart of the agent that took it.
  await keeper.exec(['pkill', '-KILL', '-f', 'agent[.]js']);
  await cluster.until('the agent is back', ({ raft }) => raft.leader !== undefined, {
    host: keeper,
  });
  expect(await command(keeper, 'decision', 'show', decision)).toContain(`start web on ${target}`);
});

it('simulate works without a quorum, and says that it has none', async () => {
  const [left, ...others] = cluster.running;
  if (left === undefined) throw new Error('no host is left');
  for (const host of others) await host.powerOff();
  await cluster.until('no leader is known', ({ raft }) => raft.leader === undefined);
  const text = await command(left, 'simulate');
  expect(text).toContain(`no quorum: ${left.name} may have outdated information`);
  expect(await command(left, 'decision', 'list', '--here')).not.toBe('');
});
