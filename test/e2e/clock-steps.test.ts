import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import type { TaskStatus } from '../../src/features/tasks/model.ts';
import type { Host } from '../lab/host.ts';
import { setWallClock, wallClockEnvironment, withWallClock } from '../lab/wall-clock.ts';
import { agentUnit, holdfast, TestCluster, webConfig } from './cluster.ts';

const DAY_MS = 86_400_000;
const HOUR_MS = 3_600_000;

/** Twelve hours from now: only a step of the clock makes it due. */
const hour = new Date(Date.now() + 12 * HOUR_MS).getUTCHours();
const config = `${webConfig('default')}tasks:
  daily: { run: "true", schedule: "0 ${hour} * * *" }
  often: { run: "true", schedule: 10s }
  broken: { run: "false", retries: 5 }
rules:
  - prefer: { resource: site, node: beta }
`;

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: 'clock-steps',
    config,
    prepare: (host) => setWallClock(host, 0),
    unit: async () => withWallClock(await agentUnit()),
  });
  await cluster.until('beta runs the service', ({ facts }) =>
    facts.instances.some(
      (item) => item.instance === 'web' && item.node === 'beta' && item.role === 'started',
    ),
  );
  await cluster.untilCalm();
}, 240_000);
afterAll(() => cluster?.down());

/** A command as the administrator of that host types it, with the host's clock. */
async function command(host: Host, ...argv: readonly string[]): Promise<string> {
  return await holdfast(host, argv, { env: wallClockEnvironment });
}

/** Sets the clocks of all hosts, and waits until that of the cluster has followed. */
async function setAll(aheadMs: number): Promise<void> {
  await Promise.all(cluster.hosts.map((host) => setWallClock(host, aheadMs)));
  await cluster.until(
    'the cluster has that time',
    ({ wallMs }) => Math.abs(wallMs - Date.now() - aheadMs) < HOUR_MS,
  );
}

async function taskOf(name: string): Promise<TaskStatus | undefined> {
  const answer = await cluster.get('/v1/sections/tasks/list');
  const all = answer?.kind === 'section' ? (answer.value as readonly TaskStatus[]) : [];
  return all.find(({ task }) => task === name);
}

async function runsOf(name: string): Promise<number> {
  return (await taskOf(name))?.ends.at(-1)?.run ?? 0;
}

/** What must not change: memberships, where each resource runs since which order, and the processes of the service. */
async function rightsAndServices(): Promise<unknown> {
  const { facts } = await cluster.untilCalm();
  const beta = cluster.host('beta');
  return {
    members: facts.members.map(({ node, incarnation, presence }) => [node, incarnation, presence]),
    instances: facts.instances.map(({ instance, node, assignment }) => [
      instance,
      node,
      assignment,
    ]),
    service: await beta.execOrThrow(['pgrep', '-x', 'nginx']),
  };
}

/** How long ago things happened, as this node has it. */
function agesMs({ facts, wallMs }: StatusReport): readonly number[] {
  return [...facts.members, ...facts.instances].map(({ sinceMs }) => wallMs - sinceMs);
}

describe('a clock that is set', { timeout: 240_000 }, () => {
  test.each([
    ['of the node with the service, forward by a day', 'service', DAY_MS, 'ahead of'],
    ['of the node with the service, back by a day', 'service', -DAY_MS, 'behind'],
    ['of the leader, forward by a day', 'leader', DAY_MS, 'ahead of'],
    ['of the leader, back by a day', 'leader', -DAY_MS, 'behind'],
  ] as const)('%s, disturbs nothing', async (_, role, byMs, side) => {
    const host = role === 'leader' ? await cluster.leader() : cluster.host('beta');
    expect(host.name === 'beta').toBe(role === 'service');
    const before = await rightsAndServices();
    const last = await cluster.lastEvent();
    await setWallClock(host, byMs);
    const hint = `the clock of ${host.name} is 24 h ${side} those of the other nodes`;
    for (const each of cluster.running) {
      await expect
        .poll(async () => await command(each, 'status'), { timeout: 60_000 })
        .toContain(hint);
    }
    // Tasks go on.
    const runs = await runsOf('often');
    await expect.poll(async () => await runsOf('often'), { timeout: 60_000 }).toBeGreaterThan(runs);
    for (const each of cluster.running) {
      const status = await cluster.status(each);
      if (status === undefined) throw new Error(`${each.name} does not answer`);
      expect(Math.min(...agesMs(status))).toBeGreaterThan(0);
      expect(Math.max(...agesMs(status))).toBeLessThan(HOUR_MS);
      expect(await command(each, 'task', 'list')).toMatch(/^often .* in \d+ s .* \d+ m?s ago /m);
    }
    expect(await command(host, 'cluster', 'token')).toMatch(/^hf1\./);
    expect(await rightsAndServices()).toEqual(before);
    await setWallClock(host, 0);
    for (const each of cluster.running) {
      await expect
        .poll(async () => await command(each, 'status'), { timeout: 60_000 })
        .not.toContain('the clock of');
    }
    expect(await rightsAndServices()).toEqual(before);
    const kinds = (await cluster.events(undefined, last)).map(({ what }) => what.kind);
    expect(kinds).toEqual([]);
  });

  test.each([DAY_MS, -DAY_MS])(
    'on all nodes by %i ms changes no age, and no end of a ban',
    async (byMs) => {
      const before = await rightsAndServices();
      const gamma = cluster.host('gamma');
      const leftMs = async (): Promise<number> => {
        const answer = await cluster.get('/v1/config');
        const status = await cluster.status();
        const rules = answer?.kind === 'config' ? answer.config.rules : [];
        const ends = rules.map((rule) => ('untilMs' in rule ? (rule.untilMs ?? 0) : 0));
        return Math.max(...ends) - (status?.wallMs ?? 0);
      };
      await command(gamma, 'resource', 'ban', 'site', 'gamma', '--for=2h');
      for (const aheadMs of [byMs, 0]) {
        await setAll(aheadMs);
        expect(Math.abs((await leftMs()) - 2 * HOUR_MS)).toBeLessThan(HOUR_MS / 10);
        expect(Math.max(...agesMs(await cluster.untilCalm()))).toBeLessThan(HOUR_MS);
        const runs = await runsOf('often');
        await expect
          .poll(async () => await runsOf('often'), { timeout: 60_000 })
          .toBeGreaterThan(runs);
      }
      await command(gamma, 'resource', 'unban', 'site', 'gamma');
      expect(await rightsAndServices()).toEqual(before);
    },
  );

  test('makes no due time run twice, and leaves none out', async () => {
    // The cluster was a day ahead once, which passed one due time, and a day behind once, which repeated it.
    // A missed due time waits half a minute.
    await expect.poll(async () => await runsOf('daily'), { timeout: 60_000 }).toBeGreaterThan(0);
    const { ends = [] } = (await taskOf('daily')) ?? {};
    expect(ends.map(({ outcome }) => outcome)).toEqual(['done']);
  });

  test('back by a day does not delay the retry of a task by a day', async () => {
    const leader = await cluster.leader();
    await command(leader, 'task', 'run', 'broken');
    await expect.poll(async () => (await taskOf('broken'))?.waiting?.attempt).toBe(2);
    await setAll(-DAY_MS);
    await expect
      .poll(async () => (await taskOf('broken'))?.waiting?.attempt, { timeout: 60_000 })
      .toBe(3);
    await setAll(0);
  });

  test('of the host of an administrator does not change how long a maintenance lasts', async () => {
    const gamma = cluster.host('gamma');
    await setWallClock(gamma, -DAY_MS);
    await command(gamma, 'maintenance', 'on', '--for=3h');
    expect(await command(gamma, 'status')).toMatch(/maintenance, for another (3 h:|2 h 5\d min)/);
    await command(gamma, 'maintenance', 'off');
    await setWallClock(gamma, 0);
  });

  test('does not keep an agent from connecting again, whose certificate was made by another clock', async () => {
    const beta = cluster.host('beta');
    const before = await rightsAndServices();
    for (const byMs of [-DAY_MS, DAY_MS]) {
      await setWallClock(beta, byMs);
      await beta.execOrThrow(['pkill', '-KILL', '-f', '/agent[.]js']);
      expect(await rightsAndServices()).toEqual(before);
    }
    await setWallClock(beta, 0);
  });
});
