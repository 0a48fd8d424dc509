import { describe, expect, it } from 'vitest';
import { Cluster } from '../support/cluster.ts';

describe('calm', () => {
  it('a cable of the active host cut and healed touches no service that needs no other cable', () => {
    const cluster = new Cluster({ seed: 11 }).start();
    const { index } = cluster.ownerOf('web');
    cluster.calmly(() => {
      // The floating address is on the first one, which may fail for a moment.
      for (const [link, ms] of [1000, 4000].entries()) {
        const heal = cluster.faults.cutCable(index, link);
        cluster.run(ms);
        heal();
        cluster.run(4000);
      }
    });
  });

  it('a refresh of everything looks everywhere and touches no service', () => {
    const cluster = new Cluster({ seed: 16 }).start();
    const answer = cluster.ask(0, { kind: 'events', after: 0, limit: 10_000 });
    const after = answer?.kind === 'events' ? (answer.events.at(-1)?.number ?? 0) : 0;
    cluster.calmly(() => {
      const all = { kind: 'refresh', resource: undefined, node: undefined, by: 'test' } as const;
      expect(cluster.askAndWait(0, all, 2000)?.kind).toBe('done');
      cluster.untilWhole(10_000);
    });
    const looked = cluster.ask(0, { kind: 'events', after, limit: 10_000 });
    const done =
      looked?.kind === 'events' ? looked.events.filter((e) => e.what.kind === 'done') : [];
    // Three resources on five nodes.
    expect(done).toHaveLength(15);
    expect(
      done.filter(({ what }) => what.kind === 'done' && what.outcome === 'started'),
    ).toHaveLength(3);
  });

  it('an agent in a crash loop is restarted and touches no service', () => {
    const cluster = new Cluster({ seed: 12 }).start();
    const owner = cluster.ownerOf('web');
    cluster.calmly(() => {
      for (let i = 0; i < 5; i += 1) {
        owner.killAgent();
        cluster.run(700);
      }
      cluster.untilWhole(10_000);
    });
  });

  it("the leader's agent killed touches no service", () => {
    const cluster = new Cluster({ seed: 13 }).start();
    cluster.calmly(() => {
      cluster.leader().killAgent();
      cluster.untilWhole(10_000);
    });
  });

  it('a heart that crashes is followed by one that takes over its lease, and no service is touched', () => {
    const cluster = new Cluster({ seed: 14 }).start();
    const owner = cluster.ownerOf('web');
    cluster.calmly(() => {
      owner.killHeart(100);
      cluster.untilWhole(10_000);
    });
  });

  it.each([
    { profile: 'default', options: {} },
    { profile: 'fast', options: { detectMinMs: 150, selfStopMs: 150 } },
  ])(
    'all nodes restart one after the other, slowly, and no service is touched ($profile)',
    ({ options }) => {
      const cluster = new Cluster({ seed: 20, options }).start();
      cluster.calmly(() => {
        for (const host of [...cluster.simulation.hosts, cluster.leader()]) {
          host.restart(4000);
          cluster.run(5000);
          cluster.untilWhole(10_000);
        }
      });
    },
  );

  it('a shorter detection time holds within seconds after it was configured', () => {
    const cluster = new Cluster({ seed: 21 }).start();
    const fast = { detectMinMs: 150, selfStopMs: 150 };
    cluster.calmly(() => {
      cluster.configure((config) => ({ options: { ...config.options, ...fast } }));
      cluster.run(4000);
    });
    const times = cluster.reports().map((report) => report?.failover.detectMs);
    expect(times).toEqual(times.map(() => 150));
  });

  describe('a longer detection time touches no service', () => {
    const setTo = (cluster: Cluster, detectMinMs: number): void => {
      const detectMaxMs = Math.max(5000, 2 * detectMinMs);
      cluster.configure((config) => ({ options: { ...config.options, detectMinMs, detectMaxMs } }));
    };

    it.each([
      [2, 500, 3000],
      [3, 500, 3000],
      [3, 150, 1000],
      [5, 500, 30_000],
    ])('with %i nodes, from %i to %i ms and back, twice', (nodes, fromMs, toMs) => {
      const cluster = new Cluster({ seed: 22, nodes }).start();
      cluster.calmly(() => {
        for (const detectMs of [fromMs, toMs, fromMs, toMs]) {
          setTo(cluster, detectMs);
          cluster.run(20_000);
          expect(cluster.reports()[0]?.failover.detectMs).toBe(detectMs);
        }
      });
    });

    it('even if the other voters learn of it late', () => {
      const cluster = new Cluster({ seed: 23 }).start();
      const others = cluster.simulation.hosts.filter((host) => host !== cluster.leader());
      cluster.calmly(() => {
        for (const { disk } of others) disk.quality = { syncMinMs: 200, syncMaxMs: 700 };
        setTo(cluster, 3000);
        cluster.run(8000);
      });
    });
  });

  it('a slow disk on the leader touches no service', () => {
    const cluster = new Cluster({ seed: 15 }).start();
    const { disk } = cluster.leader();
    cluster.calmly(() => {
      disk.quality = { syncMinMs: 100, syncMaxMs: 400 };
      cluster.run(8000);
      disk.repair();
      cluster.untilWhole(10_000);
    });
  });

  it('a full disk on the leader touches no service', () => {
    const cluster = new Cluster({ seed: 16 }).start();
    const { disk } = cluster.leader();
    cluster.calmly(() => {
      disk.fill();
      cluster.run(8000);
      disk.repair();
      cluster.untilWhole(10_000);
    });
  });

  it('a voter that stalls for less than its lease touches no service', () => {
    const cluster = new Cluster({ seed: 17 }).start();
    const owner = cluster.ownerOf('web');
    cluster.calmly(() => {
      owner.stallHeart(120);
      owner.stallAgent(2000);
      cluster.run(4000);
      cluster.untilWhole(10_000);
    });
  });

  it('wall clocks that step by years touch no service', () => {
    const cluster = new Cluster({ seed: 18 }).start();
    cluster.calmly(() => {
      for (const host of cluster.simulation.hosts) {
        host.stepWallClock((host.index - 2) * 365 * 86_400_000);
        cluster.run(1000);
      }
      cluster.untilWhole(10_000);
    });
  });

  it('a lossy network touches no service', () => {
    const cluster = new Cluster({ seed: 19 }).start();
    const loss = { loss: 0.03, duplication: 0.05, delayMs: 0, jitterMs: 5 };
    cluster.calmly(() => {
      const mend = cluster.faults.worsen(loss, () => true);
      cluster.run(30_000);
      mend();
    });
    expect(cluster.takeover.losses).toBe(0);
  });
});
