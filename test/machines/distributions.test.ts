import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type CommandResult, runOrThrow } from '../lab/command.ts';
import { Lab } from '../lab/lab.ts';
import { projectRoot } from '../lab/project.ts';
import { sshKeyFile } from '../lab/ssh.ts';
import { floatingIp, holdfast, until } from './machine-cluster.ts';
import { TestRepository } from './test-repository.ts';

const longMs = 900_000;
const repository = new TestRepository();
const at = (name: string): string => join(repository.directory, name);
let packages: string;

beforeAll(async () => {
  packages = await repository.build('all', { architectures: ['amd64', 'arm64'] });
  await repository.makeKey('release');
  await repository.makeKey('stranger');
  await repository.publish(packages);
  await repository.makeSystem();
}, longMs);
afterAll(() => repository.remove());

describe('the signed repository', () => {
  const url = `file://${repository.served}`;

  /** apt checks the signature and chooses the file. Scripts of the package cannot run in an empty root. */
  async function byApt(root: string, architecture: string): Promise<void> {
    for (const path of ['etc/apt', 'var/lib/apt/lists/partial', 'var/lib/dpkg', 'var/cache/apt']) {
      mkdirSync(join(root, path), { recursive: true });
    }
    const source = `deb [signed-by=${repository.keyFile}] ${url}/holdfast/deb ./\n`;
    writeFileSync(join(root, 'etc/apt/sources.list'), source);
    const settings = `Dir "${root}"; APT::Architecture "${architecture}"; APT::Architectures { "${architecture}"; }; APT::Sandbox::User "root";`;
    writeFileSync(join(root, 'apt.conf'), settings);
    const script = `cd "$0" && export APT_CONFIG="$0/apt.conf" && apt-get update --error-on=any && apt-get download holdfast &&
      dpkg-deb --extract holdfast_*_${architecture}.deb "$0"`;
    await runOrThrow(['sh', '-c', script, root], { timeoutMs: longMs });
  }

  async function byDnf(root: string, architecture: string): Promise<void> {
    mkdirSync(join(root, 'repos'), { recursive: true });
    const signed = `gpgcheck=1\nrepo_gpgcheck=1\ngpgkey=file://${repository.keyFile}`;
    const text = `[holdfast]\nbaseurl=${url}/holdfast/rpm\n${signed}\n[system]\nbaseurl=${url}/system\ngpgcheck=0\n`;
    writeFileSync(join(root, 'repos/all.repo'), text);
    const place = [`--installroot=${root}`, `--setopt=reposdir=${root}/repos`, '--releasever=9'];
    const flags = [`--forcearch=${architecture}`, '--setopt=tsflags=noscripts'];
    await runOrThrow(['dnf', '-y', ...place, ...flags, 'install', 'holdfast'], {
      timeoutMs: longMs,
    });
  }

  const emulated = ['qemu-aarch64', '-L', '/usr/aarch64-linux-gnu'];
  test.each([
    ['deb', 'amd64', byApt, []],
    ['rpm', 'x86_64', byDnf, []],
    ['deb', 'arm64', byApt, emulated],
    ['rpm', 'aarch64', byDnf, emulated],
  ] as const)(
    'installs the %s for %s into an empty root, where the command runs',
    async (format, architecture, install, prefix) => {
      const root = at(`${format}-${architecture}`);
      await install(root, architecture);
      const program = ['node/bin/node', 'dist/cli.js'].map((it) =>
        join(root, 'usr/lib/holdfast', it),
      );
      const example = join(projectRoot, 'examples/web-site.yaml');
      const argv = [...prefix, ...program, 'config', 'check', example];
      expect(await runOrThrow(argv, { timeoutMs: longMs })).toContain('valid');
    },
    longMs,
  );

  test('never replaces a file or its key', async () => {
    expect(await repository.publish(packages)).toEqual([]);
    await expect(repository.publish(packages, 'stranger')).rejects.toThrow('trust no other key');
  });
});

/** The hosts for the rpm are Debian with the real rpm, dnf and zypper, and with the os-release of another distribution. */
describe('a cluster of Debian 12, Debian 13 and hosts with the rpm', () => {
  const nodes = ['alpha', 'beta', 'gamma', 'delta'];
  let lab: Lab;
  let url: string;

  const sh = (host: string, script: string): Promise<string> =>
    lab.host(host).execOrThrow(['sh', '-ec', script], { timeoutMs: longMs });

  function outside(...argv: readonly string[]): Promise<CommandResult> {
    const program = join(projectRoot, 'bin/holdfast');
    const ssh = ['--ssh-config', at('ssh_config'), '--accept-new-host-keys'];
    return lab.execOutside([program, ...argv, ...ssh], { timeoutMs: longMs });
  }

  function create(key: string): Promise<CommandResult> {
    const source = ['--repository', `${url}/holdfast`, '--repository-key', key, '--install'];
    return outside(
      'cluster',
      'create',
      '-f',
      at('cluster.yaml'),
      '--nodes',
      'alpha,beta,gamma',
      ...source,
    );
  }

  async function answering(): Promise<string> {
    const { stdout } = await lab.execOutside([
      'curl',
      '-sf',
      '-m',
      '2',
      `http://${floatingIp}/name`,
    ]);
    return stdout.trim();
  }

  function builds(hosts: readonly string[]): Promise<readonly string[]> {
    const query = `dpkg-query -W -f 'deb \${Version}' holdfast 2>/dev/null || rpm -q --qf 'rpm %{VERSION}-%{RELEASE}' holdfast`;
    return Promise.all(
      hosts.map(async (host) => (await sh(host, query)).replace(/0\.\d+\.\d+/, 'V').trim()),
    );
  }

  function makeRpmHost(host: string, release: string, directory: string): Promise<string> {
    return sh(
      host,
      `rm /etc/os-release; printf '${release}' > /etc/os-release
      mkdir -p /etc/rpm ${directory}; echo '%_dbpath /var/lib/rpm' > /etc/rpm/macros; rpm --initdb
      echo 9 | install -D /dev/stdin /etc/dnf/vars/releasever
      printf '[system]\\nbaseurl=${url}/system\\ngpgcheck=0\\n' > ${directory}/system.repo`,
    );
  }

  beforeAll(async () => {
    const rpm = { release: 'bookworm', packages: ['dnf', 'zypper'] } as const;
    const systems = { beta: { release: 'trixie', packages: [] }, gamma: rpm, delta: rpm } as const;
    const options = { hosts: [...nodes, 'store'], machines: true, owned: true, systems };
    lab = await Lab.up({ name: 'test-distro', ...options, say: console.log });
    url = await repository.serve(lab.host('store'));
    for (const node of nodes) {
      await sh(
        node,
        `echo ${node} > /var/www/html/name; echo 'deb [trusted=yes] ${url}/system ./' > /etc/apt/sources.list`,
      );
    }
    await makeRpmHost(
      'gamma',
      'ID=rocky\\nID_LIKE="rhel centos fedora"\\nVERSION_ID=9.6\\n',
      '/etc/yum.repos.d',
    );
    await makeRpmHost('delta', 'ID=sles\\nID_LIKE=suse\\nVERSION_ID=15.6\\n', '/etc/zypp/repos.d');
    const names = lab.hosts.map((host) => `Host ${host.name}\nHostName ${host.address()}\n`);
    const login = `User root\nIdentityFile ${sshKeyFile(lab.directory)}\nIdentityAgent none\nUserKnownHostsFile ${at('known_hosts')}\n`;
    writeFileSync(at('ssh_config'), `${login}${names.join('')}`);
    writeFileSync(
      at('cluster.yaml'),
      `cluster: mixed
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx" }
  cache: { agent: "systemd:memcached" }
groups: { site: { members: [ip, web, cache] } }
`,
    );
  }, longMs);
  afterAll(() => lab?.down());

  test(
    'is not created from a repository that another key has signed',
    async () => {
      const { exitCode, stdout } = await create(at('stranger.asc'));
      expect(exitCode, stdout).toBe(112);
      const refused = stdout.match(
        /^\w+(?=: \S+ cannot be used: .*signature.*; it is as it was before$)/gm,
      );
      expect(new Set(refused), stdout).toEqual(new Set(['alpha', 'beta', 'gamma']));
      for (const node of nodes)
        expect(
          await sh(node, `find /etc /usr/bin -name 'holdfast*' -not -path '/etc/systemd/*'`),
        ).toBe('');
    },
    longMs,
  );

  test(
    'is created from the repository, with the packages of its services',
    async () => {
      const { exitCode, stdout, stderr } = await create(repository.keyFile);
      expect(exitCode, stdout + stderr).toBe(0);
      expect(await builds(['alpha', 'beta', 'gamma'])).toEqual(['deb V-1', 'deb V-1', 'rpm V-1']);
      expect(await sh('gamma', 'rpm --verify holdfast; systemctl is-enabled holdfast')).toContain(
        'enabled',
      );
      await until('the site answers', async () => (await answering()) !== '');
      expect((await create(repository.keyFile)).stdout).toMatch(/\nunchanged\n$/);
    },
    longMs,
  );

  test(
    'is upgraded from the repository, and no service restarts',
    async () => {
      const second = await repository.build('revision-2', { revision: 2 });
      await repository.publish(second);
      await repository.serve(lab.host('store'));
      const active = await answering();
      const pid = await sh(active, 'systemctl show -p MainPID nginx');
      const rpm = readdirSync(second).find((name) => name.endsWith('.rpm')) ?? '';
      await lab.host('alpha').copyIn(join(second, rpm), '/srv/new.rpm');
      const byFile = await sh('alpha', 'holdfast cluster upgrade --package /srv/new.rpm --yes');
      expect(byFile).toContain('note: beta needs the deb for amd64');
      expect(await builds(['alpha', 'beta', 'gamma'])).toEqual(['deb V-1', 'deb V-1', 'rpm V-2']);
      const first = (await sh('gamma', `rpm -q --qf '%{VERSION}-1' holdfast`)).trim();
      await sh('beta', `holdfast cluster upgrade --to ${first} --yes`);
      expect(await builds(['gamma'])).toEqual(['rpm V-1']);
      await sh('gamma', 'holdfast cluster upgrade --to latest --yes');
      expect(await builds(['alpha', 'beta', 'gamma'])).toEqual(['deb V-2', 'deb V-2', 'rpm V-2']);
      expect(await sh(active, 'systemctl show -p MainPID nginx')).toBe(pid);
    },
    longMs,
  );

  test(
    'gives a new node its repository, its version and its services, without a flag',
    async () => {
      await repository.small(at('newer'), 'holdfast', '99.0.0', {});
      await repository.publish(at('newer'));
      await repository.serve(lab.host('store'));
      const { exitCode, stdout, stderr } = await outside('node', 'add', 'delta', '--via', 'alpha');
      expect(exitCode, stdout + stderr).toBe(0);
      expect(stdout).toContain('delta: installed memcached');
      expect(await builds(['delta'])).toEqual(['rpm V-2']);
      expect(await sh('delta', 'holdfast cluster upgrade --to latest --dry-run')).toContain(
        'to version 99.0.0-1',
      );
    },
    longMs,
  );

  test(
    'keeps dnf from installing a version that cannot read the log',
    async () => {
      await repository.small(at('older'), 'holdfast', '0.2.2007', {});
      const rpm = readdirSync(at('older')).find((name) => name.endsWith('.rpm')) ?? '';
      await lab.host('gamma').copyIn(join(at('older'), rpm), '/srv/older.rpm');
      const before = await builds(['gamma']);
      const { exitCode, stderr } = await lab
        .host('gamma')
        .exec(['dnf', '-y', 'install', '/srv/older.rpm']);
      expect(stderr).toContain('holdfast 0.2.2007 cannot read the log on this machine');
      expect([exitCode, await builds(['gamma'])]).toEqual([1, before]);
    },
    longMs,
  );

  test.each(['alpha', 'beta', 'gamma'])(
    'moves the site when %s loses its power',
    async (node) => {
      await holdfast(lab.host(node), 'resource', 'move', 'site', node, '--wait');
      await until(`${node} answers`, async () => (await answering()) === node);
      await lab.host(node).powerOff();
      await until('another node answers', async () => ![node, ''].includes(await answering()));
      await lab.host(node).powerOn();
      await until(`${node} is back`, async () => (await holdfast(lab.host(node), 'wait')) !== '');
    },
    longMs,
  );

  test(
    'loses a node in order when its rpm is removed',
    async () => {
      await sh('gamma', 'dnf -y remove holdfast');
      await until('another node answers', async () => !['gamma', ''].includes(await answering()));
      expect(await sh('gamma', `ls /etc/holdfast; ls -d /usr/lib/holdfast || true`)).toMatch(
        /^(?!.*\/usr\/lib).*node\.json/s,
      );
    },
    longMs,
  );
});
