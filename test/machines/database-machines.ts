import { deepStrictEqual } from 'node:assert';
import type { StatusReport } from '../../src/api/requests.ts';
import type { StatusProblem } from '../../src/api/status-problem.ts';
import { CommitWriter, twoPrimaries } from '../e2e/services/commit-writer.ts';
import {
  application,
  installScripts,
  makeDatabases,
  sql,
} from '../e2e/services/database-cluster.ts';
import { exampleFile, exampleHosts } from '../e2e/services/example.ts';
import type { Host } from '../lab/host.ts';
import { holdfast, MachineCluster, TestPackages, until } from './machine-cluster.ts';

interface Status {
  readonly status: StatusReport;
  readonly problems: readonly StatusProblem[];
}

/** examples/postgresql-ocf on booted machines, with a client outside that notes each confirmed commit. */
export class DatabaseMachines {
  readonly cluster: MachineCluster;
  /** The problems of the cluster until its first promotion. */
  readonly firstProblems: Set<string> = new Set();
  readonly #writer: CommitWriter;

  private constructor(cluster: MachineCluster) {
    this.cluster = cluster;
    this.#writer = new CommitWriter(cluster.lab, application);
  }

  static async up(name: string): Promise<DatabaseMachines> {
    const { deb } = await new TestPackages().current();
    const database = new DatabaseMachines(
      await MachineCluster.up(name, deb, { packages: ['postgresql'] }),
    );
    try {
      await database.#install();
      return database;
    } catch (error) {
      await database.down();
      throw error;
    }
  }

  async #install(): Promise<void> {
    const { lab, running } = this.cluster;
    await Promise.all(lab.hosts.map(installScripts));
    await makeDatabases(lab);
    const config = exampleFile('postgresql-ocf', 'cluster.yaml')
      .replace('cluster: database', 'cluster: machines')
      .replace(exampleHosts.join(' '), lab.hosts.map(({ name }) => name).join(' '));
    await running.writeFile('/srv/cluster.yaml', config);
    await holdfast(running, 'apply', '-f', '/srv/cluster.yaml', '--yes');
    await until('the first copy is promoted', async () => {
      const { status, problems } = await this.status();
      for (const { severity, text } of problems) this.firstProblems.add(`${severity}: ${text}`);
      return status.facts.instances.some(({ role }) => role === 'promoted');
    });
  }

  async down(): Promise<void> {
    await this.#writer.stop();
    await this.cluster.down();
  }

  async status(host: Host = this.cluster.running): Promise<Status> {
    return JSON.parse(await holdfast(host, 'status', '--json')) as Status;
  }

  /** Waits until both replicas stream, and the cluster knows that it may promote one. */
  async safePrimary(): Promise<Host> {
    let primary = this.cluster.running;
    await until('a primary has two replicas', async () => {
      const { status, problems } = await this.status();
      const { instances, members } = status.facts;
      primary = this.cluster.lab.host(
        instances.find(({ role }) => role === 'promoted')?.node ?? '',
      );
      const states = `select string_agg(sync_state, ' ' order by sync_state) from pg_stat_replication
        where state = 'streaming' and application_name <> 'holdfast'`;
      return (
        // A node that was lost three times keeps a warning for an hour.
        problems.every(({ severity, code }) => severity === 'note' || code === 'node-unsteady') &&
        status.facts.orders.length === 0 &&
        members.some(({ attributes }) => attributes?.['promotion-postgres'] === '100') &&
        (await sql(primary, states)).trim() === 'async sync'
      );
    });
    return primary;
  }

  async replicaOf(primary: Host, state: 'sync' | 'async'): Promise<Host> {
    const question = `select application_name from pg_stat_replication where sync_state = '${state}'`;
    return this.cluster.lab.host((await sql(primary, question)).trim());
  }

  /** The time from now to the next confirmed commit. */
  async nextCommitMs(): Promise<number> {
    const { commits } = this.#writer;
    const count = commits.length;
    const begunMs = performance.now();
    await until('the primary commits', async () => commits.length > count);
    return Math.round((commits[count]?.doneMs ?? Number.NaN) - begunMs);
  }

  /** The time between the last commit of the present primary and the first one after the next promotion. */
  async downtimeMs(fault: () => Promise<unknown>): Promise<number> {
    const { commits } = this.#writer;
    await this.nextCommitMs();
    const timeline = commits.at(-1)?.timeline ?? 0;
    await fault();
    await until('the next primary commits', async () => commits.at(-1)?.timeline !== timeline);
    const first = commits.findIndex((commit) => commit.timeline > timeline);
    return Math.round((commits[first]?.doneMs ?? Number.NaN) - (commits[first - 1]?.doneMs ?? 0));
  }

  /** The number of confirmed commits that the copy on a host lacks. */
  async lackingOn(host: Host): Promise<number> {
    const confirmed = this.#writer.commits.map(({ number }) => String(number));
    const there = new Set((await sql(host, 'select number from entries')).split('\n'));
    return confirmed.filter((number) => !there.has(number)).length;
  }

  /** Waits for three copies. Throws unless each has all confirmed commits, and there were never two primaries. */
  async whole(): Promise<Host> {
    const primary = await this.safePrimary();
    const confirmed = this.#writer.commits.map(({ number }) => String(number));
    for (const host of this.cluster.lab.hosts) {
      await until(`${host.name} has all confirmed commits`, async () => {
        const there = new Set((await sql(host, 'select number from entries')).split('\n'));
        return confirmed.every((number) => there.has(number));
      });
    }
    deepStrictEqual(twoPrimaries(this.#writer.commits), []);
    return primary;
  }

  /** Switches the primary off and on: the time without a commit, and from the power-on to three copies. */
  async powerCycle(): Promise<{ readonly downMs: number; readonly wholeMs: number }> {
    const former = await this.safePrimary();
    const downMs = await this.downtimeMs(() => former.powerOff());
    const begunMs = performance.now();
    await former.powerOn();
    await this.whole();
    return { downMs, wholeMs: Math.round(performance.now() - begunMs) };
  }
}
