import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CommitWriter } from '../e2e/services/commit-writer.ts';
import { application, sql } from '../e2e/services/database-cluster.ts';
import type { Host } from '../lab/host.ts';
import { Adoption, type Done } from './adoption.ts';
import { FormerCluster, replicating } from './former-managers.ts';
import { holdfast, TestPackages, until } from './machine-cluster.ts';

const nothing = { alpha: '', bravo: '', charlie: '' };
const faults = [
  ['finish', 'preparing', 'holdfast'],
  ['undo', 'starting Pacemaker', 'pacemaker'],
  ['finish', 'suspending', 'holdfast'],
  ['undo', 'releasing', 'pacemaker'],
  ['finish', 'taking over', 'holdfast'],
  ['undo', 'ending the maintenance', 'pacemaker'],
  ['finish', 'ending Pacemaker', 'holdfast'],
  ['undo', 'starting corosync', 'pacemaker'],
];

describe("the steps of docs/start/coming-from-pacemaker.md, with Debian's Pacemaker", {
  timeout: 600_000,
}, () => {
  const packages = new TestPackages();
  let cluster: FormerCluster;
  let adoption: Adoption;
  let writer: CommitWriter;
  let primary: Host;
  let processIds: unknown;

  const readFiles = () =>
    cluster.onAll('sha256sum /var/lib/pacemaker/cib/cib.xml /etc/corosync/corosync.conf');
  const readConfiguration = () =>
    primary.execOrThrow(['cibadmin', '--query', '--scope', 'configuration']);

  async function expectUnnoticed({ report }: Done): Promise<void> {
    expect(await cluster.processIds()).toEqual(processIds);
    expect(Object.keys(report.answers)).toHaveLength(1);
    expect(report.overlaps).toEqual([]);
    expect(report.failures).toEqual({});
  }

  async function expectNoLostCommit(): Promise<void> {
    const count = writer.commits.length;
    await until('the primary commits', async () => writer.commits.length > count);
    const confirmed = writer.commits.map(({ number }) => String(number));
    const there = new Set((await sql(primary, 'select number from entries')).split('\n'));
    expect(confirmed.filter((number) => !there.has(number))).toEqual([]);
  }

  function untilStatusShows(site: Host): Promise<void> {
    return until(`status has the site on ${site.name}`, async () => {
      const active = (await adoption.status()).facts.instances.filter(
        ({ role }) => role !== 'stopped',
      );
      const nodesOf = (has: (it: (typeof active)[number]) => boolean): string =>
        active
          .filter(has)
          .map(({ node }) => node)
          .join();
      return (
        ['ip', 'web'].every((name) => nodesOf(({ instance }) => instance === name) === site.name) &&
        nodesOf(({ role }) => role === 'promoted') === primary.name
      );
    });
  }

  beforeAll(async () => {
    const { deb } = await packages.current();
    cluster = await FormerCluster.pacemaker('adopt-pcmk');
    adoption = new Adoption(cluster, 'pacemaker', deb);
    primary = cluster.lab.host('alpha');
    writer = new CommitWriter(cluster.lab, application);
    processIds = await cluster.processIds();
  }, 900_000);
  afterAll(async () => {
    await writer?.stop();
    await cluster?.down();
    packages.remove();
  });

  test('adopt installs, imports and watches', async () => {
    await expectUnnoticed(await adoption.next('adopt pacemaker'));
    await untilStatusShows(await cluster.answering());
    expect(await adoption.traces()).toEqual(nothing);
    expect(await adoption.acting()).toEqual(['pacemaker']);
  });

  test('status and adopt status follow a move by Pacemaker', async () => {
    const bravo = cluster.lab.host('bravo');
    await primary.execOrThrow(['crm_resource', '--move', '--resource', 'site', '--node', 'bravo']);
    await untilStatusShows(bravo);
    await primary.execOrThrow(['crm_resource', '--clear', '--resource', 'site']);
    expect((await adoption.next('adopt status')).output).toMatch(
      /ran on bravo .* after it stopped on charlie/,
    );
    expect(await adoption.traces()).toEqual(nothing);
    processIds = await cluster.processIds();
  });

  test('finish and undo keep all processes, all commits and the files of Pacemaker', async () => {
    const { output } = await adoption.next('adopt finish --dry-run');
    expect(output).toMatch(/postgres\S* on alpha, promoted/);
    expect(output).not.toMatch(/Cannot be taken over|Then holdfast will/);
    const files = await readFiles();
    const configuration = await readConfiguration();
    await expectUnnoticed(await adoption.next('adopt finish --yes'));
    expect(await adoption.acting()).toEqual(['holdfast']);
    expect(await readFiles()).toEqual(files);
    expect((await adoption.traces()).alpha).toMatch(
      /10\.77\.0\.150.*valid_lft \dsec[\s\S]*\/cgroup/,
    );
    await expect
      .poll(() => primary.execOrThrow(['holdfast', 'status', '--json']), { timeout: 60_000 })
      .toMatch(/primary=alpha caught-up=\w+ doubted="/);
    await expectUnnoticed(await adoption.next('adopt undo --yes'));
    expect(await adoption.acting()).toEqual(['pacemaker']);
    await primary.execOrThrow(['crm_resource', '--wait']);
    expect(await cluster.processIds()).toEqual(processIds);
    expect(await readConfiguration()).toBe(configuration);
    await replicating(primary);
    await expectNoLostCommit();
    // The writer counts its attempts.
    expect(writer.commits.at(-1)?.number).toBe(writer.commits.length);
  });

  test.each(faults)('%s, %s: the node of the site loses its power', async (verb, step, manager) => {
    let host = await cluster.answering();
    // A former primary would have to be copied again.
    if (host.name === primary.name) host = cluster.lab.host('charlie');
    const output = await adoption.interrupted(verb, step, host);
    console.error(output.slice(output.indexOf(`\n${step}`)));
    expect(await adoption.acting()).toHaveLength(1);
    await cluster.answering(host);
    await host.powerOn();
    await adoption.repeated(verb);
    expect(await adoption.acting()).toEqual([manager]);
    // After its third loss a node gets no copy of the database.
    if (manager === 'holdfast') await holdfast(primary, 'resource', 'cleanup', '--node', host.name);
    await untilStatusShows(await cluster.answering());
    await replicating(primary);
    await expectNoLostCommit();
  });

  test('the watching cluster is removed without an interruption', async () => {
    processIds = await cluster.processIds();
    await expectUnnoticed(await adoption.next('cluster destroy'));
    expect(adoption.left).toEqual([]);
    await expectNoLostCommit();
  });
});
