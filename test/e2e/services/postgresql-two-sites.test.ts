import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { projectRoot } from '../../lab/project.ts';
import { agentUnit, holdfast } from '../cluster.ts';
import { startService } from '../service-unit.ts';
import { SiteGroup } from '../site-group.ts';
import { CommitWriter, twoPrimaries } from './commit-writer.ts';
import { application, installScripts, makeDatabases, sql } from './database-cluster.ts';

type Site = 'paris' | 'oslo';

/** The lab has one network for both sites. */
const addresses = { paris: '10.77.0.150', oslo: '10.77.0.151' } as const;
const patience = { timeout: 240_000, interval: 1000 };
const long = { timeoutMs: patience.timeout };

/** The file of the example without `cluster:` and `sites:`, which the group writes. */
function exampleOf(site: string): string {
  const path = join(projectRoot, 'examples/postgresql-two-sites', `${site}.yaml`);
  const text = readFileSync(path, 'utf8');
  return text
    .slice(text.indexOf('\ntickets:'))
    .replaceAll('192.0.2.150', addresses.paris)
    .replaceAll('198.51.100.150', addresses.oslo);
}

let group: SiteGroup;
let writers: Readonly<Record<Site, CommitWriter>> | undefined;
beforeAll(async () => {
  group = await SiteGroup.up({
    name: `pg2-${process.pid % 100_000}`,
    clusters: { paris: 2, oslo: 2 },
    prepare: installScripts,
  });
  await makeDatabases(group.lab);
  await startService(group.lab.host('oslo1'), 'discovery', [await agentUnit()]);
  for (const site of ['paris', 'oslo']) {
    await group.cluster(site).configure(group.fileOf(site, exampleOf(site)));
  }
  const writer = (host: string): CommitWriter =>
    new CommitWriter(group.lab, { ...application, host });
  writers = { paris: writer(addresses.paris), oslo: writer(addresses.oslo) };
}, 900_000);
afterAll(async () => {
  await Promise.all(Object.values(writers ?? {}).map((writer) => writer.stop()));
  await group?.down();
});

function commitsOf(site: Site): CommitWriter['commits'] {
  return writers?.[site].commits ?? [];
}

async function untilCommits(site: Site): Promise<void> {
  const wanted = commitsOf(site).length + 20;
  await expect.poll(() => commitsOf(site).length, patience).toBeGreaterThan(wanted);
}

async function primaryOf(site: Site): Promise<Host> {
  const { facts } = await group
    .cluster(site)
    .until('a primary', (it) => it.facts.instances.some(({ role }) => role === 'promoted'), long);
  return group.lab.host(facts.instances.find(({ role }) => role === 'promoted')?.node ?? '');
}

/** The primary waits for the replica of its own site, and for none of the other one. */
async function untilReplicated(site: Site): Promise<void> {
  const primary = await primaryOf(site);
  const statement = `select application_name, sync_state from pg_stat_replication where state = 'streaming' order by 1`;
  const wanted = group.lab.hosts
    .filter((host) => host !== primary)
    .map(({ name }) => `${name}|${name.startsWith(site) ? 'sync' : 'async'}`);
  await expect
    .poll(async () => (await sql(primary, statement)).trim().split('\n'), patience)
    .toEqual(wanted.toSorted());
}

function untilFit(site: Site, isFit: boolean): Promise<unknown> {
  return group
    .cluster(site)
    .until(
      `${site} is ${isFit ? '' : 'not '}fit`,
      ({ otherSites }) => (otherSites?.tickets[0]?.sites[0]?.unfit === undefined) === isFit,
      long,
    );
}

/** The commits that were confirmed to a client, and that the primary of this site does not have. */
async function lostOn(site: Site): Promise<CommitWriter['commits']> {
  const confirmed = [...commitsOf('paris'), ...commitsOf('oslo')];
  const rows = await sql(await primaryOf(site), `select writer || ' ' || number from entries`);
  const there = new Set(rows.split('\n'));
  return confirmed.filter(({ writer, number }) => !there.has(`${writer} ${number}`));
}

/** The site of the primary, as a client on oslo finds it. */
async function foundOnOslo(): Promise<string | undefined> {
  const url = 'http://127.0.0.1:8500/v1/health/service/primary?passing';
  const { stdout } = await group.lab.host('oslo1').exec(['curl', '-s', url]);
  return /"Datacenter":"(\w+)"/.exec(stdout)?.[1];
}

describe('examples/postgresql-two-sites', { timeout: 600_000 }, () => {
  it('has its primary on the site with the ticket, and replicas on both', async () => {
    await group.holdfast('paris', 'ticket', 'grant', 'shop');
    await untilCommits('paris');
    await untilReplicated('paris');
    await untilFit('oslo', true);
    expect(commitsOf('oslo')).toEqual([]);
    await expect.poll(foundOnOslo, patience).toBe('paris');
  });

  it('loses no commit in a planned switch, and the former primary becomes a replica', async () => {
    await holdfast(group.hostOf('paris'), ['ticket', 'move', 'shop', 'oslo'], long);
    await untilCommits('oslo');
    expect(await lostOn('oslo')).toEqual([]);
    await expect.poll(foundOnOslo, patience).toBe('oslo');
    await untilReplicated('oslo');
    await untilFit('paris', true);
    const pauseMs = (commitsOf('oslo')[0]?.doneMs ?? 0) - (commitsOf('paris').at(-1)?.doneMs ?? 0);
    console.log(`planned switch: no commits for ${Math.round(pauseMs)} ms, none lost`);
  });

  it('loses only the commits that had not crossed the line in a disaster', async () => {
    // All that was confirmed until here has arrived.
    const arrived = commitsOf('oslo').at(-1)?.number ?? 0;
    const isThere = `select count(*) from entries where writer = '${addresses.oslo}' and number = ${arrived}`;
    for (const host of group.hostsOf('paris')) {
      await expect.poll(() => sql(host, isThere), patience).toMatch(/^1/);
    }
    await group.cutOff('oslo');
    const cutMs = performance.now();
    await untilCommits('oslo');
    await group.powerOff('oslo');
    await group.until('paris', 'oslo is silent', ({ others }) => others[0]?.state === 'silent');
    const grantedMs = performance.now();
    await group.holdfast('paris', 'ticket', 'grant', 'shop', '--is-off', 'oslo', '--typed', 'oslo');
    await untilCommits('paris');

    const lost = await lostOn('paris');
    const first = lost[0]?.number ?? 0;
    expect(first).toBeGreaterThan(arrived);
    expect(lost).toEqual(commitsOf('oslo').filter(({ number }) => number >= first));
    const afterCut = commitsOf('oslo').filter(({ sentMs }) => sentMs > cutMs);
    expect(lost).toEqual(expect.arrayContaining(afterCut));
    const backMs =
      (commitsOf('paris').find((it) => it.doneMs > grantedMs)?.doneMs ?? 0) - grantedMs;
    console.log(
      `disaster: ${lost.length} commits lost, ${afterCut.length} of them sent after the cut; commits again ${Math.round(backMs)} ms after the grant`,
    );
  });

  it('takes the lost site back with new copies, and never had two primaries', async () => {
    await group.lab.heal();
    await group.powerOn('oslo');
    // Its replica has commits that the primary lacks, so it cannot follow.
    await group.until('oslo', 'paris has it', ({ tickets }) => tickets[0]?.holder === 'paris');
    await untilFit('oslo', false);
    await holdfast(group.hostOf('oslo'), ['resource', 'stop', 'database', '--wait=2min'], long);
    for (const host of group.hostsOf('oslo')) {
      await host.execOrThrow(['/etc/database/replica.sh', addresses.paris], long);
    }
    await group.holdfast('oslo', 'resource', 'cleanup', 'postgres');
    await group.holdfast('oslo', 'resource', 'start', 'database');
    await untilReplicated('paris');
    await untilFit('oslo', true);
    expect(twoPrimaries([...commitsOf('paris'), ...commitsOf('oslo')])).toEqual([]);
  });
});
