import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import { agentPid } from '../bench/bench-cluster.ts';
import type { Host } from '../lab/host.ts';
import { floatingIp, holdfast, TestCluster } from './cluster.ts';

const config = `cluster: lab
options: { detect: { min: 3s } }
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
`;

describe('an address that a person changes in maintenance', () => {
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await TestCluster.up({ name: `moved-${process.pid % 100_000}`, config });
  });
  afterAll(() => cluster?.down());

  const change = (host: Host, verb: string) =>
    host.execOrThrow(['ip', 'address', verb, `${floatingIp}/24`, 'dev', 'net0']);

  const otherThan = (host: Host) => cluster.lab.hosts.find((it) => it !== host) ?? expect.fail();

  async function holders() {
    const { hosts } = cluster.lab;
    const shown = await Promise.all(hosts.map((it) => it.execOrThrow(['ip', '-br', 'address'])));
    return hosts.filter((_, at) => shown[at]?.includes(floatingIp)).map(({ name }) => name);
  }

  async function begin() {
    await cluster.untilCalm();
    const from = await cluster.activeHost('ip');
    const to = otherThan(from);
    await holdfast(from, ['maintenance', 'on', '--yes']);
    return { from, to, since: await cluster.lastEvent() };
  }

  async function end(host: Host, command = ['maintenance', 'off']) {
    await holdfast(host, [...command, '--yes']);
    await holdfast(host, ['wait', '--timeout', '30s']);
    expect(await holders()).toEqual([(await cluster.activeHost('ip')).name]);
  }

  const untilOn = (...hosts: Host[]) =>
    cluster.until(`it is shown on ${hosts.map(({ name }) => name)}`, ({ facts }) =>
      facts.instances.every(
        ({ node, role }) => (role !== 'stopped') === hosts.some(({ name }) => name === node),
      ),
    );

  it.each(['deleted', 'added'])('stays on the other node if it is %s first', async (first) => {
    const { from, to, since } = await begin();
    if (first === 'deleted') await change(from, 'del');
    await change(to, 'add');
    if (first === 'added') {
      const problems = problemsOf(await untilOn(from, to)).map(({ text }) => text);
      expect(problems.join()).toMatch(new RegExp(`ip runs on ${to.name}.*time on ${from.name}`));
      await change(from, 'del');
    }
    await untilOn(to);
    const problems = async () => problemsOf((await cluster.status(from)) ?? expect.fail());
    await expect
      .poll(problems, { timeout: 5000 })
      .not.toContainEqual(expect.objectContaining({ about: 'ip' }));
    expect(await holders()).toEqual([to.name]);
    await end(to);
    expect(await holders()).toEqual([to.name]);
    const events = JSON.stringify(await cluster.events(undefined, since));
    expect(events).not.toMatch(/"action":"(start|stop)"/);
  });

  it('stays on the other node if its agent restarts in between', async () => {
    const { from, to } = await begin();
    await change(from, 'del');
    await from.execOrThrow(['kill', '-KILL', await agentPid(from)]);
    await change(to, 'add');
    await expect.poll(holders, { timeout: 20_000 }).toEqual([to.name]);
    await untilOn(to);
    await end(to);
    expect(await holders()).toEqual([to.name]);
  });

  it('stays deleted through a lost lease, and returns at the end', async () => {
    const { from } = await begin();
    await change(from, 'del');
    await untilOn();
    const hasLease = async () => (await cluster.status(from))?.lease.standing;
    await cluster.lab.partition(cluster.lab.hosts.map(({ name }) => [name]));
    await expect.poll(hasLease, { timeout: 20_000 }).toBe(false);
    await cluster.lab.heal();
    await expect.poll(hasLease, { timeout: 20_000 }).toBe(true);
    await holdfast(from, ['wait', '--timeout', '30s']);
    expect(await holders()).toEqual([]);
    await end(from);
    expect(await holders()).toEqual([from.name]);
  });

  it('has one holder after the maintenance of its node alone', async () => {
    const from = await cluster.activeHost('ip');
    await holdfast(from, ['node', 'maintenance', from.name, '--yes']);
    await change(otherThan(from), 'add');
    await end(from, ['node', 'maintenance', from.name, '--off']);
  });

  it('has one holder after an end that finds it on two nodes', async () => {
    const { to } = await begin();
    await change(to, 'add');
    await end(to);
  });
});
