import { expect, test } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { encryptedSenders, logsIn, seenOnNetwork, turnTlsOff } from './access.ts';
import { reload } from './administrator.ts';
import { login } from './answers.ts';
import { address, type Database, network, withDatabase } from './database.ts';
import { bootLab, configDirectory, programs, shell, sql, waitFor } from './servers.ts';

const password = `password '${login.password}'`;

function trial(name: string, work: (db: Database) => Promise<void>): void {
  test(name, { timeout: 1_200_000 }, async () =>
    withDatabase(await bootLab(), async (db) => {
      await db.form();
      await work(db);
    }),
  );
}

/** Waits until each running server answers these logins so. */
async function untilLogins(db: Database, wanted: Record<string, boolean>): Promise<void> {
  for (const host of db.nodes.filter(({ state }) => state === 'on')) {
    for (const [words, isAdmitted] of Object.entries(wanted)) {
      await waitFor(
        `${host.name} ${isAdmitted ? 'admits' : 'refuses'} ${words}`,
        async () => (await logsIn(db.lab, host.address(), words)) === isAdmitted,
      );
    }
  }
}

/** What the replica says to a server that does not know its password, and has this method in its pg_hba.conf. */
async function meetWrongServer(replica: Host, method: string): Promise<string> {
  const place = `${await sql(replica, 'show primary_conninfo')} host=127.0.0.1 port=5544`;
  const script = `cd /var/tmp; PATH=${programs}:$PATH
    [ -d wrong ] || { initdb -N wrong; openssl req -x509 -nodes -subj /CN=wrong -keyout wrong/server.key -out wrong/server.crt; } >/dev/null 2>&1
    printf 'local all all trust\\nhost all all all %s\\n' "$2" >wrong/pg_hba.conf
    pg_ctl -s -D wrong -l wrong/log -o '-p 5544 -c ssl=on' start
    psql -Xqp 5544 -c "create role holdfast_replica login ${password}" 2>/dev/null
    psql -Xw -d "$1" -c select 2>&1; pg_ctl -s -D wrong stop`;
  return replica.execOrThrow([
    'runuser',
    '-u',
    'postgres',
    '--',
    'sh',
    '-c',
    script,
    'sh',
    place,
    method,
  ]);
}

trial('a new database admits its network only with TLS, and hides its replication', async (db) => {
  await db.each(turnTlsOff);
  for (const host of db.nodes) await sql(host, `alter role postgres ${password}`);
  // Each copy of a database has the first text, and the last one proves that the capture works.
  const texts = ['pg_catalog', 'CARD-4111', 'SCRAM-SHA-256', 'SEEN-4222'];
  const seen = await seenOnNetwork(db.nodes, texts, async () => {
    await db.apply({ clients: undefined });
    const { primary } = await db.open();
    await sql(primary, "create table cards as select 'CARD-4111'");
    await db.whole();
    expect(await encryptedSenders(primary)).toBe(2);
    await shell(
      primary,
      `bash -c 'echo SEEN-4222 >/dev/tcp/${(await db.whole()).replica.address()}/5432'`,
    );
  });
  expect(seen).toEqual(['SEEN-4222']);

  const { primary, replica } = await db.whole();
  expect(await logsIn(db.lab, address, 'user=shop')).toBe(true);
  await sql(primary, `create role "Second admin" login superuser ${password}`);
  await untilLogins(db, {
    'user=shop': true,
    'user=shop sslmode=disable': false,
    'user=postgres': false,
    "user='Second admin'": false,
  });
  expect(await meetWrongServer(replica, 'trust')).toContain('channel binding required');
  expect(await meetWrongServer(replica, 'password')).toContain('channel binding required');
  expect(await meetWrongServer(replica, 'scram-sha-256')).toContain('authentication failed');

  // The administrator's own certificate takes the place of holdfast's.
  await shell(
    primary,
    `make-ssl-cert generate-default-snakeoil --force-overwrite; echo 'ssl = on' >>${configDirectory}/postgresql.conf`,
  );
  await reload(primary);
  await waitFor('the primary has its own certificate', async () =>
    (await sql(primary, 'show ssl_cert_file')).includes('snakeoil'),
  );
  await db.moveTo(replica);
  await db.whole();
});

trial(
  'an existing database keeps its access rules, on each copy and through a failover',
  async (db) => {
    const first = db.lab.host('beta');
    const own = '/etc/postgresql/own';
    await sql(
      first,
      `alter role postgres ${password}; create role ann login ${password}; create role bob login ${password}`,
    );
    await shell(
      first,
      `mkdir ${own}; cd ${own}; echo ann >users; echo 'admins root postgres' >ident
    printf 'local all postgres peer map=admins\\nhostssl postgres shop,@users 10.77.0.0/16 scram-sha-256\\n' >hba
    echo 'admins postgres postgres' >>ident; chown -R postgres: .
    printf "hba_file = '${own}/hba'\\nident_file = '${own}/ident'\\n" >${configDirectory}/conf.d/own.conf
    systemctl restart postgresql`,
    );
    await db.each((host) =>
      shell(
        host,
        `echo 'host all all all trust # of ${host.name}' >>${configDirectory}/pg_hba.conf`,
      ),
    );
    const isRefused = (): Promise<void> =>
      expect(db.apply({ clients: undefined })).rejects.toThrow(/machines: host all all all trust/);
    await isRefused();
    await db.each((host) =>
      shell(
        host,
        `systemctl stop postgresql; pg_conftool set listen_addresses localhost,${host.address()}`,
      ),
    );
    await isRefused();
    await db.each((host) => shell(host, 'systemctl start postgresql'));
    await db.each((host) =>
      shell(
        host,
        `sed -i 's|all trust # of|10.77.0.0/16 scram-sha-256 # of|' ${configDirectory}/pg_hba.conf`,
      ),
    );
    await db.apply({ clients: undefined });
    const { replica, other } = await db.open();
    await untilLogins(db, {
      'user=ann': true,
      'user=ann sslmode=disable': false,
      'user=bob': false,
      'user=postgres': false,
    });
    await shell(replica, `grep -q 'of ${replica.name}' ${configDirectory}/pg_hba.conf.before-*`);
    await db.each((host) => shell(host, 'psql -XU postgres -c select'));

    // A copy that has missed an edit has it when it becomes the primary.
    await other.powerOff();
    await shell(first, `echo bob >${own}/users`);
    await reload(first);
    await untilLogins(db, { 'user=ann': false, 'user=bob': true });
    await db.writer.next();
    await first.powerOff();
    await other.powerOn();
    await db.serving();
    await db.moveTo(other);
    await untilLogins(db, { 'user=ann': false, 'user=bob': true });
    await db.heal();
    await db.whole();
    expect(await shell(first, `cat ${own}/hba`)).toContain('@users');

    // Only the files of the primary count, and `clients` adds to them.
    await shell(replica, `echo 'host all all all trust' >>${configDirectory}/pg_hba.conf`);
    await shell(
      other,
      `echo 'host all bob all reject' >>${configDirectory}/pg_hba.conf; sed -i 's/shop,bob/shop/' ${configDirectory}/pg_hba.conf`,
    );
    await reload(other);
    await db.type(`resource set db with.clients=${network} --wait`);
    await untilLogins(db, { 'user=ann': true, 'user=bob': false, 'user=postgres': false });
    await waitFor('status has no problem', async () =>
      (await db.status()).problems.every(({ about }) => about !== 'db'),
    );
  },
);

trial('a node opens no server to strangers, also if the command was not asked', async (db) => {
  const first = db.lab.host('beta');
  await sql(first, 'create table cards ()');
  await shell(first, `echo 'host all all all trust' >>${configDirectory}/pg_hba.conf`);
  await reload(first);
  const resources = { db: { agent: 'postgresql', with: { address: `${address}/24` } } };
  await first.writeFile('/srv/cluster.yaml', JSON.stringify({ cluster: 'machines', resources }));
  const { configVersion } = (await db.status()).status;
  const put = `-X PUT -H 'If-Match: "${configVersion}"' --data-binary @/srv/cluster.yaml`;
  await shell(first, `curl -sSf --unix-socket /run/holdfast/agent.sock ${put} localhost/v1/config`);
  await db.untilProblem(/would then admit more machines: host all all all trust/);

  const own = db.nodes.map((host) => host.address());
  await db.type(`resource set db with.settings.listen_addresses=localhost,${own.join()}`);
  await db.untilCopy(db.lab.host('alpha'), 'streams', ({ state }) => state === 'streaming');
  expect(await shell(first, 'cat /var/log/postgresql/*.log')).not.toContain('"0.0.0.0"');
});
