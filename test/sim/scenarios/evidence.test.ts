import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { evidenceLines } from '../../../src/features/adopt/cli/evidence-lines.ts';
import type { Evidence } from '../../../src/features/adopt/model.ts';
import type { Host } from '../host.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import { type ClusterShape, statusOf } from '../support/cluster.ts';
import { Disarmable } from '../support/disarmed.ts';

function watching(shape: ClusterShape = {}): Disarmable {
  return new Disarmable({ watching: 'keepalived', hasNtp: true, ...shape }).startBeside();
}

function evidenceOn(cluster: Disarmable, host: Host): Evidence {
  const answer = cluster.ask(host.index, { kind: 'evidence' });
  return answer?.kind === 'evidence' ? answer.evidence : expect.fail('no evidence');
}

function cutFor(cluster: Disarmable, host: number, ms: number): void {
  const heal = cluster.faults.isolate(host);
  cluster.run(ms);
  heal();
  cluster.run(8000);
}

/** The other manager needs 3 s. */
function failOver(cluster: Disarmable, from: Host, to: Host): void {
  from.powerOff();
  cluster.run(3000);
  cluster.startByHand(to);
  cluster.run(5000);
}

describe('the evidence of a cluster that watches', () => {
  it('has a failover after a power-off, with the time that the cluster needs when it acts', () => {
    const cluster = watching();
    const alpha = cluster.host(0);
    const bravo = cluster.host(1);
    failOver(cluster, alpha, bravo);
    alpha.powerOn();
    cluster.run(8000);
    const { failovers, wrongLosses } = evidenceOn(cluster, alpha);
    expect(wrongLosses).toEqual([]);
    expect(failovers.map(({ resource }) => resource).sort()).toEqual(['db', 'vip', 'web']);
    const [{ beganMs = 0, doneMs = 0, would = undefined, ...vip } = {}] = failovers;
    expect(vip).toMatchObject({
      resource: 'vip',
      from: 'alpha',
      to: 'bravo',
      cause: 'node-silent',
    });
    expect(Math.abs(doneMs - beganMs - 3200)).toBeLessThan(300);
    expect(would?.action).toBe('take-over');

    cluster.arm('keepalived');
    cluster.untilWhole(5000);
    cluster.run(6000);
    expect(evidenceOn(cluster, bravo).failovers).toEqual(failovers);
    bravo.powerOff();
    const tookMs = cluster.untilActive(['vip'], 10_000);
    expect(Math.abs((would?.atMs ?? 0) - beganMs - tookMs)).toBeLessThan(400);
  });

  it('counts the resources of one power-off as one failover, and a later move as another', () => {
    const cluster = watching();
    failOver(cluster, cluster.host(0), cluster.host(1));
    const lines = () => evidenceLines(evidenceOn(cluster, cluster.host(1)), 0).join('\n');
    expect(lines()).toContain(': 1 failover, ');
    expect(lines()).not.toContain('notice the fault');
    cluster.stopByHand(cluster.host(1), ['db']);
    cluster.run(1000);
    cluster.startByHand(cluster.host(2), ['db']);
    cluster.run(4000);
    expect(lines()).toContain(': 2 failovers, ');
    expect(lines()).toMatch(/stopped on bravo\n.* restarted it on bravo: .*\n.*notice the fault/);
  });

  it.each([0, 1])(
    'does not say that a service runs on the node of a pair that is off (%i)',
    (off) => {
      const cluster = watching({ nodes: 2 });
      const from = cluster.host(off);
      const to = cluster.host(1 - off);
      cluster.stopByHand(cluster.host(0));
      cluster.startByHand(from);
      cluster.run(5000);
      failOver(cluster, from, to);
      const codes = problemsOf(statusOf(cluster, to)).map(({ code }) => code);
      expect(codes).not.toContain('resource-started-outside');
    },
  );

  it('has a move of a service, and no restart in place', () => {
    const cluster = watching();
    for (const to of [0, 2]) {
      cluster.stopByHand(cluster.host(0), ['db']);
      cluster.run(3000);
      cluster.startByHand(cluster.host(to), ['db']);
      cluster.run(4000);
    }
    expect(evidenceOn(cluster, cluster.host(1)).failovers).toMatchObject([
      {
        resource: 'db',
        from: 'alpha',
        to: 'charlie',
        cause: 'stopped',
        would: { action: 'restart' },
      },
    ]);
  });

  it.each([3, 2])(
    'has a wrong loss, and with the proposed times no further one: %i nodes',
    (nodes) => {
      const cluster = watching({ nodes });
      const owner = nodes - 1;
      cluster.stopByHand(cluster.host(0));
      cluster.startByHand(cluster.host(owner));
      cluster.run(10_000);
      cutFor(cluster, owner, 1500);
      const { wrongLosses } = evidenceOn(cluster, cluster.host(0));
      expect(wrongLosses).toMatchObject([{ node: cluster.host(owner).id, detectMs: 500 }]);
      const [{ resources, silentMs, avoidedBy } = expect.fail()] = wrongLosses;
      expect(resources.toSorted()).toEqual(['db', 'vip', 'web']);
      expect(Math.abs(silentMs - 1650)).toBeLessThan(200);

      cluster.configure(({ options }) => ({ options: { ...options, ...avoidedBy } }));
      cluster.arm('keepalived');
      cluster.untilWhole(10_000);
      cluster.run(20_000);
      // At each moment between two heartbeats.
      cluster.calmly(() => {
        for (let time = 0; time < 4; time += 1) {
          cutFor(cluster, owner, 1500);
          cluster.run(130);
        }
      });
    },
  );

  it('has the loss of all leases when the only switch is away', () => {
    const cluster = watching();
    const heals = [0, 1].map((link) => cluster.faults.cutLink(link));
    cluster.run(2000);
    for (const heal of heals) heal();
    cluster.run(8000);
    const { wrongLosses } = evidenceOn(cluster, cluster.host(1));
    expect(wrongLosses.map(({ node }) => node).sort()).toEqual(['alpha', 'bravo', 'charlie']);
  });

  it('is known to the node of a pair that has no quorum', () => {
    const resources = [
      frontGroup({ overlap: 'allowed' }),
      primitive('db', { kind: 'systemd', unit: 'db' }),
    ];
    const cluster = watching({ nodes: 2, resources });
    failOver(cluster, cluster.host(0), cluster.host(1));
    const { failovers } = evidenceOn(cluster, cluster.host(1));
    expect(
      Object.fromEntries(failovers.map(({ resource, would }) => [resource, would])),
    ).toMatchObject({
      vip: { action: 'take-over', node: 'bravo' },
      db: { action: 'nothing', why: 'bravo had no quorum without alpha' },
    });
  });
});
