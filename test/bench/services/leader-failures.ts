import { join } from 'node:path';
import type { TestCluster } from '../../e2e/cluster.ts';
import { failLeader } from '../../e2e/discovery/next-leader.ts';
import type { Host } from '../../lab/host.ts';
import { nodePath, projectRoot } from '../../lab/project.ts';
import { untilSteady } from '../bench-cluster.ts';
import { measurement } from '../measurement.ts';
import { type ServiceMeasurement, titleOf, untilListed } from './service-measurement.ts';

const failures = 20;
const perSecond = 100;

/** A hundred questions a second on one node, while the agent of each leader is killed, its own as well. */
export const leaderFailures: ServiceMeasurement = {
  name: 'leader failures',
  async measure(cluster, options) {
    await untilListed(cluster, 'web');
    let asked = 0;
    let failed = 0;
    for (let count = 0; count < failures; count += 1) {
      await untilSteady(cluster);
      const results = await duringFailure(cluster);
      const all = Object.values(results).reduce((sum, one) => sum + one, 0);
      asked += all;
      failed += all - (results.ok ?? 0);
      options.progress(`DNS, leader ${count + 1} killed: ${JSON.stringify(results)}`);
    }
    const title = titleOf(
      `DNS questions of ${asked} without an answer, ${failures} leaders killed`,
      '',
    );
    options.report(measurement(title, [failed], { maxMost: 0 }));
  },
};

async function duringFailure(cluster: TestCluster): Promise<Readonly<Record<string, number>>> {
  const [host] = cluster.running as [Host];
  const program = join(projectRoot, 'test/e2e/discovery/dns-questions.ts');
  const argv = ['8600', 'web.service.consul', String(5 * perSecond)];
  const asking = host.spawn([nodePath, program, ...argv]);
  await failLeader(cluster);
  return JSON.parse((await asking.ended).stdout) as Readonly<Record<string, number>>;
}
