import { expect, test } from 'vitest';
import type { StatusReport } from '../../../../src/api/requests.ts';
import type { State } from '../../../../src/core/store/state.ts';
import type { Archive } from '../../../../src/features/postgresql/model/archive/archive.ts';
import { dutyOf } from '../../../../src/features/postgresql/model/archive/duty.ts';
import type {
  Mark,
  RunningServer,
  Survey,
} from '../../../../src/features/postgresql/model/archive/protocol.ts';
import { END } from '../../../../src/features/postgresql/model/archive/ranges.ts';
import {
  emptySet,
  type ReplicaSet,
} from '../../../../src/features/postgresql/model/replicas/replica-set.ts';
import { archiveProblems } from '../../../../src/features/postgresql/problems/archive-problems.ts';
import {
  withArchiveChange,
  withCurrentArchive,
} from '../../../../src/features/postgresql/store/archives.ts';
import { nodeId, resourceId } from '../../../../src/model/ids.ts';

const segmentBytes = 2 ** 24;
const alpha = nodeId('alpha');
const bravo = nodeId('bravo');
const start = 5.5 * segmentBytes;
const lineage = [
  { term: 1, start: 0 },
  { term: 2, start },
];
const timelines = [
  { id: 1, start: 0 },
  { id: 2, start },
];
const name = '000000010000000000000003';
const nothing = { files: [], refused: [] };
const holding = { files: [[3, 4]], refused: [] } as const;
const refusing = { files: [[3, 4]], refused: [[3, 4]], error: 'no room' } as const;

/** bravo has replaced alpha, which has left the segment 3. */
function setWith(more: Partial<Archive>): ReplicaSet {
  return {
    ...emptySet(resourceId('db-server'), 0),
    origin: { id: 'set', identity: 'data' },
    lineage,
    primary: { node: bravo, order: 1 },
    archive: {
      origin: 'set',
      term: 2,
      sinceMs: 0,
      segmentBytes,
      timelines,
      isDescribed: true,
      owed: [
        [3, 4],
        [9, END],
      ],
      holdings: { alpha: nothing, bravo: holding },
      ...more,
    },
  };
}

function dutyOfBravo(
  archive: Partial<Archive>,
  mark: Mark | undefined,
  more: Partial<Survey & Pick<RunningServer, 'mode'>> = {},
  present = [alpha, bravo],
) {
  const scene = { set: setWith(archive), self: bravo, hosts: { all: [alpha, bravo], present } };
  const primary = { timelines, handed: new Set<string>() };
  return dutyOf(
    { ...scene, isLate: false },
    {
      label: { set: 'set', lineage },
      end: 9.5 * segmentBytes,
      ledTerms: [],
      saved: [],
      files: new Map(mark && [[name, mark]]),
      pushed: [],
      failures: [],
      server: { mode: more.mode ?? 'on', hasLibrary: false, segmentBytes, primary },
      ...more,
    },
  );
}

function problems(archive: Partial<Archive>, seconds: number, present = [alpha, bravo]): string {
  const members = [alpha, bravo].map((node) => ({
    node,
    presence: present.includes(node) ? 'joined' : 'down',
  }));
  const status = {
    wallMs: seconds * 1000,
    nodes: {},
    databases: [{ name: 'db', primary: bravo }],
    facts: { members, replicaSets: [setWith(archive)] },
  } as unknown as StatusReport;
  return archiveProblems(status.databases ?? [], status)
    .map(({ code, text }) => `${code}: ${text}`)
    .join('\n');
}

test('the primary waits for the report of a present node, which may have archived the file', () => {
  const holdings = { bravo: holding };
  expect(dutyOfBravo({ holdings }, 'done').task?.pushes).toEqual([]);
  expect(dutyOfBravo({ holdings }, 'done', {}, [bravo]).task?.pushes).toEqual([{ name }]);
});

test('with archive_mode=always, the files that wait for the archiver are left to it', () => {
  expect(dutyOfBravo({}, 'ready', { mode: 'always' }).task?.pushes).toEqual([]);
  const owed = [[9, END]] as const;
  expect(dutyOfBravo({ owed }, 'ready', { mode: 'always' }).task?.marks).toEqual([]);
  expect(dutyOfBravo({ owed }, 'ready').task?.marks).toEqual([[name, 'done']]);
});

test('a refused file of a previous primary, or a partial one, does not block the archiver', () => {
  const marksFor = (file: string) => {
    const primary = { timelines, handed: new Set([file]), stall: { kind: 'fails', file } } as const;
    const server = { mode: 'on', hasLibrary: false, segmentBytes, primary } as const;
    return dutyOfBravo({}, 'ready', { server }).task?.marks;
  };
  expect(marksFor(name)).toEqual([[name, 'none']]);
  expect(marksFor(`${name}.partial`)).toEqual([[`${name}.partial`, 'done']]);
  expect(marksFor('000000020000000000000009')).toEqual([]);
});

test('a hole keeps no WAL, and a base backup ends it only if no absent node may fill it', () => {
  const holdings = { alpha: nothing, bravo: nothing };
  expect(dutyOfBravo({ holdings }, 'done').task?.keepsFrom).toBe(3 * segmentBytes);
  expect(dutyOfBravo({ holdings }, undefined).task?.keepsFrom).toBe(9 * segmentBytes);
  expect(dutyOfBravo({ holdings }, undefined).change?.done).toEqual([]);
  expect(dutyOfBravo({ holdings, backup: 7 }, undefined).change?.done).toEqual([[3, 4]]);
  const away = { holdings: { bravo: nothing }, backup: 7 };
  expect(dutyOfBravo(away, undefined, {}, [bravo]).change?.done).toEqual([]);
  expect(problems(away, 60, [bravo])).toBe('');
});

test('a refused file is given up only if it is refused again after a base backup', () => {
  const archive = { holdings: { alpha: nothing, bravo: refusing }, backup: 7 };
  const doneAfter = (failure: object) =>
    dutyOfBravo(archive, 'done', { failures: [{ name, error: 'no room', ...failure }] }).change
      ?.done;
  expect(doneAfter({})).toEqual([]);
  expect(doneAfter({ backup: 7, isAway: true })).toEqual([]);
  expect(doneAfter({ backup: 7 })).toEqual([[3, 4]]);
});

test('status gives the nodes time, and reports only the cause', () => {
  expect(problems({}, 60)).toBe('');
  expect(problems({}, 180)).toMatch(/^archive-behind: db is still archiving 1 WAL file /);
  const refused = { holdings: { alpha: nothing, bravo: refusing } };
  expect(problems(refused, 60)).toContain(`db on bravo cannot archive ${name}: no room`);
  expect(problems({ ...refused, stall: { kind: 'hangs', file: name } }, 180)).toMatch(
    /^archive-failing: .* has waited for the archiver .*$/,
  );
  const lacking = { holdings: { bravo: nothing } };
  expect(problems(lacking, 5, [bravo])).toBe('');
  expect(problems(lacking, 60, [bravo])).toMatch(/^archive-hole: .* Only alpha may have/);
});

test('a claim of an earlier term is void, and below feature level 29 there is no record', () => {
  const set = setWith({});
  const at = (level: number) => ({ level, lastMs: 0 }) as State;
  const claim = (term: number) => ({ kind: 'archive', term, done: [[3, 12]] }) as const;
  expect(withArchiveChange(at(29), set, bravo, claim(2)).archive?.owed).toEqual([[12, END]]);
  expect(withArchiveChange(at(29), set, alpha, claim(2)).archive?.owed).toEqual([[9, END]]);
  expect(withArchiveChange(at(29), set, bravo, claim(1))).toBe(set);
  expect(withArchiveChange(at(28), set, bravo, claim(2))).toBe(set);
  expect(withCurrentArchive(at(28), set)).not.toHaveProperty('archive');
});
