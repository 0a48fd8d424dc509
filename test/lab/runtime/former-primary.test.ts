import { execFileSync, spawn, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { replaceData } from '../../../src/features/pgsql/cli/replace-data.ts';
import {
  compareWithPrimary,
  divergenceOfReplica,
} from '../../../src/features/pgsql/host/former-primary.ts';
import { type PgsqlCopy, pgsqlCopy } from '../../../src/features/pgsql/model/pgsql-agent.ts';
import { replaceCommand } from '../../../src/features/pgsql/model/replace-script.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { programs, Server } from './postgresql-server.ts';

let root: string;
let template: Server;
const servers: Server[] = [];

function newServer(): Server {
  const server = new Server(root, 5510 + servers.length);
  servers.push(server);
  return server;
}

function initialize(server: Server): Server {
  server.run('initdb', '-D', server.directory, '-A', 'trust', '--no-sync', '--wal-segsize=1');
  return server;
}

/** The same database as a server that is off, in another directory. */
function copyOf({ directory }: Server): Server {
  const server = newServer();
  execFileSync('cp', ['--archive', directory, server.directory]);
  return server;
}

function started(server: Server): Server {
  server.start();
  return server;
}

/** Starts a server as a replica of another one, or of none. */
function follow(server: Server, primary?: Server): Server {
  const settings = `primary_conninfo = '${primary?.place ?? ''}'\nwal_keep_size = 8MB\n`;
  writeFileSync(join(server.directory, 'postgresql.auto.conf'), settings);
  writeFileSync(join(server.directory, 'standby.signal'), '');
  return started(server);
}

function promote(server: Server): Server {
  server.sql('select pg_promote()');
  return server;
}

async function streams(primary: Server): Promise<void> {
  await expect.poll(() => primary.sql('select state from pg_stat_replication')).toBe('streaming');
}

/** A primary that has ended, and its replica, which was promoted after that. */
async function switchover(mode: 'fast' | 'immediate'): Promise<readonly [Server, Server]> {
  const former = started(copyOf(template));
  const next = follow(copyOf(template), former);
  await streams(former);
  former.sql('create table orders as select 1 as number');
  await expect.poll(() => next.sql("select to_regclass('orders')")).toBe('orders');
  former.stop(mode);
  return [former, promote(next)];
}

function copyFor(former: Server, primary: Server): PgsqlCopy {
  const copy = pgsqlCopy(
    { kind: 'ocf', provider: 'heartbeat', type: 'pgsql' },
    {
      pgctl: `${programs}/pg_ctl`,
      pgdata: former.directory,
      rep_mode: 'sync',
      master_ip: root,
      pgport: String(primary.port),
      tmpdir: root,
    },
  );
  if (copy === undefined) throw new Error('it does not replicate');
  return copy;
}

async function verdict(former: Server, primary: Server): Promise<string> {
  const found = await compareWithPrimary(copyFor(former, primary));
  return found.kind === 'contained' ? found.kind : `${found.kind}: ${found.why}`;
}

beforeAll(() => {
  root = mkdtempSync('/tmp/pg-former-');
  execFileSync('chown', ['postgres', root]);
  template = initialize(newServer());
}, 120_000);

afterEach(() => {
  for (const server of servers) {
    const file = join(server.directory, 'postmaster.pid');
    if (existsSync(file)) server.stop();
  }
});

afterAll(() => removeScratch(root));

describe('a former primary of a real PostgreSQL', { timeout: 120_000 }, () => {
  test('that was shut down while its replica was connected may follow it, and does', async () => {
    const [former, next] = await switchover('fast');
    next.sql('insert into orders values (2)');
    expect(await verdict(former, next)).toBe('contained');
    follow(former, next);
    await expect.poll(() => former.sql('select sum(number) from orders')).toBe('3');

    // And back: the history has two timelines now.
    await streams(next);
    next.stop('fast');
    expect(await verdict(next, former)).toBe('contained');
    expect(await verdict(next, promote(former))).toBe('contained');

    former.sql('alter system set wal_keep_size = 0');
    former.sql('select pg_reload_conf()');
    for (let round = 0; round < 2; round += 1) {
      former.write(2 ** 21);
      former.sql('checkpoint');
    }
    expect(await verdict(next, former)).toMatch(/^differs: the primary no longer has the WAL/);

    former.stop();
    expect(await verdict(next, former)).toMatch(/^unknown: no primary answers at \S+ \(connection/);
  });

  test('that was shut down without its replica has diverged', async () => {
    const former = started(copyOf(template));
    former.stop('fast');
    const next = promote(follow(copyOf(template)));
    next.write(2 ** 18);
    expect(await verdict(former, next)).toMatch(/^differs: the primary lacks the end of its WAL/);
  });

  test('has diverged also if the primary has chosen the same timeline, and is further in it', async () => {
    const former = promote(follow(copyOf(template)));
    former.sql('create table orders ()');
    former.stop('fast');
    const next = promote(follow(copyOf(template)));
    next.write(2 ** 18);
    expect(await verdict(former, next)).toMatch(
      /^differs: its WAL differs from that of the primary/,
    );
  });

  test('does not follow another database', async () => {
    const other = started(initialize(newServer()));
    expect(await verdict(template, other)).toMatch(/^differs: the server at \S+ has another/);
  });

  test('that has crashed gets a copy of the primary, and loses nothing if there is none', async () => {
    const [former, next] = await switchover('immediate');
    expect(await verdict(former, next)).toMatch(/^differs: it was not shut down cleanly/);
    const copy = copyFor(former, next);
    writeFileSync(copy.lockFile, '');

    const before = readdirSync(root);
    await expect(replaceData(copyFor(former, former), 0)).rejects.toThrow('nothing was changed');
    await expect(replaceData(copyFor(next, next), 0)).rejects.toThrow('PostgreSQL is running');
    expect(readdirSync(root)).toEqual(before);

    next.sql('insert into orders values (2)');
    const kept = await replaceData(copy, 0);
    expect(kept).toBe(`${former.directory}.before-19700101T000000Z`);
    expect([existsSync(join(kept, 'PG_VERSION')), existsSync(copy.lockFile)]).toEqual([
      true,
      false,
    ]);
    expect(follow(former, next).sql('select sum(number) from orders')).toBe('3');
  });
});

test('a replica has diverged only if it is ahead of the promoted one', {
  timeout: 120_000,
}, async () => {
  const former = started(copyOf(template));
  const ahead = follow(copyOf(template), former);
  former.sql('create table orders ()');
  await expect.poll(() => ahead.sql("select to_regclass('orders')")).toBe('orders');
  const next = promote(follow(copyOf(template)));
  expect(await divergenceOfReplica(copyFor(ahead, next))).toMatch(/lacks the end of its WAL/);
  expect(await divergenceOfReplica(copyFor(ahead, former))).toBeUndefined();
  expect(await divergenceOfReplica(copyFor(follow(copyOf(template)), next))).toBeUndefined();
});

test('a replica cannot follow once the primary has removed the WAL that it needs', {
  timeout: 120_000,
}, async () => {
  const primary = started(copyOf(template));
  const away = follow(copyOf(template));
  await expect
    .poll(() => away.sql("select wait_event from pg_stat_activity where backend_type = 'startup'"))
    .toBe('RecoveryRetrieveRetryInterval');
  expect(await divergenceOfReplica(copyFor(away, primary))).toBeUndefined();
  primary.sql('alter system set wal_keep_size = 0');
  primary.sql('select pg_reload_conf()');
  for (let round = 0; round < 2; round += 1) {
    primary.write(2 ** 21);
    primary.sql('checkpoint');
  }
  away.stop('fast');
  follow(away, primary);
  await expect
    .poll(() => divergenceOfReplica(copyFor(away, primary)), { timeout: 20_000 })
    .toMatch(/no longer has the WAL/);
  away.stop('fast');
  expect(await verdict(away, primary)).toBe(
    'differs: it could not follow the primary as a replica',
  );
});

describe('the exchange of the data', { timeout: 120_000 }, () => {
  function locked(primary: Server): PgsqlCopy {
    const copy = copyFor(copyOf(template), primary);
    writeFileSync(copy.lockFile, '');
    writeFileSync(join(copy.dataDirectory, 'own'), '');
    return copy;
  }
  const argsOf = (copy: PgsqlCopy) => replaceCommand(copy, 'former', true).slice(1);
  const replace = (copy: PgsqlCopy) => spawnSync('sh', argsOf(copy), { encoding: 'utf8' });
  const filesOf = ({ dataDirectory: data, lockFile }: PgsqlCopy): string =>
    Object.entries({
      lock: lockFile,
      own: `${data}/own`,
      kept: `${data}.former/own`,
      fresh: `${data}.holdfast-new`,
    })
      .flatMap(([name, path]) => (existsSync(path) ? name : []))
      .join(' ');

  test('writes through no link in the place of the lock', () => {
    const { lockFile: target, ...copy } = locked(started(copyOf(template)));
    const lockFile = `${target}.link`;
    symlinkSync(target, lockFile);
    expect(replace({ ...copy, lockFile }).stderr).toMatch(/must not be a symbolic link/);
    expect(statSync(target).size).toBe(0);
  });

  test.each(['script', 'primary'])(
    'changes nothing if the %s dies, and works the next time',
    async (who) => {
      const primary = started(copyOf(template));
      const copy = locked(primary);
      // The copy waits for a checkpoint.
      const pid = Number(
        primary.sql("select pid from pg_stat_activity where backend_type = 'checkpointer'"),
      );
      expect(pid).toBeGreaterThan(1);
      process.kill(pid, 'SIGSTOP');
      const script = spawn('sh', argsOf(copy));
      // Its output closes only when pg_basebackup has ended too.
      const closed = new Promise((resolve) => script.on('close', resolve));
      await expect.poll(() => primary.sql('select state from pg_stat_replication')).toBe('backup');
      expect(replace(copy).stderr).toContain('already being copied');
      if (who === 'script') script.kill('SIGKILL');
      else primary.stop();
      await closed;
      expect(filesOf(copy)).toBe(who === 'script' ? 'lock own fresh' : 'lock own');
      if (who === 'script') process.kill(pid, 'SIGCONT');
      else primary.start();
      expect(replace(copy)).toMatchObject({ status: 0 });
      expect(filesOf(copy)).toBe('kept');
    },
  );

  test.each(['.holdfast-new', ''])(
    'is finished after a crash with the new data in DATA%s',
    (end) => {
      const copy = locked(template);
      const data = copy.dataDirectory;
      renameSync(data, `${data}.former`);
      mkdirSync(data + end);
      writeFileSync(copy.lockFile, String(statSync(data + end, { bigint: true }).ino));
      expect(replace(copy)).toMatchObject({ status: 0 });
      expect([filesOf(copy), existsSync(data)]).toEqual(['kept', true]);
    },
  );

  test('deletes only saved data that it has marked as superseded', () => {
    const copy = locked(started(copyOf(template)));
    const former = `${copy.dataDirectory}.former`;
    mkdirSync(join(former, 'only-commits'), { recursive: true });
    expect(replace(copy)).toMatchObject({ status: 0 });
    writeFileSync(copy.lockFile, '');
    expect(replace(copy)).toMatchObject({ status: 0 });
    const kept = readdirSync(root).filter((name) => join(root, name).startsWith(`${former}-`));
    expect(kept.map((name) => readdirSync(join(root, name)))).toEqual([['only-commits']]);
    expect(filesOf(copy)).toBe('');
  });

  test('does not begin without room', () => {
    const disk = join(root, 'disk');
    mkdirSync(disk);
    const copy = { ...locked(template), dataDirectory: join(disk, 'data') };
    const fill =
      'mount -t tmpfs -o size=30m none "$0" && mkdir "$0/data" && fallocate -l 20M "$0/data/own" && sh "$@"';
    const { stderr } = spawnSync('unshare', ['--mount', 'sh', '-c', fill, disk, ...argsOf(copy)]);
    expect(String(stderr)).toMatch(/needs 22 MB, and 10 MB are free/);
  });
});
