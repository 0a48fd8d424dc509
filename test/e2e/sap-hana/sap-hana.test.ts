import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { StatusReport } from '../../../src/api/requests.ts';
import type { Host } from '../../lab/host.ts';
import { PowerController } from '../../lab/power-controller.ts';
import { agentUnit, holdfast, TestCluster } from '../cluster.ts';
import { withPrivateUsr } from '../private-usr.ts';
import { exampleConfig, exampleHosts } from '../services/example.ts';
import { enableWithAgent, linesOf, prepareForHana, sites, stateDirectory } from './hana-host.ts';

/** The example with shorter waits. */
const config = exampleConfig('sap-hana')
  .replace(/every: 6[01]s/g, 'every: 5s')
  .replace('DUPLICATE_PRIMARY_TIMEOUT: 7200', 'DUPLICATE_PRIMARY_TIMEOUT: 1');
const patience = { timeoutMs: 400_000 };

let cluster: TestCluster;
let power: PowerController;
let primary: Host;
let secondary: Host;
const committed: string[] = [];

beforeAll(async () => {
  const agent = withPrivateUsr(await agentUnit());
  cluster = await TestCluster.up({
    name: `hana-${process.pid % 100_000}`,
    hosts: exampleHosts,
    // The rules name all nodes, and the databases start when all have joined.
    config: 'cluster: hana\n',
    unit: () => Promise.resolve(agent),
    prepare: async (host) => {
      await PowerController.install(host);
      await prepareForHana(host);
    },
    outside: async (lab) => {
      power = await PowerController.start(lab);
    },
  });
  [primary, secondary] = [cluster.host('alpha'), cluster.host('bravo')];
  for (const host of [primary, secondary]) enableWithAgent(host, agent);
  await holdfast(primary, ['apply', '--file=-', '--yes'], { input: config });
});
afterEach(() => {
  for (const host of [primary, secondary]) expect(linesOf(host, 'unknown-calls')).toEqual([]);
});
afterAll(async () => {
  await power?.stop();
  await cluster?.down();
});

function until(what: string, holds: (status: StatusReport) => boolean): Promise<StatusReport> {
  return cluster.until(what, holds, { ...patience, host: cluster.host('charlie') });
}

function promotedOn({ facts }: StatusReport): readonly string[] {
  return facts.instances.filter(({ role }) => role === 'promoted').map(({ node }) => node);
}

/** What the hook has reported about a host. */
function replicationOf({ facts }: StatusReport, { name }: Host): string | undefined {
  return facts.kept?.['']?.[`hana_ha1_site_srHook_${sites[name]}`];
}

function scoreOf({ facts }: StatusReport, { name }: Host): string | undefined {
  return facts.members.find(({ node }) => node === name)?.attributes?.['promotion-hana-database'];
}

function incarnationOf({ facts }: StatusReport, { name }: Host): number {
  return facts.members.find(({ node }) => node === name)?.incarnation ?? 0;
}

/** Writes a row through the floating IP, and checks that the primary has all rows that were ever committed. */
async function commit(): Promise<void> {
  const row = `row-${committed.length}`;
  const script = 'exec 3<> /dev/tcp/10.77.0.155/31015 && echo "$0" >&3 && head -n 1 <&3';
  const write = () => cluster.host('charlie').exec(['timeout', '20', 'bash', '-c', script, row]);
  await expect
    .poll(write, { timeout: patience.timeoutMs })
    .toMatchObject({ stdout: 'committed\n' });
  committed.push(row);
  expect(linesOf(primary, 'data')).toEqual(expect.arrayContaining(committed));
}

async function untilReplicating(): Promise<void> {
  await until(
    `${secondary.name} can take over from ${primary.name}`,
    (status) =>
      promotedOn(status).join() === primary.name &&
      replicationOf(status, secondary) === 'SOK' &&
      scoreOf(status, primary) === '150' &&
      scoreOf(status, secondary) === '100',
  );
  await commit();
}

async function untilTakenOver(): Promise<void> {
  [primary, secondary] = [secondary, primary];
  await until(`${primary.name} is promoted`, (status) => promotedOn(status).includes(primary.name));
  await commit();
}

describe('examples/sap-hana, with the agents and the hook of SUSE', { timeout: 900_000 }, () => {
  it('starts both databases, and the hook reports the replication', async () => {
    await untilReplicating();
    expect(linesOf(secondary, 'data')).toEqual(committed);
  });

  it('moves the primary as planned, and registers the former one', async () => {
    await holdfast(primary, ['node', 'standby', primary.name]);
    await untilTakenOver();
    const before = await cluster.lastEvent();
    await holdfast(primary, ['node', 'online', secondary.name]);
    await untilReplicating();
    const events = await cluster.events(primary, before);
    const orders = events.flatMap(({ what }) => (what.kind === 'ordered' ? [what] : []));
    expect(orders.filter(({ node }) => node === primary.name)).toEqual([]);
  });

  it('takes over after a power-off', async () => {
    await power.switchOff(primary.name);
    await untilTakenOver();
    await untilReplicating();
  });

  it('takes over after a partition, when the primary is fenced', async () => {
    const pid = primary.pid;
    await cluster.lab.partition([[primary.name], [secondary.name, 'charlie']]);
    await untilTakenOver();
    expect(secondary.state === 'off' || secondary.pid !== pid).toBe(true);
    await cluster.lab.heal();
    await untilReplicating();
  });

  it('takes over after a crash of the database', async () => {
    await primary.execOrThrow(['pkill', '-KILL', '--uid', 'ha1adm', '--exact', 'hdbdaemon']);
    await untilTakenOver();
    await untilReplicating();
  });

  it('does not take over while the secondary lacks committed rows (SFAIL)', async () => {
    const takeovers = linesOf(secondary, 'history');
    await secondary.writeFile(`${stateDirectory}/no-replication`, '');
    await commit();
    expect(linesOf(secondary, 'data')).not.toEqual(linesOf(primary, 'data'));
    const before = await until('SFAIL', (status) => replicationOf(status, secondary) === 'SFAIL');
    const incarnation = incarnationOf(before, primary);
    await power.switchOff(primary.name);
    await until(
      `${primary.name} has rebooted and is promoted again`,
      (status) =>
        incarnationOf(status, primary) > incarnation && promotedOn(status).join() === primary.name,
    );
    await commit();
    expect(linesOf(secondary, 'history')).toEqual(takeovers);
    await secondary.execOrThrow(['rm', `${stateDirectory}/no-replication`]);
    await holdfast(primary, ['resource', 'cleanup', 'hana']);
    await untilReplicating();
    expect(linesOf(secondary, 'data')).toEqual(expect.arrayContaining(committed));
  });
});
