import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from './command.ts';

/** A copy of a package in `directory`, with a deliberate bug in its code. Throws if the code has no match. */
export async function alteredPackage(
  deb: string,
  directory: string,
  pattern: RegExp,
  replacement: string,
): Promise<string> {
  const tree = join(directory, 'altered');
  const file = join(directory, 'altered.deb');
  await runOrThrow(['dpkg-deb', '--raw-extract', deb, tree]);
  const paths = globSync(`${tree}/usr/lib/holdfast/dist/*.js`).filter((path) =>
    pattern.test(readFileSync(path, 'utf8')),
  );
  if (paths.length === 0) throw new Error(`${deb} has no code that matches ${pattern}`);
  for (const path of paths)
    writeFileSync(path, readFileSync(path, 'utf8').replace(pattern, replacement));
  await runOrThrow(['dpkg-deb', '--root-owner-group', '-Znone', '--build', tree, file]);
  return file;
}
