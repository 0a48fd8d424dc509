/** A firewall that lets the heartbeats of a node pass, but not its streams. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { placeSite } from '../bench/bench-cluster.ts';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';
import { TestCluster, webConfig } from './cluster.ts';

const firewall = `table ip wall {
  chain in { type filter hook input priority 0; tcp dport 7400 drop; tcp sport 7400 drop; }
  chain out { type filter hook output priority 0; tcp dport 7400 drop; tcp sport 7400 drop; }
}`;

let cluster: TestCluster;

beforeAll(async () => {
  // With the usual limit the node would lose its lease before the screens are read.
  const config = webConfig('default').replace('loss-limit: 0', 'loss-limit: 0, agent-grace: 5min');
  cluster = await TestCluster.up({ name: 'late-reports', config });
});
afterAll(() => cluster?.down());

async function holdfast(host: Host, ...argv: readonly string[]): Promise<string> {
  return (await host.exec([`${projectRoot}/bin/holdfast`, ...argv])).stdout;
}

it('shows a dead service as unknown until its node can report, and doctor finds the cause', async () => {
  await placeSite(cluster, false);
  await cluster.untilCalm();
  const leader = await cluster.leader();
  const active = await cluster.activeHost();
  await active.execOrThrow(['nft', firewall]);
  await active.execOrThrow(['pkill', '-KILL', 'nginx']);
  await expect.poll(() => holdfast(leader, 'status')).toMatch(/ web +unknown /);
  await expect
    .poll(() => holdfast(leader, 'status'))
    .toMatch(new RegExp(`the reports of ${active.name} do not reach|${active.name} is behind`));
  expect(await holdfast(leader, 'why', 'web')).toContain('has no current reports from there');
  const findings = await holdfast(leader, 'doctor');
  expect(findings).toMatch(
    new RegExp(`${active.name} on net0 .* does not answer on TCP port 7400`),
  );
  expect(findings).not.toMatch(/any one node may fail|holdfast doctor/);
  await active.execOrThrow(['nft', 'delete table ip wall']);
  await expect.poll(() => holdfast(leader, 'status')).toMatch(/ web +running /);
});
