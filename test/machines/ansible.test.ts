import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runOrThrow } from '../lab/command.ts';
import { Lab } from '../lab/lab.ts';
import { projectRoot } from '../lab/project.ts';
import { sshKeyFile } from '../lab/ssh.ts';
import { holdfast, TestPackages } from './machine-cluster.ts';

const config = `cluster: demo
resources:
  job: { agent: process, with: { command: "sleep 54321" } }
`;

const password = 'two $words "ä"';
const example = join(projectRoot, 'examples/ansible');

describe('the Ansible collection of the examples, on hosts that were just installed', () => {
  const packages = new TestPackages();
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-ansible-'));
  let lab: Lab;

  beforeAll(async () => {
    const { deb } = await packages.current();
    lab = await Lab.up({ name: 'test-ansible', hosts: 4, machines: true, owned: true });
    writeFileSync(join(directory, 'cluster.yaml'), config);
    writeFileSync(join(directory, 'inventory.yml'), inventory(deb));
  });
  afterAll(async () => {
    await lab?.down();
    packages.remove();
    rmSync(directory, { recursive: true, force: true });
  });

  function inventory(deb: string): string {
    const hosts = lab.hosts.map(
      (host) =>
        `    ${host.name}: { ansible_host: ${host.address(0)}, holdfast_links: [${host.address(0)}, ${host.address(1)}] }`,
    );
    return [
      'cluster:',
      '  vars:',
      '    ansible_user: root',
      '    ansible_python_interpreter: /usr/bin/python3',
      '    holdfast_cluster: demo',
      `    holdfast_package: ${deb}`,
      `    holdfast_config: ${join(directory, 'cluster.yaml')}`,
      `    holdfast_secrets: { ipmi: '${password}' }`,
      '  hosts:',
      ...hosts,
      '',
    ].join('\n');
  }

  const play = (...more: readonly string[]) => playbook(join(example, 'site.yml'), ...more);

  /** What became of each host: `changed`, `failed`, … by the last lines of the play. */
  async function playbook(
    file: string,
    ...more: readonly string[]
  ): Promise<{ readonly changed: number; readonly failed: number; readonly text: string }> {
    const argv = [
      'env',
      'ANSIBLE_HOST_KEY_CHECKING=False',
      `ANSIBLE_LOCAL_TEMP=${directory}`,
      `ANSIBLE_HOME=${directory}`,
      'PYTHONDONTWRITEBYTECODE=1',
      'LC_ALL=C.UTF-8',
      'ansible-playbook',
      ...['-i', join(directory, 'inventory.yml'), '--private-key', sshKeyFile(lab.directory)],
      ...['--ssh-common-args', '-F none -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR'],
      ...more,
      file,
    ];
    const { stdout, stderr } = await lab.execOutside(argv, { timeoutMs: 600_000 });
    const sum = (what: string): number =>
      [...stdout.matchAll(new RegExp(` ${what}=(\\d+)`, 'g'))].reduce(
        (all, match) => all + Number(match[1]),
        0,
      );
    const text = `${stdout}\n${stderr}`;
    return { changed: sum('changed'), failed: sum('failed') + sum('unreachable'), text };
  }

  /** All but the last host. */
  const three = ['--limit', 'all[0:2]'];

  test('makes a cluster of them, and changes nothing the second time', {
    timeout: 900_000,
  }, async () => {
    const first = await play(...three);
    expect(first.failed, first.text).toBe(0);
    expect(first.changed).toBeGreaterThan(5);
    const [host] = lab.hosts;
    if (host === undefined) throw new Error('no host');
    const { nodes } = JSON.parse(await holdfast(host, 'node', 'list', '--json'));
    expect(nodes.map(({ state }: { readonly state: string }) => state)).toEqual([
      'online',
      'online',
      'online',
    ]);
    const second = await play('-v', ...three);
    expect(second.text).not.toContain('$words');
    expect(await lab.host('gamma').readFile('/etc/holdfast/secrets/ipmi')).toContain(password);
    expect(second.failed, second.text).toBe(0);
    expect(second.changed, second.text).toBe(0);
  });

  test('says in check mode what a new configuration would change, and changes nothing', {
    timeout: 900_000,
  }, async () => {
    const same = await play('--check', ...three);
    expect(same.failed, same.text).toBe(0);
    expect(same.changed, same.text).toBe(0);
    writeFileSync(join(directory, 'cluster.yaml'), config.replace('54321', '54322'));
    const other = await play('--check', ...three);
    expect(other.failed, other.text).toBe(0);
    expect(other.changed, other.text).toBe(1);
    const [host] = lab.hosts;
    if (host === undefined) throw new Error('no host');
    expect(await holdfast(host, 'config', 'show')).toContain('54321');
    writeFileSync(join(directory, 'cluster.yaml'), config);
  });

  test('begins no second cluster while the members of the first are stopped', {
    timeout: 900_000,
  }, async () => {
    const members = lab.hosts.slice(0, 3);
    for (const host of members) await host.execOrThrow(['systemctl', 'stop', 'holdfast']);
    const refused = await play('--limit', 'all[3]');
    expect(refused.failed, refused.text).toBe(1);
    expect(refused.text).toContain('No member answers');
    for (const host of members) await host.execOrThrow(['systemctl', 'start', 'holdfast']);
  });

  test('lets a host that is played alone join the cluster that is there', {
    timeout: 900_000,
  }, async () => {
    const added = await play('--limit', 'all[3]');
    expect(added.failed, added.text).toBe(0);
    const running: string[] = [];
    for (const host of lab.hosts) {
      const { nodes } = JSON.parse(await holdfast(host, 'node', 'list', '--json'));
      expect(nodes).toHaveLength(4);
      const { stdout } = await host.exec(['pgrep', '-f', '[s]leep 54321']);
      if (stdout.trim() !== '') running.push(host.name);
    }
    expect(running).toHaveLength(1);
  });

  test('has modules that work in a playbook elsewhere, once it is installed', {
    timeout: 900_000,
  }, async () => {
    const ansible = (...argv: readonly string[]) =>
      runOrThrow(['env', `ANSIBLE_HOME=${directory}`, 'LC_ALL=C.UTF-8', ...argv]);
    const source = join(example, 'collections/ansible_collections/holdfast/cluster');
    await ansible('ansible-galaxy', 'collection', 'install', '--offline', source);
    const modules = ['config', 'node', 'secret'].map((name) => `holdfast.cluster.${name}`);
    const manual = JSON.parse(await ansible('ansible-doc', '--json', ...modules));
    expect(Object.keys(manual)).toEqual(modules);
    const played = await playbook(join(import.meta.dirname, 'testdata/ansible-modules.yml'));
    expect(played.failed, played.text).toBe(0);
    expect(played.text).toContain('All assertions passed');
    const { nodes } = JSON.parse(await holdfast(lab.host('alpha'), 'node', 'list', '--json'));
    expect(nodes).toMatchObject([{ state: 'online' }, { state: 'online' }, { state: 'online' }]);
  });
});
