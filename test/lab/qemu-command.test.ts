import { describe, expect, test } from 'vitest';
import { checkedKernelPlan, checkKvm, type KernelOptions } from './kernel-plan.ts';
import { labFile } from './project.ts';
import { qemuCommand } from './qemu-command.ts';

const plan = { name: 'demo', hosts: ['alpha', 'beta'], links: 2, mtu: 1500 };

/** An hour after the lab was made at midnight. */
function commandOf(options: KernelOptions): string {
  const sinceMs = Date.UTC(2030, 0, 1);
  return qemuCommand({
    plan,
    kernels: { ...checkedKernelPlan(plan, options), sinceMs },
    host: 'beta',
    labDirectory: '/lab',
    image: '/image',
    frequencyKhz: 2_000_000,
    nowMs: sinceMs + 3_600_000,
  }).join(' ');
}

describe('a host with a kernel', () => {
  test('is emulated in software unless KVM is asked for, and all its clocks are slow', () => {
    const command = commandOf({});
    expect(command).not.toContain('kvm');
    expect(command).toMatch(/^env LD_PRELOAD=\/lab\/slow-clock.so qemu-system-x86_64 .*-accel tcg/);
    expect(command).toContain('tsc_early_khz=8000000');
    expect(command).toContain('base=2030-01-01T00:15:00');
  });

  test('has real clocks with KVM, and no emulation to fall back to', () => {
    const command = commandOf({ kvm: true });
    expect(command).toMatch(/^qemu-system-x86_64 .*-accel kvm -cpu host/);
    expect(command).not.toMatch(/tcg|tsc/);
    expect(command).toContain('base=2030-01-01T01:00:00');
  });

  test('is refused KVM on a machine without it', () => {
    expect(() => checkKvm(labFile('no-kvm'))).toThrow(
      /KVM is not available \(.*no-kvm: ENOENT\): leave out --kvm/,
    );
  });

  test.each<[KernelOptions, string]>([
    [{ kvm: true, slow: 4 }, 'with KVM the clocks cannot be slowed'],
    [{ slow: 0.5 }, 'want 1 to 50'],
    [{ memoryMb: 64 }, 'want at least 256'],
    [{ watchdog: { gamma: 'tco' } }, '"gamma": no such host'],
    [{ disks: [{ name: 'a,b', sizeMb: 1 }] }, 'disk name "a,b"'],
    [{ disks: [{ name: 'root', sizeMb: 1 }] }, 'two disks with one name'],
    [{ disks: [{ name: 'own', sizeMb: 0 }] }, 'disk own of 0 MiB'],
  ])('cannot be made with %j', (options, complaint) => {
    expect(() => checkedKernelPlan(plan, options)).toThrow(complaint);
  });
});
