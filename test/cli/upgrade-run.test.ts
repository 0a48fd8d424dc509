import { describe, expect, test } from 'vitest';
import type { HostCheckUp } from '../../src/api/host-check-up.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { LeaseLosses } from '../../src/cli/commands/cluster/upgrade.ts';
import { otherBuilds } from '../../src/cli/upgrade/installed-package.ts';
import { refuseFormerLog } from '../../src/cli/upgrade/package-version.ts';
import { upgradeNode, watchAfter } from '../../src/cli/upgrade/upgrade-run.ts';
import { ClusterError } from '../../src/client/cluster-error.ts';
import type { ControlClient } from '../../src/client/control-client.ts';
import { nodeId } from '../../src/model/ids.ts';
import type { MemberStatus } from '../../src/model/status.ts';
import { healthyHost } from './support/host-fixture.ts';
import { calm, member } from './support/status-fixture.ts';

const rebuilt = { file: '/srv/new.deb', version: '0.1.0', build: '0.1.0-2' };

type Client = Pick<ControlClient, 'status' | 'ask' | 'checkUp'>;

/** Nodes with a package each; an installation takes a few questions. */
class Hosts implements Client {
  readonly builds = new Map([
    ['alpha', '0.1.0-2'],
    ['bravo', '0.1.0-1'],
    ['charlie', 'none'],
  ]);
  members: readonly MemberStatus[] = calm().facts.members;
  /** What happens on the way, by question. */
  readonly later: (() => void)[] = [];
  leader = 'bravo';

  async status(): Promise<StatusReport> {
    this.later.shift()?.();
    const base = calm();
    const raft = { ...base.raft, leader: nodeId(this.leader) };
    return {
      ...base,
      raft,
      facts: { ...base.facts, members: this.members, instances: [] },
      assignments: [],
    };
  }

  async checkUp(node: string): Promise<{ value: HostCheckUp; clock: undefined }> {
    const holdfast = this.builds.get(node);
    if (holdfast === undefined) throw new ClusterError('unavailable', 'no connection');
    return { value: healthyHost(node, { packages: { holdfast } }), clock: undefined };
  }

  readonly ask = (async (name: string, { node }: { readonly node: string }) => {
    if (name === 'upgrades') return { kind: 'upgrades', transfers: [], installed: undefined };
    if (name === 'transfer-leadership') this.leader = 'alpha';
    else {
      this.later.push(
        () => undefined,
        () => this.builds.delete(node),
        () => void this.builds.set(node, rebuilt.build),
      );
    }
    return { kind: 'done', changed: true, index: 0, plan: undefined };
  }) as unknown as Client['ask'];

  loses(node: string): void {
    this.members = this.members.map((item) =>
      item.node === node ? member(node, { incarnation: item.incarnation + 100 }) : item,
    );
  }
}

describe('an upgrade to a rebuilt package of the same version', () => {
  test('concerns the nodes with another build, and those that cannot tell theirs', async () => {
    const hosts = new Hosts();
    expect([...(await otherBuilds(hosts, await hosts.status(), rebuilt))]).toEqual(['bravo']);
    hosts.builds.delete('alpha');
    expect([...(await otherBuilds(hosts, await hosts.status(), rebuilt))]).toEqual([
      'alpha',
      'bravo',
    ]);
    const tarball = { ...rebuilt, build: undefined };
    expect((await otherBuilds(hosts, await hosts.status(), tarball)).size).toBe(0);
  });

  test('ends when the node has that build', async () => {
    const hosts = new Hosts();
    const node = nodeId('bravo');
    const step = { node, ...rebuilt, source: { file: rebuilt.file }, timeoutMs: 60_000 };
    await upgradeNode(hosts, { ...step, look: () => undefined });
    expect(hosts.builds.get('bravo')).toBe('0.1.0-2');
  });
});

test('every node that loses its lease during an upgrade is told, once, also after the last step', async () => {
  const hosts = new Hosts();
  const told: string[] = [];
  const losses = new LeaseLosses(await hosts.status(), (node) => void told.push(node));
  const look = (status: StatusReport): void => losses.look(status);
  hosts.later.push(() => hosts.loses('charlie'));
  await upgradeNode(hosts, {
    node: nodeId('bravo'),
    ...rebuilt,
    source: { file: rebuilt.file },
    timeoutMs: 60_000,
    look,
  });
  hosts.later.push(
    () => undefined,
    () => hosts.loses('bravo'),
  );
  await watchAfter(hosts, look);
  expect(told).toEqual(['charlie', 'bravo']);
});

test('a node that was away before, or leaves in good order, has not lost its lease when it joins again', async () => {
  const hosts = new Hosts();
  const told: string[] = [];
  const with3 = (over: Partial<MemberStatus>): void => {
    hosts.members = [member('alpha'), member('bravo'), member('charlie', over)];
  };
  with3({ presence: 'left' });
  const losses = new LeaseLosses(await hosts.status(), (node) => void told.push(node));
  const back = [
    { presence: 'lost' },
    { incarnation: 40 },
    { incarnation: 40, presence: 'left' },
    { incarnation: 50 },
  ] as const;
  for (const over of back) {
    with3(over);
    losses.look(await hosts.status());
  }
  expect(told).toEqual([]);
  with3({ incarnation: 50, presence: 'lost' });
  losses.look(await hosts.status());
  expect(told).toEqual(['charlie']);
});

test('a package that cannot read the log is refused, and any later one is not', () => {
  expect(() => refuseFormerLog(rebuilt)).toThrow('version 0.1.0 cannot read the log');
  for (const version of ['0.2.1100', '0.10.0']) refuseFormerLog({ ...rebuilt, version });
});

test('an upgrade waits for a node that has shut down during the change of the leader', async () => {
  const hosts = new Hosts();
  const begun = await hosts.status();
  const all = hosts.members;
  const pendingWhenBack: unknown[] = [];
  hosts.later.push(
    () => undefined,
    () => {
      hosts.members = [member('alpha'), member('bravo'), member('charlie', { presence: 'left' })];
    },
    () => undefined,
    () => {
      pendingWhenBack.push(hosts.later.length);
      hosts.members = all;
    },
  );
  const step = { node: nodeId('bravo'), ...rebuilt, source: { file: rebuilt.file }, begun };
  await upgradeNode(hosts, { ...step, timeoutMs: 60_000, look: () => undefined });
  // An installation that had begun would have added its steps.
  expect([pendingWhenBack, hosts.builds.get('bravo')]).toEqual([[0], rebuilt.build]);
});
