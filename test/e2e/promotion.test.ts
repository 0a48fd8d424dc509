import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import type { Host } from '../lab/host.ts';
import { TestCluster } from './cluster.ts';

const config = `cluster: lab
resources:
  state: { agent: "ocf:pacemaker:Stateful", monitor: [{ every: 5s }, { every: 3s, role: promoted }] }
clones:
  states: { of: state, promotable: true, notify: true }
`;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `prom-${process.pid % 100_000}`,
    config: 'cluster: lab\n',
  });
  await cluster.configure(config);
});
afterAll(async () => {
  await cluster?.down();
});

function promotedOn({ facts }: StatusReport): readonly string[] {
  return facts.instances
    .filter(({ role, failed }) => role === 'promoted' && failed === undefined)
    .filter(({ node }) =>
      facts.members.some((member) => member.node === node && member.presence === 'joined'),
    )
    .map(({ node }) => node);
}

async function untilPromoted(copies: number, not?: Host): Promise<Host> {
  const status = await cluster.until(`one of ${copies} copies is promoted`, (report) => {
    const [node] = promotedOn(report);
    const active = report.facts.instances.filter(({ role }) => role !== 'stopped');
    const isDone = report.settled && report.actions.length === 0;
    return isDone && node !== undefined && node !== not?.name && active.length >= copies;
  });
  expect(promotedOn(status)).toHaveLength(1);
  return cluster.host(promotedOn(status)[0] ?? '');
}

describe('a promotable clone of a Pacemaker agent', () => {
  it('runs everywhere, and one copy is promoted by the scores that the agents set', async () => {
    const promoted = await untilPromoted(3);
    const state = await promoted.execOrThrow(['cat', '/run/Stateful-state.state']);
    expect(state.trim()).toBe('Promoted');
    const scores = await promoted.execOrThrow([
      '/var/lib/holdfast/commands/crm_attribute',
      ...['-l', 'reboot', '-N', promoted.name, '-n', 'promotion-state', '-G', '-q'],
    ]);
    expect(Number(scores)).toBeGreaterThan(0);
  });

  it('is promoted elsewhere when the power of that host goes, and stays there', async () => {
    const before = await untilPromoted(3);
    await before.powerOff();
    const after = await untilPromoted(2, before);
    await before.powerOn();
    expect((await untilPromoted(3)).name).toBe(after.name);
  });

  it('is recovered when it loses its role, in the history with the reason', async () => {
    const promoted = await untilPromoted(3);
    const since = await cluster.lastEvent();
    await promoted.execOrThrow(['sh', '-c', 'echo Unpromoted > /run/Stateful-state.state']);
    await cluster.untilEvent(
      ({ what }) => what.kind === 'failed' && what.text === 'it is promoted no more',
      since,
    );
    await untilPromoted(3);
  });

  it('is demoted and moves when its node goes on standby', async () => {
    const before = await untilPromoted(3);
    await cluster.untilCalm();
    const since = await cluster.lastEvent();
    await cluster.configure(`${config}nodes: { ${before.name}: { standby: true } }\n`);
    await untilPromoted(2, before);
    const orders = async (): Promise<readonly string[]> =>
      (await cluster.events(undefined, since)).flatMap(({ what }) =>
        what.kind === 'ordered' && what.node === before.name ? [what.action] : [],
      );
    await expect.poll(orders).toEqual(['demote', 'stop']);
    await cluster.configure(config);
    await untilPromoted(3);
  });

  it('is demoted and stopped when it leaves the configuration', async () => {
    await cluster.configure(config);
    await untilPromoted(3);
    await cluster.configure('cluster: lab\n');
    const { facts } = await cluster.until(
      'nothing is left to do',
      (it) => it.settled && it.resources.length === 0,
    );
    expect(facts.instances).toEqual([]);
    for (const host of cluster.hosts)
      expect(await host.execOrThrow(['ls', '/run'])).not.toContain('Stateful');
  });
});
