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
  await aptGet(release, directory, '/dev/null', ['download', name]);
  const [file] = globSync(`${name}_*.deb`, { cwd: directory });
  if (file === undefined) throw new Error(`apt-get has not downloaded ${name}`);
  return join(directory, file);
}

/** Makes `archives` in a directory an apt repository with all that a system needs to install a package. `status` is dpkg's file of that system. */
export async function downloadRepository(
  release: DebianRelease,
  names: string | readonly string[],
  directory: string,
  status: string,
): Promise<void> {
  mkdirSync(join(directory, 'archives/partial'), { recursive: true });
  await aptGet(release, directory, status, [
    'install',
    '-y',
    '--download-only',
    '--no-install-recommends',
    ...[names].flat(),
  ]);
  const index = `cd "$0"/archives; for file in *.deb; do
    sum=$(sha256sum <"$file" | cut -c -64); mv "$file" $sum.deb; dpkg-deb --field $sum.deb
    echo "Filename: ./$sum.deb"; echo "Size: $(stat -c %s $sum.deb)"; echo "SHA256: $sum"; echo
  done >Packages`;
  await runOrThrow(['sh', '-ec', index, directory]);
}

async function aptGet(
  release: DebianRelease,
  directory: string,
  status: string,
  command: readonly string[],
): Promise<void> {
  const sources = join(directory, 'sources.list');
  const lists = join(directory, 'lists');
  mkdirSync(join(lists, 'partial'), { recursive: true });
  writeFileSync(sources, `deb [signed-by=${keyring}] ${debianMirror()} ${release} main\n`);
  const options = [
    `Dir::Etc::SourceList=${sources}`,
    'Dir::Etc::SourceParts=/nonexistent',
    `Dir::State::Lists=${lists}`,
    `Dir::State::Status=${status}`,
    `Dir::State::extended_states=${directory}/marks`,
    `Dir::Cache=${directory}`,
    'Acquire::Languages=none',
  ].flatMap((option) => ['-o', option]);
  for (const words of [['update'], command]) {
    await runOrThrow(['env', '-C', directory, 'apt-get', '-q', ...options, ...words], {
      timeoutMs,
    });
  }
}
