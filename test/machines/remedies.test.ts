/** The remedies that are commands of a host: each problem is made on a machine, and the command is typed as it is printed. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { copiedMachineId } from '../remedies/on-hosts.ts';
import { looks, onHosts, recovery } from '../remedies/table.ts';
import { holdfast, MachineCluster, TestPackages } from './machine-cluster.ts';

const soon = { timeout: 90_000, interval: 1000 };

describe('a command that is proposed for a host', () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;
  let alpha: Host;
  let gamma: Host;

  beforeAll(async () => {
    const { deb } = await packages.current();
    cluster = await MachineCluster.up('test-remedy', deb);
    [alpha, gamma] = [cluster.lab.host('alpha'), cluster.lab.host('gamma')];
    await alpha.execOrThrow(['sh', '-c', copiedMachineId]);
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

  test.each(looks)('%s works', async (line) => {
    const { stdout, stderr } = await gamma.exec(['sh', '-c', line]);
    expect([stdout === '', stderr]).toEqual([false, '']);
  });

  test.each(onHosts.map((item) => [item.proposes, item] as const))('%s', async (_, item) => {
    const { cause, finds, proposes, fills = {}, shows, repair } = item;
    const screen = (): Promise<string> => screenOf(alpha, item.screen);
    await gamma.execOrThrow(['sh', '-c', cause]);
    await expect.poll(screen, soon).toMatch(finds);
    expect(await screen()).toContain(proposes);
    const typed = proposes.replace(/[A-Z]{2,}/g, (name) => fills[name] ?? name);
    const { stdout, stderr, exitCode } = await gamma.exec(['sh', '-c', typed]);
    if (shows === undefined) expect(exitCode, stderr).toBe(0);
    else expect(stdout).toMatch(shows);
    if (repair !== undefined) await gamma.execOrThrow(['sh', '-c', repair]);
    await expect.poll(screen, soon).not.toMatch(finds);
    await cluster.settled();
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
