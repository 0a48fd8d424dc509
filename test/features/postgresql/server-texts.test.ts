import { spawnSync } from 'node:child_process';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { guardedRestore } from '../../../src/features/postgresql/host/server/archive-fetch.ts';
import {
  accessLines,
  baseText,
  roleMark,
  roleText,
  settingsIn,
  sourceIn,
  standbyNames,
  waitsOnlyFor,
  withOwnLines,
} from '../../../src/features/postgresql/host/server/config-texts.ts';
import {
  lsnText,
  positionIn,
  segmentName,
} from '../../../src/features/postgresql/host/server/disk-state.ts';
import {
  blamesData,
  failureIn,
} from '../../../src/features/postgresql/host/server/start-failure.ts';

const gib = 2 ** 30;

it('lets commits pass without a replica only on a primary that is alone', () => {
  const list = (role) => /^synchronous_standby_names = '(.*)'$/m.exec(roleText(role))?.[1];
  expect(list({ kind: 'primary', waitsFor: undefined })).toBe('');
  expect(list({ kind: 'primary', waitsFor: ['a.b', 'any'] })).toBe('ANY 1 ("a.b", "any")');
  for (const role of [{ kind: 'sealed' }, { kind: 'primary', waitsFor: [] }])
    expect(list(role)).toBe('ANY 1 ("no replica")');
});

it('reads the source back from the mark of a role', () => {
  const source = { node: 'alpha', key: 17 };
  expect(
    sourceIn(roleMark({ kind: 'replica', source, place: '', slot: '', isSlow: false })),
  ).toEqual(source);
  expect(sourceIn(roleMark({ kind: 'sealed' }))).toBeUndefined();
});

it("raises limits, and leaves the administrator's own values alone", () => {
  const own = settingsIn(
    "Max_Connections 300 # tuned\n#wal_keep_size = 0\nmax_slot_wal_keep_size = '5GB'\n",
  );
  const limits = { max_connections: 200, max_wal_senders: 20, max_worker_processes: 8 };
  const written = settingsIn(
    baseText({ id: 1, settings: { max_wal_senders: '12' }, limits }, own, 100 * gib),
  );
  expect(written).toMatchObject({ max_wal_senders: '20', wal_keep_size: '256MB' });
  for (const name of ['max_connections', 'max_worker_processes', 'max_slot_wal_keep_size'])
    expect(written).not.toHaveProperty(name);
});

it('limits slots to a tenth of the disk, and quotes values', () => {
  const text = baseText(
    { id: 1, settings: { archive_command: String.raw`cp '%p' a\ b` } },
    {},
    100 * gib,
  );
  expect(text).toContain("max_slot_wal_keep_size = '10240MB'\n");
  expect(text).toContain(String.raw`archive_command = 'cp ''%p'' a\\ b'`);
});

it('adds its lines to a file once, and removes exactly them', () => {
  const lines = accessLines({
    peers: ['192.0.2.1', 'fe80::1%eth0', 'bravo.example'],
    clients: ['192.0.2.0/24'],
    isStrict: true,
    superusers: ['postgres'],
  });
  expect(lines[0].slice(1, 4).map((it) => it.split(' ')[3])).toEqual([
    '192.0.2.1/32',
    'fe80::1/128',
    'bravo.example',
  ]);
  const holds = fc.property(fc.array(fc.string()), (own) => {
    const text = own.map((line) => `${line}\n`).join('');
    const once = withOwnLines(text, ...lines);
    expect(withOwnLines(once, ...lines)).toBe(once);
    expect(withOwnLines(once, [])).toBe(text);
  });
  fc.assert(holds, { seed: 1 });
  expect(withOwnLines('no line end', [], ['last'])).toBe('no line end\nlast # added by holdfast\n');
});

it('admits clients only with TLS, no superuser, and nobody before it knows the superusers', () => {
  const access = { peers: ['192.0.2.1'], clients: ['192.0.2.0/24'], isStrict: true };
  const [first, last] = accessLines({ ...access, superusers: ['postgres', 'a "b", c'] });
  expect(first.filter((it) => /^host .*scram/.test(it))).toEqual([]);
  expect(last).toEqual([
    'hostssl all "postgres","a ""b"", c" 192.0.2.0/24 reject',
    'hostssl all all 192.0.2.0/24 scram-sha-256',
  ]);
  expect(accessLines({ ...access, superusers: undefined })[1]).toEqual([]);
  expect(accessLines({ ...access, isStrict: false, superusers: undefined })[1]).toEqual([
    'host all all 192.0.2.0/24 scram-sha-256',
  ]);
});

it('names positions and segments as PostgreSQL does', () => {
  const position = positionIn('servers diverged at WAL location 1A/FF0000D8 on timeline 3');
  expect(lsnText(position)).toBe('0000001A/FF0000D8');
  expect(segmentName(position, 16 << 20)).toBe('0000001A000000FF');
  expect(segmentName(position, gib)).toBe('0000001A00000003');
});

it('finds the cause of a failed start among the refusals of clients', () => {
  const log = `13:23:00.401 UTC [2385] FATAL:  recovery aborted because of insufficient parameter settings
13:23:00.401 UTC [2385] DETAIL:  max_wal_senders = 5 is a lower setting than on the primary server, where its value was 10.
13:23:00.418 UTC [2429] holdfast_agent@postgres FATAL:  the database system is in recovery mode
`;
  expect(failureIn(log)).toBeUndefined();
  expect(failureIn(`${log}pg_ctl: could not start server\n`)).toMatch(
    /^recovery aborted.*: max_wal_senders = 5/,
  );
});

it('takes only a list of members for a guarantee', () => {
  const own = (waitsFor) => standbyNames({ kind: 'primary', waitsFor });
  for (const value of [own(['a', 'b']), own(['b']), own([])])
    expect(waitsOnlyFor(value, ['a', 'b'])).toBe(true);
  for (const value of [own(undefined), own(['a', 'c']), '*', 'a', 'ANY 1 ("a", *)', 'ANY 1 ("*")'])
    expect(waitsOnlyFor(value, ['a', 'b'])).toBe(false);
});

it('gives data up after a failed start only if PostgreSQL blames it', () => {
  expect(blamesData('could not locate required checkpoint record')).toBe(true);
  expect(blamesData("requested timeline 3 is not a child of this server's history")).toBe(true);
  for (const other of [
    undefined,
    'could not create any TCP/IP sockets',
    'could not access file "pg_cron": No such file or directory',
    'could not open control file "global/pg_control": Permission denied',
  ])
    expect(blamesData(other)).toBe(false);
});

it("lets a replica restore only archived files of its primary's history", () => {
  const mb16 = 16 << 20;
  const timelines = [
    { id: 1, start: 0 },
    { id: 3, start: 5 * mb16 + 100 },
  ];
  const archive = { segmentBytes: mb16, timelines, owed: [[9, 1e15]] };
  const command = guardedRestore('true', archive, 3 * mb16 + 7, '0000000000000008');
  const name = (timeline, segment) => `0000000${timeline}000000000000000${segment}`;
  const asked = [1, 2, 3].flatMap((it) => [2, 3, 4, 5, 7, 8].map((at) => name(it, at)));
  const allowed = [
    ...asked,
    '00000003.history',
    '00000002.history',
    `${name(1, 3)}.partial`,
  ].filter((it) => spawnSync('sh', ['-c', command.replace('%f', it)]).status === 0);
  expect(allowed).toEqual([name(1, 3), name(1, 4), name(3, 5), name(3, 7)]);
  const misspelled = guardedRestore("cpp-x '%f'", archive, 3 * mb16, '0000000000000008');
  expect(spawnSync('sh', ['-c', misspelled.replaceAll('%f', name(1, 3))]).status).toBe(1);
  const withHole = { ...archive, owed: [[6, 7], ...archive.owed] };
  expect(guardedRestore('true', withHole, 3 * mb16, '0000000000000008')).toBeUndefined();
});
