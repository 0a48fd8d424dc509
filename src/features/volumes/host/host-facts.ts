/* Looks at a host before it has a volume. Each path is touched in a child process, because it may hang. */

import { linesOf } from '../../../runtime/resources/command.ts';
import type { Directory, HostFacts, HostWish } from '../model/host-facts.ts';
import type { Survey } from '../model/protocol.ts';
import { storageOf } from '../model/storage.ts';
import { commonScript } from './files-script.ts';
import { serverSettings } from './server-settings.ts';
import { shellOutput } from './volume-script.ts';

/** `apply` waits for its answer, so it sees only a part of a large tree. */
const WALK_S = 3;
const MEASURE_MS = 3_600_000;

const packages: Readonly<Record<string, string>> = {
  drbdadm: 'drbd-utils',
  rsync: 'rsync',
  fuser: 'psmisc',
  resize2fs: 'e2fsprogs',
  modinfo: 'kmod',
};

const directoryScript = `
place=$1; until [ -e "$place" ] || [ -L "$place" ]; do place=$(dirname "$place"); done
if [ "$(readlink -f "$place")" != "$place" ]; then echo link; readlink -m "$1"
elif [ ! -e "$1" ]; then echo missing
elif [ ! -d "$1" ]; then echo file
elif has_mounts "$1"; then echo mount
else
  echo directory
  timeout "$2" find "$1" -printf '%k %u %g\\n' | awk '{ kb += $1; seen["user " $2]; seen["group " $3] } END { print int(kb / 1024); for (it in seen) print it }'
fi`;

const roomScripts = {
  file: `place=$1; until [ -d "$place" ]; do place=$(dirname "$place"); done
case $(stat -f -c %T "$place") in tmpfs | ramfs) fail "$place is in memory, so a reboot would lose the data" ;; esac
df -Pk "$place" | awk 'END { print int($4 / 1024) }'`,
  group:
    'vgs --noheadings --units m --nosuffix -o vg_free "$2" 2>/dev/null || fail "there is no volume group $2"',
  device: 'check_empty "$1"; megabytes "$1"',
} as const;

export async function hostFacts({ paths, storage, servers = [] }: HostWish): Promise<HostFacts> {
  const script = 'for program; do command -v "$program" >/dev/null || echo "$program"; done';
  const [missing, module, accounts, room, settings, ...directories] = await Promise.all([
    sh(script, Object.keys(packages)),
    sh('cat /sys/module/drbd/version 2>/dev/null || modinfo -F version drbd').catch(() => []),
    sh(
      `awk -F: '{ print (FILENAME ~ /passwd/ ? "user " : "group ") $1 ":" $3 }' /etc/passwd /etc/group`,
    ),
    roomIn(storage).catch((error: Error) => error.message),
    Promise.all(servers.map(serverSettings)),
    ...paths.map((path) => directoryAt(path, WALK_S)),
  ]);
  return {
    missing: missing.map((program) => packages[program] ?? program),
    module: module[0],
    accounts: Object.fromEntries(
      accounts.map((it) => it.split(':')).map(([name, id]) => [name, Number(id)]),
    ),
    room,
    directories,
    servers: settings.filter((it) => it !== undefined),
  };
}

export async function measure(
  paths: readonly string[],
  storage: string | undefined,
  signal: AbortSignal,
): Promise<Omit<Survey, 'found'>> {
  const directories = await Promise.all(paths.map((path) => directoryAt(path, 0, signal)));
  const wrong = directories.find(({ kind }) => kind !== 'directory' && kind !== 'missing');
  if (wrong !== undefined) throw new Error(`${wrong.path} is no plain directory`);
  const isDevice = storageOf({ id: '', storage }).kind === 'device';
  return {
    usedMb: directories.reduce((sum, { usedMb }) => sum + usedMb, 0),
    deviceMb: isDevice ? await roomIn(storage) : undefined,
  };
}

async function directoryAt(
  path: string,
  seconds: number,
  signal?: AbortSignal,
): Promise<Directory> {
  const [kind, ...rest] = await sh(
    `${commonScript}${directoryScript}`,
    [path, String(seconds)],
    signal,
  );
  if (kind === 'link') return { path, kind, realPath: rest[0], usedMb: 0, owners: [] };
  const [usedMb = 0, ...owners] = rest;
  return { path, kind: kind as Directory['kind'], usedMb: Number(usedMb), owners };
}

async function roomIn(storage: string | undefined): Promise<number> {
  const { kind, path } = storageOf({ id: '', storage });
  const [mb = ''] = await sh(`${commonScript}${roomScripts[kind]}`, [path, storage ?? '']);
  return Number.parseInt(mb, 10);
}

async function sh(
  script: string,
  words: readonly string[] = [],
  signal?: AbortSignal,
): Promise<readonly string[]> {
  return linesOf(
    await shellOutput(['-ec', script, 'sh', ...words], signal && { signal, timeoutMs: MEASURE_MS }),
  );
}
