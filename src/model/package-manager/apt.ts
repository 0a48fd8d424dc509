import { quoted } from '../text/shell-words.ts';
import { isPackageVersion, type PackageManager } from './package-manager.ts';
import { repositoryScripts } from './repository-files.ts';

const source = '/etc/apt/sources.list.d/holdfast.sources';
const key = '/etc/apt/keyrings/holdfast.asc';

/** needrestart(1) would restart services of the cluster. A changed configuration file stays as it is. */
const aptGet = [
  'DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 apt-get -y -q -o DPkg::Lock::Timeout=240',
  '-o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold',
].join(' ');

/** apt does not wait for the lock of its lists, which a new machine takes soon after its boot. Translations are not needed. */
function update(flags = ''): string {
  return `(for _ in $(seq 60); do
  said=$(LC_ALL=C apt-get update -q -o Acquire::Languages=none ${flags} 2>&1) && exit
  case $said in *'Could not get lock'*) sleep 2 ;; *) break ;; esac
done; printf '%s\\n' "$said" >&2; exit 1)`;
}

/** New images know no packages, and old lists name files that are gone: apt would silently skip what is recommended. */
export function freshLists(lists: string): string {
  const directory = quoted(lists);
  return `{ ls ${directory}/*_dists_*_Packages* >/dev/null 2>&1 &&
  [ -n "$(find ${directory} ${directory}/partial -maxdepth 0 -mtime -1 2>/dev/null)" ]; } ||
  ${update()} 2>&1 || echo 'apt-get update failed: the known lists are used'`;
}

function recommends(isMinimal: boolean): string {
  return isMinimal ? ' --no-install-recommends' : '';
}

/** Debian, Ubuntu and their derivatives. */
export const apt: PackageManager = {
  name: 'apt',
  format: 'deb',
  hint: (...packages) => `apt-get install ${packages.join(' ')}`,
  restoreHint: (name) => `apt-get install --reinstall ${name}`,
  updateHint: (name) => `apt-get update && apt-get install ${name}`,
  cleanHint: 'apt-get clean',
  nameOf: (name) => name,
  prepare: freshLists('/var/lib/apt/lists'),
  installHoldfast: (build, isUpgrade) => {
    const what = 'file' in build ? build.file : `holdfast${versionSuffix(build.version)}`;
    const flags = `--allow-downgrades --allow-change-held-packages${recommends(isUpgrade)}`;
    return `${aptGet} install ${flags} ${quoted(what)}`;
  },
  install: (packages, isMinimal) =>
    `${aptGet} install${recommends(isMinimal)} ${packages.map(quoted).join(' ')}`,
  remove: (packages) => `${aptGet} purge ${packages.map(quoted).join(' ')}`,
  // A package that is only unpacked has not restarted its program yet.
  installed: (packages) =>
    `dpkg-query -W -f '\${Package} \${Version} \${db:Status-Status}\\n' ${packages.map(quoted).join(' ')} 2>/dev/null | sed -n 's/ installed$//p'`,
  ...repositoryScripts({
    source,
    key,
    text: (url) => `Types: deb\nURIs: ${url}/deb\nSuites: ./\nSigned-By: ${key}\n`,
    urlLine: 'URIs: *\\(.*\\)/deb',
  }),
  refreshRepository: update(
    `--error-on=any --no-list-cleanup -o Dir::Etc::SourceList=${source} -o Dir::Etc::SourceParts=-`,
  ),
  listVersions: 'apt-cache madison holdfast',
};

function versionSuffix(version: string | undefined): string {
  if (version === undefined) return '';
  return isPackageVersion(version) ? `=${version}` : `=${version}-*`;
}

/** Succeeds if dpkg was interrupted, and what an administrator types then. */
export const interruptedDpkg: Readonly<Record<'test' | 'hint' | 'repair', string>> = {
  test: 'command -v dpkg >/dev/null && [ -n "$(dpkg --audit 2>/dev/null)" ]',
  hint: 'dpkg --configure -a',
  repair: `dpkg --configure -a --force-confdef --force-confold; ${aptGet} install --fix-broken --no-remove --no-install-recommends`,
};
