import { accessSync, constants } from 'node:fs';
import { LabError, LabUsageError } from './lab-error.ts';
import type { LabPlan } from './topology.ts';

/** `tco` is the timer in Intel's chipsets; `softdog` is a timer of the kernel. */
export const watchdogDevices = ['none', 'i6300esb', 'tco', 'softdog'] as const;
export type WatchdogDevice = (typeof watchdogDevices)[number];

/** An empty disk beside the system's: `/dev/disk/by-id/virtio-NAME` on every host. */
export interface KernelDisk {
  readonly name: string;
  readonly sizeMb: number;
  /** True: all hosts have the same one. Default: each has its own. */
  readonly shared?: boolean | undefined;
  /** Default: 512. */
  readonly sectorBytes?: 512 | 4096 | undefined;
}

/** How hosts with a kernel of their own are built. */
export interface KernelOptions {
  /** All their clocks run this many times slower than real time. Default: 4, and 1 with KVM. */
  readonly slow?: number | undefined;
  /** True: KVM instead of software emulation. */
  readonly kvm?: boolean | undefined;
  /** One for all hosts, or by their names. Default: none. */
  readonly watchdog?: WatchdogDevice | Readonly<Record<string, WatchdogDevice>> | undefined;
  readonly disks?: readonly KernelDisk[] | undefined;
  /** A Debian package that is installed before the first boot. */
  readonly deb?: string | undefined;
  /** Default: 1024. */
  readonly memoryMb?: number | undefined;
  /** Added to the kernel's command line, for example `softdog.nowayout=1`. */
  readonly kernelArguments?: readonly string[] | undefined;
  /** What follows a reset or a reboot. Default: `boot`, as on a real machine. */
  readonly afterReset?: 'boot' | 'off' | undefined;
}

/** The options, checked and complete. */
export interface KernelPlan {
  readonly slow: number;
  readonly kvm: boolean;
  readonly watchdogs: Readonly<Record<string, WatchdogDevice>>;
  readonly disks: readonly KernelDisk[];
  readonly memoryMb: number;
  readonly kernelArguments: readonly string[];
  readonly afterReset: 'boot' | 'off';
  /** The moment at which the wall clocks of the hosts agreed with the real one. */
  readonly sinceMs: number;
}

const usualSlow = 4;
const slowMax = 50;
/** The serial number of a virtio disk has at most 20 characters. */
const diskName = /^[a-z][a-z0-9]{0,19}$/;

/** Throws LabUsageError with one line that names the wrong value. */
export function checkedKernelPlan(plan: LabPlan, options: KernelOptions): KernelPlan {
  const { kvm = false, watchdog = 'none', disks = [], memoryMb = 1024 } = options;
  const { slow = kvm ? 1 : usualSlow, kernelArguments = [], afterReset = 'boot' } = options;
  if (!Number.isInteger(slow) || slow < 1 || slow > slowMax) {
    throw new LabUsageError(`clocks ${slow} times slower: want 1 to ${slowMax}`);
  }
  if (kvm && slow !== 1) throw new LabUsageError('with KVM the clocks cannot be slowed');
  if (!Number.isInteger(memoryMb) || memoryMb < 256) {
    throw new LabUsageError(`${memoryMb} MiB of memory: want at least 256`);
  }
  checkDisks(disks);
  const watchdogs =
    typeof watchdog === 'string'
      ? Object.fromEntries(plan.hosts.map((host) => [host, watchdog]))
      : watchdog;
  const stranger = Object.keys(watchdogs).find((host) => !plan.hosts.includes(host));
  if (stranger !== undefined) throw new LabUsageError(`a watchdog for "${stranger}": no such host`);
  const sinceMs = Date.now();
  return { slow, kvm, watchdogs, disks, memoryMb, kernelArguments, afterReset, sinceMs };
}

function checkDisks(disks: readonly KernelDisk[]): void {
  for (const { name, sizeMb } of disks) {
    if (!diskName.test(name)) {
      throw new LabUsageError(`disk name "${name}": want ${diskName.source}`);
    }
    if (!Number.isInteger(sizeMb) || sizeMb < 1) {
      throw new LabUsageError(`disk ${name} of ${sizeMb} MiB: want a whole number from 1`);
    }
  }
  if (new Set(['root', ...disks.map(({ name }) => name)]).size <= disks.length) {
    throw new LabUsageError('two disks with one name');
  }
}

/** Throws LabError unless this user may use KVM. The device is not opened. */
export function checkKvm(device = '/dev/kvm'): void {
  try {
    accessSync(device, constants.R_OK | constants.W_OK);
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    const remedy = 'leave out --kvm for software emulation';
    throw new LabError(`KVM is not available (${device}: ${code}): ${remedy}`, { cause });
  }
}

/** The wall clock of the hosts at a real moment, both in milliseconds since 1970. */
export function guestTimeMs({ sinceMs, slow }: KernelPlan, realMs: number): number {
  return sinceMs + (realMs - sinceMs) / slow;
}
