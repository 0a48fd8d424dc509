import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { leftToSoak, machinesInCi, sapHanaTest } from '../../build/host-tests.ts';
import { fileNameOf } from '../../build/parts.ts';
import { Coverage } from '../../build/soak/coverage.ts';
import { changedSince, readOptions } from '../../build/soak/options.ts';
import { allPieces } from '../../build/soak/pieces.ts';
import { runOrThrow } from '../lab/command.ts';
import { projectRoot } from '../lab/project.ts';

const pieces = allPieces();
const coverage = new Coverage(pieces);
const find = (pattern: string) => globSync(pattern, { cwd: projectRoot });
const covering = (path: string) => coverage.of([path]).map(({ name }) => name);
const chosen = async (line: string) =>
  (await readOptions(line.split(' '), pieces)).pieces.map(({ name }) => name);

test('each test file that .ci/run leaves out is a piece, which its own change and one of src select', () => {
  const files = [...leftToSoak, ...find('test/{machines,kernels}/**/*.test.ts')].filter(
    (file) => !machinesInCi.includes(file) && file !== sapHanaTest,
  );
  // A twin imports the file, and runs it with IPv6 or on another Debian release.
  const twinsOf = (file: string) =>
    find('test/{e2e/ipv6/,machines/database/trixie-}*.test.ts').filter((twin) =>
      readFileSync(join(projectRoot, twin), 'utf8')
        .replace("import('./", "import('")
        .includes(`import('${relative(dirname(twin), file)}')`),
    );
  expect(files.map((file) => new Set(covering(file)))).toEqual(
    files.map((file) => new Set([file, ...twinsOf(file)])),
  );
  expect(covering('src')).toEqual(expect.arrayContaining(files));
});

test('no two pieces share a file of the record', () => {
  expect(new Set(pieces.map(({ name }) => fileNameOf(name))).size).toBe(pieces.length);
});

test('each folder of src is covered', () => {
  const folders = new Set(find('src/**/*.ts').map(dirname));
  const bare = [...folders].filter((folder) => covering(folder).length === 0);
  expect(bare).toEqual([]);
});

test.each([
  ['src/features/bgp', 'test/e2e/bgp.test.ts', 'test/e2e/data/galera.test.ts'],
  ['src/features/farms/removed.ts', 'test/e2e/services/farm-udp.test.ts', 'test/e2e/votes.test.ts'],
  ['src/features/adopt', 'test/machines/adopt-pacemaker.test.ts', 'test/e2e/bgp.test.ts'],
  ['src/core/store', 'seeds/1', 'models/base'],
  ['src/heart', 'test/e2e/votes.test.ts', 'models/base'],
  ['packaging', 'test/machines/package.test.ts', 'seeds/1'],
  ['build/package', 'test/machines/package.test.ts', 'seeds/1'],
  ['examples/galera', 'test/e2e/data/galera.test.ts', 'test/e2e/bgp.test.ts'],
  ['docs/dev/model/pair.pml', 'models/pair', 'models/repair'],
  [
    'test/machines/adoption.ts',
    'test/machines/adopt-keepalived.test.ts',
    'test/machines/ssh.test.ts',
  ],
])('%s selects %s, and not %s', (path, wanted, other) => {
  expect(covering(path)).toContain(wanted);
  expect(covering(path)).not.toContain(other);
});

test('--only takes parts, their former names and pieces, and other options narrow it', async () => {
  expect(await chosen('--only updates')).toEqual(await chosen('--only seeds'));
  expect(await chosen('--only chaos,seeds/2')).toEqual(['seeds/2', 'chaos/1']);
  expect(await chosen('--only bugs,models --folders ./src/core/')).toEqual(['bugs']);
});

test.each([
  ['--minutes 0', '--minutes 0: must be more than 0'],
  ['--minutes ten', '--minutes ten: must be more than 0'],
  ['--lanes 1.5', '--lanes 1.5: must be a whole number'],
  ['--only sedes', 'there is no part "sedes", only hosts, '],
  ['--folders src/farms', 'the project has no "src/farms"'],
  ['--folders ..', 'the project has no ".."'],
  ['--since no-such-branch', 'must be a commit or branch'],
  ['--hours 3', "Unknown option '--hours'"],
])('%s is refused', async (line, text) => {
  await expect(chosen(line)).rejects.toMatchObject({
    exitCode: 64,
    message: expect.stringContaining(text),
  });
});

test('a change has the committed, moved, edited and new files of its own branch', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-since-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const script = `cd "$0"; git init -q -b main
    commit() { git add .; git -c user.name=test -c user.email=test@example.com commit -qm step; }
    for name in same edited old; do echo $name >$name; done; commit; git branch work
    touch theirs; commit; git checkout -q work
    mv old moved; commit; echo more >>edited; touch 'a new one'`;
  await runOrThrow(['sh', '-ec', script, directory]);
  expect(await changedSince('main', directory)).toEqual(['edited', 'moved', 'old', 'a new one']);
});
