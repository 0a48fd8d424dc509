import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { realMachines } from '../real-machines.ts';
import { Cluster, services, statusOf } from '../support/cluster.ts';
import { olderHearts } from '../support/older-heart.ts';
import { SiteClusters } from '../tickets/site-clusters.ts';

describe('agents that greet and die', () => {
  it.each([
    ['immediately', [], 9000],
    ['at a write that takes seconds to come', [6000, 6000], 15_000],
  ])('%s lose their resources to another node', (_, livesMs: number[], withinMs) => {
    const cluster = new Cluster({ nodes: 3 }).start();
    const host = cluster.ownerOf('db');
    const repair = host.loopAgent(() => livesMs.shift() ?? 1);
    cluster.calmly(() => cluster.run(5000));
    const hasMoved = (): boolean => cluster.ownersOf('db').some((index) => index !== host.index);
    expect(cluster.simulation.waitFor(withinMs - 5000, hasMoved, 10)).toBe(true);
    repair();
    cluster.untilWhole(20_000);
  });

  it.each([1, 6000])('after %i ms on all nodes stop nothing', (lifeMs) => {
    const cluster = new Cluster({ nodes: 3 }).start();
    cluster.run(6000);
    cluster.calmly(() => {
      const repairs = cluster.simulation.hosts.map((host) => {
        cluster.run(700);
        return host.loopAgent(() => lifeMs);
      });
      cluster.run(30_000);
      for (const repair of repairs) repair();
      cluster.run(20_000);
    });
    cluster.untilWhole(5000);
  });

  it('on all nodes stop nothing also if the last news of the log is a change of the voters', () => {
    const cluster = new Cluster({ nodes: 4 }).start();
    const { voters } = statusOf(cluster, cluster.leader()).raft;
    const node = voters.find((voter) => voter !== cluster.leader().id) ?? '';
    cluster.configure(({ nodes }) => ({
      nodes: { ...nodes, [node]: { ...defaultNode, role: 'learner' } },
    }));
    cluster.run(20_000);
    expect(statusOf(cluster, cluster.leader()).raft.voters).not.toContain(node);
    cluster.calmly(() => {
      for (const host of cluster.simulation.hosts) host.loopAgent(() => 0.01);
      cluster.run(10_000);
    });
  });

  it('on the only voter of a pair stop nothing, and the other node names it all the time', () => {
    const cluster = new Cluster({ nodes: 2 }).start();
    const voter = cluster.leader();
    cluster.calmly(() => {
      voter.loopAgent(() => 300);
      cluster.run(8000);
      for (let count = 0; count < 20; count += 1) {
        cluster.run(150);
        const problems = problemsOf(statusOf(cluster, cluster.otherThan(voter)));
        expect(problems.map(({ code }) => code)).toContain('agent-down');
      }
    });
    cluster.untilActive(services, 0);
  });
});

describe('agents that do not start', () => {
  it('on all nodes stop nothing, and on the last one lose their resources', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    const owner = cluster.ownerOf('db');
    cluster.calmly(() => {
      for (const host of cluster.simulation.hosts)
        host.breakAgent(host === owner ? 60_000 : 15_000);
      cluster.run(15_000);
    });
    const hasMoved = (): boolean => cluster.ownersOf('db').some((index) => index !== owner.index);
    expect(cluster.simulation.waitFor(15_000, hasMoved)).toBe(true);
  });
});

describe('an automatic ticket', () => {
  const text = `options: { loss-limit: 0, detect: { min: 2s } }
resources:
  web: { agent: 'ocf:heartbeat:nginx', stop: { timeout: 5s } }
tickets:
  shop: { failover: automatic, prefer: paris, profile: fast }
rules:
  - ticket: { name: shop, resource: web }
`;
  const runsWeb = (cluster: Cluster): boolean => cluster.ownersOf('web').length > 0;
  function started(machines = realMachines): SiteClusters {
    const sites = new SiteClusters(text, runsWeb, machines);
    sites.untilUsing('paris', 10_000);
    sites.run(3000);
    return sites;
  }
  const hearts = [
    ['present', realMachines],
    ['older', olderHearts],
  ] as const;

  it.each(hearts)(
    'ends on a site whose agents all greet and die, with %s hearts',
    (_, machines) => {
      const sites = started(machines);
      // Too short for the answer of the heart to have any effect.
      const repairs = sites.paris.simulation.hosts.map((host) => host.loopAgent(() => 0.01));
      sites.untilUsing('oslo', 27_000);
      for (const repair of repairs) repair();
      sites.run(5000);
      const { members = [] } = sites.paris.status(0)?.facts ?? {};
      expect(members.map(({ presence }) => presence)).toEqual(['joined', 'joined', 'joined']);
    },
  );

  it('ends there also if the heart restarts meanwhile', () => {
    const sites = started();
    const owner = sites.paris.ownerOf('web');
    for (const host of sites.paris.simulation.hosts) host.loopAgent(() => 0.01);
    sites.run(4000);
    owner.ports.poweredOff(); // The agent's own copy of the deadline is lost.
    owner.killHeart(20);
    sites.run(3000);
    expect(runsWeb(sites.paris)).toBe(true);
    sites.untilUsing('oslo', 20_000);
  });

  it('resets a host whose resource cannot be killed at the deadline', () => {
    const sites = started();
    const owner = sites.paris.ownerOf('web');
    for (const { disk } of sites.paris.simulation.hosts) disk.fill();
    sites.paris.simulation.world.setUnkillable(owner.index, true);
    sites.cutOff.add('paris');
    expect(sites.within(15_000, () => !owner.powered)).toBe(true);
  });

  it.each(hearts)('survives restarts of agent and heart, with %s hearts', (_, machines) => {
    const sites = started(machines);
    const owner = sites.paris.ownerOf('web');
    for (const restart of [() => owner.killAgent(), () => owner.restart(1000)]) {
      restart();
      expect(sites.within(14_000, () => !runsWeb(sites.paris))).toBe(false);
    }
  });
});
