/** The store and the scheduler together: which units stay with their data, and what the user is told. */

import { describe, expect, onTestFinished, test } from 'vitest';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { type FeatureModel, featureModels } from '../../../src/model/feature-model.ts';
import { instanceId, type NodeId, nodeId, resourceId } from '../../../src/model/ids.ts';
import { HOST_DATA_LEVEL, SAFE_DEFAULTS_LEVEL } from '../../../src/model/levels.ts';
import { dataNotices } from '../../../src/model/local-data/data-notices.ts';
import { whyNotMoved } from '../../../src/model/local-data/data-refusals.ts';
import type { DataSize } from '../../../src/model/local-data/data-status.ts';
import { dataTies } from '../../../src/model/local-data/data-ties.ts';
import { firstTies } from '../../../src/model/local-data/first-nodes.ts';
import { withLocalData } from '../../../src/model/quorum/without-failover.ts';
import { raiseEffects } from '../../../src/model/raise-effects.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { World } from '../../core/scheduler/world.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');
const charlie = nodeId('charlie');

const unit = (name: string, more = ''): string =>
  `resources: { db: { agent: "systemd:${name}", ${more} } }`;
const address = 'ip: { agent: address, with: { ip: 192.0.2.10/24 } }';

class Site extends World {
  constructor(text: string, level = HOST_DATA_LEVEL) {
    super(configOf('cluster: test'));
    for (const node of [alpha, bravo, charlie]) {
      this.add(node);
      this.join(node);
    }
    this.raise(level);
    this.write(text);
  }

  raise(level = HOST_DATA_LEVEL): void {
    this.apply({ kind: 'raise-level', level, by: 'test' });
  }

  write(text: string): void {
    this.configure(configOf(`cluster: test\n${text}`));
  }

  nodes(id = 'db'): readonly NodeId[] {
    this.settle();
    this.state.assertInvariants();
    return this.placesOf(instanceId(id));
  }

  afterLoss(node = alpha): readonly NodeId[] {
    this.settle();
    this.apply({ kind: 'lost', node, incarnation: this.incarnation(node) });
    this.down(node);
    return this.nodes();
  }

  report(paths: readonly string[], node = alpha, id = 'db'): void {
    this.settle();
    this.apply({ kind: 'data-found', instance: instanceId(id), node, paths });
  }

  /** Answers the probes of the database one after the other, and plans after each. */
  probe(found: Readonly<Record<string, Partial<DataSize> & { readonly runs?: true }>>): void {
    const probes = this.giveOrders().filter(({ instance }) => instance === 'db');
    for (const { id: order, node, incarnation } of probes) {
      const { runs, files = 200, bytes = 120e6 } = found[node] ?? {};
      const end = { status: 'done', exitCode: runs ? 0 : 7, reason: '', durationMs: 1 } as const;
      const data = { size: { files, bytes } };
      this.apply({ kind: 'result', order, node, incarnation, ...end, data });
      if (node !== charlie) expect(this.plan().actions.filter(isStopOfAddress)).toEqual([]);
    }
  }

  notices(): readonly string[] {
    return dataNotices(this.config, this.state.facts()).map(({ text }) => text);
  }
}

function isStopOfAddress(it: { readonly action?: string; readonly instance?: string }): boolean {
  return it.action === 'stop' && it.instance === 'ip';
}

describe('a new database', () => {
  test('waits for its node before that node has looked at it', () => {
    const site = new Site(unit('mariadb'));
    expect(site.afterLoss()).toEqual([]);
    site.join(alpha);
    expect([site.nodes(), site.notices()]).toEqual([
      [alpha],
      ['db has no failover: db writes to /var/lib/mysql, which only alpha has'],
    ]);
    expect(ClusterState.restore(site.state.snapshot()).facts()).toEqual(site.state.facts());
  });

  test.each([
    [['/srv/mysql'], []],
    [[], [bravo]],
  ])('in which its node finds %j runs after a failure on %j', (paths, nodes) => {
    const site = new Site(unit('mariadb'));
    site.report(paths);
    expect(site.afterLoss()).toEqual(nodes);
  });

  test.each(['shared', 'disposable'])('moves without a word with data: %s', (value) => {
    const site = new Site(unit('mariadb', `data: ${value}`));
    expect([site.afterLoss(), site.notices()]).toEqual([[bravo], []]);
  });

  test('is not released by a node that does not run it', () => {
    const site = new Site(unit('mariadb'));
    site.report([], bravo);
    expect(site.afterLoss()).toEqual([]);
  });

  test('moves with a file system of its group, unless it writes beside that', () => {
    const text = `resources:
  fs: { agent: "ocf:heartbeat:Filesystem", with: { device: /dev/sdb, directory: /srv/disk, fstype: ext4 } }
  db: { agent: "systemd:mariadb" }
groups: { shop: { members: [fs, db] } }`;
    const site = new Site(text);
    site.report(['/srv/disk/mysql']);
    expect([site.notices(), site.afterLoss()]).toEqual([[], [bravo]]);
    site.report(['/var/lib/mysql'], bravo);
    expect(site.afterLoss(bravo)).toEqual([]);
  });

  test('moves while a feature mirrors its directory, and then stays where it is', () => {
    let directories = ['/var/lib/mysql'];
    const models = featureModels as FeatureModel[];
    models.push({ mirrored: () => directories });
    onTestFinished(() => void models.pop());
    const site = new Site(unit('mariadb'));
    site.report(['/var/lib/mysql']);
    expect([site.notices(), site.afterLoss()]).toEqual([[], [bravo]]);
    directories = [];
    site.report(['/var/lib/mysql'], bravo);
    expect(site.afterLoss(bravo)).toEqual([]);
  });

  test('stays after a stop, a removal and a new name', () => {
    const site = new Site(unit('mariadb'));
    site.report(['/srv/mysql']);
    const rule = (id: string): string => `\nrules: [{ prefer: { resource: ${id}, node: bravo } }]`;
    for (const between of [unit('mariadb', 'stopped: true'), '']) {
      site.write(between);
      expect(site.nodes()).toEqual([]);
      site.write(unit('mariadb') + rule('db'));
      expect(site.nodes()).toEqual([alpha]);
    }
    site.write(unit('mariadb').replace('db:', 'sql:') + rule('sql'));
    expect(site.nodes('sql')).toEqual([alpha]);
  });

  test.each([
    'agent: process, with: { command: /opt/shop/run }, data: local',
    'agent: "ocf:shop:server", data: local',
  ])('stays under a new name with %s', (definition) => {
    const site = new Site(`resources: { db: { ${definition} } }`);
    expect(site.nodes()).toEqual([alpha]);
    site.write(
      `resources: { sql: { ${definition} } }\nrules: [{ prefer: { resource: sql, node: bravo } }]`,
    );
    expect(site.nodes('sql')).toEqual([alpha]);
  });

  test('is refused a move, with the command that replicates it', () => {
    const site = new Site(unit('mariadb'));
    site.settle();
    expect(whyNotMoved(site.config, site.state.facts(), resourceId('db'), bravo)?.hint).toContain(
      'holdfast resource set db replicate=/var/lib/mysql;',
    );
  });

  test('is not advised to replicate a directory that would be refused', () => {
    const site = new Site(unit('mariadb'));
    site.report(['/home']);
    const [notice] = dataNotices(site.config, site.state.facts());
    expect(notice?.remedies.map(({ command }) => command).join()).toMatch(
      /^(?!.*replicate).*data=/,
    );
  });

  test('gets no advice for a directory that `replicate` names with a final slash', () => {
    expect(new Site(unit('mariadb', 'replicate: [/var/lib/mysql/]')).notices()).toEqual([]);
  });

  test('does not follow another instance of the same server', () => {
    const site = new Site(unit('postgresql@15-a'));
    site.settle();
    site.write(`resources: { db: { agent: "systemd:postgresql@15-a" }, b: { agent: "systemd:postgresql@15-b" } }
rules: [{ prefer: { resource: b, node: charlie } }]`);
    expect([site.nodes(), site.nodes('b')]).toEqual([[alpha], [charlie]]);
  });

  test('is tied to the node where it is now when data: shared is taken back', () => {
    const site = new Site(unit('mariadb'));
    site.settle();
    site.write(unit('mariadb', 'data: shared'));
    site.afterLoss();
    site.join(alpha);
    site.write(unit('mariadb'));
    expect([site.nodes(), site.afterLoss(bravo)]).toEqual([[bravo], []]);
  });
});

describe('the first start of a database', () => {
  const runs = true;
  test.each([
    ['the only node that ran it', { charlie: { runs }, alpha: { bytes: 900e6 } }, charlie],
    [
      'the node with more tables',
      { alpha: { runs }, bravo: { runs }, charlie: { runs, files: 204 } },
      charlie,
    ],
    ['the node with more bytes', { charlie: { bytes: 200e6 } }, charlie],
    [
      'the node with a small dump',
      {
        alpha: { files: 1, bytes: 90 },
        bravo: { files: 1, bytes: 90 },
        charlie: { files: 1, bytes: 20_000 },
      },
      charlie,
    ],
    ['the preferred node if all are alike', { charlie: { files: 202, bytes: 121e6 } }, bravo],
  ] as const)('is on %s', (_, found, node) => {
    const site = new Site(`${unit('mariadb')}\nrules: [{ prefer: { resource: db, node: bravo } }]`);
    site.probe(found);
    expect(site.nodes()).toEqual([node]);
    expect(site.state.facts().data?.copies).toBeUndefined();
  });

  test('is on the node that ran it, even if it was added as stopped', () => {
    const site = new Site(unit('mariadb', 'stopped: true'));
    site.probe({ charlie: { runs } });
    expect(site.nodes()).toEqual([]);
    site.write(unit('mariadb'));
    expect(site.nodes()).toEqual([charlie]);
  });

  test('is on the node that the user names', () => {
    const site = new Site(unit('mariadb', 'stopped: true'));
    site.probe({ charlie: { bytes: 900e6 } });
    site.apply({ kind: 'place-data', resource: resourceId('db'), node: bravo, by: 'test' });
    site.write(unit('mariadb'));
    expect(site.nodes()).toEqual([bravo]);
  });

  test('does not move its group for the first answer to a probe', () => {
    const site = new Site(
      `resources: { ${address} }\nrules: [{ prefer: { resource: ip, node: charlie } }]`,
    );
    site.settle();
    site.write(`resources: { ${address}, db: { agent: "systemd:mariadb" } }
groups: { shop: { members: [ip, db] } }`);
    site.probe({});
    expect(site.nodes()).toEqual([charlie]);
  });
});

describe('another service', () => {
  const warning = (names: string): string =>
    `db starts without its data after a failover or a move: db writes to ${names}`;

  test('moves with a warning once data is known', () => {
    const site = new Site(unit('shop'));
    expect(site.notices()).toEqual([]);
    site.report(['/srv/shop']);
    expect([site.notices(), site.afterLoss()]).toEqual([[warning('/srv/shop')], [bravo]]);
    const safe = {
      text: 'any one node may fail',
      pointsOfFailure: [],
      remedies: [],
      isAccepted: false,
    };
    expect(withLocalData(safe, site.config, site.state.facts()).text).toBe(
      'if a node fails, the cluster continues, but db starts elsewhere without its data',
    );
  });

  test('such as Redis has that warning before its start', () => {
    const site = new Site(unit('redis-server'));
    expect([site.notices(), site.afterLoss()]).toEqual([[warning('/var/lib/redis')], [bravo]]);
  });

  test('shares one warning with the database of its group', () => {
    const text = (data: string): string => `resources:
  db: { agent: "systemd:mariadb", ${data} }
  cache: { agent: "systemd:redis-server" }
groups: { shop: { members: [db, cache] } }`;
    const site = new Site(text(''));
    site.settle();
    expect(site.notices()).toEqual([
      'shop has no failover: db and cache write to /var/lib/mysql and /var/lib/redis, which only alpha has',
    ]);
    site.write(text('data: local'));
    expect(site.notices()).toEqual([]);
  });

  test.each([
    `${unit('mariadb')}\nclones: { all: { of: db } }`,
    `${unit('mariadb')}\nclones: { all: { of: db, max: 3 } }`,
    'resources: { db: { agent: "ocf:heartbeat:pgsql" } }\nclones: { all: { of: db, promotable: true, max: 2 } }',
    'resources: { db: { agent: postgresql, with: { address: 192.0.2.150/24 } } }',
    `resources: { ${address}, db: { agent: "systemd:postfix" } }\ngroups: { site: { members: [ip, db], warm-standby: true } }`,
  ])('with copies leaves nothing behind: %s', (text) => {
    expect(new Site(text).notices()).toEqual([]);
  });
});

describe('data: local', () => {
  const agents = [
    'agent: "systemd:shop"',
    'agent: process, with: { command: shop }',
    'agent: "lsb:shop"',
    'agent: "ocf:heartbeat:Dummy"',
    'agent: container, with: { image: shop }',
    'agent: address, with: { ip: 192.0.2.10/24 }',
  ];

  test.each(agents)('holds without a directory for %s', (agent) => {
    const site = new Site(`resources: { db: { ${agent}, data: local } }`);
    expect([site.afterLoss(), site.notices()]).toEqual([[], []]);
  });

  test.each(['', 'stopped: true'])('holds from the moment when it is set: %s', (more) => {
    const site = new Site(unit('shop'));
    site.afterLoss();
    site.join(alpha);
    site.write(unit('shop', more));
    site.settle();
    site.write(
      `${unit('shop', 'data: local')}\nrules: [{ prefer: { resource: db, node: charlie } }]`,
    );
    expect(site.nodes()).toEqual([bravo]);
  });

  test('in the defaults ties only resources with data', () => {
    const site = new Site(`${unit('shop')}\ndefaults: { resources: { data: local } }`);
    expect(site.afterLoss()).toEqual([bravo]);
    site.report(['/srv/shop'], bravo);
    expect(site.afterLoss(bravo)).toEqual([]);
  });
});

describe('a database from before the upgrade', () => {
  test('leaves the state of the previous level as it was', () => {
    const site = new Site(unit('mariadb', 'data: local'), HOST_DATA_LEVEL - 1);
    site.report(['/var/lib/mysql']);
    expect([site.state.facts().data, site.afterLoss()]).toEqual([undefined, [bravo]]);
    site.raise();
    expect(site.afterLoss(bravo)).toEqual([]);
  });

  test('keeps moving with a warning', () => {
    const site = new Site(unit('mariadb'), HOST_DATA_LEVEL - 1);
    site.settle();
    site.raise();
    site.report(['/var/lib/mysql']);
    expect([site.afterLoss(), site.notices()]).toEqual([
      [bravo],
      [
        'db starts without its data after a failover or a move, as before the upgrade: db writes to /var/lib/mysql',
      ],
    ]);
  });

  test('leaves only the places of containers on the way back', () => {
    const site = new Site(`resources:
  db: { agent: "systemd:mariadb" }
  box: { agent: container, with: { image: box, volumes: "data:/data" } }`);
    site.report(['/var/lib/mysql'], site.nodes()[0]);
    const [node] = site.nodes('box');
    const ifVersion = site.state.configVersion;
    site.apply({ kind: 'lower-level', level: HOST_DATA_LEVEL - 1, ifVersion });
    expect(site.state.facts().data).toEqual({
      places: [{ owner: 'box', node, names: ['data'] }],
      found: [],
      movable: [],
    });
  });
});

describe('a service that is added with `replicate`', () => {
  const text = unit('uploads', 'replicate: [/srv/uploads]');
  const empty = { files: 0, bytes: 0 };
  const tiedTo = (site: Site) =>
    [...dataTies(site.config, site.state.facts()), ...firstTies(site.config, site.state.facts())]
      .flatMap(({ places }) => places)
      .map(({ node }) => node);

  test('may start only on a node whose directories have data', () => {
    const site = new Site(text);
    site.probe({ alpha: empty, bravo: { files: 1, bytes: 20 }, charlie: empty });
    expect([tiedTo(site), site.notices()]).toEqual([[bravo], []]);
  });
});

describe('with safe defaults', () => {
  test.each(['redis-server', 'postfix', 'rabbitmq-server'])('%s waits for its node', (name) => {
    expect(new Site(unit(name), SAFE_DEFAULTS_LEVEL).afterLoss()).toEqual([]);
  });

  test.each([
    [['/srv/uploads'], '', []],
    [['/srv/uploads'], 'data: disposable', [bravo]],
    [[], '', [bravo]],
  ])('a service with %j and "%s" runs after a failure on %j', (paths, setting, nodes) => {
    const site = new Site(unit('shop', setting), SAFE_DEFAULTS_LEVEL);
    site.report(paths);
    expect(site.afterLoss()).toEqual(nodes);
  });

  test.each([
    ['redis-server', HOST_DATA_LEVEL],
    ['mariadb', HOST_DATA_LEVEL - 1],
  ])('%s from level %i is listed, and then stays where it runs', (name, level) => {
    const site = new Site(unit(name), level);
    site.settle();
    site.raise();
    expect(site.afterLoss()).toEqual([bravo]);
    const effects = () => raiseEffects(site.config, site.state.facts(), SAFE_DEFAULTS_LEVEL);
    expect(effects()).toMatchObject([
      { subject: 'db', text: expect.stringContaining('will stay') },
    ]);
    site.raise(SAFE_DEFAULTS_LEVEL);
    expect([site.plan().actions, effects()]).toEqual([[], []]);
    expect(site.afterLoss(bravo)).toEqual([]);
  });
});
