import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { config, holdfast, MachineCluster, TestPackages } from './machine-cluster.ts';

const soon = { timeout: 120_000, interval: 2000 };
const chatty = `  chatty: { agent: process, with: { command: "while :; do echo GET /shop-balancer; sleep 0.05; done", shell: "yes" } }\n`;
const base = config.replace('groups:', `${chatty}groups:`);

/** A repository with one package, as the only source of apt. */
const repository = `mkdir -p /srv/repository /srv/demo/DEBIAN /srv/demo/lib/systemd/system && cd /srv/repository &&
printf 'Package: demo\\nVersion: 1\\nArchitecture: all\\nMaintainer: test\\nDescription: test\\n' > /srv/demo/DEBIAN/control &&
printf '[Service]\\nExecStart=/bin/sleep 1000\\n' > /srv/demo/lib/systemd/system/demo.service &&
dpkg-deb --build /srv/demo demo.deb &&
{ cat /srv/demo/DEBIAN/control; echo Filename: ./demo.deb; echo Size: $(stat -c %s demo.deb); echo SHA256: $(sha256sum < demo.deb | cut -c1-64); } > Packages &&
rm -f /etc/apt/sources.list.d/* && echo 'deb [trusted=yes] file:/srv/repository ./' > /etc/apt/sources.list && apt-get update -q`;

describe('on hosts with systemd and a journal', () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;
  let alpha: Host;

  beforeAll(async () => {
    const { deb } = await packages.current();
    cluster = await MachineCluster.up('test-ready', deb, { packages: ['haproxy'] }, base);
    alpha = cluster.lab.host('alpha');
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });

  /** Resolves with the warnings. */
  async function apply(text: string, ...flags: readonly string[]): Promise<string> {
    const { exitCode, stderr } = await alpha.exec(
      ['holdfast', 'apply', '-f', '-', '--yes', ...flags],
      { input: text },
    );
    expect(exitCode, stderr).toBe(0);
    return stderr;
  }

  const says = async (...argv: readonly string[]): Promise<string> =>
    (await alpha.exec(['holdfast', ...argv])).stdout.replace(/\s+/g, ' ');

  test('a farm and a web server that want the same port are named, and so is the error of HAProxy', async () => {
    const web = (await cluster.activeHost()).name;
    const others = cluster.lab.hosts.map(({ name }) => name).filter((name) => name !== web);
    await holdfast(alpha, 'resource', 'move', 'chatty', web, '--wait');
    const farm = `farms: { shop: { on: [alpha, beta, gamma], listen: [10.77.0.101/24:80], to: [10.77.0.1:8080] } }\n`;
    const taken = `shop-balancer cannot start on ${web}: port 80 is in use by nginx.service`;
    expect(await apply(base + farm, '--dry-run')).toContain(taken);
    await apply(base + farm);
    const blocked = `web cannot start on ${others.join(' and ')}: port 80 is in use by shop-balancer`;
    await expect.poll(() => says('status', '--all'), soon).toContain(blocked);
    expect(await says('status', '--all')).toContain(taken);
    expect(await says('doctor')).toContain(blocked);
    expect(await says('simulate', `--fail=${web}`)).toMatch(/not ready: web cannot start on/);
    await expect.poll(() => says('events'), soon).toMatch(/exit code 1: .*cannot bind socket/);
    const logs = await says('logs', '--resource=shop-balancer', `--node=${web}`);
    expect(logs).toMatch(/holdfast.shop-balancer.* cannot bind socket/);
    expect(logs).not.toContain('GET /');
    expect(await says('status', 'shop-balancer')).not.toContain('GET /');
    await apply(base);
    await cluster.settled();
  });

  test('a new server without a package is named, and gets it with --install', async () => {
    const gamma = cluster.lab.host('gamma');
    for (const host of cluster.lab.hosts) {
      await host.execOrThrow(['sh', '-c', repository]);
      if (host !== gamma) await host.execOrThrow(['apt-get', 'install', '-y', 'demo']);
    }
    const missing = 'demo cannot start on gamma: there is no unit demo.service';
    expect(
      await apply(base.replace('groups:', '  demo: { agent: "systemd:demo" }\ngroups:')),
    ).toContain(missing);
    await expect.poll(() => says('status'), soon).toContain(missing);

    await gamma.execOrThrow(['systemctl', 'stop', 'holdfast']);
    await gamma.execOrThrow(['rm', '-r', '/etc/holdfast', '/var/lib/holdfast']);
    await alpha.copyIn(join(cluster.lab.directory, 'ssh-key'), '/srv/ssh-key');
    await alpha.execOrThrow(['sh', '-c', 'install -m 600 /srv/ssh-key ~root/.ssh/id_ed25519']);
    const replace = [
      'node',
      'replace',
      'gamma',
      `root@${gamma.address()}`,
      '--accept-new-host-keys',
    ];
    expect(await holdfast(alpha, ...replace, '--dry-run')).toMatch(
      /warning: lacks systemd:demo.*apt-get install demo, or --install/,
    );
    expect(await holdfast(alpha, ...replace, '--install')).toContain('installed demo');
    await cluster.settled();
    expect(await gamma.execOrThrow(['systemctl', 'cat', 'demo'])).toContain('sleep 1000');
  });
});
