import { expect, it } from 'vitest';
import { concernsOf } from '../../../src/features/postgresql/model/host-check.ts';
import { isOff } from '../../../src/features/postgresql/model/risks.ts';
import { lackOfRoom } from '../../../src/features/postgresql/model/room.ts';

const gib = 2 ** 30;
const disk = (used, free, place = '/data') => ({
  place,
  usedBytes: used * gib,
  freeBytes: free * gib,
});
const server = {
  isPrimary: true,
  version: 17,
  settings: { superuser_reserved_connections: 3, max_wal_senders: 10, max_replication_slots: 10 },
  otherSenders: 0,
  otherSlots: 0,
  locales: ['C.UTF-8'],
  plainSlots: [],
  risks: [],
};
const sound = {
  disks: [disk(10, 50)],
  installedLocales: ['C.utf8'],
  hasUnloggedTables: false,
  server,
};

function concerns(changes, settings = {}) {
  const all = changes.map((it, at) => ({ node: `n${at}`, check: { ...sound, ...it } }));
  return concernsOf('db', settings, all).map(
    (it) => `${it.severity}: ${it.node} ${it.text}; ${it.fix}`,
  );
}

it('has no concern about nodes with the defaults of Debian', () => {
  expect(concerns([{}, {}, {}])).toEqual([]);
});

it('needs room on each disk, and for what the source has more on the first one', () => {
  expect(lackOfRoom([disk(1, 2), disk(10, 11, '/space')], 11 * gib)).toBeUndefined();
  expect(lackOfRoom([disk(1, 2), disk(10, 9, '/space')], 11 * gib)).toContain('in /space');
  expect(lackOfRoom([disk(1, 2), disk(10, 11, '/space')], 13 * gib)).toContain('in /data');
});

it('warns of a small disk in a pair, and only notes it beside two other copies', () => {
  const tight = { disks: [disk(10, 5)] };
  expect(concerns([{}, tight])).toEqual([
    expect.stringMatching(/^warning: n1 .* would wait for you/),
  ]);
  expect(concerns([{}, tight, {}])).toEqual([
    expect.stringMatching(/^note: n1 .* deletes that first/),
  ]);
  expect(concerns([{}, { disks: [disk(0, 5)] }, {}])).toEqual([
    expect.stringMatching(/^warning: n1 has no room for a copy/),
  ]);
});

it('finds a locale of the data that an empty node lacks, however it is spelled', () => {
  const german = { server: { ...server, locales: ['de_DE.UTF-8'] } };
  expect(
    concerns([
      german,
      { installedLocales: ['de_DE.utf8'] },
      { server: undefined, installedLocales: ['C.utf8', 'de_DE'] },
    ]),
  ).toEqual([expect.stringMatching(/^warning: n2 lacks the locale de_DE.UTF-8/)]);
});

it('proposes the setting that leaves holdfast its connections, unless the resource has it', () => {
  const busy = { server: { ...server, otherSenders: 8 } };
  expect(concerns([busy, {}])).toEqual([
    expect.stringMatching(/; holdfast resource set db settings.max_wal_senders=11$/),
  ]);
  expect(concerns([busy, {}], { max_wal_senders: '11' })).toEqual([]);
});

it('reads a switch as PostgreSQL does', () => {
  expect(['off', 'OFF', 'of', 'false', 'f', 'no', '0'].filter((it) => !isOff(it))).toEqual([]);
  expect(['on', 'o', 'true', 'yes', '1', ''].filter(isOff)).toEqual([]);
});
