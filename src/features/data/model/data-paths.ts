/** Which files are the data of a service, and under which directory a person would know them. */

import { isWithin, isWithinAny } from '../../../model/local-data/directories.ts';

/** What a boot removes, the system, logs, caches, the buffers of proxies, and state that a server or its clients make again. */
export const passingDirectories: readonly string[] = [
  '/proc /sys /dev /run /tmp /boot /etc /bin /sbin /lib /usr/bin /usr/sbin /usr/lib',
  '/var/run /var/lock /var/tmp /var/log /var/cache /var/backups /var/crash',
  '/var/lib/holdfast /var/lib/systemd /var/lib/dpkg /var/lib/apt /var/lib/sss /var/lib/logrotate',
  '/var/lib/nginx /var/lib/haproxy /var/lib/varnish /var/lib/apache2 /var/spool/squid',
  '/var/lib/unbound /var/lib/chrony /var/lib/ntp /var/lib/ntpsec /var/lib/php /var/lib/lighttpd',
  '/var/lib/dhcp /var/lib/dhcpd /var/lib/misc /var/lib/dnsmasq /var/lib/kea /var/lib/samba /var/lib/fail2ban',
].flatMap((line) => line.split(' '));

/** Directories of these names hold no data, wherever they are. */
export const passingNames: readonly string[] =
  'log logs cache caches .cache tmp temp __pycache__ node_modules .git'.split(' ');

const passingFile =
  /(?:[._-]log(?:[.-][\d.-]+)?(?:\.gz)?|\.(?:pid|lock|lck|sock|tmp|out|err|cache)| \(deleted\))$|\/(?:log|lock|pid|core)$/i;
/** What a login leaves in a home directory. */
const shellFile = /^\/home\/[^/]+\/\.(?:[^/]+|ssh\/.*)$/;
/** The directory of a domain controller lies among the passing files of Samba. */
const domainDirectory = /^\/var\/lib\/samba\/(?:private\/sam\.ldb\.d|sysvol)(?=\/|$)/;
/** The layers of a container end with it. Its volumes do not. */
const containerLayer = /^\/var\/lib\/(?:docker|containerd|containers\/storage)\/(?!volumes\/)/;

/** Each holds the files of many services, so it is too wide to name the data of one. */
const commonDirectories: readonly string[] = [
  '/ /var /var/lib /var/lib/private /var/spool /var/opt /var/local /var/db',
  '/srv /opt /home /root /mnt /media /usr /usr/local /usr/local/var /usr/share',
].flatMap((line) => line.split(' '));

/** The first match at the beginning of a path is its directory. Below /opt and /home the data lies beside programs. */
const layouts: readonly RegExp[] = [
  domainDirectory,
  /^\/var\/lib\/(?:docker|containers\/storage)\/volumes\/[^/]+\/_data(?=\/)/,
  /^\/var\/(?:lib\/private|lib|spool|opt|local|db)\/[^/]+/,
  /^\/(?:opt|home|usr\/local|usr\/share)\/[^/]+\/[^/]+(?=\/)/,
  /^\/(?:opt|home|usr\/local|usr\/share)\/[^/]+/,
  /^\/[^/]+\/[^/]+(?=\/)/,
];

/** The log and the screens have room for this many directories of one resource. */
const DIRECTORIES_MAX = 8;
const LENGTH_MAX = 200;

/** Whether a directory may hold data, as far as its name says. */
export function mayHoldData(directory: string): boolean {
  return (
    directory.startsWith('/') &&
    (!isWithinAny(directory, passingDirectories) || domainDirectory.test(directory)) &&
    !containerLayer.test(`${directory}/`) &&
    !directory.split('/').some((name) => passingNames.includes(name.toLowerCase()))
  );
}

export function isDataFile(path: string): boolean {
  const isPassing = passingFile.test(path) || shellFile.test(path);
  return path.startsWith('/') && !isPassing && mayHoldData(parentOf(path));
}

export function isCommon(directory: string): boolean {
  return commonDirectories.includes(directory);
}

/**
 * The directory that stands for a file.
 * @param named directories that the unit or the configuration names; the widest one that has the file wins
 * @param mountPoint that of the file: the result is never above it
 */
export function directoryOf(file: string, named: readonly string[], mountPoint: string): string {
  const [own] = named.filter((it) => isWithin(file, it)).toSorted((a, b) => a.length - b.length);
  const usual = layouts.map((layout) => layout.exec(file)?.[0]).find((it) => it !== undefined);
  const wide = own ?? usual ?? parentOf(file);
  const directory = isWithin(wide, mountPoint) ? wide : mountPoint;
  return plainPart(isCommon(directory) ? file : directory);
}

/** Sorted, none inside another, and not too many: the longest give way to their parents. */
export function merged(directories: readonly string[]): readonly string[] {
  const all = [...new Set(directories)].toSorted();
  const outer = all.filter((it) => !all.some((other) => other !== it && isWithin(it, other)));
  if (outer.length <= DIRECTORIES_MAX) return outer;
  const depthOf = (path: string): number => path.split('/').length;
  const deepest = Math.max(...outer.map(depthOf));
  if (deepest <= 2) return outer.slice(0, DIRECTORIES_MAX);
  return merged(outer.map((it) => (depthOf(it) === deepest ? parentOf(it) : it)));
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}

/** A service chooses the names of its files, and a directory ends up in commands that people copy into a shell. */
function plainPart(path: string): string {
  return /^(?:\/[\p{L}\p{N}_.@+-]+(?=\/|$))+/u.exec(path.slice(0, LENGTH_MAX))?.[0] ?? '/';
}
