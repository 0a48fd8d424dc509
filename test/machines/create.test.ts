import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { CreateReport } from '../../src/provision/remote/create-cluster.ts';
import { type CommandResult, runOrThrow } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { floatingIp, holdfast, TestPackages, until } from './machine-cluster.ts';

const program = join(import.meta.dirname, '../../bin/holdfast');
const hostNames = ['alpha', 'beta', 'gamma', 'delta'];

const config = `cluster: demo
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx" }
groups: { site: { members: [ip, web] } }
`;

describe('holdfast cluster create, from a workstation to bare servers', () => {
  const packages = new TestPackages();
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-create-'));
  const at = (name: string): string => join(directory, name);
  let lab: Lab;
  let deb: string;

  beforeAll(async () => {
    deb = (await packages.current()).deb;
    const name = 'test-create';
    lab = await Lab.up({ name, hosts: hostNames, machines: true, owned: true, say: console.log });
    writeFileSync(at('cluster.yaml'), config);
    writeSshConfig(at('known_hosts'), 'ssh_config');
    await Promise.all(['alpha', 'delta'].map((host) => addUser(lab.host(host))));
    const mayAll = 'admin ALL=(ALL) NOPASSWD: ALL\n';
    await lab.host('alpha').writeFile('/etc/sudoers.d/admin', mayAll);
  });
  afterAll(async () => {
    await lab?.down();
    packages.remove();
    rmSync(directory, { recursive: true, force: true });
  });

  /** beta is reached through alpha alone, as from outside a data centre. */
  function writeSshConfig(knownHosts: string, file: string): void {
    const hosts = lab.hosts.map((host) => `Host ${host.name}\n  HostName ${host.address()}\n`);
    writeFileSync(
      at(file),
      `${hosts.join('')}Host beta
  ProxyJump alpha
Host *
  User root
  IdentityFile ${join(lab.directory, 'ssh-key')}
  IdentitiesOnly yes
  IdentityAgent none
  UserKnownHostsFile ${knownHosts}
  GlobalKnownHostsFile /dev/null
`,
    );
  }

  /** Somebody with a key and without root's rights. */
  async function addUser(host: Host): Promise<void> {
    await host.execOrThrow(['useradd', '--create-home', '--shell', '/bin/bash', 'admin']);
    await host.execOrThrow(['sh', '-c', 'cp -r ~root/.ssh ~admin/.ssh']);
    await host.execOrThrow(['chown', '-R', 'admin:', '/home/admin/.ssh']);
  }

  function create(nodes: string, ...more: readonly string[]): Promise<CommandResult> {
    const flags = ['-f', at('cluster.yaml'), '--nodes', nodes, '--package', deb];
    const ssh = more.includes('--ssh-config') ? [] : ['--ssh-config', at('ssh_config')];
    const argv = ['cluster', 'create', ...flags, ...ssh, ...more];
    return lab.execOutside([program, ...argv], { timeoutMs: 170_000 });
  }

  test('hosts that nobody knows are refused, and remembered where that is asked for', async () => {
    const strange = await create('alpha,beta,gamma');
    expect(strange.exitCode).toBe(111);
    // What lies behind a jump host that is not trusted cannot be seen.
    expect(
      strange.stdout.match(/^\w+: (?:its jump host alpha: )?its host key .* is not known here/gm),
    ).toHaveLength(3);
    const trusted = await create('alpha,beta,gamma,delta', '--accept-new-host-keys', '--dry-run');
    expect(trusted.stdout).toContain('dry run: nothing was changed');
    expect((await create('alpha,beta,gamma', '--dry-run')).exitCode).toBe(0);
  });

  test('a host whose key has changed is refused, whatever is accepted', async () => {
    await runOrThrow(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', at('stranger')]);
    const [type, key] = readFileSync(at('stranger.pub'), 'utf8').split(' ');
    const lines = lab.hosts.map((host) => `${host.address()} ${type} ${key}\n`);
    writeFileSync(at('other_hosts'), lines.join(''));
    writeSshConfig(at('other_hosts'), 'other_config');
    const flags = ['--ssh-config', at('other_config'), '--accept-new-host-keys'];
    const { exitCode, stdout } = await create('alpha,beta,gamma', ...flags);
    expect(exitCode).toBe(111);
    expect(
      stdout.match(/^(?:alpha|gamma): its host key differs from the known key/gm),
    ).toHaveLength(2);
    expect(stdout).toMatch(/^beta: its jump host alpha: its host key differs from the known key/m);
  });

  test('ten faults give ten lines with host, fault and mend, and change nothing', async () => {
    const alpha = lab.host('alpha');
    const beta = lab.host('beta');
    const gamma = lab.host('gamma');
    const sh = (host: Host, script: string) => host.execOrThrow(['sh', '-c', script]);
    await sh(
      alpha,
      `mkdir -p /var/lib/holdfast/log; cp /etc/hosts /srv/hosts
      sed 's/^[0-9.]*2 beta/192.0.2.9 beta/' /srv/hosts > /etc/hosts`,
    );
    await sh(
      beta,
      `cp --remove-destination /usr/lib/os-release /etc/os-release; sed -i 's/^VERSION_ID=.*/VERSION_ID=10/' /etc/os-release
      systemd-run --unit pacemaker sleep 600
      nft add table inet t; nft add chain inet t in '{ type filter hook input priority 0; }'
      nft add rule inet t in iifname net0 tcp dport 7400 drop`,
    );
    await sh(
      gamma,
      `systemd-run --unit squatter perl -MIO::Socket::INET -e 'our @kept = IO::Socket::INET->new(LocalPort=>7400,Listen=>1,ReuseAddr=>1) or die; sleep 600'
      until ss -Hlnt sport = :7400 | grep -q .; do sleep 0.1; done
      ip link set net1 mtu 1400; mv /lib/systemd/system/nginx.service /etc/init.d/nginx /srv; systemctl daemon-reload`,
    );
    for (const host of lab.hosts) await sh(host, 'sleep 0.1; touch /srv/mark');
    const { exitCode, stdout } = await create('alpha,beta,gamma,admin@delta,nowhere.invalid');
    expect(exitCode).toBe(111);
    const faults = stdout.split('\n').filter((line) => /; fix: ./.test(line));
    expect(faults.filter((line) => !line.includes(': warning: '))).toEqual([
      expect.stringMatching(/^alpha: resolves the name beta to 192\.0\.2\.9/),
      expect.stringMatching(/^alpha: has the log of a former node/),
      expect.stringMatching(/^alpha: does not reach TCP port 7400 of beta on net0/),
      expect.stringMatching(/^beta: runs Debian 10/),
      expect.stringMatching(/^beta: pacemaker is running/),
      expect.stringMatching(/^gamma: port 7400 is in use by perl/),
      expect.stringMatching(/^gamma: net1 \(net1\) has MTU 1400/),
      expect.stringMatching(/^gamma: lacks systemd:nginx/),
      expect.stringMatching(/^delta: admin may not become root without a password/),
      expect.stringMatching(/^nowhere\.invalid: the name nowhere\.invalid has no address here/),
    ]);
    expect(stdout).toContain('10 faults; nothing was changed');
    const withWitness = await create('alpha,beta,gamma', '--witness', 'gamma');
    expect(withWitness.stdout).toMatch(/^gamma: port 7400 is in use/m);
    expect(withWitness.stdout).not.toContain('lacks systemd:nginx');
    for (const host of lab.hosts) {
      const changed = 'find /etc /usr /var/lib /opt /root -xdev -type f -newer /srv/mark';
      expect(await sh(host, `${changed} | grep -v /var/lib/systemd || true`)).toBe('');
    }
    await sh(alpha, 'rm -r /var/lib/holdfast; cp /srv/hosts /etc/hosts');
    await sh(
      beta,
      `rm /etc/os-release; ln -s ../usr/lib/os-release /etc/os-release
      systemctl stop pacemaker; nft delete table inet t`,
    );
    await sh(
      gamma,
      `systemctl stop squatter; ip link set net1 mtu 1500
      mv /srv/nginx.service /lib/systemd/system; mv /srv/nginx /etc/init.d; systemctl daemon-reload`,
    );
  });

  test('a host that fails midway is clean again, and the others are whole', async () => {
    const gamma = lab.host('gamma');
    const dropIn = '/etc/systemd/system/holdfast.service.d/fail.conf';
    await gamma.writeFile(dropIn, '[Service]\nExecStartPre=/bin/false\n');
    const { exitCode, stdout } = await create('admin@alpha,beta,gamma');
    expect(exitCode).toBe(112);
    expect(stdout).toMatch(/^gamma: the unit does not start: .*; it is as it was before$/m);
    const left =
      'command -v holdfast; ls -d /etc/holdfast /var/lib/holdfast /run/holdfast /var/tmp/holdfast.*';
    expect((await gamma.exec(['sh', '-c', `${left} 2>/dev/null`])).stdout).toBe('');
    const status = await holdfast(lab.host('alpha'), 'cluster', 'status', '--json');
    const { nodes } = JSON.parse(status) as {
      readonly nodes: readonly { readonly node: string }[];
    };
    expect(nodes.map(({ node }) => node)).toEqual(['alpha', 'beta']);
    await until('the site answers', async () => {
      const argv = ['curl', '-s', '-m', '1', '-o', '/dev/null', `http://${floatingIp}/`];
      return (await lab.execOutside(argv)).exitCode === 0;
    });
    await gamma.execOrThrow(['rm', dropIn]);
  });

  test('the same command goes on from there, and then says that nothing is to be done', async () => {
    const resumed = await create('admin@alpha,beta,gamma', '--json');
    expect(resumed.exitCode).toBe(0);
    const report = JSON.parse(resumed.stdout) as CreateReport;
    expect(report.outcome).toBe('done');
    expect(report.hosts.map(({ steps }) => steps.length > 0)).toEqual([false, false, true]);
    const again = await create('admin@alpha,beta,gamma');
    expect(again.exitCode).toBe(0);
    expect(again.stdout.trimEnd().endsWith('\nunchanged')).toBe(true);
  });

  test('a further host comes in from a node, another one takes its place, and each does so once', async () => {
    const alpha = lab.host('alpha');
    const delta = lab.host('delta');
    await alpha.copyIn(deb, '/srv/holdfast.deb');
    await alpha.copyIn(join(lab.directory, 'ssh-key'), '/srv/ssh-key');
    await alpha.execOrThrow(['sh', '-c', 'install -m 600 /srv/ssh-key ~root/.ssh/id_ed25519']);
    const target = `delta=root@${delta.address()}`;
    const flags = ['--package', '/srv/holdfast.deb'];
    const strange = await alpha.exec(['holdfast', 'node', 'add', target, ...flags]);
    expect([strange.exitCode, strange.stdout]).toEqual([111, expect.stringContaining('host key')]);
    const trusting = [...flags, '--accept-new-host-keys'];
    expect(await holdfast(alpha, 'node', 'add', target, ...trusting)).toContain(
      'delta is a node of the cluster',
    );
    expect(await holdfast(alpha, 'node', 'add', target, ...flags)).toContain('unchanged');
    // As a server that was installed again: it has nothing of the cluster, and the cluster knows its name.
    await delta.execOrThrow(['systemctl', 'stop', 'holdfast']);
    await delta.execOrThrow(['rm', '-r', '/etc/holdfast', '/var/lib/holdfast']);
    const again = await alpha.exec(['holdfast', 'node', 'add', target, ...flags]);
    expect([again.exitCode, again.stdout]).toEqual([
      111,
      expect.stringContaining('the cluster has a node of that name; fix: holdfast node replace'),
    ]);
    // As `status` proposes it: holdfast node replace delta root@HOST
    const place = `root@${delta.address()}`;
    expect(await holdfast(alpha, 'node', 'replace', 'delta', place, ...flags)).toContain(
      'delta is a node of the cluster',
    );
  });

  test('a node gets another name by leaving, and is taken back from a workstation under the new one', async () => {
    const alpha = lab.host('alpha');
    const delta = lab.host('delta');
    await holdfast(alpha, 'rule', 'avoid', 'site', 'delta');
    const argv = ['node', 'replace', 'delta', 'echo=root@delta', '--package', deb];
    const flags = ['--via', 'admin@alpha', '--ssh-config', at('ssh_config')];
    const lost = await lab.execOutside([program, ...argv]);
    expect([lost.exitCode, lost.stderr]).toEqual([64, expect.stringContaining('--via')]);
    const early = await lab.execOutside([program, ...argv, ...flags]);
    expect(early.exitCode).toBe(111);
    await delta.execOrThrow(['holdfast', 'leave', '--wait']);
    await delta.execOrThrow(['systemctl', 'stop', 'holdfast']);
    await delta.execOrThrow(['rm', '-r', '/etc/holdfast', '/var/lib/holdfast']);
    const { exitCode, stdout } = await lab.execOutside([program, ...argv, ...flags]);
    expect([exitCode, stdout]).toEqual([
      0,
      expect.stringContaining('echo is a node of the cluster'),
    ]);
    const status = await holdfast(alpha, 'cluster', 'status', '--json');
    const { nodes } = JSON.parse(status) as { readonly nodes: readonly { node: string }[] };
    expect(nodes.map(({ node }) => node)).toEqual(['alpha', 'beta', 'echo', 'gamma']);
    expect(await holdfast(alpha, 'config', 'show')).toMatch(/avoid: \{.* node: echo/);
  });

  test('a cluster that is destroyed leaves nothing that runs, and no host that remembers it', async () => {
    const argv = ['cluster', 'destroy', 'demo', '--nodes', 'admin@alpha,beta,gamma,delta'];
    const ssh = ['--ssh-config', at('ssh_config')];
    const unsure = await lab.execOutside([program, ...argv, ...ssh]);
    expect(unsure.exitCode).toBe(107);
    const { exitCode, stdout } = await lab.execOutside([program, ...argv, ...ssh, '--yes']);
    expect([exitCode, stdout]).toEqual([0, 'cluster demo is destroyed\n']);
    for (const host of lab.hosts) {
      const left =
        'ls -d /etc/holdfast /var/lib/holdfast /run/systemd/system/*.d/*holdfast*; ip -br address | grep -w 10.77.0.100; pgrep nginx';
      expect((await host.exec(['sh', '-c', `${left} 2>/dev/null`])).stdout).toBe('');
    }
    const again = await lab.execOutside([program, ...argv, ...ssh, '--yes']);
    expect([again.exitCode, again.stdout]).toEqual([0, 'unchanged\n']);
  });
});
