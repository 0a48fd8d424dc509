/** The remedies that are commands of a host: each problem is made on a machine, and the command is typed as it is printed. */

import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { follow } from '../remedies/follow.ts';
import { copiedMachineId } from '../remedies/on-hosts.ts';
import { looks, onHosts, recovery } from '../remedies/table.ts';
import { holdfast, install, MachineCluster, TestPackages } from './machine-cluster.ts';

const soon = { timeout: 90_000, interval: 1000 };

describe('a command that is proposed for a host', () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;
  let alpha: Host;
  let gamma: Host;
  let deb: string;

  beforeAll(async () => {
    ({ deb } = await packages.current());
    cluster = await MachineCluster.up('test-remedy', deb, { packages: ['faketime', 'haproxy'] });
    [alpha, gamma] = [cluster.lab.host('alpha'), cluster.lab.host('gamma')];
    await alpha.execOrThrow(['sh', '-c', copiedMachineId]);
    await alpha.execOrThrow(['cp', '/srv/cluster.yaml', '/run/lab/shared']);
    await holdfast(alpha, 'resource', 'move', 'site', 'alpha', '--wait');
    await holdfast(alpha, 'resource', 'move', 'job', 'alpha', '--wait');
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });

  async function screenOf(host: Host, screen: string): Promise<string> {
    const { stdout } = await host.exec([
      'holdfast',
      screen,
      ...(screen === 'status' ? ['--all'] : []),
    ]);
    expect(stdout).not.toBe('');
    return stdout.replace(/\s+/g, ' ');
  }

  async function type(host: Host, line: string | undefined): Promise<void> {
    if (line !== undefined) await host.execOrThrow(['sh', '-c', line]);
  }

  test.each(looks)('%s works', async (line) => {
    const { stdout, stderr } = await gamma.exec(['sh', '-c', line]);
    expect([stdout === '', stderr]).toEqual([false, '']);
  });

  test.each(onHosts.map((item) => [item.proposes, item] as const))('%s', async (_, item) => {
    const { everywhere, cause, finds, proposes, fills = {}, before, shows, repair, after } = item;
    const screen = (): Promise<string> => screenOf(alpha, item.screen);
    for (const host of cluster.lab.hosts) await type(host, everywhere);
    await type(gamma, cause);
    await expect.poll(screen, soon).toMatch(finds);
    await expect.poll(screen, soon).toContain(proposes);
    await type(gamma, before);
    const typed = proposes
      .replace(/^on [\w ]+: /, '')
      .replace(/[A-Z]{2,}/g, (name) => fills[name] ?? name);
    for (const host of proposes.startsWith('on all nodes') ? cluster.lab.hosts : [gamma]) {
      const { stdout, stderr, exitCode } = await host.exec(['sh', '-c', typed]);
      if (shows === undefined) expect(exitCode, stderr).toBe(0);
      else expect(stdout).toMatch(shows);
    }
    await type(gamma, repair);
    await expect.poll(screen, soon).not.toMatch(finds);
    await type(gamma, after);
    await cluster.settled();
  });

  test('the first start of a node that was added', async () => {
    await holdfast(alpha, 'node', 'remove', 'gamma', '--leave', '--yes');
    expect(await gamma.execOrThrow(['ls', '/etc/holdfast'])).not.toContain('authority.key');
    await type(gamma, 'systemctl stop holdfast; rm -r /var/lib/holdfast /etc/holdfast/*');
    const { token } = JSON.parse(await holdfast(alpha, 'cluster', 'token', '--json'));
    const links = [0, 1].flatMap((path) => ['--link', gamma.address(path)]);
    await holdfast(gamma, 'cluster', 'join', token, ...links);
    await follow(alpha, {
      code: 'node-absent',
      proposes: 'on gamma: systemctl start holdfast',
      on: [gamma],
    });
    await cluster.settled();
  });

  test('holdfast cluster upgrade --package FILE', async () => {
    const status = (): Promise<string> => screenOf(alpha, 'status');
    await install(gamma, await packages.withVersion(deb, '99.0.0'));
    await expect
      .poll(status, soon)
      .toContain('on alpha and beta; 99.0.0 on gamma holdfast cluster upgrade --package FILE');
    await cluster.settled();
    await follow(gamma, {
      code: 'version-skew',
      proposes: 'holdfast cluster upgrade --package FILE',
      fills: { FILE: '/srv/holdfast.deb' },
      answer: 'machines',
    });
  });

  test('a witness for two nodes', async () => {
    await holdfast(alpha, 'node', 'remove', 'gamma', '--leave', '--yes');
    await type(gamma, 'systemctl stop holdfast; rm -r /var/lib/holdfast /etc/holdfast/*');
    await alpha.copyIn(join(cluster.lab.directory, 'ssh-key'), '/srv/ssh-key');
    await type(
      alpha,
      'cd ~root/.ssh; install -m 600 /srv/ssh-key id_ed25519; ssh-keyscan gamma > known_hosts',
    );
    await follow(alpha, {
      code: 'single-point-of-failure',
      proposes: 'holdfast node add root@HOST, then holdfast node role HOST witness',
      fills: { HOST: 'gamma' },
    });
    await expect
      .poll(() => screenOf(alpha, 'status'), soon)
      .toMatch(/3 of 3 nodes.*gamma online witness/);
  });

  test(recovery, async () => {
    const beta = cluster.lab.host('beta');
    await holdfast(alpha, 'resource', 'set', 'site', 'overlap=allowed');
    await holdfast(alpha, 'node', 'remove', 'gamma', '--leave', '--yes');
    await holdfast(alpha, 'node', 'role', 'beta', 'learner');
    await expect
      .poll(() => screenOf(beta, 'status'), soon)
      .toMatch(/2 of 2 nodes, leader alpha.* learner/);
    await alpha.powerOff();
    await expect.poll(() => screenOf(beta, 'status'), soon).toContain(recovery);
    // The command asks at a terminal.
    await beta.execOrThrow(['script', '-qec', recovery, '/dev/null'], { input: 'alpha\n' });
    await expect
      .poll(() => screenOf(beta, 'status'), soon)
      .toMatch(/leader beta.* job +running +beta/);
    expect(await cluster.activeHost()).toBe(beta);
  });
});
