import { quoted } from '../text/shell-words.ts';
import type { PackageManager } from './package-manager.ts';
import { repositoryScripts } from './repository-files.ts';

type Names = Readonly<Record<string, string>>;

/** Packages that RHEL and SUSE call differently from Debian. */
const sharedNames: Names = {
  bind9: 'bind',
  bird2: 'bird',
  conntrack: 'conntrack-tools',
  conntrackd: 'conntrack-tools',
  'docker.io': 'docker',
  'dovecot-core': 'dovecot',
  'iputils-arping': 'iputils',
  'iputils-ping': 'iputils',
  'libvirt-daemon-system': 'libvirt',
  'openssh-client': 'openssh-clients',
  postgresql: 'postgresql-server',
  'redis-server': 'redis',
  'systemd-sysv': 'systemd',
  'systemd-timesyncd': 'chrony',
  'xz-utils': 'xz',
};

function namer(own: Names): (name: string) => string {
  const names = new Map(Object.entries({ ...sharedNames, ...own }));
  return (name) => names.get(name) ?? name;
}

const key = '/etc/pki/rpm-gpg/holdfast.asc';

function rpmScripts(
  directory: string,
  settings: string,
): ReturnType<typeof repositoryScripts> & Pick<PackageManager, 'format' | 'installed'> {
  return {
    format: 'rpm',
    // During an upgrade rpm lists both versions, until the new one has restarted its program.
    installed: (packages) =>
      `rpm -qa --qf '%{NAME} %{VERSION}-%{RELEASE}\\n' ${packages.map(quoted).join(' ')} 2>/dev/null |
  awk 'NF == 2 { count[$1]++; line[$1] = $0 } END { for (name in count) if (count[name] == 1) print line[name] }'`,
    ...repositoryScripts({
      source: `${directory}/holdfast.repo`,
      key,
      text: (url) =>
        `[holdfast]\nname=holdfast\nbaseurl=${url}/rpm\nenabled=1\ngpgcheck=1\nrepo_gpgcheck=1\ngpgkey=file://${key}\n${settings}\n`,
      urlLine: 'baseurl=\\(.*\\)/rpm',
    }),
  };
}

const dnfName = namer({
  apache2: 'httpd',
  'fence-agents': 'fence-agents-all',
  'monitoring-plugins': 'nagios-plugins-all',
  'nfs-kernel-server': 'nfs-utils',
  'perl-base': 'perl-interpreter',
});

function dnfInstall(words: readonly string[], isMinimal: boolean): string {
  const flag = isMinimal ? ' --setopt=install_weak_deps=False' : '';
  return `dnf -y install${flag} ${words.map(quoted).join(' ')}`;
}

/** RHEL, its rebuilds, and Fedora. */
export const dnf: PackageManager = {
  name: 'dnf',
  hint: (...packages) => `dnf install ${packages.map(dnfName).join(' ')}`,
  restoreHint: (name) => `dnf reinstall ${dnfName(name)} || dnf install ${dnfName(name)}`,
  updateHint: (name) => `dnf --refresh upgrade ${name}`,
  cleanHint: 'dnf clean all',
  nameOf: dnfName,
  prepare: 'true',
  installHoldfast: (build, isUpgrade) => {
    if ('file' in build) return dnfInstall([build.file], isUpgrade);
    return dnfInstall([`holdfast${build.version ? `-${build.version}` : ''}`], isUpgrade);
  },
  install: (packages, isMinimal) => dnfInstall(packages.map(dnfName), isMinimal),
  remove: (packages) => `dnf -y remove ${packages.map(dnfName).map(quoted).join(' ')}`,
  // Updates of the operating system must not depend on this web server.
  ...rpmScripts('/etc/yum.repos.d', 'skip_if_unavailable=1'),
  refreshRepository:
    'dnf -y --repo=holdfast --setopt=holdfast.skip_if_unavailable=0 --refresh makecache',
  listVersions: 'dnf -y -q --repo=holdfast repoquery --arch="$(uname -m)" holdfast',
};

const zypperName = namer({ 'mariadb-server': 'mariadb' });
const zypperCall = 'ZYPP_LOCK_TIMEOUT=240 zypper --non-interactive';

function zypperInstall(words: readonly string[], isMinimal: boolean): string {
  const all = [...(isMinimal ? ['--no-recommends'] : []), ...words];
  return `${zypperCall} install ${all.map(quoted).join(' ')}`;
}

/** SLES and openSUSE. */
export const zypper: PackageManager = {
  name: 'zypper',
  hint: (...packages) => `zypper install ${packages.map(zypperName).join(' ')}`,
  restoreHint: (name) => `zypper install --force ${zypperName(name)}`,
  updateHint: (name) => `zypper update ${name}`,
  cleanHint: 'zypper clean',
  nameOf: zypperName,
  prepare: 'true',
  installHoldfast: (build, isUpgrade) => {
    // Only a repository signs packages. A file is trusted because root has named it, as with apt and dnf.
    const words =
      'file' in build
        ? ['--allow-unsigned-rpm', build.file]
        : [`holdfast${build.version ? `=${build.version}` : ''}`];
    return zypperInstall(['--oldpackage', ...words], isUpgrade);
  },
  install: (packages, isMinimal) => zypperInstall(packages.map(zypperName), isMinimal),
  remove: (packages) => `${zypperCall} remove ${packages.map(zypperName).map(quoted).join(' ')}`,
  ...rpmScripts('/etc/zypp/repos.d', 'autorefresh=1'),
  refreshRepository: `rpm --import ${key} && ${zypperCall} refresh --force holdfast`,
  listVersions: `${zypperCall} --quiet --no-refresh search --details --match-exact --repo holdfast holdfast`,
};
