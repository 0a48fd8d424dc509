import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { sortedTexts } from '../../src/base/order.ts';
import { run, runOrThrow } from './command.ts';
import { underLock } from './file-lock.ts';
import { LabError } from './lab-error.ts';

/** Packages of a freshly installed server (as by Debian's installer), and those that the tests run on it. */
const packages: readonly string[] = [
  // With libpam-systemd every `su` and login becomes a session of logind, in a control group of its own.
  ...['systemd', 'systemd-sysv', 'libpam-systemd', 'dbus', 'openssh-server', 'sudo'],
  ...['ca-certificates', 'procps'],
  ...['iproute2', 'iputils-arping', 'iputils-ping', 'nftables', 'curl', 'libnss-myhostname'],
  ...['nginx-light', 'resource-agents', 'python3-minimal', 'libstdc++6'],
];

/** The Debian releases on which most tests run. */
export const debianReleases = ['bookworm', 'trixie'] as const;
/** All that machines can have: also those with the oldest systemd that holdfast supports, and with the newest. */
export const labReleases = ['bullseye', ...debianReleases, 'sid'] as const;
export type DebianRelease = (typeof labReleases)[number];

export interface ImageOptions {
  readonly release: DebianRelease;
  /** Debian packages beside the usual ones. */
  readonly packages: readonly string[];
}

const buildTimeoutMs = 15 * 60_000;

/**
 * Run in the new system. A host gets keys and an identity of its own; nothing runs at first that nobody asked for; the
 * journal is kept.
 */
const finish = `set -eu
rm -f /etc/ssh/ssh_host_* /etc/machine-id /var/lib/dbus/machine-id /etc/hostname /etc/resolv.conf
: > /etc/machine-id
systemctl disable --quiet nginx.service logd.service 2>/dev/null || true
systemctl mask --quiet console-getty.service apt-daily.timer apt-daily-upgrade.timer fstrim.timer
mkdir -p /var/log/journal
apt-get clean
rm -rf /var/lib/apt/lists/*
`;

export function debianMirror(): string {
  return process.env.HOLDFAST_LAB_MIRROR ?? 'http://deb.debian.org/debian';
}

/** Where images are kept: outside the project, for all its checkouts. */
export function cacheDirectory(): string {
  return join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'holdfast');
}

/**
 * The directory of the system from which machines boot; made at its first use with debootstrap(8), which takes a minute or
 * two and the Debian mirror (`HOLDFAST_LAB_MIRROR` names another). With other packages it is another image, made from a copy
 * of the first one. Throws LabError where that cannot be done.
 */
export async function machineImage(
  say: (line: string) => void,
  options: ImageOptions,
): Promise<string> {
  if (process.getuid?.() !== 0) throw new LabError('machines need root');
  const { release } = options;
  const additions = sortedTexts(new Set(options.packages));
  const image = (parts: readonly unknown[]): string => {
    const recipe = createHash('sha256').update(JSON.stringify([packages, release, ...parts]));
    return join(cacheDirectory(), `machine-${release}-${recipe.digest('hex').slice(0, 8)}`);
  };
  const base = image([finish]);
  await makeOnce(base, say, async (fresh) => {
    await bootstrap(fresh, release);
    await inSystem(fresh, finish);
  });
  if (additions.length === 0) return base;
  const extended = image([finish, additions]);
  await makeOnce(extended, say, async (fresh) => {
    await extend(base, fresh, additions);
    await inSystem(fresh, finish);
  });
  return extended;
}

/** Makes a directory unless it is there; several labs may want the same one simultaneously. */
export async function makeOnce(
  image: string,
  say: (line: string) => void,
  make: (fresh: string) => Promise<void>,
): Promise<void> {
  if (/[\s:,\\]/.test(image)) {
    throw new LabError(`${image} has a character that mount options cannot have`);
  }
  if (existsSync(image)) return;
  mkdirSync(cacheDirectory(), { recursive: true });
  const work = async (): Promise<void> => {
    if (existsSync(image)) return;
    say(`Making the system that the machines boot from, once: ${image}`);
    const fresh = `${image}.new`;
    rmSync(fresh, { recursive: true, force: true });
    try {
      await make(fresh);
    } catch (error) {
      rmSync(fresh, { recursive: true, force: true });
      throw error;
    }
    renameSync(fresh, image);
  };
  await underLock(`${image}.lock`, work, buildTimeoutMs);
}

/** What an interrupted build has mounted and started ends with it. */
export const apart: readonly string[] = [
  'unshare',
  '--mount',
  '--pid',
  '--fork',
  '--kill-child',
  '--mount-proc',
];

async function bootstrap(fresh: string, release: DebianRelease): Promise<void> {
  const mirror = debianMirror();
  const include = `--include=${packages.join(',')}`;
  const argv = [...apart, 'debootstrap', '--variant=minbase', include, release, fresh, mirror];
  const result = await run(argv, { timeoutMs: buildTimeoutMs });
  if (result.exitCode === 0) return;
  throw new LabError(
    `debootstrap: ${result.stdout.trim().split('\n').at(-1) || result.stderr.trim()}`,
  );
}

async function extend(base: string, fresh: string, additions: readonly string[]): Promise<void> {
  await runOrThrow(['cp', '--archive', '--reflink=auto', base, fresh]);
  copyFileSync('/etc/resolv.conf', join(fresh, 'etc/resolv.conf'));
  // Services of these packages start on the machines, not here.
  writeFileSync(join(fresh, 'usr/sbin/policy-rc.d'), '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  const options = '-o Dpkg::Options::=--force-unsafe-io --no-install-recommends';
  // … and only when a test wants them, but for the network: a boot that starts dozens takes a minute.
  const started = 'ls -d /etc/systemd/system/*.wants/* /etc/rc[2-5].d/S* | sort';
  // The index of sid expires after a week, and a mirror may be older.
  const script = `set -eu
apt-get update -o Acquire::Check-Valid-Until=false
${started} >/started
apt-get install -y ${options} ${additions.join(' ')}
${started} | comm -13 /started - | grep -vi network | xargs -r rm
rm /started /usr/sbin/policy-rc.d
`;
  await inSystem(fresh, script);
}

/** Runs a script in a system, which has its own /proc meanwhile: the scripts of packages such as PostgreSQL need it. */
async function inSystem(root: string, script: string): Promise<void> {
  // Hosts with a kernel boot with an initrd of the lab.
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive', LC_ALL: 'C', INITRD: 'No' };
  await runOrThrow([...apart, `--root=${root}`, '/bin/sh', '-c', script], {
    env,
    timeoutMs: buildTimeoutMs,
  });
}
