import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import { readConfig } from '../../src/model/config-file/read-config.ts';
import { readForCluster } from '../../src/model/config-file/read-for-cluster.ts';
import { resourceId } from '../../src/model/ids.ts';
import { frontGroup, primitive } from '../sim/sample-cluster.ts';
import { Cluster, type ClusterShape } from '../sim/support/cluster.ts';

const short = ['{ profile: fastest }', '{ detect: { min: 60ms } }'];
const fileWith = (options: string): string => `cluster: shop\noptions: ${options}\n`;
const options = { detectMinMs: 40, selfStopMs: 150 };
const stateless = frontGroup({ overlap: 'allowed' }, true);

function warningsOf(shape: ClusterShape): readonly string[] {
  const status = new Cluster({ ...shape, options }).start().status(0) ?? expect.fail('no status');
  return problemsOf(status).flatMap(({ code, text }) => (code === 'times-too-short' ? [text] : []));
}

describe('times below 100 ms', () => {
  it.each(short)('are refused until all nodes know them: %s', (written) => {
    const kinds = [15, 16].map((level) => readForCluster(fileWith(written), { level }).kind);
    expect(kinds).toEqual(['invalid', 'valid']);
  });

  it.each(short)('are refused with fence devices: %s', (written) => {
    const devices = 'fencing:\n  devices:\n    power: { agent: fence_ipmilan, nodes: [alpha] }\n';
    expect(readConfig(`${fileWith(written)}${devices}`)).toMatchObject({
      problems: [{ message: expect.stringMatching(/would switch a node off$/) }],
    });
  });

  it('move nothing in a stateless pair that loses its lease for a moment', () => {
    const cluster = new Cluster({ nodes: 2, resources: [stateless], options }).start();
    const voter = cluster.leader();
    const other = cluster.otherThan(voter);
    const move = { kind: 'move', resource: resourceId('front'), to: other.id, by: 'test' } as const;
    cluster.askAndWait(voter.index, move, 2000);
    cluster.run(1000);
    for (const pauseMs of [45, 100, 300]) {
      for (const host of [voter, other]) host.freeze();
      cluster.run(pauseMs);
      for (const host of [voter, other]) host.thaw();
      for (let ms = 0; ms < 1000; ms += 10) {
        cluster.run(10);
        expect(cluster.ownersOf('vip')).toEqual([other.index]);
      }
    }
  });

  it('get a warning unless the cluster is a pair whose resources may overlap', () => {
    expect(warningsOf({ nodes: 2, resources: [stateless] })).toEqual([]);
    expect(warningsOf({ nodes: 3, resources: [stateless] })).toEqual([
      expect.stringContaining('meant for two nodes'),
    ]);
    const resources = [stateless, primitive('db', { kind: 'process' })];
    expect(warningsOf({ nodes: 2, resources })).toEqual([
      expect.stringContaining('a restart of db,'),
    ]);
  });
});
