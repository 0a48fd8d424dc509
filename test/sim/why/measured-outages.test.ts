import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FrontWatch, HealthHost, withHealth } from '../features/health.ts';
import { frontGroup } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';
import { Operator } from './operator.ts';

describe('the timeline of a service with a health check', () => {
  let cluster: Cluster;
  let front: FrontWatch;
  let operator: Operator;

  beforeEach(async () => {
    const resources = [withHealth(frontGroup({ overlap: 'allowed' }, true))];
    cluster = new Cluster({ nodes: 2, hasNtp: true, resources }).start();
    front = new FrontWatch(cluster.simulation);
    operator = new Operator(cluster, 0);
    await operator.sitDown();
  });
  afterEach(() => operator.leave());

  const timeline = async (words: string): Promise<string> =>
    (await operator.end(`holdfast timeline ${words}`)).out;

  it('counts the time in which it ran and did not answer', async () => {
    const owner = cluster.ownerOf('vip');
    const began = cluster.simulation.now;
    owner.ports.of(HealthHost).hang();
    expect(front.untilServed(2000)).toBe(true);
    const tookMs = cluster.simulation.now - began;
    cluster.run(4000);
    const { downtimes, unanswered } = JSON.parse(await timeline('front --json'));
    expect(unanswered).toMatchObject([{ resource: 'front', node: owner.id }]);
    expect(downtimes).toHaveLength(1);
    expect(Math.abs(downtimes[0].untilMs - downtimes[0].fromMs - tookMs)).toBeLessThan(600);
    expect(await timeline('web')).toMatch(/NO ANSWER FROM.*\n.*no-answer\n\ndown once/);
  });

  it('shows one outage until now, however many repairs have failed, and ends it with the check', async () => {
    for (const host of front.hosts) host.faults = { hasErrors: true };
    cluster.run(15_000);
    const open = JSON.parse(await timeline('front --json')).unanswered;
    expect(open).toHaveLength(1);
    expect(open[0].untilMs).toBeUndefined();
    cluster.configure(() => ({ resources: [frontGroup({ overlap: 'allowed' }, true)] }));
    cluster.run(1000);
    expect(await timeline('front')).toContain('NO ANSWER FROM');
    expect(JSON.parse(await timeline('front --json')).downtimes.at(-1).untilMs).toBeDefined();
  });
});
