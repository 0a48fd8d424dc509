import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { outlookOf } from '../../../src/features/adopt/cli/outlook.ts';
import { outlookLines } from '../../../src/features/adopt/cli/outlook-lines.ts';
import type { Outlook } from '../../../src/features/adopt/model.ts';
import { fenceFaults } from '../../../src/features/adopt/provision/finish-faults.ts';
import { keepalived } from '../../../src/features/adopt/provision/keepalived.ts';
import { absenceFaults } from '../../../src/features/adopt/provision/undo-faults.ts';
import { nodeId, resourceId } from '../../../src/model/ids.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import type { ClusterShape } from '../support/cluster.ts';
import { Disarmable } from '../support/disarmed.ts';

const stateless = [
  frontGroup({ overlap: 'allowed' }),
  primitive('db', { kind: 'systemd', unit: 'db' }, { overlap: 'allowed' }),
];

function watching(shape: ClusterShape): Disarmable {
  return new Disarmable({ watching: 'keepalived', ...shape }).startBeside();
}

function armed(cluster: Disarmable): Disarmable {
  cluster.arm('keepalived');
  cluster.untilWhole(10_000);
  cluster.run(20_000);
  return cluster;
}

function statusOn(cluster: Disarmable, host: number) {
  return cluster.status(host) ?? expect.fail('no status');
}

function outlook(cluster: Disarmable): Promise<Outlook> {
  const answer = cluster.ask(1, { kind: 'state' });
  const saved = answer?.kind === 'state' ? answer.state : expect.fail('no state');
  return outlookOf(statusOn(cluster, 1), saved, keepalived);
}

describe('the outlook of a cluster that watches', () => {
  const shapes: Readonly<Record<string, ClusterShape>> = {
    'a pair': { nodes: 2 },
    'a stateless pair': { nodes: 2, resources: stateless },
    'a pair with one stateless service': {
      nodes: 2,
      resources: [
        frontGroup({ overlap: 'allowed' }),
        primitive('db', { kind: 'systemd', unit: 'db' }),
      ],
    },
    'three nodes': { nodes: 3 },
  };

  it.each(Object.keys(shapes).flatMap((name) => [0, 1].map((host) => [name, host] as const)))(
    'is what happens after the takeover: %s, node %i',
    async (name, failed) => {
      const cluster = watching(shapes[name] ?? {});
      const { losses } = await outlook(cluster);
      armed(cluster).host(failed).powerOff();
      cluster.run(20_000);
      const stopped = ['vip', 'web', 'db'].filter((id) => cluster.ownersOf(id).length === 0);
      expect(losses[failed]?.stops).toEqual(stopped);
    },
  );

  it('names the ways out, with one command for all resources', async () => {
    expect(outlookLines(await outlook(watching({ nodes: 2 })), 'keepalived')).toEqual([
      'If a node fails:',
      '  alpha: with keepalived all services continue; with holdfast vip, web and db stop',
      '  bravo: with keepalived all services continue; with holdfast all services continue',
      'holdfast would survive less than keepalived. Choose one way, and type its command on a node:',
      '  - add a witness: holdfast node add root@HOST, then holdfast node role HOST witness',
      '  - add a fence device for each node: holdfast fence create --help',
      '  - if front and db write no shared data: holdfast resource set front overlap=allowed && holdfast resource set db overlap=allowed',
      '  - accept this risk: holdfast adopt finish --accept-outage',
    ]);
  });

  it('needs no choice if the configuration accepts the outage', async () => {
    const found = await outlook(watching({ nodes: 2, options: { acceptOutage: true } }));
    expect([found.isOpen, found.losses[0]?.worse.length]).toEqual([false, 3]);
  });

  it('needs no choice for a service that only one node may run', async () => {
    const only = {
      kind: 'only',
      id: 'only',
      resource: resourceId('db'),
      nodes: [nodeId('alpha')],
    } as const;
    const found = await outlook(watching({ rules: [only] }));
    expect(found).toMatchObject({
      isOpen: false,
      losses: [{ former: ['db'], stops: ['db'] }, {}, {}],
    });
  });

  it('does not blame a node that is off for a service that has left it', () => {
    const cluster = watching({ nodes: 2 });
    cluster.host(0).powerOff();
    cluster.run(3000);
    cluster.startByHand(cluster.host(1));
    cluster.run(10_000);
    const texts = problemsOf(statusOn(cluster, 1)).map(({ text }) => text);
    expect(texts.join('\n')).toContain('only watches');
    expect(texts.join('\n')).not.toContain('has not started it');
  });
});

describe('the fence devices of a cluster that watches', () => {
  it('are tested on request only, and fence no node', () => {
    const cluster = watching({ nodes: 2, protection: 'pair' });
    const faults = () => fenceFaults(statusOn(cluster, 0), true);
    expect(faults()).toHaveLength(2);
    for (let time = 0; time < 2; time += 1) {
      cluster.request({ kind: 'fence-check' });
      expect(faults()).toHaveLength(2);
      cluster.run(10_000);
      expect(faults()).toEqual([]);
    }
    cluster.changes.clear();
    cluster.run(120_000);
    expect(cluster.changes.byCluster).toEqual([]);
    cluster.request({ kind: 'fence-check' });
    cluster.faults.isolate(1);
    cluster.run(30_000);
    expect(cluster.ownersOf('db')).toEqual([0]);
    expect([cluster.status(0), cluster.status(1)]).not.toContain(undefined);
  });
});

describe('the return to the former manager without a node', () => {
  function fixesOn(
    cluster: Disarmable,
    host: number,
    managed: readonly string[],
  ): readonly string[] {
    const answer = cluster.askAndWait(host, { kind: 'config' }, 5000);
    const config = answer?.kind === 'config' ? answer.config : expect.fail('no configuration');
    return absenceFaults({ config, status: statusOn(cluster, host) }, managed).map(
      ({ fix }) => fix,
    );
  }

  it.each([
    ['the node without the vote', 2, 1, 0, []],
    ['one of three nodes', 3, 0, 1, []],
    ['the only voter', 2, 0, 1, [expect.stringContaining('on bravo: holdfast node remove alpha')]],
  ])('%s', (_, nodes, off, asked, fixes) => {
    const cluster = armed(watching({ nodes }));
    cluster.host(off).powerOff();
    cluster.run(20_000);
    const others = ['alpha', 'bravo', 'charlie'].slice(0, nodes).filter((_name, at) => at !== off);
    expect(fixesOn(cluster, asked, others)).toEqual(fixes);
  });

  it('waits for the proof that a service needs', () => {
    const db = primitive('db', { kind: 'systemd', unit: 'db' }, { needs: 'fencing' });
    const cluster = armed(watching({ resources: [frontGroup(), db] }));
    cluster.host(0).powerOff();
    cluster.run(20_000);
    const fixes = () => fixesOn(cluster, 1, ['bravo', 'charlie']);
    expect(fixes()).toEqual(['once it is off: holdfast fence confirm alpha']);
    cluster.request({ kind: 'fence-confirm', node: 'alpha' });
    cluster.run(5000);
    expect(fixes()).toEqual([]);
  });

  it('is refused while a node that was added later runs a service', () => {
    const cluster = armed(watching({}));
    expect(fixesOn(cluster, 1, ['bravo', 'charlie'])).toEqual(['holdfast node standby alpha']);
    expect(fixesOn(cluster, 1, ['alpha', 'bravo'])).toEqual([]);
  });
});
