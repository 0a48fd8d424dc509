import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type CommandResult, runOrThrow } from '../lab/command.ts';
import { Lab } from '../lab/lab.ts';
import { projectRoot } from '../lab/project.ts';
import { TestPackages, until } from './machine-cluster.ts';

describe('a login on an OpenSSH server, on port 2222 and as a user with sudo', () => {
  const packages = new TestPackages();
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-login-'));
  const at = (name: string): string => join(directory, name);
  const agent = spawn('ssh-agent', ['-D', '-a', at('agent')], { stdio: 'ignore' });
  const sh = (script: string): Promise<string> =>
    runOrThrow(['sh', '-ec', `cd "$0"\n${script}`, directory]);
  /** OpenSSH's own hardware key in software. Its package depends on a server, so it is only unpacked. */
  const token = at('usr/lib/openssh/regress/misc/sk-dummy/sk-dummy.so');
  const certified = `IdentityFile ${at('certified')}`;
  let lab: Lab;
  let deb: string;

  beforeAll(async () => {
    deb = (await packages.current()).deb;
    lab = await Lab.up({
      name: 'test-ssh',
      hosts: 2,
      machines: true,
      owned: true,
      say: console.log,
    });
    await until('the agent listens', async () => existsSync(at('agent')));
    await sh(`apt-get download -q openssh-tests; dpkg-deb -x openssh-tests_*.deb .
      for key in authority plain certified expired hidden; do ssh-keygen -q -t ed25519 -N '' -f $key; done
      ssh-keygen -q -t ed25519-sk -w ${token} -N '' -f hardware
      ssh-keygen -q -s authority -I test -n admin certified.pub hidden.pub
      ssh-keygen -q -s authority -I test -n admin -V -2d:-1d expired.pub
      SSH_AUTH_SOCK=agent ssh-add -q hidden; rm hidden*`);
    const keys = ['plain', 'hardware'].map((key) => readFileSync(at(`${key}.pub`), 'utf8'));
    for (const host of lab.hosts) {
      await host.copyIn(at('authority.pub'), '/etc/ssh/authority.pub');
      await host.writeFile('/etc/ssh/keys', keys.join(''));
      await host.execOrThrow([
        'sh',
        '-ec',
        `useradd --create-home --password '*' admin; chmod 644 /etc/ssh/keys
        echo 'admin ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/admin
        server='/usr/sbin/sshd -D -o TrustedUserCAKeys=/etc/ssh/authority.pub -o AuthorizedKeysFile=/etc/ssh/keys'
        mkdir -p /run/sshd; systemd-run $server -p 2222
        systemd-run $server -p 2223 -o KexAlgorithms=sntrup761x25519-sha512@openssh.com
        until [ "$(ss -Hlnt4 'sport = :2222 or sport = :2223' | wc -l)" = 2 ]; do sleep 0.1; done`,
      ]);
    }
  }, 600_000);
  afterAll(async () => {
    agent.kill();
    await lab?.down();
    packages.remove();
    rmSync(directory, { recursive: true, force: true });
  });

  function create(
    settings: readonly string[],
    ...flags: readonly string[]
  ): Promise<CommandResult> {
    const hosts = lab.hosts.map((host) => `Host ${host.name}\nHostName ${host.address()}`);
    const defaults = [
      'Host *',
      'User admin',
      'Port 2222',
      'IdentityAgent none',
      `IdentityFile ${at('none')}`,
      `UserKnownHostsFile ${at('known_hosts')}`,
    ];
    writeFileSync(at('config'), [...settings, ...hosts, ...defaults, ''].join('\n'));
    const argv = ['cluster', 'create', 'demo', '--nodes', 'beta', '--package', deb, ...flags];
    const program = join(projectRoot, 'bin/holdfast');
    return lab.execOutside([program, ...argv, '--ssh-config', at('config')], {
      timeoutMs: 170_000,
    });
  }

  test('refuses unknown host keys, also of a jump host, and stores them on request', async () => {
    const settings = [certified, 'Host beta', 'ProxyJump alpha'];
    const strange = await create(settings, '--dry-run');
    expect([strange.exitCode, strange.stdout]).toEqual([
      111,
      expect.stringContaining('is not known here as [10.77.0.1]:2222'),
    ]);
    expect((await create(settings, '--dry-run', '--accept-new-host-keys')).exitCode).toBe(0);
    expect(await sh('ssh-keygen -l -f known_hosts')).toMatch(/^(?:.+\n){2}$/);
  });

  test.each([
    ['a plain key', () => [`IdentityFile ${at('plain')}`]],
    ['a certificate in an agent', () => [`IdentityAgent ${at('agent')}`]],
    ['a hardware key', () => [`IdentityFile ${at('hardware')}`, `SecurityKeyProvider ${token}`]],
    [
      'ProxyCommand',
      () => [
        `IdentityFile ${at('plain')}`,
        'Host beta',
        `ProxyCommand ssh -F ${at('config')} -W %h:%p alpha`,
      ],
    ],
    [
      'only a post-quantum key exchange',
      () => [`IdentityFile ${at('plain')}`, 'Port 2223', 'HostKeyAlias [10.77.0.2]:2222'],
    ],
    [
      'settings for interactive use',
      () => [
        certified,
        'RequestTTY force',
        'RemoteCommand tmux',
        `ControlPath ${at('control')}`,
        'ControlPersist 1h',
      ],
    ],
  ])('works with %s', async (_, settings) => {
    const { exitCode, stdout, stderr } = await create(settings(), '--dry-run');
    expect(exitCode, stdout + stderr).toBe(0);
  });

  test('says that an expired certificate must be renewed', async () => {
    const { exitCode, stdout } = await create([`IdentityFile ${at('expired')}`]);
    expect([exitCode, stdout]).toEqual([
      111,
      expect.stringContaining('fix: renew the certificate'),
    ]);
  });

  test('refuses a changed host key, whatever the settings and flags accept', async () => {
    writeFileSync(at('other'), `[10.77.0.2]:2222 ${readFileSync(at('plain.pub'), 'utf8')}`);
    const settings = [certified, `UserKnownHostsFile ${at('other')}`, 'StrictHostKeyChecking no'];
    const { exitCode, stdout } = await create(settings, '--accept-new-host-keys');
    expect([exitCode, stdout]).toEqual([111, expect.stringContaining('its host key differs')]);
  });

  test('copies the package and creates a cluster through a jump host, with one login and nothing left', async () => {
    const beta = lab.host('beta');
    const logins = async (): Promise<number> =>
      (
        await beta
          .execOrThrow(['journalctl', '--sync'])
          .then(() => beta.execOrThrow(['journalctl', '-o', 'cat']))
      ).split('Accepted publickey').length;
    const before = await logins();
    const { exitCode, stdout, stderr } = await create([certified, 'Host beta', 'ProxyJump alpha']);
    expect(exitCode, stdout + stderr).toBe(0);
    expect(await logins()).toBe(before + 1);
    await until(
      'its processes have ended',
      async () => (await beta.exec(['pgrep', '-u', 'admin', '-x', 'cat'])).exitCode === 1,
    );
  });
});
