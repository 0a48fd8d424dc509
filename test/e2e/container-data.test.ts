/** The volumes of containers with a real podman, on one node. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { agentPid } from '../bench/bench-cluster.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { nodePath } from '../lab/project.ts';
import { packageOf } from '../machines/former-release.ts';
import { removeScratch } from '../remove-scratch.ts';
import { agentUnit, holdfast, linkFlags, startAgent, TestCluster } from './cluster.ts';
import { builtPrograms } from './programs.ts';
import { exampleImage, installPodman } from './services/podman.ts';

const name = `volumes${process.pid % 100_000}`;

let cluster: TestCluster;
let host: Host;
afterEach(() => cluster?.down());

/** Builds `localhost/db`, which declares these volumes. */
async function buildImage(...volumes: readonly string[]): Promise<void> {
  const build = 'cat | podman build --quiet --pull=never -t localhost/db -f - /var/www/site';
  const input = `FROM ${exampleImage}\nVOLUME ${volumes.join(' ')}\n`;
  await host.execOrThrow(['sh', '-c', build], { input });
}

function config(more = ''): string {
  const given = `image: localhost/db, network: none, volumes: "/short named:/named"${more}`;
  return `cluster: lab\nresources:\n  db: { agent: container, with: { ${given} } }\n`;
}

function inside(script: string): Promise<string> {
  return host.execOrThrow(['podman', 'exec', 'holdfast-db', 'sh', '-c', script]);
}

const write = (paths: string): Promise<string> =>
  inside(`for path in ${paths}; do echo "$path" >>"$path/orders"; done; busybox sync`);

/** The directories that still have what `write` has put there. */
async function kept(): Promise<readonly string[]> {
  await cluster.untilCalm();
  return (await inside('cat /*/orders')).trim().split('\n');
}

describe('the volumes of a container', () => {
  it('outlive a restart, a crash, a change, a power-off and a removal; its own layer does not', async () => {
    const prepare = (each: Host): Promise<void> => installPodman(each);
    cluster = await TestCluster.up({ name, hosts: 1, config: 'cluster: lab\n', prepare });
    host = cluster.host('alpha');
    await buildImage('/image');
    const option = ', options: "--mount=type=volume,dst=/option"';
    await cluster.configure(config(option));
    const { facts } = await cluster.untilCalm();
    expect([facts.failures, facts.data?.found]).toEqual([
      [],
      [{ resource: 'db', paths: ['/image'] }],
    ]);
    const all = ['/image', '/named', '/option', '/short'];
    await write(`${all.join(' ')} /tmp`);
    await holdfast(host, ['resource', 'restart', 'db', '--wait']);
    expect(await kept()).toEqual(all);

    const since = await cluster.lastEvent();
    await host.execOrThrow(['podman', 'kill', 'holdfast-db']);
    await cluster.untilEvent(({ what }) => what.kind === 'failed', since);
    expect(await kept()).toEqual(all);

    // The same name is another image now, with one more volume.
    await buildImage('/image', '/later');
    await cluster.configure(config(`${option}, env.NEW: "1"`));
    expect(await kept()).toEqual(all);
    await write('/later');
    await host.powerOff();
    await host.powerOn();
    expect(await kept()).toEqual([...all, '/later'].toSorted());

    await cluster.configure('cluster: lab\n');
    await cluster.untilCalm();
    await cluster.configure(config(option));
    expect(await kept()).toHaveLength(5);
    expect(await holdfast(host, ['resource', 'data', 'db'])).toMatch(
      /volume holdfast-db_image and volume holdfast-db_later on alpha, and starts only there/,
    );
  });

  it('outlive an upgrade while it runs', async () => {
    // The earlier releases start no container with the podman of Debian 13.
    vi.stubEnv('HOLDFAST_PODMAN', 'bookworm');
    const scratch = mkdtempSync(join(tmpdir(), 'holdfast-former-'));
    const deb = await packageOf('816e21c3', scratch).finally(() => removeScratch(scratch));
    cluster = TestCluster.on(await Lab.up({ name, hosts: 1, owned: true }));
    host = cluster.host('alpha');
    await installPodman(host);
    await buildImage('/image');
    await host.copyIn(deb, '/var/former.deb');
    await host.execOrThrow(['dpkg-deb', '--extract', '/var/former.deb', '/var/former']);
    const use = (programs: string) => host.execOrThrow(['ln', '-sfn', programs, '/var/programs']);
    await use('/var/former/usr/lib/holdfast/dist');
    const init = ['cluster', 'init', 'lab', ...linkFlags(host), '--file=-'];
    await host.execOrThrow([nodePath, '/var/programs/cli.js', ...init], { input: config() });
    const unit = await agentUnit();
    await startAgent(host, { ...unit, argv: unit.argv.with(-1, '/var/programs/heart.js') });
    await cluster.untilCalm();
    await write('/image /named');
    const id = () => host.execOrThrow(['podman', 'inspect', '--format={{.Id}}', 'holdfast-db']);
    const before = await id();

    await use(await builtPrograms());
    const agent = await agentPid(host);
    await host.signalUnit('holdfast', 'SIGKILL');
    await host.exec(['kill', '-KILL', agent]);
    await cluster.until('the new version', ({ facts }) => (facts.members[0]?.level ?? 0) >= 15);
    await holdfast(host, ['cluster', 'upgrade', '--finish', '--yes']);
    await cluster.until('the probe', ({ facts }) => facts.data?.found[0]?.paths[0] === '/image');
    expect(await id()).toBe(before);
    await write('/short');
    await holdfast(host, ['resource', 'restart', 'db', '--wait']);
    expect(await kept()).toEqual(['/image', '/named', '/short']);
    expect(await host.execOrThrow(['podman', 'volume', 'ls', '--quiet'])).not.toMatch(/\w{64}/);
  });
});
