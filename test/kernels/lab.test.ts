import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';

const patience = { timeout: 120_000, interval: 200 };

describe('a host with a kernel', () => {
  let lab: Lab;
  let host: Host;

  beforeAll(async () => {
    lab = await Lab.up({
      name: `kernels-${process.pid % 10_000}`,
      hosts: 1,
      owned: true,
      say: console.error,
      kernels: { afterReset: 'off', disks: [{ name: 'own', sizeMb: 8, sectorBytes: 4096 }] },
    });
    host = lab.host('alpha');
  });
  afterAll(() => lab?.down());

  const uptimeMs = async (): Promise<number> =>
    Number.parseFloat(await host.readFile('/proc/uptime')) * 1000;
  const answersPing = async (): Promise<boolean> =>
    (await lab.execOutside(['ping', '-c1', '-W2', host.address()])).exitCode === 0;

  it('has a clock that is slower by the factor of the lab', async () => {
    const began = performance.now();
    const first = await uptimeMs();
    const innerBegan = performance.now();
    await host.execOrThrow(['sleep', '1']);
    const innerMs = performance.now() - innerBegan;
    const realMs = ((await uptimeMs()) - first) * lab.slow;
    expect(realMs).toBeGreaterThan(innerMs * 0.98);
    expect(realMs).toBeLessThan((performance.now() - began) * 1.02);
  });

  it('loses its carrier with its cable, and still takes commands', async () => {
    const carrier = (): Promise<string> => host.readFile('/sys/class/net/net0/carrier');
    await lab.cut('alpha', 0);
    await expect.poll(carrier, patience).toBe('0\n');
    await lab.heal();
    await expect.poll(answersPing, patience).toBe(true);
  });

  it('answers packets while it is frozen, and none while it is paused', async () => {
    await host.freeze();
    expect([host.state, await answersPing()]).toEqual(['frozen', true]);
    await host.thaw();
    await host.kernel.pause();
    expect([host.state, await answersPing()]).toEqual(['paused', false]);
    await expect(host.exec(['true'])).rejects.toThrow('alpha is paused');
    await host.kernel.resume();
    expect(await host.execOrThrow(['hostname'])).toBe('alpha\n');
  });

  it('cannot kill a process that waits for a disk that hangs', async () => {
    await host.kernel.hangDisk('own');
    const reader = host.spawn([
      'dd',
      'if=/dev/disk/by-id/virtio-own',
      'of=/dev/null',
      'bs=4096',
      'iflag=direct',
    ]);
    const state = async (): Promise<string> =>
      (await host.exec(['ps', '-C', 'dd', '-o', 'state='])).stdout;
    await expect.poll(state, patience).toBe('D\n');
    await host.execOrThrow(['pkill', '-KILL', '-x', 'dd']);
    expect(await state()).toBe('D\n');
    await host.kernel.releaseDisk('own');
    expect((await reader.ended).exitCode).not.toBe(0);
  });

  it('stays off after a reset if the lab says so, and leaves its last words', async () => {
    await host.exec(['sh', '-c', 'echo b >/proc/sysrq-trigger']);
    await host.waitUntilOff();
    expect(host.kernel.resets()).toHaveLength(1);
    expect(host.kernel.console()).toContain('sysrq: Resetting');
  });
});
