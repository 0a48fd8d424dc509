/** What the running application uses on its server. All scripts only read. */

import { isWithinAny } from '../../../model/local-data/directories.ts';
import { pathsIn } from '../../../model/text/named-paths.ts';
import { quoted } from '../../../model/text/shell-words.ts';
import type { RemoteHost } from '../remote-host.ts';
import type { Application } from './application.ts';
import { quotedWords, valuesOf } from './server-facts.ts';

export interface Inventory {
  readonly packages: readonly string[];
  /** Those of them that have the units. */
  readonly servers: readonly string[];
  /** The units that are from packages. */
  readonly packagedUnits: readonly string[];
  /** The other services of `servers` that run, and that no unit of the application brings along. */
  readonly siblings: readonly string[];
  /** A server checks the passwords of the host's users, or delivers mail to them. */
  readonly hasLogins: boolean;
  /** Container images that the units name, and that no registry has. */
  readonly images: readonly string[];
  /** `user ID` and `group ID` of the owners of the replicated files. */
  readonly owners: readonly string[];
  /** Units, programs and libraries outside any package. */
  readonly programs: readonly string[];
  /** Configuration files that are not as their packages have them. */
  readonly edited: readonly string[];
  /** What those files name, outside any package. */
  readonly named: readonly string[];
  readonly jobs: readonly { readonly file: string; readonly line: string }[];
}

type Remote = Pick<RemoteHost, 'readOrThrow'>;

/** Many packages have files in these directories of /etc. */
const sharedSettings =
  /^\/etc\/(?:[^/]*\.d|cron\.\w+|default|systemd|init|ufw|ssl|security|dbus-1|ppp|network|logcheck|resolvconf|apache2|lighttpd)$/;
/** The script of a package writes it. */
const generated = /\/debian\.cnf$|\.(?:dpkg|ucf)-\w+$|~$/;
const ownPlaces = /^\/(?:etc|opt|srv|home|data|usr\/(?:local|share|lib)|var\/(?:www|lib))\/./;

const usesScript = (units: readonly string[]): string => `for unit in ${quotedWords(units)}; do
  systemctl show -p FragmentPath --value -- "$unit" | awk -v unit="$unit" 'NF { print "unit " unit " " $0 }'
  systemctl show -p DropInPaths --value -- "$unit" | tr ' ' '\\n' | sed -n 's,^/etc/,setting &,p'
  systemctl show -p ExecStartPre -p ExecStart -p ExecStartPost -p EnvironmentFiles -- "$unit" | sed 's/^/line /'
  for file in $(grep -lsF "/$(systemctl show -p Id --value -- "$unit")" /proc/[0-9]*/cgroup); do
    awk '$2 ~ /x/ && $6 ~ /^\\// { print "program " $6 }' "\${file%cgroup}maps" 2>/dev/null
  done
done | sort -u`;

const jobsScript = `grep -sHE '^[[:space:]]*[0-9*@]' /etc/crontab /etc/cron.d/* /var/spool/cron/crontabs/* | sed 's/^/job /'`;

export async function inventoryOf(remote: Remote, application: Application): Promise<Inventory> {
  const { units, replicated, files, commands } = application;
  const programs = commands.flatMap((line) =>
    line.split(/[;|&]+/).flatMap((it) => /[\w.-]+(?=\s|$)/y.exec(it.trim()) ?? []),
  );
  const text = await read(
    remote,
    `${usesScript(units.map(({ unit }) => unit))}
for name in ${quotedWords(programs)}; do path=$(command -v "$name") && [ -f "$path" ] && echo "program $(readlink -f "$path")"; done
for path in ${quotedWords(replicated)}; do timeout 20 find "$path" -xdev -printf 'owner user %U\\nowner group %G\\ncrontab /var/spool/cron/crontabs/%u\\n' 2>/dev/null; done | sort -u
${jobsScript}`,
  );
  const fragments = valuesOf(text, 'unit').map((it) => it.split(' '));
  const unitFiles = fragments.map(([, path = '']) => path);
  const lines = [...valuesOf(text, 'line'), ...commands];
  const inLines = lines.flatMap(pathsIn).filter((it) => ownPlaces.test(it));
  // A program such as podman starts the service, and then ends.
  const starters = lines.flatMap(pathsIn).filter((it) => /^(?:\/usr)?\/s?bin\//.test(it));
  const used = [...unitFiles, ...valuesOf(text, 'program'), ...inLines];
  const jobs = valuesOf(text, 'job').map((it) => {
    const [, file = '', line = ''] = /^([^:]*):\s*(.*)$/.exec(it) ?? [];
    return { file, line };
  });
  const owners = await packagesWith(remote, [
    ...used,
    ...starters,
    ...replicated,
    ...files,
    ...jobs.map(({ file }) => file),
  ]);
  const packagesOf = (paths: readonly string[]): readonly string[] =>
    paths.flatMap((it) => owners.get(it) ?? []);
  const services = packagesOf([...unitFiles, ...inLines, ...replicated, ...files]);
  const edited = [...valuesOf(text, 'setting'), ...(await editedFiles(remote, services, files))];
  const named = await namedIn(remote, edited);
  const namedOwners = await packagesWith(remote, named);
  const isOwn = (path: string): boolean => isWithinAny(path, [...replicated, ...named, ...inLines]);
  // The jobs of a user name their files relative to the home directory.
  const crontabs = valuesOf(text, 'crontab').filter((it) => !it.endsWith('/root'));
  const servers = [...new Set(packagesOf(unitFiles))];
  const others = [...packagesOf([...used, ...starters]), ...[...namedOwners.values()].flat()];
  return {
    packages: [...new Set([...services, ...others])],
    servers,
    ...(await contentsOf(remote, servers, application)),
    images: [
      ...new Set(lines.flatMap((it) => it.match(/(?<= )localhost\/[\w./:-]+/g) ?? [])),
    ].filter(() => starters.some((it) => it.endsWith('/podman'))),
    packagedUnits: fragments.flatMap(([unit = '', path = '']) => (owners.has(path) ? unit : [])),
    owners: valuesOf(text, 'owner'),
    programs: [...new Set(used)].filter(
      (path) => !owners.has(path) && !/^\/(?:run|memfd:|dev)/.test(path),
    ),
    edited,
    named: named.filter((path) => !namedOwners.has(path) && !edited.includes(path)),
    jobs: jobs.filter(
      ({ file, line }) =>
        crontabs.includes(file) || (!owners.has(file) && pathsIn(line).some(isOwn)),
    ),
  };
}

async function contentsOf(
  remote: Remote,
  servers: readonly string[],
  { units }: Application,
): Promise<Pick<Inventory, 'siblings' | 'hasLogins'>> {
  const script = `brought=$(systemctl show -p Id -p Requires -p Wants -p BindsTo -p BoundBy -p ConsistsOf --value -- ${quotedWords(units.map(({ unit }) => unit))} | tr ' ' '\\n')
${listScript(servers)} | while read -r path; do case $path in
  /etc/pam.d/* | /usr/sbin/sendmail) echo has logins ;;
  */systemd/system/*[!@].service) unit=$(systemctl show -p Id --value -- "\${path##*/}")
    [ "$(systemctl show -p SubState --value -- "$unit")" != running ] || echo "$brought" | grep -qxF "$unit" || echo "sibling $unit" ;;
esac; done`;
  const text = servers.length === 0 ? '' : await read(remote, script);
  return { siblings: valuesOf(text, 'sibling'), hasLogins: valuesOf(text, 'has').length > 0 };
}

/** Lists the files of these packages. The configuration of a server is often in a package that it depends on, such as nginx-common. */
function listScript(packages: readonly string[]): string {
  return `names=$(dpkg-query -W -f '\${Package} \${Depends}\\n' ${quotedWords(packages)} | tr -s ' ,|' '\\n' | grep -e '-common$' -e '-core$')
dpkg-query -L ${quotedWords(packages)} $names 2>/dev/null`;
}

/** A digest for each of the paths that exists. That of a directory is `-`. */
export async function digestsOf(
  remote: Remote,
  paths: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const script = `for path in ${quotedWords(paths)}; do
  if [ -f "$path" ]; then echo "path $(sha256sum <"$path" | cut -c1-64) $path"; elif [ -d "$path" ]; then echo "path - $path"; fi
done`;
  const lines = valuesOf(await read(remote, script), 'path');
  return new Map(lines.map((it) => [it.slice(it.indexOf(' ') + 1), it.slice(0, it.indexOf(' '))]));
}

/** The packages that own each path, without the paths that no package owns. dpkg knows some files of /usr by their names before the merge of /usr. */
async function packagesWith(
  remote: Remote,
  paths: readonly string[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const formsOf = (path: string): readonly string[] => {
    const short = path.replace(/(?<=.)\/+$/, '').replace(/^\/usr(?=\/(?:s?bin|lib(?:64)?)\/)/, '');
    return /^\/(?:s?bin|lib(?:64)?)\//.test(short) ? [short, `/usr${short}`] : [short];
  };
  const asked = paths.filter((it) => !/[*?[\\]/.test(it)).flatMap(formsOf);
  const text =
    asked.length === 0
      ? ''
      : await read(remote, `dpkg-query -S ${quotedWords([...new Set(asked)])} 2>/dev/null`);
  const found = new Map(
    [...text.matchAll(/^(?!diversion |local diversion )(.+?): (\/.*)$/gm)].map(
      ([, names = '', path]) => [path, names.split(', ').map((it) => it.replace(/:.*/, ''))],
    ),
  );
  const entries = paths.map(
    (path) => [path, formsOf(path).flatMap((it) => found.get(it) ?? [])] as const,
  );
  return new Map(entries.filter(([, names]) => names.length > 0));
}

/** The files in `files` and in the directories of these packages, unless dpkg or ucf has installed them as they are. */
async function editedFiles(
  remote: Remote,
  packages: readonly string[],
  files: readonly string[],
): Promise<readonly string[]> {
  const script = `${listScript(packages)} | sed -n 's,^/etc/,entry &,p'`;
  const entries = packages.length === 0 ? [] : valuesOf(await read(remote, script), 'entry');
  const tops = entries.filter((it) => it.split('/').length === 3);
  const isOwn = (top: string): boolean =>
    !sharedSettings.test(top) || packages.includes(top.slice('/etc/'.length));
  const places = [
    ...files,
    ...tops.filter(isOwn),
    ...entries.filter((it) => it.startsWith('/etc/default/')),
  ];
  if (places.length === 0) return [];
  const compare = `{ dpkg-query -W -f '\${Conffiles}\\n' | awk 'NF { print "known " $2 "  " $1 }'
  sed 's/^/known /' /var/lib/ucf/hashfile 2>/dev/null
  find ${quotedWords(places)} -xdev -type f -size -1024k -exec md5sum {} + 2>/dev/null | sed 's/^/found /'
} | awk '$1 == "known" { known[$2 $3]; next } !(($2 $3) in known) { print "edited " substr($0, 41) }'`;
  return valuesOf(await read(remote, compare), 'edited').filter((it) => !generated.test(it));
}

/** The existing paths that configuration files name outside their comments. */
async function namedIn(remote: Remote, files: readonly string[]): Promise<readonly string[]> {
  if (files.length === 0) return [];
  const pattern = quoted('/(etc|opt|srv|home|data|usr|var)/[A-Za-z0-9_./@+-]+');
  const script = `grep -hIsvE '^[[:space:]]*([#;]|//)' ${quotedWords(files)} | grep -oE ${pattern} | sort -u |
  while read -r path; do [ ! -e "$path" ] || echo "named \${path%/}"; done`;
  return valuesOf(await read(remote, script), 'named').filter((it) => ownPlaces.test(it));
}

function read(remote: Remote, script: string): Promise<string> {
  return remote.readOrThrow('the questions about its application', `${script}\ntrue`);
}
