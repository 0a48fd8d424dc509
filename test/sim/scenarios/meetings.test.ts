import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { nodeViews } from '../../../src/api/view/node-view.ts';
import { resourceViews } from '../../../src/api/view/resource-view.ts';
import { instanceId, primitiveOf } from '../../../src/model/ids.ts';
import { runCommand } from '../../cli/support/run-command.ts';
import { ServedCluster } from '../../cli/support/served-cluster.ts';
import { grayFaults } from '../gray-faults.ts';
import { goodAgents } from '../operation-script.ts';
import type { Cluster } from '../support/cluster.ts';
import { Changes } from '../support/disarmed.ts';
import { SiteClusters } from '../tickets/site-clusters.ts';

const TIMEOUT = 124;
const UNSAFE = 107;
const UNSATISFIED = 113;
const INVALID = 65;
const NOT_FOUND = 105;
const ALPHA = 0;
const BRAVO = 1;
const CHARLIE = 2;
const options = 'options: { loss-limit: 0, detect: { min: 1s } }\n';
const db = 'db: { agent: "systemd:db" }';
const ledger = 'ledger: { agent: "systemd:ledger" }';
const web = (version: string) =>
  `web: { agent: "ocf:heartbeat:nginx", with: { version: "${version}" } }`;
const resources = (...lines: string[]) => `resources: { ${lines.join(', ')} }\n`;
const webs = 'clones: { webs: { of: web, update: { drain: 200ms, settle: 1s } } }';

let served: ServedCluster | undefined;
let cluster: Cluster;
let changes: Changes;

afterEach(async () => {
  vi.restoreAllMocks();
  await served?.stop();
  served = undefined;
});

const begin = (text: string, ...onBravo: string[]) => beginWith(3, text, ...onBravo);

async function beginWith(nodes: number, text: string, ...onBravo: string[]) {
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  changes = new Changes();
  served = await ServedCluster.start({ nodes, resources: [], hasNtp: true, observers: [changes] });
  cluster = served.cluster;
  await type(apply(text, '--wait'));
  for (const id of onBravo) await type(`resource move ${id} bravo --wait`);
  cluster.askAndWait(
    ALPHA,
    { kind: 'transfer-leadership', to: cluster.host(ALPHA).id, by: '' },
    2000,
  );
  cluster.run(2000);
  changes.clear();
}

function apply(text: string, ...flags: string[]) {
  const file = join(served?.directory ?? '', 'cluster.yaml');
  writeFileSync(file, text.startsWith('part:') ? text : `cluster: simulated\n${options}${text}\n`);
  return ['apply', '-f', file, '--yes', ...flags];
}

/** Runs a command, and returns all that it has printed. */
async function type(line: string | string[], exitCode = 0, host = ALPHA) {
  const words = typeof line === 'string' ? line.split(' ') : line;
  const end = await runCommand(served?.socket(host) ?? '', ...words);
  expect(end, JSON.stringify(end)).toMatchObject({ exitCode });
  return JSON.stringify(end);
}

function until(isSo: () => unknown, withinMs = 20_000) {
  const hasCome = cluster.simulation.waitFor(withinMs, () => Boolean(isSo()), 50);
  expect(cluster.simulation.failure).toBeUndefined();
  expect(hasCome, String(isSo)).toBe(true);
}

const status = () => cluster.status(ALPHA) ?? expect.fail();
const member = (host: number) => status().facts.members[host];
const problems = () =>
  problemsOf(status())
    .map(({ text, next }) => `${text}: ${next}`)
    .join('\n');
const block = (host: number) => grayFaults['port blocked'](cluster.simulation, cluster.host(host));
const kill = (host: number, name: string) =>
  cluster.simulation.world.kill(host, instanceId(name), true);

function cut(host: number) {
  const heal = cluster.faults.isolate(host);
  until(() => member(host)?.presence === 'down');
  return () => {
    heal();
    until(() => member(host)?.presence === 'joined');
  };
}

function startLedger(host: number) {
  cluster.simulation.world.startOutside(host, instanceId('ledger'), {
    kind: 'systemd',
    unit: 'ledger',
  });
  changes.clear();
}

/** What the hosts run, each with its version. */
function things() {
  const { hosts, world } = cluster.simulation;
  return hosts
    .flatMap(({ index }) => [...world.kernel(index).things.values()])
    .map(({ instance, version }) => `${primitiveOf(instance)} ${version ?? ''}`.trim())
    .sort();
}

describe('a disarmed time', () => {
  it('loses no change although the owner has lost its lease once', async () => {
    await begin(resources(db, ledger, web('v1')), 'db', 'ledger', 'web');
    await type('maintenance on --disarm');
    await type(apply(resources(db.replace('db:', 'database:'), web('v2'))));
    cut(BRAVO)();
    await type('maintenance off --wait');
    expect(things()).toEqual(['database', 'web v2']);
  });

  it.each(['is cut off', 'has left'])(
    'keeps a node that %s until it is confirmed to be off',
    async (how) => {
      await begin(resources(db), 'db');
      await type('maintenance on --disarm');
      if (how === 'is cut off') cut(BRAVO);
      else cluster.askAndWait(BRAVO, { kind: 'leave', by: 'test' } as never, 5000);
      until(() => member(BRAVO)?.presence !== 'joined');
      expect(problems()).not.toContain('db does not run');
      for (const flag of ['--dry-run', '--yes']) {
        expect(await type(`node remove bravo ${flag}`, UNSAFE)).toMatch(
          /may still run db.*fence confirm bravo/,
        );
      }
      cluster.host(BRAVO).powerOff();
      await type('fence confirm bravo --typed bravo');
      await type('node remove bravo --yes');
      await type('maintenance off --wait');
      expect(things()).toEqual(['db']);
    },
  );

  it('does not call a service stopped that may run under its former name', async () => {
    await begin(resources(db), 'db');
    await type('maintenance on --disarm');
    cut(BRAVO);
    await type(apply(resources(db.replace('db:', 'database:'))));
    await type('maintenance off --wait=2s', TIMEOUT);
    expect(process.stderr.write).toHaveBeenCalledWith(expect.stringMatching(/^waiting.*bravo/));
    expect(problems()).not.toContain('database does not run');
    expect(await type('resource list')).toMatch(/database +unknown/);
    expect(await type('why database')).toMatch(/bravo may be running it.*holdfast status bravo/);
    expect(await type('fence status')).toContain('holdfast fence confirm bravo');
  });

  it('does not announce the stop of a service that the cluster has only seen', async () => {
    await begin(resources(db));
    await type('maintenance on --disarm');
    startLedger(BRAVO);
    await type(apply(resources(db, ledger)));
    until(() => status().facts.runs?.some(({ custody }) => custody === 'foreign'));
    expect(await type(apply(resources(db)))).not.toContain('stops');
    await type('maintenance off --wait');
    expect(things()).toEqual(['db', 'ledger']);
  });

  it('lets a node leave only when it has released its services', async () => {
    await begin(resources(db, web('v1')), 'db', 'web');
    cluster.host(BRAVO).quality = { ...goodAgents, slowness: 100 };
    cluster.askAndWait(ALPHA, { kind: 'disarm', by: '' } as never, 2000);
    for (const host of cluster.simulation.hosts) host.staysOnInHalt = true;
    cluster.askAndWait(ALPHA, { kind: 'halt', on: true, until: 'start', by: '' } as never, 2000);
    until(() => member(BRAVO)?.presence === 'left');
    expect(changes.inWorld).toEqual([]);
  });

  it('restarts all copies for a secret that was set meanwhile, also one whose node was away', async () => {
    await begin(resources(web('secret://key')) + webs);
    const tell = (request: string, body: Record<string, unknown>) =>
      cluster.askAndWait(
        ALPHA,
        { kind: 'change-section', section: 'secrets', request, body, what: '', by: '' },
        2000,
      );
    tell('set', { name: 'key', id: 'first' });
    await type('maintenance on --disarm');
    const heal = cut(BRAVO);
    tell('set', { name: 'key', id: 'second' });
    heal();
    for (const { id: node } of cluster.simulation.hosts) tell('held', { node, ids: ['second'] });
    await type('maintenance off --wait');
    expect(changes.inWorld.map((it) => it.split(': ')[1]).join(' ')).toBe(
      'stop start stop start stop start',
    );
  });

  it('lets the owner save its position, and nobody reset it', async () => {
    await begin(resources(db), 'db');
    await type('maintenance on --disarm');
    await type('position save db 2', 0, BRAVO);
    await type('position save db 3', UNSAFE);
    await type('position reset db', UNSAFE);
    cut(BRAVO);
    await type('position reset db', UNSAFE);
  });

  it('treats an idle node that is behind at its end like one that is away', async () => {
    await begin(resources(db), 'db');
    await type('maintenance on --disarm --for 5s');
    block(CHARLIE);
    kill(BRAVO, 'db');
    until(() => member(CHARLIE)?.presence === 'down');
    expect(problems()).toContain('holdfast fence confirm charlie');
    expect(problems()).not.toContain('maintenance off');
    await type('fence confirm charlie --typed charlie');
    until(() => things().length === 1, 3000);
  });

  it('starts nothing beside a node that has left it running at its end, also if it may overlap', async () => {
    await beginWith(5, resources(db.replace(' }', ', overlap: allowed }')), 'db');
    await type('maintenance on --disarm --for 5s');
    const heal = cut(CHARLIE);
    until(() => status().facts.disarmed?.unarmed.join() === 'charlie');
    cluster.askAndWait(BRAVO, { kind: 'leave', by: 'test' } as never, 5000);
    until(() => member(BRAVO)?.presence === 'left');
    heal();
    until(() => status().facts.disarmed === undefined);
    cluster.run(3000);
    // A simulated host is switched off when it has left, which the cluster cannot know.
    expect(changes.inWorld).toEqual(['db on 1: power-off']);
    expect(problems()).toContain('holdfast fence confirm bravo');
    await type('fence confirm bravo --typed bravo');
    until(() => things().length === 1, 3000);
  });

  it('does not call a node empty that has returned and is behind', async () => {
    await begin(resources(db), 'db');
    await type('maintenance on --disarm');
    const repair = block(BRAVO);
    until(() => member(BRAVO)?.behind);
    const heal = cut(BRAVO);
    repair();
    heal();
    cluster.run(500);
    expect(member(BRAVO)?.behind).toBeDefined();
    expect(nodeViews(status())[BRAVO]).toMatchObject({ runsUnknown: true });
    expect(await type('why db')).toContain('has not been probed since');
    expect(await type('timeline db')).toContain('unknown');
    expect(resourceViews(status())).toMatchObject([{ name: 'db', state: 'unknown' }]);
  });

  it('does not show a service as running whose end cannot be reported', async () => {
    await begin(resources(db), 'db');
    await type('maintenance on --disarm');
    block(BRAVO);
    kill(BRAVO, 'db');
    cluster.run(8000);
    expect(resourceViews(status())).toMatchObject([{ name: 'db', state: 'unknown' }]);
  });

  it('leaves the lease to a node that fell behind before it could release its service', async () => {
    await begin(resources(db), 'db');
    block(BRAVO);
    cluster.askAndWait(ALPHA, { kind: 'disarm', forMs: 1000, by: '' } as never, 2000);
    cluster.run(15_000);
    expect(changes.inWorld).toEqual([]);
    expect(problems()).toMatch(
      /bravo is behind, and its resources may still be running.*fence confirm bravo/,
    );
  });
});

it('a setting in the wrong place gets the right one, or a warning', async () => {
  await begin(resources(db));
  expect(await type('resource set db pause-max=5s', INVALID)).toContain('holdfast set pause-max=');
  expect(await type('set patience=5s', NOT_FOUND)).toContain(
    'holdfast resource set NAME patience=',
  );
  await type(apply(resources(db.replace(' }', ', reinit: auto }'))));
  expect(process.stderr.write).toHaveBeenCalledWith(expect.stringContaining('has no effect on db'));
});

describe('a rename', () => {
  it('stops the former name before it probes the new one', async () => {
    await begin(resources(db), 'db');
    await type(apply(resources(db.replace('db:', 'database:')), '--wait'));
    const steps = (cluster.host(ALPHA).agent?.state?.eventsAfter(0, 1000) ?? []).flatMap(
      ({ what }) =>
        'action' in what && what.node === 'bravo' ? `${what.kind} ${what.action}` : [],
    );
    expect(steps.join(', ')).toContain('ordered stop, done stop, ordered probe');
    const { out } = JSON.parse(await type('timeline db --json'));
    expect(JSON.parse(out).downtimes.at(-1).untilMs).toBeDefined();
  });
});

describe('a take-over', () => {
  it('names the node of each member of a group that it has found apart', async () => {
    await begin(resources(db), 'db');
    startLedger(CHARLIE);
    await type('maintenance on');
    await type(apply(`${resources(db, ledger)}groups: { books: { members: [db, ledger] } }`));
    cluster.run(3000);
    expect(await type('why books')).toContain('are apart: db on bravo and ledger on charlie');
  });

  it('waits for a node that is behind, and says so', async () => {
    await begin(resources(db), 'db');
    startLedger(BRAVO);
    const repair = block(BRAVO);
    until(() => member(BRAVO)?.behind);
    const cause = /bravo is behind .* cannot report whether ledger runs there/;
    expect(await type(apply(resources(db, ledger), '--wait'), UNSATISFIED)).toMatch(cause);
    cluster.run(8000);
    expect(problems()).toMatch(cause);
    repair();
    cluster.untilWhole(30_000);
    expect(changes.inWorld).toEqual([]);
  });

  it('waits for a member that is silent, and takes the service over when it is back', async () => {
    const costly = 'db: { agent: "systemd:db", patience: 5s }';
    const cheap = 'cache: { agent: "systemd:cache", overlap: allowed }';
    await begin(resources(costly, cheap), 'db', 'cache');
    startLedger(BRAVO);
    const heal = cluster.faults.isolate(BRAVO);
    until(() => member(BRAVO)?.isSilent);
    await type(apply(resources(costly, cheap, ledger)));
    cluster.run(1000);
    expect(cluster.ownersOf('ledger')).toEqual([BRAVO]);
    heal();
    cluster.untilWhole(30_000);
    expect(changes.inWorld.filter((it) => it.startsWith('ledger'))).toEqual([]);
  });

  it('still waits when that node is lost, until it is confirmed to be off', async () => {
    await begin(resources(db));
    startLedger(BRAVO);
    block(BRAVO);
    until(() => member(BRAVO)?.behind);
    await type(apply(resources(db, ledger)));
    cut(BRAVO);
    cluster.run(15_000);
    expect(cluster.ownersOf('ledger')).toEqual([BRAVO]);
    cluster.host(BRAVO).powerOff();
    await type('fence confirm bravo --typed bravo');
    until(() => things().includes('ledger'), 3000);
  });

  it('does not give a rejected version to the copies of another resource', async () => {
    await begin(resources(web('v1')) + webs);
    await type(apply(resources(web('fails')) + webs, '--wait'), UNSATISFIED);
    cluster.run(3000);
    startLedger(BRAVO);
    await type('maintenance on');
    await type(apply(`part: books\n${resources(ledger)}`));
    cluster.run(3000);
    await type('maintenance off');
    cluster.run(3000);
    expect(changes.inWorld).toEqual([]);
  });

  it.each(['dies', 'loses its node'])('does not hold up another service that %s', async (how) => {
    await begin(resources(db), 'db');
    startLedger(BRAVO);
    cluster.host(CHARLIE).quality = { ...goodAgents, slowness: 3000 };
    await type(apply(resources(db, ledger)));
    until(() => status().facts.instances.some(({ outside }) => outside));
    cluster.host(CHARLIE).healAgents();
    if (how === 'dies') kill(BRAVO, 'db');
    else cluster.host(BRAVO).powerOff();
    until(() => things().includes('db'), 4000);
    if (how === 'dies') return;
    expect(problems()).toMatch(
      /bravo is away, and may still be running ledger, .*fence confirm bravo/,
    );
  });
});

describe('the ticket of a disarmed site', () => {
  const site = (failover: string, name = 'db') =>
    `${options}${resources(db.replace('db:', `${name}:`))}rules: [{ ticket: { name: shop, resource: ${name} } }]
tickets: { shop: { failover: ${failover}, profile: fast } }\n`;

  function disarmedParis() {
    const runs = (it: Cluster) => ['db', 'database'].some((name) => it.ownersOf(name).length > 0);
    const sites = new SiteClusters(site('manual'), runs);
    sites.run(3000);
    sites.request('paris', 'grant', { ticket: 'shop' });
    sites.untilUsing('paris', 10_000);
    expect(sites.ask('paris', { kind: 'disarm', by: '' } as never)?.kind).toBe('done');
    sites.run(1000);
    return sites;
  }

  it.each(['db', 'database'])(
    'moves only after the stop of the service, which is now called %s',
    (name) => {
      const sites = disarmedParis();
      sites.configure('paris', site('manual', name));
      const owner = sites.paris.ownerOf('db');
      owner.quality = { ...goodAgents, slowness: 100 };
      expect(sites.request('paris', 'move', { ticket: 'shop', to: 'oslo' })?.kind).toBe('done');
      const heal = sites.paris.faults.isolate(owner.index);
      sites.run(6000);
      heal();
      sites.run(8000);
      owner.healAgents();
      sites.ask('paris', { kind: 'arm', by: '' } as never);
      sites.untilUsing('oslo', 15_000);
    },
  );

  it('cannot become automatic', () => {
    const sites = disarmedParis();
    const read = sites.ask('paris', { kind: 'config' });
    if (read?.kind !== 'config') return expect.fail();
    const tickets =
      read.config.tickets?.map((it) => ({ ...it, failover: 'automatic' as const })) ?? [];
    const change = { config: { ...read.config, tickets }, ifVersion: read.version, source: '' };
    for (const dryRun of [true, false]) {
      expect(
        sites.ask('paris', { kind: 'configure', ...change, by: '', what: '', dryRun }),
      ).toMatchObject({
        code: 'unsafe',
        hint: 'first: holdfast maintenance off',
      });
    }
  });
});

it('a node shows its failed copy while the probe after a new join hangs', async () => {
  await begin(`${resources(web('v1'))}${webs}`);
  const heal = cut(BRAVO);
  cluster.host(BRAVO).quality = { ...goodAgents, broken: () => ({ exitCode: 1, reason: 'ill' }) };
  cluster.run(11_000);
  cluster.host(BRAVO).quality = { ...goodAgents, hang: 1 };
  heal();
  cluster.run(3000);
  expect(cluster.status(BRAVO)?.own?.instances).toMatchObject([{ failed: { reason: 'ill' } }]);
});
