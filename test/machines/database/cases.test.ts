import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { login, nowMs } from './answers.ts';
import { Database, type Roles } from './database.ts';
import {
  bootLab,
  copyMark,
  cutOff,
  dataDirectory,
  killBackend,
  killPostmaster,
  shell,
  sql,
  startTime,
  throttle,
  unthrottle,
  version,
  waitFor,
  writeWal,
} from './servers.ts';

let db: Database;
let hasFailed = false;

beforeAll(async () => {
  db = new Database(await bootLab());
  await db.explained(async () => {
    await db.form();
    await db.apply();
    await db.open();
  });
});
afterAll(() => db?.down());

/** A test that begins and ends with three copies that have all confirmed commits. */
function trial(name: string, work: (roles: Roles) => Promise<void>): void {
  test(name, () =>
    db.explained(async () => {
      if (hasFailed) await repair();
      hasFailed = true;
      await db.type('resource cleanup db');
      await work(await db.whole());
      await db.heal();
      await db.whole();
      hasFailed = false;
    }),
  );
}

async function repair(): Promise<void> {
  await db.heal();
  await waitFor('the cluster takes commands', () => db.type('maintenance off --yes'));
  await db.apply();
  for (const host of db.nodes) {
    await db.type(`node online ${host.name}`);
    await host.exec(['systemctl', 'start', 'postgresql']);
  }
}

const unprotectedSince = (ms: number) =>
  db.writer.since(ms).filter(({ standbys }) => standbys === '').length;
const isRunning = async (host: Host) =>
  (await host.exec(['pgrep', '-x', 'postgres'])).exitCode === 0;
const untilStopped = (host: Host) =>
  waitFor(`the server on ${host.name} has stopped`, async () => !(await isRunning(host)));
const untilSetting = (name: string, value: string) =>
  db.each((host) =>
    waitFor(
      `${name} is ${value} on ${host.name}`,
      async () => (await sql(host, `show ${name}`)) === value,
    ),
  );
const failures = async () =>
  (await db.status()).problems.filter(({ code }) => code === 'resource-failed');

/** systemctl may return before the server behind postgresql.service has restarted. */
async function restartByHand(host: Host, unit: string): Promise<void> {
  const before = await startTime(host);
  await shell(host, `systemctl restart ${unit}`);
  await waitFor('the server has restarted', async () => (await startTime(host)) !== before);
}

/** The slow replica lacks confirmed commits, and for a moment it was the only one. */
async function lagAndSwap(primary: Host, slow: Host, fast: Host): Promise<void> {
  await throttle(primary, slow);
  await writeWal(primary, 12);
  await db.writer.next(20);
  await db.type(`node standby ${fast.name} --yes`);
  await untilStopped(fast);
  await db.type(`node online ${fast.name}`);
  await db.untilCopy(fast, 'is back', (it) => it.state === 'streaming' && it.isSynchronous);
  expect((await db.writer.lackingOn(slow)).length).toBeGreaterThanOrEqual(20);
}

trial(
  'case 9: one line gives three copies, which pg_lsclusters and psql know',
  async ({ primary }) => {
    for (const host of db.nodes) {
      const state = host === primary ? 'online' : 'online,recovery';
      expect((await shell(host, 'pg_lsclusters -h')).split(/\s+/).slice(0, 6).join(' ')).toBe(
        `${version} main 5432 ${state} postgres ${dataDirectory}`,
      );
      expect(await shell(host, "runuser -u postgres -- psql -Atc 'select 1'")).toBe('1');
    }
    expect((await db.status()).problems.filter(({ severity }) => severity !== 'note')).toEqual([]);
  },
);

trial(
  'case 6: resource move is a switchover, and each commit waits for a replica',
  async ({ primary, replica, other }) => {
    const marks = await db.each(copyMark);
    const begunMs = nowMs();
    for (const { name } of [other, replica, primary]) {
      const gapMs = await db.writer.gapMs(() => db.type(`resource move db ${name} --wait`));
      console.log(`switchover to ${name}: ${gapMs} ms without a commit`);
      expect((await db.whole()).primary.name).toBe(name);
    }
    expect(unprotectedSince(begunMs)).toBe(0);
    expect(await db.each(copyMark)).toEqual(marks);
    expect(await failures()).toEqual([]);
  },
);

trial('case 4: PostgreSQL recovers from a killed backend by itself', async ({ primary }) => {
  const before = await db.each(startTime);
  console.log(`${await db.writer.gapMs(() => killBackend(primary))} ms without a commit`);
  expect((await db.whole()).primary.name).toBe(primary.name);
  expect(await db.each(startTime)).toEqual(before);
});

trial('a killed postmaster restarts in place', async ({ primary, replica }) => {
  const marks = await db.each(copyMark);
  for (const host of [primary, replica]) {
    const gapMs = await db.writer.gapMs(async () => {
      await killPostmaster(host);
      await waitFor('the server is back', () => startTime(host));
    });
    console.log(`${host.name}: ${gapMs} ms without a commit`);
    expect((await db.whole()).primary.name).toBe(primary.name);
  }
  expect(await db.each(copyMark)).toEqual(marks);
  expect(
    (await db.type('events --lines 500')).match(/the primary of db has restarted on \w+/g),
  ).toEqual([`the primary of db has restarted on ${primary.name}`]);
});

trial(
  'case 7: status shows the role, lag and pending restart of each copy',
  async ({ primary, replica, other }) => {
    await throttle(primary, replica);
    await writeWal(primary, 12);
    await db.untilCopy(replica, 'lags', ({ lagBytes = 0 }) => lagBytes > 4e6);
    await db.untilCopy(other, 'does not lag', ({ lagBytes = Infinity }) => lagBytes < 1e6);
    const screen = await db.type('status');
    expect(screen).toMatch(new RegExp(`${primary.name}.*primary|primary.*${primary.name}`));
    expect(screen).toMatch(new RegExp(`${replica.name}.*\\d ?Mi?B`));
    await unthrottle(primary);
    await sql(other, 'alter system set max_files_per_process = 900; select pg_reload_conf()');
    await db.untilCopy(other, 'needs a restart', (it) =>
      it.pendingRestart.includes('max_files_per_process'),
    );
    expect(await db.type('status')).toContain('restart');
    await sql(other, 'alter system reset max_files_per_process');
    await restartByHand(other, 'postgresql');
    await db.untilCopy(other, 'needs no restart', (it) => it.pendingRestart.length === 0);
  },
);

trial('systemctl restarts, stops and starts a replica', async ({ primary, replica }) => {
  const since = await startTime(primary);
  for (const unit of ['postgresql', `postgresql@${version}-main`]) {
    await restartByHand(replica, unit);
    await db.whole();
  }
  await shell(replica, 'systemctl stop postgresql');
  await db.untilProblem(/stopped-by-hand/);
  await db.writer.next(100);
  expect(await isRunning(replica)).toBe(false);
  await shell(replica, 'systemctl start postgresql');
  await db.whole();
  expect(await startTime(primary)).toBe(since);
});

trial('systemctl restarts the primary in place', async ({ primary }) => {
  for (const unit of ['postgresql', `postgresql@${version}-main`]) {
    await restartByHand(primary, unit);
    expect((await db.whole()).primary.name).toBe(primary.name);
  }
});

trial('systemctl stop on the primary leads to a switchover', async ({ primary }) => {
  await shell(primary, 'systemctl stop postgresql');
  await untilStopped(primary);
  const next = await db.serving();
  expect(next.name).not.toBe(primary.name);
  expect(await isRunning(primary)).toBe(false);
  await shell(primary, 'systemctl start postgresql');
  expect((await db.whole()).primary.name).toBe(next.name);
});

trial('a cut of all nodes for 8 s keeps the processes', async ({ primary }) => {
  const before = await db.each(startTime);
  await cutOff(db.lab, db.nodes, 8000);
  expect((await db.whole()).primary.name).toBe(primary.name);
  expect(await db.each(startTime)).toEqual(before);
});

trial('case 5: commits continue when a replica is lost', async ({ replica }) => {
  const begunMs = nowMs();
  const gapMs = await db.writer.gapMs(async () => {
    await replica.powerOff();
    await db.untilCopy(replica, 'is given up', (it) => !it.isSynchronous);
  });
  console.log(`${gapMs} ms without a commit`);
  expect(unprotectedSince(begunMs)).toBe(0);
});

trial('case 2: settings reach all copies, with restarts only where needed', async ({ primary }) => {
  const before = await db.each(startTime);
  const begunMs = nowMs();
  await db.apply({ settings: { work_mem: '8MB' } });
  await untilSetting('work_mem', '8MB');
  expect(await db.each(startTime)).toEqual(before);
  await db.apply({ settings: { max_connections: 200 } });
  await untilSetting('max_connections', '200');
  expect((await db.whole()).primary.name).toBe(primary.name);
  expect((await db.each(startTime)).toSorted().at(-1)).toBe(await startTime(primary));
  // A replica cannot have less than its primary, so this needs the opposite order.
  await db.apply();
  await untilSetting('max_connections', '100');
  await db.whole();
  expect(await failures()).toEqual([]);
  expect(unprotectedSince(begunMs)).toBe(0);
});

trial(
  'case 2: a limit that was raised on the primary alone does not break a failover',
  async ({ primary }) => {
    await sql(primary, 'alter system set max_connections = 150');
    await restartByHand(primary, 'postgresql');
    await untilSetting('max_connections', '150');
    await db.whole();
    await sql(primary, 'alter system reset max_connections');
    await primary.powerOff();
    await db.serving();
  },
);

trial(
  'case 2: status reports a replica whose own setting is too low',
  async ({ primary, replica }) => {
    await sql(replica, 'alter system set max_wal_senders = 5');
    await replica.exec(['systemctl', 'restart', 'postgresql']);
    try {
      expect(await db.untilProblem(/max_wal_senders/)).toContain(replica.name);
      expect((await db.serving()).name).toBe(primary.name);
    } finally {
      await shell(
        replica,
        `sed -i '/^max_wal_senders = .5.$/d' ${dataDirectory}/postgresql.auto.conf`,
      );
      await db.type('resource cleanup db');
    }
  },
);

for (const [name, value] of Object.entries({
  work_mem: 'plenty',
  shared_preload_libraries: 'absent',
})) {
  trial(`bad settings never reach the primary: ${name}`, async ({ primary }) => {
    const since = await startTime(primary);
    await db.apply({ settings: { [name]: value } });
    await db.untilProblem(new RegExp(`${name}|${value}`));
    expect((await db.writer.next(250)).standbys).not.toBe('');
    expect(await sql(primary, `select name from pg_file_settings where setting = '${value}'`)).toBe(
      '',
    );
    await db.apply();
    await db.whole();
    expect(await startTime(primary)).toBe(since);
  });
}

trial(
  'case 8: the address for readers is on a fit replica, or else on the primary',
  async ({ primary, replica, other }) => {
    const url = `postgresql://${login.user}:${login.password}@10.77.0.151/postgres?connect_timeout=2`;
    const untilOn = (...hosts: Host[]) =>
      waitFor(`readers reach ${hosts.map(({ name }) => name).join(' or ')}`, async () => {
        const found = await shell(primary, `psql '${url}' -Atc 'select host_name()'`);
        return hosts.find(({ name }) => name === found);
      });
    await db.apply({ readers: '10.77.0.151/24' });
    const slow = await untilOn(replica, other);
    const fast = slow === replica ? other : replica;
    await sql(slow, 'select pg_wal_replay_pause()');
    try {
      await writeWal(primary, 40);
      await untilOn(fast);
      await db.type(`node standby ${fast.name} --yes`);
      await untilOn(primary);
    } finally {
      await sql(slow, 'select pg_wal_replay_resume()');
    }
    await untilOn(slow);
    await db.type(`node online ${fast.name}`);
    await db.apply();
  },
);

trial(
  'case 1: the complete replica is promoted after a power-off',
  async ({ primary, replica, other }) => {
    await lagAndSwap(primary, replica, other);
    await primary.powerOff();
    expect((await db.serving()).name).toBe(other.name);
  },
);

trial(
  'case 1: a standby of the primary loses nothing while a replica lags',
  async ({ primary, replica, other }) => {
    await lagAndSwap(primary, replica, other);
    await db.type(`node standby ${primary.name} --yes`);
    await untilStopped(primary);
    expect((await db.serving()).name).toBe(other.name);
    await db.type(`node online ${primary.name}`);
  },
);

trial(
  'case 3: two copies continue after a replica and then the primary were lost',
  async ({ primary, replica }) => {
    const begunMs = nowMs();
    await replica.powerOff();
    await db.writer.next(40);
    await primary.powerOff();
    await replica.powerOn();
    await db.serving();
    expect(unprotectedSince(begunMs)).toBe(0);
  },
);

trial('a primary that is cut off returns as a replica', async ({ primary, replica, other }) => {
  const mark = await copyMark(primary);
  await db.lab.partition([[primary.name], [replica.name, other.name]]);
  expect((await db.serving()).name).not.toBe(primary.name);
  await db.heal();
  await db.whole();
  expect(await copyMark(primary)).toBe(mark);
});

trial('a replica that was stopped and wiped gets a new copy', async ({ replica }) => {
  await shell(replica, 'systemctl stop postgresql');
  await untilStopped(replica);
  await shell(replica, `find ${dataDirectory} -mindepth 1 -delete`);
  const { next } = JSON.parse(await db.untilProblem(/no data to start with/));
  expect(await db.type('status')).not.toContain('systemctl start');
  await shell(replica, next);
});

trial('cluster start --wait directly after a stop returns with a primary', async () => {
  await db.type('cluster stop --yes --wait=3min');
  await db.type('cluster start --wait=3min');
  const { primary } = await db.report();
  expect((await db.serving()).name).toBe(primary);
});

trial('reinit keeps and replaces a copy with a tablespace', async ({ primary, replica }) => {
  await db.each((host) => shell(host, 'install -d -o postgres /srv/space'));
  await sql(primary, "create tablespace space location '/srv/space'");
  await sql(primary, 'create table spaced tablespace space as select 1');
  await db.whole();
  const mark = await copyMark(replica);
  await db.type(`resource reinit db ${replica.name}`);
  expect(await copyMark(replica)).not.toBe(mark);
  expect(await sql(replica, 'table spaced')).toBe('1');
  expect(await shell(replica, `find ${dataDirectory}.before-*/pg_tblspc -type f`)).not.toBe('');
});

trial(
  'a primary that does not listen on the address is a critical problem',
  async ({ primary }) => {
    await sql(primary, "alter system set listen_addresses = 'localhost'");
    await restartByHand(primary, 'postgresql');
    expect(await db.untilProblem(/clients cannot reach/)).toContain('critical');
    await sql(primary, 'alter system reset listen_addresses');
    await restartByHand(primary, 'postgresql');
  },
);

trial('all nodes are switched off and on', async () => {
  const marks = await db.each(copyMark);
  await db.each((host) => host.powerOff());
  await db.heal();
  await db.whole();
  expect(await db.each(copyMark)).toEqual(marks);
});

trial(
  'a replica that a person promotes in maintenance stays the primary',
  async ({ primary, other }) => {
    await db.type('maintenance on --yes');
    await shell(primary, 'systemctl stop postgresql');
    await untilStopped(primary);
    await shell(other, `pg_ctlcluster ${version} main promote`);
    await sql(other, 'set synchronous_commit = local; create table by_hand as select 1');
    const since = await startTime(other);
    await db.type('maintenance off --yes');
    expect((await db.serving()).name).toBe(other.name);
    await shell(primary, 'systemctl start postgresql');
    await db.whole();
    expect(await db.each((host) => sql(host, 'table by_hand'))).toEqual(['1', '1', '1']);
    expect(await startTime(other)).toBe(since);
  },
);

trial(
  'removing the resource leaves a plain server, and adding it again needs no copy',
  async ({ primary }) => {
    const marks = await db.each(copyMark);
    await db.applyText('cluster: machines\nresources: {}\n');
    await db.each(untilStopped);
    await waitFor('systemctl starts a writable server', async () => {
      await shell(primary, 'systemctl start postgresql');
      return (await sql(primary, 'select pg_is_in_recovery()')) === 'f';
    });
    await sql(primary, 'create table plain as select 1');
    await db.writer.check(primary);
    await db.apply();
    expect((await db.whole()).primary.name).toBe(primary.name);
    expect(await db.each((host) => sql(host, 'table plain'))).toEqual(['1', '1', '1']);
    expect(await db.each(copyMark)).toEqual(marks);
  },
);
