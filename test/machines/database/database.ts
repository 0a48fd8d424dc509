import { ok } from 'node:assert';
import type { StatusReport } from '../../../src/api/requests.ts';
import type { StatusProblem } from '../../../src/api/status-problem.ts';
import type {
  CopyRow,
  DatabaseReport,
} from '../../../src/features/postgresql/model/database-report.ts';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { formCluster, install, TestPackages } from '../machine-cluster.ts';
import { schema } from './answers.ts';
import { endLab, freshServer, shell, sql, unthrottle, waitFor } from './servers.ts';
import { Writer } from './writer.ts';

export const address = '10.77.0.150';
export const network = '10.77.0.0/24';

export interface Roles {
  readonly primary: Host;
  /** The first and the last replica: the same host if there is only one. */
  readonly replica: Host;
  readonly other: Host;
}

let built: Promise<{ readonly deb: string }> | undefined;

export async function currentDeb(): Promise<string> {
  built ??= new TestPackages().current();
  return (await built).deb;
}

/** The resource `db` with `agent: postgresql` on booted machines. */
export class Database {
  readonly lab: Lab;
  /** The hosts that should have a copy. */
  nodes: readonly Host[];
  #writer: Writer | undefined;

  constructor(lab: Lab) {
    this.lab = lab;
    this.nodes = lab.hosts;
  }

  /** Makes a cluster of `nodes` without resources. Each of them runs an empty server. */
  async form(options: { readonly witness?: Host; readonly deb?: string } = {}): Promise<void> {
    const { witness, deb = await currentDeb() } = options;
    this.nodes = this.nodes.filter((host) => host !== witness);
    const hosts = [...this.nodes, ...(witness ? [witness] : [])];
    await this.each(freshServer);
    await Promise.all(hosts.map((host) => install(host, deb)));
    await formCluster({ hosts }, witness?.name);
    await waitFor(
      'all nodes vote',
      async () => (await this.#facts()).raft.voters.length === hosts.length,
    );
  }

  /** Applies the whole configuration, and does not wait for the result. Returns what the command has printed. It sets `clients`, because a database with data admits none by default. */
  apply(parameters: object = {}, keys: object = {}): Promise<string> {
    const db = {
      agent: 'postgresql',
      with: { address: `${address}/24`, clients: network, ...parameters },
      ...keys,
    };
    // These hosts fail again and again, and must stay eligible.
    const config = {
      cluster: 'machines',
      options: { 'loss-limit': 0 },
      resources: { db },
    };
    return this.applyText(JSON.stringify(config));
  }

  async applyText(text: string): Promise<string> {
    await this.#running.writeFile('/srv/cluster.yaml', text);
    return this.type('apply -f /srv/cluster.yaml --yes 2>&1');
  }

  /** Waits for all copies, creates the table and starts the writer. */
  async open(): Promise<Roles> {
    await sql((await this.#replicated()).primary, schema);
    this.#writer = new Writer(this.lab, [address]);
    return this.whole();
  }

  async down(): Promise<void> {
    this.#writer?.stop();
    await endLab(this.lab);
  }

  get writer(): Writer {
    ok(this.#writer, 'the database was never opened');
    return this.#writer;
  }

  get #running(): Host {
    const host = this.nodes.find(({ state }) => state === 'on');
    ok(host, 'all nodes are off');
    return host;
  }

  each<T>(work: (host: Host) => Promise<T>): Promise<T[]> {
    return Promise.all(this.nodes.map(work));
  }

  /** Runs a command of holdfast, which must succeed. */
  type(words: string): Promise<string> {
    return shell(this.#running, `holdfast ${words}`);
  }

  /** A switchover. The command refuses a replica that is behind, so it is repeated until that replica has caught up. */
  async moveTo({ name }: Host): Promise<void> {
    const argv = ['holdfast', 'resource', 'move', 'db', name, '--wait=3min'];
    const { exitCode, stderr } = await waitFor(`${name} is fit`, async () => {
      const result = await this.#running.exec(argv, { timeoutMs: 200_000 });
      return !/cannot move.*behind/.test(result.stderr) && result;
    });
    ok(exitCode === 0, `resource move has exited with ${exitCode}: ${stderr}`);
  }

  async status(host: Host = this.#running): Promise<{
    readonly status: StatusReport;
    readonly problems: readonly StatusProblem[];
  }> {
    return JSON.parse(await shell(host, 'holdfast status --json'));
  }

  /** Tests ask for this all the time, and the API needs a tenth of the command's CPU time. */
  async #facts(host: Host = this.#running): Promise<StatusReport> {
    const curl =
      'curl -sSf -m 20 --unix-socket /run/holdfast/agent.sock http://localhost/v1/status';
    return JSON.parse(await shell(host, curl)).status;
  }

  async report(host: Host = this.#running): Promise<DatabaseReport> {
    const report = (await this.#facts(host)).databases?.[0];
    ok(report, 'status has no database');
    return report;
  }

  untilCopy(host: Host, what: string, holds: (row: CopyRow) => boolean): Promise<CopyRow> {
    return waitFor(`the copy on ${host.name} ${what}`, async () =>
      (await this.report()).copies.find((row) => row.node === host.name && holds(row)),
    );
  }

  /** Waits for a problem whose text or commands match, and returns it as JSON. */
  untilProblem(pattern: RegExp): Promise<string> {
    return waitFor(`status reports ${pattern}`, async () =>
      (await this.status()).problems.map((it) => JSON.stringify(it)).find((it) => pattern.test(it)),
    );
  }

  /** Waits for a commit, and returns the host that made it. Throws as `Writer.check` does. */
  async serving(): Promise<Host> {
    const primary = this.lab.host((await this.writer.next()).node);
    await this.writer.check(primary);
    return primary;
  }

  /** Waits until each node has a working copy with all confirmed commits. Throws as `Writer.check` does. */
  async whole(): Promise<Roles> {
    await this.writer.next();
    const roles = await this.#replicated();
    await this.serving();
    const count = this.writer.commits.length;
    await this.each((host) =>
      waitFor(
        `${host.name} has all confirmed commits`,
        async () => (await this.writer.lackingOn(host, count)).length === 0,
      ),
    );
    return roles;
  }

  /** holdfast and PostgreSQL must agree that commits wait for any of the replicas. */
  #replicated(): Promise<Roles> {
    return waitFor(`${this.nodes.length} copies work`, async () => {
      const { databases, settled } = await this.#facts();
      const report = databases?.[0];
      const said = JSON.stringify(report) ?? 'status has no database';
      ok(report?.primary && report.copies.length === this.nodes.length, said);
      for (const { state, isSynchronous, isOutdated } of report.copies)
        ok(!isOutdated && (state === 'primary' || (state === 'streaming' && isSynchronous)), said);
      ok(settled, 'the cluster has not settled');
      const primary = this.lab.host(report.primary);
      const replicas = this.nodes.filter((host) => host !== primary);
      const rows = await sql(
        primary,
        'select application_name, state, sync_state from pg_stat_replication',
      );
      ok(
        rows.match(/\|streaming\|quorum$/gm)?.length === replicas.length,
        `pg_stat_replication: ${rows}`,
      );
      const replica = replicas[0];
      const other = replicas.at(-1);
      return replica && other && { primary, replica, other };
    });
  }

  /** Ends the faults of power and network, without a command to holdfast. */
  async heal(): Promise<void> {
    await this.lab.heal();
    await this.each((host) => (host.state === 'off' ? host.powerOn() : unthrottle(host)));
  }

  /** The state and the logs, for the report of a failure. */
  async account(): Promise<string> {
    const on = this.nodes.filter(({ state }) => state === 'on');
    const logs = `pg_lsclusters -h; journalctl -q -u holdfast -u 'postgresql*' -n 15 --no-hostname -o short-precise | cut -c 8-
      grep -hv -e ' shop@' -e '^\\s' /var/log/postgresql/*.log | uniq -f 4 | tail -n 15 | cut -c 12-`;
    const ask = async (host: Host, script: string): Promise<string> => {
      const argv = ['sh', '-c', `{ ${script}; } 2>&1 | cut -c -260`];
      return `--- ${host.name}\n${await host.execOrThrow(argv, { timeoutMs: 20_000 }).catch(String)}`;
    };
    const parts = await Promise.all([
      ...on.slice(0, 1).map((host) => ask(host, 'holdfast status; holdfast events --lines 25')),
      ...on.map((host) => ask(host, logs)),
    ]);
    const sets = await this.status().then(({ status }) => status.facts.replicaSets, String);
    const brief = JSON.stringify(sets, (key, value) => (key === 'server' ? undefined : value));
    return `${parts.join('')}--- replica sets: ${brief}\n--- last commit: ${JSON.stringify(this.#writer?.commits.at(-1))}`;
  }

  /** Prints the account if the work fails. */
  async explained<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      process.stderr.write(`${error}\n${await this.account()}\n`);
      throw error;
    }
  }
}

/** Takes the lab down after the work. */
export async function withDatabase(lab: Lab, work: (db: Database) => Promise<void>): Promise<void> {
  const db = new Database(lab);
  try {
    await db.explained(() => work(db));
  } finally {
    await db.down();
  }
}
