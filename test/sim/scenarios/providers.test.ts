import { describe, expect, it, onTestFinished } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import type { MetaConfig } from '../../../src/model/config.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { ServedCluster } from '../../cli/support/served-cluster.ts';
import { ProviderHost } from '../features/providers.ts';
import type { Host } from '../host.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster, type ClusterShape } from '../support/cluster.ts';

/** The port of the simulator takes the place of the program. */
function shape(nodes: number, meta: Partial<MetaConfig> = {}): ClusterShape {
  const parameters = { ip: '10.0.0.100', via: 'program', program: '/usr/local/bin/move' };
  const members = [
    { ...primitive('vip', { kind: 'address' }), parameters },
    primitive('web', { kind: 'systemd', unit: 'nginx' }),
  ];
  return { nodes, resources: [{ ...frontGroup(meta), kind: 'group', members }] };
}

function started(nodes: number, meta: Partial<MetaConfig> = {}): Cluster {
  const cluster = new Cluster(shape(nodes, meta)).start();
  cluster.run(2000);
  return cluster;
}

const providerOf = (cluster: Cluster) => cluster.host(0).ports.of(ProviderHost).provider;
const serverOf = (cluster: Cluster) => providerOf(cluster).servers.get('vip');

function breakApi(cluster: Cluster, trouble: string | undefined): void {
  for (const { ports } of cluster.simulation.hosts) ports.of(ProviderHost).trouble = trouble;
}

function problemsOn(cluster: Cluster, { index }: Host): readonly string[] {
  return problemsOf(cluster.status(index) ?? expect.fail('no status'))
    .filter(({ code }) => code === 'address-elsewhere' || code === 'provider-fails')
    .map(({ severity, text }) => `${severity} ${text}`);
}

function newsOn(cluster: Cluster, { index }: Host): readonly string[] {
  const answer = cluster.ask(index, { kind: 'events', after: 0, limit: 1000 });
  const events = answer?.kind === 'events' ? answer.events : [];
  return events.flatMap(({ what }) => (what.kind === 'provider-news' ? [what.text] : []));
}

describe('an address that a provider assigns', () => {
  it('follows a power-off, and the late call of the former owner is corrected', () => {
    const cluster = started(3);
    const former = cluster.ownerOf('vip');
    expect([serverOf(cluster), problemsOn(cluster, former)]).toEqual([former.id, []]);
    former.powerOff();
    cluster.run(1500);
    const owner = cluster.ownerOf('vip');
    expect(serverOf(cluster)).toBe(owner.id);
    providerOf(cluster).servers.set('vip', former.id);
    cluster.run(2000);
    expect([serverOf(cluster), problemsOn(cluster, owner)]).toEqual([owner.id, []]);
    expect(newsOn(cluster, owner)).toEqual([
      `the provider sends 10.0.0.100 to ${former.id}`,
      `the provider sends 10.0.0.100 to ${owner.id}`,
      `the provider no longer sends 10.0.0.100 to ${owner.id}`,
      `the provider sends 10.0.0.100 to ${owner.id}`,
    ]);
  });

  it('is left to the new owner by a node that is cut off', () => {
    const cluster = started(3);
    const former = cluster.ownerOf('vip');
    cluster.faults.partition([former.index]);
    cluster.run(2000);
    for (let looks = 0; looks < 400; looks += 1) {
      cluster.run(50);
      expect(serverOf(cluster)).toBe(cluster.ownerOf('vip').id);
    }
  });

  it('keeps running while the API is down, also with a new agent, and every node reports what that means', () => {
    const cluster = started(3);
    const former = cluster.ownerOf('vip');
    cluster.calmly(() => {
      breakApi(cluster, 'it is down');
      cluster.run(90_000);
    });
    former.killAgent();
    cluster.run(15_000);
    expect(problemsOn(cluster, cluster.otherThan(former))).toEqual([
      'warning vip may be unable to move, because the calls of alpha, bravo and charlie to the provider fail: it is down',
    ]);
    former.powerOff();
    cluster.run(12_000);
    const owner = cluster.ownerOf('web');
    expect(problemsOn(cluster, cluster.otherThan(former, owner))).toEqual([
      `critical vip: the provider has not confirmed that it sends 10.0.0.100 to ${owner.id}: it is down`,
      expect.stringMatching(/^warning vip may be unable to move/),
    ]);
    breakApi(cluster, undefined);
    cluster.run(16_000);
    expect(serverOf(cluster)).toBe(owner.id);
    cluster.run(45_000);
    expect(problemsOn(cluster, owner)).toEqual([]);
  });

  it('does not fail over to a node that is known not to reach the API', () => {
    const cluster = started(3);
    cluster.host(1).ports.of(ProviderHost).trouble = 'no route';
    cluster.host(1).killAgent();
    cluster.run(8000);
    cluster.host(0).powerOff();
    cluster.run(2000);
    expect(serverOf(cluster)).toBe('charlie');
  });

  it.each([{ trouble: 'no route' }, { isLocked: true }])(
    'leaves a node that cannot assign it: %o',
    (fault) => {
      const cluster = started(3);
      Object.assign(cluster.host(1).ports.of(ProviderHost), fault);
      cluster.host(0).powerOff();
      cluster.run(2000);
      expect(cluster.ownerOf('vip').id).toBe('bravo');
      cluster.run(13_000);
      expect(serverOf(cluster)).toBe('charlie');
    },
  );

  it.each([
    [{ trouble: 'it is down' }, 2000],
    [{ isLocked: true }, 15_000],
  ])('is not chased if no node can assign it: %o', (fault, settleMs) => {
    const cluster = started(3);
    for (const { ports } of cluster.simulation.hosts) Object.assign(ports.of(ProviderHost), fault);
    cluster.host(0).powerOff();
    cluster.run(settleMs);
    cluster.calmly(() => cluster.run(45_000));
  });

  it.each([9000, 17_000, 33_000])('stays when the API returns for all after %i ms', (downMs) => {
    const cluster = started(3);
    breakApi(cluster, 'it is down');
    cluster.host(0).powerOff();
    cluster.run(downMs);
    breakApi(cluster, undefined);
    cluster.calmly(() => cluster.run(35_000));
    expect(serverOf(cluster)).toBe('bravo');
  });

  it('stays on a node that has it assigned and then loses the API, also with a new agent', () => {
    const cluster = started(3);
    const owner = cluster.ownerOf('vip');
    owner.ports.of(ProviderHost).trouble = 'no route';
    cluster.calmly(() => {
      cluster.run(25_000);
      owner.killAgent();
      cluster.run(20_000);
    });
  });

  it('moves to the node of a pair that continues alone, and to the owner when the partition ends', () => {
    const cluster = started(2, { overlap: 'allowed' });
    const voter = cluster.leader();
    const other = cluster.otherThan(voter);
    const move = { kind: 'move', resource: resourceId('front'), to: voter.id, by: 'test' } as const;
    cluster.askAndWait(voter.index, move, 2000);
    cluster.run(3000);
    const heal = cluster.faults.partition([0]);
    expect(cluster.simulation.waitFor(1000, () => serverOf(cluster) === other.id, 10)).toBe(true);
    cluster.run(100_000);
    expect(providerOf(cluster).calls).toBeLessThan(120);
    const isNoticed = (): boolean =>
      [voter, other].some((it) => problemsOn(cluster, it).length > 0);
    expect(cluster.simulation.waitFor(16_000, isNoticed, 500)).toBe(true);
    const [has, waits] = serverOf(cluster) === voter.id ? [voter, other] : [other, voter];
    expect(problemsOn(cluster, has)).toEqual([]);
    expect(problemsOn(cluster, waits)).toEqual([
      expect.stringMatching(/^critical .* taken away several times/),
    ]);
    heal();
    cluster.run(3000);
    expect(serverOf(cluster)).toBe(cluster.ownerOf('vip').id);
    expect([...problemsOn(cluster, voter), ...problemsOn(cluster, other)]).toEqual([]);
  });

  it('is not assigned by a cluster that is disarmed', () => {
    const cluster = started(3);
    const answer = cluster.askAndWait(
      0,
      { kind: 'disarm', manager: undefined, reason: undefined, forMs: undefined, by: 'test' },
      2000,
    );
    expect(answer?.kind).toBe('done');
    cluster.run(1000);
    providerOf(cluster).servers.set('vip', 'another');
    cluster.run(17_000);
    expect(serverOf(cluster)).toBe('another');
  });

  it.each(['on', 'on --disarm'])(
    'is waited for by a move, and is not assigned after maintenance %s',
    async (words) => {
      const served = await ServedCluster.start(shape(3));
      onTestFinished(() => served.stop());
      const { cluster } = served;
      const target = cluster.otherThan(cluster.ownerOf('vip'));
      expect(await served.run('resource', 'move', 'front', target.id, '--wait')).toMatchObject({
        exitCode: 0,
      });
      expect([serverOf(cluster), problemsOn(cluster, cluster.host(0))]).toEqual([target.id, []]);
      expect(await served.run('maintenance', ...words.split(' '))).toMatchObject({ exitCode: 0 });
      cluster.run(1000);
      providerOf(cluster).servers.set('vip', 'another');
      cluster.run(20_000);
      expect(problemsOn(cluster, target)).toEqual([
        `critical vip: the provider sends 10.0.0.100 to another instead of ${target.id}, and in maintenance the cluster changes nothing`,
      ]);
    },
  );
});
