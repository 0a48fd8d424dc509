import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { imageFiles } from './kernel-image.ts';
import { guestTimeMs, type KernelPlan, type WatchdogDevice } from './kernel-plan.ts';
import { diskFile, systemFiles } from './kernel-system.ts';
import {
  type LabPlan,
  linkNumbers,
  stationAddress,
  stationAddress6,
  stationMac,
} from './topology.ts';

/** One host with a kernel, at one power-on. */
export interface QemuOptions {
  readonly plan: LabPlan;
  readonly kernels: KernelPlan;
  readonly host: string;
  readonly labDirectory: string;
  readonly image: string;
  /** Of this machine's time stamp counter; not used with KVM. */
  readonly frequencyKhz: number;
  readonly nowMs: number;
}

/** The files of a host with a kernel, in its part of the lab's directory. */
export function hostFiles(directory: string): Readonly<Record<HostFile, string>> {
  return {
    disk: join(directory, 'root.qcow2'),
    console: join(directory, 'console.log'),
    events: join(directory, 'events.jsonl'),
    boot: join(directory, 'control/boot.json'),
    cabled: join(directory, 'control/cabled'),
    halted: join(directory, 'control/halted'),
    monitor: join(directory, 'control/monitor.sock'),
    mainsMonitor: join(directory, 'control/mains.sock'),
    ssh: join(directory, 'control/ssh.sock'),
    agent: join(directory, 'control/agent.sock'),
    power: join(directory, 'control/power.sock'),
  };
}

type HostFile =
  | 'disk'
  | 'console'
  | 'events'
  | 'boot'
  | 'cabled'
  | 'halted'
  | 'monitor'
  | 'mainsMonitor'
  | 'ssh'
  | 'agent'
  | 'power';

const watchdogHardware: Readonly<Record<WatchdogDevice, readonly string[]>> = {
  none: ['-machine', 'pc'],
  i6300esb: ['-machine', 'pc', '-device', 'i6300esb'],
  tco: ['-machine', 'q35', '-global', 'ICH9-LPC.noreboot=false'],
  softdog: ['-machine', 'pc'],
};

const watchdogModules: Readonly<Record<WatchdogDevice, readonly string[]>> = {
  none: [],
  i6300esb: ['i6300esb'],
  tco: ['lpc_ich', 'iTCO_wdt'],
  softdog: ['softdog'],
};

/** With fixed addresses the emulator translates each library once; the rest saves work that proves nothing here. */
const cheapBoot =
  'nokaslr norandmaps mitigations=off init_on_alloc=0 audit=0 nowatchdog cryptomgr.notests no_timer_check';

/** The command line of qemu. The machine stands still until its monitor says `cont`. */
export function qemuCommand(options: QemuOptions): string[] {
  const { kernels, host, labDirectory } = options;
  const files = hostFiles(join(labDirectory, 'hosts', host));
  const { kernel, initrd } = imageFiles(options.image);
  const clock = new Date(guestTimeMs(kernels, options.nowMs)).toISOString().slice(0, 19);
  const emulated = ['env', `LD_PRELOAD=${systemFiles(labDirectory).slowClock}`];
  return [
    kernels.kvm ? [] : emulated,
    ['qemu-system-x86_64', '-name', host, '-S', '-nodefaults', '-display', 'none'],
    kernels.kvm
      ? ['-accel', 'kvm', '-cpu', 'host']
      : ['-accel', 'tcg,tb-size=512', '-cpu', 'Westmere'],
    ['-m', String(kernels.memoryMb), '-rtc', `clock=vm,base=${clock}`],
    watchdogHardware[kernels.watchdogs[host] ?? 'none'],
    ['-action', `watchdog=reset,reboot=${kernels.afterReset === 'off' ? 'shutdown' : 'reset'}`],
    ['-kernel', kernel, '-initrd', initrd, '-append', kernelCommandLine(options)],
    ['-device', 'virtio-rng-pci'],
    cardArguments(options),
    diskArguments(options, files.disk),
    ['-chardev', `file,id=console,path=${files.console},append=on`, '-serial', 'chardev:console'],
    [files.monitor, files.mainsMonitor].flatMap((path) => [
      '-qmp',
      `unix:${path},server=on,wait=off`,
    ]),
  ].flat();
}

function kernelCommandLine({ plan, kernels, host, frequencyKhz }: QemuOptions): string {
  const links = linkNumbers(plan).map(
    (link) => `${stationAddress(plan, host, link)}+${stationAddress6(plan, host, link)}`,
  );
  const modules = ['virtio_rng', ...watchdogModules[kernels.watchdogs[host] ?? 'none']];
  const identity = createHash('sha256').update(`${host} ${kernels.sinceMs}`).digest('hex');
  return [
    `console=ttyS0 loglevel=5 systemd.show_status=0 net.ifnames=0 ${cheapBoot}`,
    // The counter runs in real time, so the kernel is given a higher frequency. It could not measure it on a busy machine.
    ...(kernels.kvm ? [] : [`tsc=reliable tsc_early_khz=${frequencyKhz * kernels.slow}`]),
    `systemd.hostname=${host} systemd.machine_id=${identity.slice(0, 32)}`,
    `modules_load=${modules.join(',')} lab.links=${links.join(',')} lab.mtu=${plan.mtu}`,
    ...kernels.kernelArguments,
  ].join(' ');
}

function cardArguments({ plan, host }: QemuOptions): string[] {
  const card = (id: string, tap: string, mac: string): string[] => [
    '-netdev',
    `tap,id=${tap},ifname=${tap},script=no,downscript=no`,
    '-device',
    `virtio-net-pci,id=${id},netdev=${tap},mac=${mac},romfile=`,
  ];
  const paths = linkNumbers(plan).flatMap((link) =>
    card(`net${link}`, `tap${link}`, stationMac(plan, host, link)),
  );
  return [...paths, ...card('management', 'lab0', '02:6c:ff:00:00:02')];
}

/** A power cut ends qemu and not this machine, so its page cache is as good as a platter (`cache=unsafe`). */
function diskArguments({ kernels, host, labDirectory }: QemuOptions, root: string): string[] {
  const extra = kernels.disks.flatMap((disk) => {
    const { name, sectorBytes = 512 } = disk;
    const file = diskFile(labDirectory, host, disk);
    const sectors = `logical_block_size=${sectorBytes},physical_block_size=${sectorBytes}`;
    return [
      '-drive',
      `if=none,id=${driveName(name)},file=${file},format=raw,cache=unsafe,file.locking=off`,
      '-device',
      `virtio-blk-pci,drive=${driveName(name)},serial=${name},${sectors}`,
    ];
  });
  const drive = `if=none,id=${driveName('root')},file=${root},format=qcow2,cache=unsafe`;
  return ['-drive', drive, '-device', `virtio-blk-pci,drive=${driveName('root')}`, ...extra];
}

/** The name of a disk in qemu's monitor. */
export function driveName(disk: string): string {
  return `disk-${disk}`;
}
