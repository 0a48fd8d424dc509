import { readFileSync, statSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { PackageFiles } from '../../build/package.ts';
import { unpackTarball } from '../../src/runtime/unpack-tarball.ts';
import { run } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { holdfast, install, TestPackages, until } from './machine-cluster.ts';

/** What a release may have, because a mirror or a small disk feels it. */
const sizeMaxBytes = 45 * 1024 * 1024;

describe('the package, on a host that was just installed', () => {
  const packages = new TestPackages();
  let files: PackageFiles;
  let lab: Lab;
  let host: Host;

  beforeAll(async () => {
    files = await packages.current();
    const options = { name: 'test-package', hosts: ['solo'], machines: true, owned: true } as const;
    lab = await Lab.up({ ...options, say: console.log });
    host = lab.host('solo');
  });
  afterAll(async () => {
    await lab?.down();
    packages.remove();
  });

  async function says(...argv: readonly string[]): Promise<string> {
    const { stdout, stderr } = await host.exec(argv);
    return `${stdout}${stderr}`.trim();
  }

  test('the same sources give the same bytes, and no more than a release may have', async () => {
    const again = await packages.make('again');
    for (const kind of ['deb', 'tarball'] as const) {
      expect(readFileSync(again[kind]).equals(readFileSync(files[kind]))).toBe(true);
      expect(statSync(files[kind]).size).toBeLessThan(sizeMaxBytes);
    }
  });

  test("Debian's own check of packages finds nothing", async () => {
    const flags = ['--allow-root', '--fail-on', 'error,warning'];
    const { stdout, exitCode } = await run(['lintian', ...flags, files.deb]);
    expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: '' });
  });

  test('an installation changes nothing that runs, and says how to go on', async () => {
    await install(host, files.deb);
    expect(await says('dpkg', '--verify', 'holdfast')).toBe('');
    expect(await says('systemctl', 'is-enabled', 'holdfast')).toBe('enabled');
    expect(await says('systemctl', 'is-active', 'holdfast')).toBe('inactive');
    expect(await says('systemctl', '--failed', '--no-legend')).toBe('');
    expect(await says('getent', 'group', 'holdfast')).toMatch(/^holdfast:x:\d+:$/);
    expect(await says('stat', '-c', '%a %U', '/etc/holdfast', '/var/lib/holdfast')).toBe(
      '700 root\n700 root',
    );
    expect(await says('holdfast', 'status')).toContain('holdfast cluster init');
    expect(await says('systemd-analyze', 'verify', '--man=no', 'holdfast.service')).toBe('');
  });

  test('services of the whole cluster are off until it has them', async () => {
    for (const unit of ['holdfast-coordination', 'holdfast-discovery']) {
      for (const kind of ['path', 'service']) {
        const file = `${unit}.${kind}`;
        expect(await says('systemd-analyze', 'verify', '--man=no', file)).toBe('');
      }
      // Its path unit may already wait for the settings.
      expect(await says('systemctl', 'is-active', unit)).toBe('inactive');
      expect(await says('getent', 'passwd', unit)).toContain('nologin');
    }
    expect(await says('id', '-Gn', 'holdfast-discovery')).toContain('holdfast-register');
  });

  test('units without privileges are exposed by at most 2.0', async () => {
    for (const name of ['coordination', 'discovery', 'witness', 'arbiter']) {
      const unit = `/lib/systemd/system/holdfast-${name}.service`;
      await host.execOrThrow([
        'systemd-analyze',
        'security',
        '--offline=true',
        '--threshold=20',
        unit,
      ]);
    }
  });

  test('the shared witness is off until it is enabled, and runs as an ordinary user', async () => {
    expect(await says('systemctl', 'is-enabled', 'holdfast-witness')).toBe('disabled');
    expect(await says('systemd-analyze', 'verify', '--man=no', 'holdfast-witness.service')).toBe(
      '',
    );
    await host.execOrThrow(['systemctl', 'enable', '--now', 'holdfast-witness']);
    const list = (): Promise<string> => says('holdfast', 'witness', 'list');
    await until('it answers', async () => (await list()).startsWith('no clusters'));
    const pid = await says(
      'systemctl',
      'show',
      '--property=MainPID',
      '--value',
      'holdfast-witness',
    );
    // systemd makes a user for it, whose name is known only where libnss-systemd is installed.
    expect(Number(await says('ps', '-o', 'uid=', '-p', pid))).toBeGreaterThan(60_000);
    const refused = await says(
      'holdfast',
      'witness',
      'join',
      'nonsense',
      '--link',
      host.address(0),
    );
    expect(refused).toContain('this is not a join token');
    await host.execOrThrow(['systemctl', 'disable', '--now', 'holdfast-witness']);
  });

  test('the arbiter is off until it is enabled, and runs as an ordinary user', async () => {
    expect(await says('systemctl', 'is-enabled', 'holdfast-arbiter')).toBe('disabled');
    await host.execOrThrow(['systemctl', 'enable', '--now', 'holdfast-arbiter']);
    const token = (): Promise<string> => says('holdfast', 'arbiter', 'token', 'paris');
    await until('it answers', async () => (await token()).startsWith('hfs1.'));
    const owner = await says('stat', '-c', '%u', '/var/lib/holdfast-arbiter/arbiter.json');
    expect(Number(owner)).toBeGreaterThan(60_000);
    await host.execOrThrow(['systemctl', 'disable', '--now', 'holdfast-arbiter']);
  });

  test('commands run on the code that was compiled by the installation', async () => {
    const count = 'find /var/cache/holdfast -type f | wc -l';
    const before = Number(await says('sh', '-c', count));
    await says('holdfast', 'status');
    expect(before).toBeGreaterThan(20);
    expect(Number(await says('sh', '-c', count))).toBe(before);
  });

  test.each([
    ['holdfast node st', 'standby'],
    ['holdfast resource move web --dry', '--dry-run'],
    ['holdfast apply -f /etc/hostn', '/etc/hostname'],
    ['holdfast resource create x ocf:heartbeat:ngi', 'nginx'],
  ])('bash completes without an agent: %s', async (line, word) => {
    // What readline does with a key.
    const script = `
source /usr/share/bash-completion/completions/holdfast
COMP_LINE=$1; COMP_POINT=\${#1}
read -ra COMP_WORDS <<< "\${1//:/ : }"
COMP_CWORD=$(( \${#COMP_WORDS[@]} - 1 ))
_holdfast 2> /dev/null
printf '%s\\n' "\${COMPREPLY[@]}"`;
    expect((await says('bash', '-c', script, 'bash', line)).split('\n')).toContain(word);
  });

  test('the tarball has no state directory, which could replace a link to another disk', async () => {
    const { stdout } = await run(['tar', '-tzf', files.tarball]);
    expect(stdout).toContain('/usr/bin/holdfast\n');
    expect(stdout).not.toContain('/var/lib');
  });

  test('the tarball runs from where it was unpacked', async () => {
    await host.copyIn(files.tarball, '/srv/holdfast.tar.gz');
    await host.execOrThrow([
      'sh',
      '-c',
      'mkdir /srv/try && tar -xzf /srv/holdfast.tar.gz -C /srv/try',
    ]);
    const command = '/srv/try/holdfast-*/usr/bin/holdfast';
    const example = '/usr/share/doc/holdfast/examples/web-site.yaml';
    const { exitCode } = await host.exec(['sh', '-c', `${command} config check ${example}`]);
    expect(exitCode).toBe(0);
  });

  test('the commands of Pacemaker stay during an upgrade, and are removed with the package', async () => {
    await install(host, files.deb);
    await holdfast(host, 'resource', 'commands', '--install');
    await host.copyIn(files.deb, '/srv/again.deb');
    await host.execOrThrow(['dpkg', '--install', '/srv/again.deb']);
    expect(await says('/usr/sbin/crm_mon', '--version')).toContain('holdfast');
    await host.execOrThrow(['sh', '-c', 'rm /usr/sbin/cibadmin && touch /usr/sbin/cibadmin']);
    await host.execOrThrow(['apt-get', 'remove', '-y', '-q', 'holdfast']);
    const names = ['-name', 'crm_*', '-o', '-name', 'attrd_*', '-o', '-name', 'cibadmin'];
    expect(await says('find', '/usr/sbin', ...names)).toBe('/usr/sbin/cibadmin');
    await install(host, files.deb);
  });

  test('a node whose package is removed keeps who it is; a purge leaves nothing', async () => {
    const link = ['--link', host.address(0)];
    await holdfast(host, 'cluster', 'init', 'solo', ...link);
    await host.execOrThrow(['systemctl', 'start', 'holdfast']);
    await holdfast(host, 'resource', 'create', 'job', 'process', 'command=sleep 4321', '--wait');
    await host.execOrThrow(['apt-get', 'remove', '-y', '-q', 'holdfast']);
    expect(await says('pgrep', '-f', 'sleep 4321')).toBe('');
    expect(await says('pgrep', '-f', '/usr/lib/holdfast')).toBe('');
    expect(await says('ls', '/etc/holdfast')).toContain('node.json');
    // As if nothing had been: it is the same node again.
    await install(host, files.deb);
    expect(await says('systemctl', 'is-active', 'holdfast')).toBe('active');
    await host.execOrThrow(['apt-get', 'purge', '-y', '-q', 'holdfast']);
    const left = `find / -xdev -name '*holdfast*' -not -path '/srv/*' -not -path '*/holdfast.service.d*'`;
    expect(await says('sh', '-c', `${left} -not -path '/sys/*' -not -path '/proc/*'`)).toBe('');
    expect(await says('ls', '/run/holdfast')).toContain('No such file');
  });

  test('the tarball makes a node without a package manager, which restarts and ends like any other', async () => {
    const unpack = unpackTarball('/srv/holdfast.tar.gz');
    const enable = 'systemctl daemon-reload && systemctl enable holdfast';
    await host.execOrThrow([
      'sh',
      '-c',
      `${unpack} && systemd-sysusers holdfast.conf && ${enable}`,
    ]);
    await holdfast(host, 'cluster', 'init', 'solo', '--link', host.address(0));
    await host.execOrThrow(['systemctl', 'start', 'holdfast']);
    await holdfast(host, 'resource', 'create', 'job', 'process', 'command=sleep 4321', '--wait');
    const job = await says('pgrep', '-f', 'sleep 4321');
    await host.execOrThrow(['systemctl', 'restart', 'holdfast']);
    await until('it answers again', async () => (await says('holdfast', 'wait')) !== '');
    expect(await says('pgrep', '-f', 'sleep 4321')).toBe(job);
    expect(await says('stat', '-c', '%G %a', '/run/holdfast/agent.sock')).toBe('holdfast 660');
    await host.execOrThrow(['systemctl', 'stop', 'holdfast']);
    expect(await says('pgrep', '-f', 'sleep 4321')).toBe('');
  });
});
