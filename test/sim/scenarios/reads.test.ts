import { describe, expect, it } from 'vitest';
import type { ApiResponse } from '../../../src/api/requests.ts';
import type { Host } from '../host.ts';
import { Cluster } from '../support/cluster.ts';

type ConfigAnswer = Extract<ApiResponse, { readonly kind: 'config' }>;

function read(cluster: Cluster, by: Host, withinMs: number): ConfigAnswer {
  const answer = cluster.askAndWait(by.index, { kind: 'config' }, withinMs);
  if (answer?.kind !== 'config') throw new Error(`no configuration but ${answer?.kind}`);
  return answer;
}

describe('the configuration', () => {
  it('shows on every node what was acknowledged on any other one', () => {
    const cluster = new Cluster({ seed: 41, nodes: 5 }).start();
    cluster.run(6000);
    for (let round = 0; round < 25; round += 1) {
      const { version: ifVersion, config } = read(cluster, cluster.host(round % 5), 1000);
      const what = { source: `# ${round}`, ifVersion, by: 'test', what: 'round', dryRun: false };
      const write = { kind: 'configure', config, ...what } as const;
      const done = cluster.askAndWait(round % 5, write, 1000);
      const after = read(cluster, cluster.host((round + 2) % 5), 1000);
      expect(done?.kind).toBe('done');
      expect(after).toMatchObject({ isCurrent: true, source: `# ${round}` });
    }
  });

  it('is what a node without a quorum remembers, which says so immediately', () => {
    const cluster = new Cluster({ seed: 42, nodes: 3 }).start();
    cluster.run(6000);
    const cut = cluster.otherThan(cluster.leader());
    cluster.faults.isolate(cut.index);
    cluster.run(3000);
    const before = cluster.simulation.now;
    expect(read(cluster, cut, 1000).isCurrent).toBe(false);
    expect(cluster.simulation.now - before).toBeLessThan(50);
  });

  it('waits for the next leader', () => {
    const cluster = new Cluster({ seed: 43, nodes: 3 }).start();
    cluster.run(6000);
    const leader = cluster.leader();
    leader.powerOff();
    expect(read(cluster, cluster.otherThan(leader), 2000).isCurrent).toBe(true);
  });
});
