/** A host whose coreutils are replaced: by those of uutils, as on Ubuntu, or by BusyBox. Debian's packages are only unpacked. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseHostFacts } from '../../src/provision/remote/host-facts.ts';
import { probeScript } from '../../src/provision/remote/probe-script.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { nodePath, projectRoot } from '../lab/project.ts';
import { removeScratch } from '../remove-scratch.ts';
import { agentUnit, holdfast, linkFlags, startAgent } from './cluster.ts';

let directory: string;

beforeAll(() => {
  // Hosts have a /tmp of their own.
  mkdirSync(join(projectRoot, '.cache'), { recursive: true });
  directory = mkdtempSync(join(projectRoot, '.cache', 'coreutils-'));
  const unpack =
    'apt-get -q download rust-coreutils busybox && for it in *.deb; do dpkg -x $it .; done';
  execFileSync('sh', ['-c', unpack], { cwd: directory, stdio: 'pipe' });
});
afterAll(() => removeScratch(directory));

/** Links all programs of coreutils that `$1` has to it, in a layer over /usr/bin that only the host sees. The lab itself needs `env -C`. */
const replace = `set -e; mkdir /tmp/upper /tmp/work
for name in $(dpkg -L coreutils | sed -n 's,^\\(/usr\\)\\?/bin/,,p' | grep -vx env); do
  if { "$1" --list || "$1" --help; } 2>/dev/null | grep -qwF -- "$name"; then ln -sf "$1" "/tmp/upper/$name"; fi
done
mount -n -t overlay overlay -o lowerdir=/usr/bin,upperdir=/tmp/upper,workdir=/tmp/work /usr/bin`;

describe.each([
  ['GNU', undefined, 'Free Software Foundation'],
  ['uutils', 'usr/bin/coreutils', /^dd (\d|\(uutils)/],
  ['BusyBox', 'bin/busybox', 'BusyBox'],
])('with the coreutils of %s', (name, program, version) => {
  let lab: Lab;
  let host: Host;
  const output = async (...argv: readonly string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await host.exec(argv);
    expect(exitCode, stderr).toBe(0);
    return stdout;
  };

  beforeAll(async () => {
    lab = await Lab.up({ name: `tools-${process.pid % 100_000}`, hosts: ['alpha'], owned: true });
    host = lab.host('alpha');
    if (program !== undefined) await output('sh', '-c', replace, 'sh', join(directory, program));
    expect(await output('sh', '-c', 'dd --version 2>&1; true')).toMatch(version);
  });
  afterAll(() => lab?.down());

  it('a fence disk is used past the page cache, a cache is dropped, and paths of users are read', async () => {
    mkdirSync(join(directory, name));
    const calls = join(import.meta.dirname, 'coreutils-calls.ts');
    const absent = 'No such file or directory';
    expect(JSON.parse(await output(nodePath, calls, join(directory, name)))).toEqual({
      disk: {
        written: [null, null],
        read: '<8192>order\n<4090>',
        cached: 0,
        beyond: 'it is too small',
        missing: [absent, absent],
        isCreated: false,
      },
      cache: [0, 'entries'],
      paths: {
        isForeign: true,
        facts: { mode: 0o100640, uid: 0, gid: 0, size: 4, mtimeMs: 1_700_000_000_250 },
        absent: [null, null],
        real: ['/var/share/a file', 'ENOENT'],
        list: ['a file', 'link'],
        read: ['text', 'ENOENT'],
        hasSpace: true,
      },
    });
  });

  it('a host answers the questions of cluster create', async () => {
    const question = { names: [], port: 7400, agents: [], fenceAgents: [] };
    const facts = parseHostFacts(await output('sh', '-c', probeScript(question)));
    expect(facts.freeMb['/usr']).toBeGreaterThan(0);
  });

  it('a stop that cannot leave waits for the heart before it kills the unit', async () => {
    const stop = `systemctl() { echo "$*"; }; timeout() { [ "$1" = 70 ] && command timeout "$@"; }
      (sleep 1; echo ended) & MAINPID=$!; . "$0"`;
    const said = await output('sh', '-c', stop, join(projectRoot, 'packaging', 'before-stop'));
    expect(said).toMatch(/TERM.*\nended\n.*KILL/);
  });

  it('a node runs a resource, and keeps the note of its boot', async () => {
    await holdfast(host, ['cluster', 'init', 'lab', ...linkFlags(host)]);
    await startAgent(host, await agentUnit());
    await expect
      .poll(() => holdfast(host, ['status']).catch(String), { timeout: 60_000 })
      .toContain('online');
    await holdfast(host, [
      'resource',
      'create',
      'job',
      'process',
      'command=/bin/sleep 1000',
      '--wait',
    ]);
    expect(await output('sh', '-c', 'cat /var/lib/holdfast/resets/*')).toContain('"atMs"');
  });
});
