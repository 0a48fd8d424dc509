import { globSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from './command.ts';
import { type DebianRelease, debianMirror } from './machine-image.ts';

const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';
const timeoutMs = 240_000;

/**
 * Downloads one package of any Debian release into an empty directory, and returns its file. The settings and lists of
 * apt on this machine stay as they are.
 */
export async function downloadPackage(
  release: DebianRelease,
  name: string,
  directory: string,
): Promise<string> {
  const [sources, lists] = [join(directory, 'sources.list'), join(directory, 'lists')];
  mkdirSync(join(lists, 'partial'), { recursive: true });
  writeFileSync(sources, `deb [signed-by=${keyring}] ${debianMirror()} ${release} main\n`);
  const options = [
    `Dir::Etc::SourceList=${sources}`,
    'Dir::Etc::SourceParts=/nonexistent',
    `Dir::State::Lists=${lists}`,
    'Dir::State::Status=/dev/null',
    `Dir::Cache=${directory}`,
    'Acquire::Languages=none',
  ].flatMap((option) => ['-o', option]);
  for (const words of [['update'], ['download', name]]) {
    await runOrThrow(['env', '-C', directory, 'apt-get', '-q', ...options, ...words], {
      timeoutMs,
    });
  }
  const [file] = globSync(`${name}_*.deb`, { cwd: directory });
  if (file === undefined) throw new Error(`apt-get has not downloaded ${name}`);
  return join(directory, file);
}
