import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { browserPackages, prepare } from '../../build/prepare.ts';
import { runOrThrow } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { projectRoot } from '../lab/project.ts';
import { CockpitSession } from './cockpit-session.ts';
import { holdfast, install, TestPackages, until } from './machine-cluster.ts';

const config = `cluster: demo
resources:
  job: { agent: process, with: { command: "sleep 54321" } }
`;
const programs = [
  ...['cockpit-ws', 'cockpit-bridge', 'cockpit-system', 'ufw', 'firewalld'],
  ...['zabbix-agent', 'php-cli', 'php-mbstring', 'python3-jsonschema'],
];
const monitoring = '/usr/share/doc/holdfast/examples/monitoring';
const example = (path: string): string => readFileSync(join(projectRoot, 'examples', path), 'utf8');

describe('holdfast with other programs of Debian', { timeout: 300_000 }, () => {
  const packages = new TestPackages();
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-integrations-'));
  let lab: Lab;
  let alpha: Host;

  beforeAll(async () => {
    expect(await prepare({ packages: browserPackages })).toEqual([]);
    const { deb } = await packages.current();
    const system = { hosts: 3, machines: true, packages: programs };
    lab = await Lab.up({ name: 'test-others', owned: true, ...system });
    alpha = lab.host('alpha');
    await Promise.all(lab.hosts.map((host) => install(host, deb)));
    const links = ['--link', alpha.address(0), '--link', alpha.address(1)];
    await holdfast(alpha, 'cluster', 'init', 'demo', ...links);
    await alpha.execOrThrow(['systemctl', 'start', 'holdfast']);
  }, 900_000);
  afterAll(async () => {
    await lab?.down();
    packages.remove();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Puts the files of a package into a directory of alpha, without installing it. */
  async function unpacked(name: string): Promise<string> {
    const place = join(directory, name);
    mkdirSync(place);
    await runOrThrow(['env', '--chdir', place, 'apt-get', 'download', name]);
    await alpha.copyIn(join(place, readdirSync(place)[0] ?? ''), `/srv/${name}.deb`);
    await alpha.execOrThrow(['dpkg-deb', '--extract', `/srv/${name}.deb`, `/srv/${name}`]);
    return `/srv/${name}`;
  }

  test('machines join simultaneously with one token, by the script for cloud-init', async () => {
    const { token } = JSON.parse(await holdfast(alpha, 'cluster', 'token', '--uses=2', '--json'));
    const { runcmd } = parse(example('cloud-init/user-data.yml'));
    const script = runcmd[0].replace('192.0.2.0/24 198.51.100.0/24', '10.77.0.0/24 10.77.1.0/24');
    await Promise.all(
      lab.hosts.slice(1).map(async (host) => {
        await host.writeFile('/run/holdfast-token', token);
        await host.execOrThrow(['sh', '-c', script]);
      }),
    );
    await alpha.writeFile('/srv/cluster.yaml', config);
    await holdfast(alpha, 'apply', '--yes', '-f', '/srv/cluster.yaml', '--wait');
    await until('all is well', async () => /OK - 3 of 3/.test(await holdfast(alpha, 'check')));
    const elsewhere = [
      'HOLDFAST_ETC=/srv/etc',
      'HOLDFAST_STATE=/srv/state',
      'HOLDFAST_RUN=/srv/run',
    ];
    const words = ['cluster', 'join', token, '--node=late', `--link=${alpha.address()}:7500`];
    const late = await alpha.exec(['env', ...elsewhere, 'holdfast', ...words]);
    expect(late.stderr).toContain('the join token was used by 2 nodes');
  });

  test('the user data follows the schema of cloud-init', async () => {
    const python = `${await unpacked('cloud-init')}/usr/lib/python3/dist-packages`;
    const schema = `${python}/cloudinit/config/schemas/schema-cloud-config-v1.json`;
    const check = async (text: string) => {
      await alpha.writeFile('/srv/user-data.json', JSON.stringify(parse(text)));
      return alpha.exec(['python3', '-m', 'jsonschema', '-i', '/srv/user-data.json', schema]);
    };
    const text = example('cloud-init/user-data.yml');
    expect(text).toMatch(/^#cloud-config\n/);
    expect(await check(text)).toMatchObject({ exitCode: 0 });
    expect(await check(text.replace('permissions:', 'mode:'))).toMatchObject({ exitCode: 1 });
  });

  test.each([
    ['holdfast', '7400/tcp 7400/udp'],
    ['holdfast-sites', '7390/tcp'],
    ['holdfast-coordination-peers', '2888/tcp'],
    ['holdfast-coordination', '2181/tcp 2281/tcp'],
    ['holdfast-discovery', '8500/tcp 8600/tcp 8600/udp'],
  ])('ufw and firewalld read the profile %s', async (name, ports) => {
    const ufw = await alpha.execOrThrow(['ufw', 'app', 'info', name]);
    expect(ufw.match(/\d+\/(?:tcp|udp)/g)?.join(' ')).toBe(ports);
    const firewalld = await alpha.execOrThrow(['firewall-offline-cmd', `--info-service=${name}`]);
    expect(firewalld).toContain(`  ports: ${ports}\n`);
  });

  test('Zabbix accepts the template, and its agent delivers the values', async () => {
    const frontend = `${await unpacked('zabbix-frontend-php')}/usr/share/zabbix`;
    await alpha.copyIn(join(import.meta.dirname, 'testdata/validate-template.php'), '/srv/v.php');
    const validate = async (text: string) => {
      await alpha.writeFile('/srv/template.json', JSON.stringify(parse(text)));
      return alpha.exec(['sh', '-c', `php /srv/v.php ${frontend} < /srv/template.json`]);
    };
    const template = example('monitoring/zabbix-template.yml');
    expect(await validate(template)).toMatchObject({ stdout: 'valid', stderr: '' });
    expect(await validate(template.replace('HIGH', 'HUGE'))).toMatchObject({ exitCode: 255 });

    const included = '/etc/zabbix/zabbix_agentd.conf.d/holdfast.conf';
    await alpha.execOrThrow(['install', '-m644', `${monitoring}/zabbix-agent.conf`, included]);
    await alpha.writeFile('/etc/zabbix/zabbix_agentd.conf.d/timeout.conf', 'Timeout=30\n');
    await alpha.execOrThrow(['usermod', '-aG', 'holdfast-view', 'zabbix']);
    const agent = ['runuser', '-u', 'zabbix', '--', '/usr/sbin/zabbix_agentd'];
    const answer = await alpha.execOrThrow([...agent, '-t', 'holdfast.check']);
    const value = JSON.parse(/\[t\|(.*)\]/s.exec(answer)?.[1] ?? answer);
    expect(value).toMatchObject({ exitCode: 0, summary: expect.stringContaining('3 of 3') });
    expect(value.figures.map(({ label }: { readonly label: string }) => label)).toEqual(
      [...template.matchAll(/@\.label=="(\w+)"/g)].map(([, label]) => label),
    );
  });

  describe('Cockpit', () => {
    const password = 'only-in-this-test';
    let session: CockpitSession;

    beforeAll(async () => {
      for (const [user, role] of [
        ['ann', 'operate'],
        ['bob', 'view'],
      ]) {
        const add = `useradd -m -s /bin/bash -G holdfast-${role} ${user}`;
        await alpha.execOrThrow(['sh', '-c', `${add} && echo ${user}:${password} | chpasswd`]);
      }
      await alpha.execOrThrow(['systemctl', 'start', 'cockpit.socket']);
      session = await CockpitSession.start(lab, alpha);
    }, 120_000);
    afterAll(() => session?.end());

    async function confirmed(label: string, result: RegExp): Promise<void> {
      await session.click(`[aria-label="${label}"]`);
      await session.click('#confirm');
      await session.sees('#answer', result);
      await session.click('#close');
    }

    test('shows the status to the role view, and refuses its changes', async () => {
      await session.logIn('bob', password);
      await session.sees('h1', /^demo: no problems/);
      await session.sees('#resources', /job\s+running\s+alpha/);
      await session.click('[aria-label="Move job"]');
      await session.click('#confirm');
      await session.sees('#answer', /needs the role operate, and you have view/);
      expect(await session.on('#confirm', 'it.disabled')).toBe(true);
    });

    test('lets the role operate move, pause and clean up, under its own name', async () => {
      await session.logIn('ann', password);
      await session.click('[aria-label="Move job"]');
      await session.on('select', `{ it.value = 'gamma'; it.dispatchEvent(new Event('change')) }`);
      await session.sees('#answer', /^would change.*gamma/s);
      expect(await holdfast(alpha, 'resource', 'list')).toMatch(/job.*alpha/);
      await session.click('#confirm');
      await session.sees('#resources', /job\s+running\s+gamma/);
      await session.click('#close');
      await confirmed('Pause job', /^job .*maintenance/);
      await session.sees('#resources', /not managed/);
      await confirmed('Resume job', /^job .*maintenance/);
      await lab.host('gamma').execOrThrow(['sh', '-c', 'kill $(pgrep -xf "sleep 54321")']);
      const failures = async () =>
        /failures=(\d+)/.exec((await alpha.exec(['holdfast', 'check'])).stdout)?.[1];
      await until('the failure is known', async () => (await failures()) === '1');
      await confirmed('Clean up job', /^(?!would|Waiting)./);
      expect(await failures()).toBe('0');
      await confirmed('Standby beta', /^beta is on standby/);
      await confirmed('Online beta', /^beta may run resources/);
      expect(await holdfast(alpha, 'audit', '--user', 'ann')).toMatch(/move job/);
    });

    test('shows no old tables while the agent is away', async () => {
      await alpha.execOrThrow(['systemctl', 'stop', 'holdfast']);
      await session.sees('h1', /no data/);
      expect(await session.on('main', 'it.hidden')).toBe(true);
      await alpha.execOrThrow(['systemctl', 'start', 'holdfast']);
      await session.sees('h1', /^demo: no problems/);
    });
  });

  test('the local check of Checkmk has one line for each state', async () => {
    const check = () => alpha.execOrThrow([`${monitoring}/checkmk-holdfast`]);
    await until('all is well', async () => (await check()).startsWith('0 '));
    expect(await check()).toMatch(
      /^0 "holdfast" nodes=3\|resources=1\|failures=\d\|problems=0 3 of 3 nodes.*\n$/,
    );
    await lab.host('beta').powerOff();
    await until('it warns', async () =>
      /^[12] "holdfast" nodes=2\S+ .*beta.*\\n.*\n$/.test(await check()),
    );
    await alpha.execOrThrow(['systemctl', 'stop', 'holdfast']);
    expect(await check()).toMatch(/^3 "holdfast" - .+\n$/);
  });
});
