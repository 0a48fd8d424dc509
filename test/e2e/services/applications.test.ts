/** Three applications with a database, from their Compose files to the loss of their node. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import type { Host } from '../../lab/host.ts';
import { holdfast, TestCluster } from '../cluster.ts';
import { applicationImages, installImages } from './applications/images.ts';

const order = 'order-4711';
const soon = { timeout: 120_000, interval: 500 };

interface Application {
  readonly name: string;
  readonly address: string;
  /** The container with the database. */
  readonly database: string;
  /** Lines for sh(1) on a client, with the URL in `$1`. `read` prints the order. */
  readonly write: string;
  readonly read: string;
}

const curl = 'curl -fsS -m 30';
/** Logs in to Adminer, and sends the statements in `$query`. */
const adminer = `jar=$(mktemp); web="${curl} -L -b $jar -c $jar"; $web -o /dev/null $1
$web -o /dev/null -d 'auth[driver]=pgsql&auth[server]=postgres&auth[username]=postgres&auth[password]=battery-staple' $1
page="$1/?pgsql=postgres&username=postgres&db=postgres&ns=public&sql="
token=$($web "$page" | sed -n "s/.*name=.token. value=.\\([0-9:]*\\).*/\\1/p" | head -1)
$web -d "token=$token" --data-urlencode "query=$query" "$page"; rm $jar`;

const applications: readonly Application[] = [
  {
    name: 'blog',
    address: '10.77.0.101:8081',
    database: 'blog-db',
    write: `${curl} -d 'weblog_title=${order}&user_name=ann&admin_email=ann@example.com' "$1/wp-admin/install.php?step=2"`,
    read: `${curl} "$1/?feed=rss2"`,
  },
  {
    name: 'admin',
    address: '10.77.0.102:8082',
    database: 'admin-postgres',
    write: `query="CREATE TABLE orders AS SELECT '${order}' AS name"; ${adminer}`,
    read: `query='SELECT * FROM orders'; ${adminer}`,
  },
  {
    name: 'counter',
    address: '10.77.0.103:8083',
    database: 'counter-redis',
    write: `${curl} $1/SET/last/${order}`,
    read: `${curl} $1/GET/last`,
  },
];

let cluster: TestCluster;
let alpha: Host;
let bravo: Host;

beforeAll(async () => {
  const storage = await applicationImages();
  cluster = await TestCluster.up({
    name: `volumes${process.pid % 100_000}`,
    hosts: ['alpha', 'bravo', 'charlie'],
    config: 'cluster: lab\nnodes: { charlie: { role: witness } }\noptions: { loss-limit: 0 }\n',
    prepare: async (host) => {
      if (host.name !== 'charlie') await installImages(host, storage);
    },
  });
  [alpha, bravo] = [cluster.host('alpha'), cluster.host('bravo')];
}, 900_000);
afterAll(() => cluster?.down());

async function asClient({ address }: Application, script: string): Promise<string> {
  const argv = ['sh', '-c', script, 'sh', `http://${address}`];
  const { stdout, stderr } = await cluster.lab.execOutside(argv);
  return stdout + stderr;
}

async function expectOrders(some: readonly Application[] = applications): Promise<void> {
  for (const application of some) {
    await expect.poll(() => asClient(application, application.read), soon).toContain(order);
  }
}

/** What a command says that must be refused. */
function refusalOf(...argv: readonly string[]): Promise<string> {
  return holdfast(bravo, argv).then(() => 'it was not refused', String);
}

const run = (line: string): Promise<string> => holdfast(bravo, line.split(' '));

describe('WordPress with MariaDB, Adminer with PostgreSQL, and Webdis with Redis', () => {
  it('are imported, and take an order', async () => {
    await run('node standby bravo');
    for (const { name, address } of applications) {
      const file = `/var/${name}/compose.yaml`;
      await alpha.execOrThrow(['mkdir', '-p', `/var/${name}/data`]);
      await alpha.copyIn(join(import.meta.dirname, 'applications', name, 'compose.yaml'), file);
      const flags = [`--address=${address.replace(/:.*/, '/24')}`, '--store-secrets'];
      const input = await holdfast(alpha, ['import', 'compose', file, ...flags]);
      await holdfast(alpha, ['apply', '-', '--add'], { input });
    }
    await cluster.untilCalm();
    await run('node online bravo');
    for (const application of applications) {
      const written = async (): Promise<string> => {
        await asClient(application, application.write);
        return await asClient(application, application.read);
      };
      await expect.poll(written, soon).toContain(order);
    }
    const warnings = problemsOf(await cluster.untilCalm()).filter((it) => it.severity !== 'note');
    expect(warnings.map(({ code, about }) => `${code} ${about}`).toSorted()).toEqual(
      ['admin', 'blog', 'counter'].map((name) => `data-on-one-node ${name}`),
    );
  });

  it('have it after a restart', async () => {
    const since = await cluster.lastEvent();
    for (const { name } of applications) await run(`resource restart ${name}`);
    for (const { database } of applications) {
      await cluster.untilEvent(
        ({ what }) => what.kind === 'done' && what.action === 'start' && what.instance === database,
        since,
      );
    }
    await cluster.untilCalm();
    await expectOrders();
  });

  it('are not moved to a node without their data', async () => {
    const refusal = await refusalOf('node', 'standby', 'alpha');
    expect(refusal).toContain('blog-db has its data only on alpha (volume blog_db_data)');
    expect(refusal).toContain('(volume holdfast-admin-postgres_var_lib_postgresql_data)');
    expect(refusal).toContain('counter-redis has its data only on alpha (/var/counter/data)');
    expect(await refusalOf('resource', 'move', 'admin')).toContain('admin cannot move');
    await expectOrders();
  });

  it('wait for their node after a power-off, and have the order when it is back', async () => {
    await alpha.powerOff();
    const status = await cluster.until(
      'alpha is down',
      ({ facts, settled }) => settled && facts.members.some((it) => it.presence === 'down'),
    );
    const waiting = problemsOf(status).filter(({ text }) => text.includes('it waits for alpha'));
    expect(waiting).toHaveLength(3);
    expect(await run('why admin')).toContain('admin-postgres has its data only on alpha');
    expect(await bravo.execOrThrow(['podman', 'ps', '--all', '--quiet'])).toBe('');
    await alpha.powerOn();
    await cluster.untilCalm();
    await expectOrders();
  });

  it('move with a copy of their data, by the steps of the manual', async () => {
    const volume = 'holdfast-admin-postgres_var_lib_postgresql_data';
    await run('resource stop admin --wait');
    await alpha.execOrThrow(['podman', 'volume', 'export', '--output=/run/lab/db.tar', volume]);
    await bravo.copyIn(join(alpha.controlDirectory, 'db.tar'), '/var/db.tar');
    await bravo.execOrThrow(['podman', 'volume', 'create', volume]);
    await bravo.execOrThrow(['podman', 'volume', 'import', volume, '/var/db.tar']);
    await run('resource data admin --on bravo --yes');
    await run('resource start admin --wait');
    expect((await cluster.activeHost('admin-postgres')).name).toBe('bravo');
    await expectOrders(applications.filter(({ name }) => name === 'admin'));
  });
});
