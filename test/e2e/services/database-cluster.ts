import type { StatusReport } from '../../../src/api/requests.ts';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { TestCluster } from '../cluster.ts';
import { CommitWriter, makeTable, twoPrimaries } from './commit-writer.ts';
import { exampleConfig, exampleHosts, installFile } from './example.ts';
import { SqlClient, type SqlPlace } from './sql-client.ts';

const example = 'postgresql-ocf';
const address = '10.77.0.150';
const scripts = '/etc/database';
const password = 'not-so-secret';
const patienceMs = 120_000;

/** How an application reaches the primary. */
export const application: SqlPlace = { host: address, user: 'shop', password };

/** What the writers found out. */
export interface Verdict {
  readonly commits: number;
  /** Reported as done, and not there. */
  readonly lost: readonly string[];
  /** Proofs of two primaries simultaneously. */
  readonly doubled: readonly string[];
}

/** The cluster of examples/postgresql-ocf, with writers outside that note each commit that was reported as done. */
export class DatabaseCluster {
  readonly cluster: TestCluster;
  readonly #writers: readonly CommitWriter[];
  readonly #byAddress: CommitWriter;

  private constructor(cluster: TestCluster) {
    const { lab } = cluster;
    this.cluster = cluster;
    const writer = (host: string): CommitWriter =>
      new CommitWriter(lab, { host, user: 'shop', password });
    this.#byAddress = writer(address);
    // Each database by its own address, too: none but the primary may take a write, wherever the address is.
    this.#writers = [this.#byAddress, ...lab.hosts.map((host) => writer(host.address(0)))];
  }

  static async up(name: string): Promise<DatabaseCluster> {
    const cluster = await TestCluster.up({
      name,
      hosts: exampleHosts,
      // Hosts are lost again and again here, and are to take their part all the same.
      config: `options: { loss-limit: 0 }\n${exampleConfig(example)}`,
      prepare: installScripts,
      outside: makeDatabases,
      // The agents compare their data for half a minute, and call a hundred programs for that.
      startMaxMs: 400_000,
    });
    return new DatabaseCluster(cluster);
  }

  async down(): Promise<void> {
    await Promise.all(this.#writers.map((writer) => writer.stop()));
    await this.cluster.down();
  }

  /** The host of the primary, by the facts of a node that is a member: one that has just booted knows old ones. */
  async primary(except?: Host): Promise<Host> {
    const promotedOn = ({ facts }: StatusReport): string | undefined =>
      facts.instances.find(
        ({ role, node }) =>
          role === 'promoted' &&
          node !== except?.name &&
          // Of a node that is gone the last role is kept.
          facts.members.some((member) => member.node === node && member.presence === 'joined'),
      )?.node;
    const status = await this.cluster.until(
      'there is a primary',
      (report) => report.lease.standing && promotedOn(report) !== undefined,
      { timeoutMs: patienceMs },
    );
    return this.cluster.host(promotedOn(status) ?? '');
  }

  /** Waits until so many more commits were reported as done to who knows the primary's address only. */
  async untilCommits(count: number): Promise<void> {
    const { commits } = this.#byAddress;
    const wanted = commits.length + count;
    const endsAt = performance.now() + patienceMs;
    while (commits.length < wanted) {
      if (performance.now() > endsAt) {
        throw new Error(`commits: ${wanted - commits.length} of ${count} are missing in time`);
      }
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }

  /**
   * A replica that the primary waits for is there: the next failover can lose nothing.
   * @returns its host
   */
  async untilSafe(except?: Host): Promise<Host> {
    const synchronous = ({ facts }: StatusReport): string | undefined =>
      facts.members.find(
        ({ node, attributes = {} }) =>
          node !== except?.name &&
          attributes['promotion-postgres'] === '100' &&
          facts.kept?.['']?.['pgsql-commits-postgres']?.includes(`caught-up=${node} `),
      )?.node;
    const status = await this.cluster.until(
      'a replica may be promoted',
      (report) =>
        report.facts.members.filter(({ presence }) => presence === 'joined').length ===
          exampleHosts.length && synchronous(report) !== undefined,
      { timeoutMs: patienceMs },
    );
    return this.cluster.host(synchronous(status) ?? '');
  }

  /** The nodes whose databases clients get by the service. */
  async listed(): Promise<readonly string[]> {
    const answer = await this.cluster.get('/v1/catalog');
    const instances = answer?.kind === 'catalog' ? (answer.catalog?.instances ?? []) : [];
    return instances.flatMap(({ node = '', status }) => (status === 'passing' ? [node] : []));
  }

  /** Writes more into the log of the primary than a replica may lack. */
  async writeMuch(): Promise<void> {
    await sql(
      await this.primary(),
      "select pg_logical_emit_message(false, 'test', repeat('x', 24 << 20))",
    );
  }

  /** Waits until a failed primary is a replica again. */
  async untilReplica(host: Host): Promise<void> {
    await this.cluster.until(
      `the replica on ${host.name} runs`,
      ({ facts }) =>
        facts.instances.some(
          ({ instance, node, role, failed }) =>
            instance.startsWith('postgres') &&
            node === host.name &&
            role === 'started' &&
            failed === undefined,
        ),
      { timeoutMs: patienceMs },
    );
  }

  /** Ends the writers, and looks for all that was reported as done. */
  async verdict(): Promise<Verdict> {
    await Promise.all(this.#writers.map((writer) => writer.stop()));
    const commits = this.#writers.flatMap((writer) => writer.commits);
    const primary = await this.primary();
    const statement = `select coalesce(string_agg(writer || ' ' || number, ','), '') from entries`;
    const text = await sql(primary, statement);
    const there = new Set(text.trim().split(','));
    return {
      commits: commits.length,
      lost: this.#writers.flatMap((writer) => writer.missing(there)),
      doubled: twoPrimaries(commits).map((commit) => JSON.stringify(commit)),
    };
  }

  /** What a client of the primary's address is told now. */
  async ask(statement: string): Promise<string> {
    const client = new SqlClient(this.cluster.lab, application);
    try {
      return await client.ask(statement, patienceMs);
    } finally {
      client.close();
    }
  }
}

/** Asks the database on a host as its administrator. */
export async function sql(host: Host, statement: string): Promise<string> {
  const command = `cd / && psql -XqAt -d postgres -c "${statement}"`;
  return await host.execOrThrow(['su', 'postgres', '-s', '/bin/sh', '-c', command]);
}

export async function installScripts(host: Host): Promise<void> {
  for (const file of ['first-node.sh', 'replica.sh']) {
    await installFile(host, example, file, `${scripts}/${file}`);
    await host.execOrThrow(['chmod', '755', `${scripts}/${file}`]);
  }
  const passwords = '/var/lib/postgresql/.pgpass';
  await host.writeFile(passwords, `*:*:*:replicator:${password}\n`);
  await host.execOrThrow(['chown', 'postgres:postgres', passwords]);
  await host.execOrThrow(['chmod', '600', passwords]);
}

export async function makeDatabases(lab: Lab): Promise<void> {
  const [first, ...others] = lab.hosts;
  if (first === undefined) throw new Error('no host');
  await first.execOrThrow([`${scripts}/first-node.sh`, '10.77.0.0/24'], { timeoutMs: patienceMs });
  await sql(first, `create role shop login password '${password}'`);
  await sql(first, makeTable);
  await sql(first, 'grant all on entries to shop');
  for (const host of others) {
    await host.execOrThrow([`${scripts}/replica.sh`, first.name], { timeoutMs: patienceMs });
  }
  const stop = '/usr/lib/postgresql/$(cat ~/shop/PG_VERSION)/bin/pg_ctl -D ~/shop -w stop';
  await first.execOrThrow(['su', 'postgres', '-s', '/bin/sh', '-c', `cd / && ${stop}`]);
}
