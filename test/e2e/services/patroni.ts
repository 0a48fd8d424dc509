import { expect, vi } from 'vitest';
import type { Host } from '../../lab/host.ts';
import type { TestCluster } from '../cluster.ts';

export const asPostgres: readonly string[] = [
  'setpriv',
  '--reuid=postgres',
  '--regid=postgres',
  '--init-groups',
];

const unpacked = '/var/lib/other-patroni';
const hostsWithOther = new WeakSet<Host>();

/** From now on the host runs the Patroni of this package, with the Python and the libraries of the machine. */
export async function installPatroni(host: Host, deb: string): Promise<void> {
  await host.copyIn(deb, `${unpacked}.deb`);
  await host.execOrThrow(['dpkg-deb', '--extract', `${unpacked}.deb`, unpacked]);
  hostsWithOther.add(host);
}

function program(host: Host, name: 'patroni' | 'patronictl'): readonly string[] {
  if (!hostsWithOther.has(host)) return [`/usr/bin/${name}`];
  const modules = `PYTHONPATH=${unpacked}/usr/lib/python3/dist-packages`;
  return ['env', modules, `${unpacked}/usr/bin/${name}`];
}

/** Starts Patroni with a configuration for alpha, which gets the name and the addresses of the host. */
export async function startPatroni(host: Host, configuration: string): Promise<void> {
  const text = configuration
    .replace('name: alpha', `name: ${host.name}`)
    .replaceAll(/(?<=(?:listen|connect_address): )10\.77\.0\.1/g, host.address(0));
  await host.writeFile('/etc/patroni/config.yml', text);
  const directory = ['install', '-d', '-o', 'postgres', '-g', 'postgres'];
  await host.execOrThrow([...directory, '/var/lib/postgresql/15', '/run/postgresql']);
  await host.startUnit({
    name: 'patroni',
    argv: [...asPostgres, ...program(host, 'patroni'), '/etc/patroni/config.yml'],
    env: { HOME: '/var/lib/postgresql' },
    restart: 'always',
    // As in Debian's unit: PostgreSQL outlives a Patroni that is paused.
    killMode: 'process',
  });
}

interface PatroniMember {
  readonly Member: string;
  readonly Role: string;
  readonly State: string;
}

async function patroniMembers(host: Host): Promise<readonly PatroniMember[]> {
  return JSON.parse(await patronictl(host, 'list', '--format', 'json')) as readonly PatroniMember[];
}

export function patronictl(host: Host, ...words: readonly string[]): Promise<string> {
  const argv = [...program(host, 'patronictl'), '-c', '/etc/patroni/config.yml', ...words];
  return host.execOrThrow(argv, { timeoutMs: 120_000 });
}

/** The name of the synchronous standby, once all databases run: only that one can be promoted. */
export async function untilStandby(cluster: TestCluster, primary: Host): Promise<string> {
  const standby = async (): Promise<string> => {
    const members = await patroniMembers(primary);
    const running = members.filter(({ State }) => /running|streaming/.test(State));
    expect(running).toHaveLength(cluster.running.length);
    const found = running.find(({ Role }) => Role === 'Sync Standby');
    expect(found).toBeDefined();
    return found?.Member ?? '';
  };
  return await vi.waitFor(standby, { timeout: 120_000, interval: 2000 });
}

/** The host on which Patroni answers that it runs the primary. */
export async function untilPrimary(cluster: TestCluster): Promise<Host> {
  let found: Host | undefined;
  const ask = async (host: Host): Promise<boolean> => {
    const url = `http://${host.address(0)}:8008/primary`;
    const { stdout } = await host.exec([
      'curl',
      '-s',
      '-o',
      '/dev/null',
      '-w',
      '%{http_code}',
      url,
    ]);
    if (stdout === '200') found = host;
    return stdout === '200';
  };
  await expect
    .poll(async () => (await Promise.all(cluster.running.map(ask))).filter(Boolean).length, {
      timeout: 120_000,
      interval: 500,
    })
    .toBe(1);
  return found as Host;
}

export async function sql(host: Host, statement: string): Promise<string> {
  return await host.execOrThrow([...asPostgres, 'psql', '-X', '-A', '-t', '-c', statement]);
}

/** The host of the primary, once all databases have a table `orders` with the number 42. */
export async function replicated(cluster: TestCluster): Promise<Host> {
  const first = await untilPrimary(cluster);
  await sql(first, 'create table orders (number integer)');
  await sql(first, 'insert into orders values (42)');
  await untilStandby(cluster, first);
  return first;
}

/** Lets Patroni write to the ports of its own node, as the manual says. The hosts lack the groups of the package. */
export async function admitPatroni(host: Host): Promise<void> {
  await host.execOrThrow(['groupadd', '--force', '--system', 'holdfast-register']);
  await host.execOrThrow(['usermod', '-aG', 'holdfast-register', 'postgres']);
}
