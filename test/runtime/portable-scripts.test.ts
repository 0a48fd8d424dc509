import { expect, it } from 'vitest';
import { projectFiles, read } from '../tidy/source-tree.ts';

const programs =
  'base64|cat|chmod|chown|cp|cut|date|df|du|env|head|ln|ls|mkdir|mktemp|mv|readlink|rm|sha256sum|sleep|sort|stat|sync|tail|timeout|touch|tr|uname|wc';
/** What the coreutils of uutils or BusyBox lack. test/e2e/other-coreutils.test.ts runs the real ones. */
const onlyGnu: readonly RegExp[] = [
  new RegExp(`(?:^|[\\s;(|&'\`"])(?:${programs})(?: -\\w+)* --[a-z]`),
  new RegExp(`\\['(?:${programs})',(?: '-\\w+',)* '--[a-z]`),
  /date \+\S*%\dN/,
  /df -\w*m/,
  /'realpath'|realpath -/,
  /%\.\d[XYZ]'/,
  /'-printf'/,
];
/** Words of podman and journalctl. */
const others = /'rm', '--force'|-o cat /;
const isGnu = (line: string): boolean =>
  !others.test(line) && onlyGnu.some((pattern) => pattern.test(line));

it('finds an option that only GNU has', () => {
  const lines = ['tail -f --pid=1', "['env', '--chdir=/']", 'date +%s%3N', 'rm -f -- x'];
  expect(lines.map(isGnu)).toEqual([true, true, true, false]);
});

it('no script or command line has one', () => {
  const found = projectFiles()
    .filter((path) => /^(?:bin|packaging|examples|src)\//.test(path))
    // Without its stamp, the files are scanned each time.
    .filter((path) => path !== 'src/features/files/host/stamp.ts')
    .flatMap((path) =>
      read(path)
        .split('\n')
        .filter(isGnu)
        .map((line) => `${path}: ${line.trim()}`),
    );
  expect(found).toEqual([]);
});
