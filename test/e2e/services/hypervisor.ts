import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import type { Unit } from '../../lab/unit.ts';
import { exampleFile } from './example.ts';
import { withSharedDisk } from './shared-disk.ts';

const serialLog = '/var/log/guest-serial';
const lookMs = 150;

/** The whole guest: it writes `B` to the serial port when it boots, and a dot at each tick of the timer. */
const guest: readonly (readonly number[])[] = [
  [0xba, 0xf8, 0x03], // mov dx, 0x3f8
  [0xb0, 0x42], //       mov al, 'B'
  [0xee], //             out dx, al
  [0xb0, 0x2e], //       mov al, '.'
  [0xfb], //             sti
  [0xf4], //             tick: hlt
  [0xee], //             out dx, al
  [0xeb, 0xfc], //       jmp tick
];

/** A host of the lab has no systemd, no devices and no SSH server. */
const qemuSettings = `user = "root"
group = "root"
security_driver = "none"
remember_owner = 0
namespaces = []
cgroup_controllers = []
stdio_handler = "file"
`;

export const libvirtUnit: Unit = {
  name: 'libvirtd',
  argv: ['libvirtd', '--listen'],
  killMode: 'process',
};

/** Installs the machine of examples/virtual-machine, small and emulated, and starts libvirt. */
export async function prepareHypervisor(host: Host): Promise<void> {
  const serial = `<serial type='file'><source path='${serialLog}' append='on'/></serial>`;
  const definition = withSharedDisk(exampleFile('virtual-machine', 'web.xml'))
    .replace("type='kvm'", "type='qemu'")
    .replace('>2048<', '>32<')
    .replace(/<interface.*<\/interface>/s, '')
    .replace("<serial type='pty'/>", serial);
  await host.writeFile('/etc/machines/web.xml', definition);
  await host.writeFile('/etc/libvirt/qemu.conf', qemuSettings);
  await host.writeFile(
    '/etc/libvirt/libvirtd.conf',
    `listen_tls = 0\nlisten_tcp = 1\nauth_tcp = "none"\nhost_uuid = "${randomUUID()}"\n`,
  );
  await host.execOrThrow(['rm', '-f', '/etc/libvirt/qemu/networks/autostart/default.xml']);
  await host.startUnit(libvirtUnit);
}

export async function writeGuest(host: Host): Promise<void> {
  const sector = Buffer.alloc(512);
  sector.set(guest.flat());
  sector.set([0x55, 0xaa], 510);
  const command = withSharedDisk('base64 -d | dd of=/dev/disk/by-id/shared-disk conv=fsync');
  await host.execOrThrow(['/bin/sh', '-c', command], { input: sector.toString('base64') });
}

/** What the guest has written while it was on this host. */
export function serialOf(host: Host): string {
  const path = host.diskPath(serialLog);
  return existsSync(path) ? readFileSync(path, 'latin1') : '';
}

export function bootsIn(lab: Lab): number {
  return lab.hosts.reduce((sum, host) => sum + serialOf(host).split('B').length - 1, 0);
}

/** Notes when the guest runs on two hosts. Between two looks it may have migrated, but not three times in a row. */
export class GuestWatch {
  readonly twice: string[] = [];
  #isEnding = false;
  readonly #done: Promise<void>;

  constructor(lab: Lab) {
    this.#done = this.#run(lab.hosts);
  }

  async stop(): Promise<void> {
    this.#isEnding = true;
    await this.#done;
  }

  async #run(hosts: readonly Host[]): Promise<void> {
    let before = hosts.map((host) => serialOf(host).length);
    let inRow = 0;
    while (!this.#isEnding) {
      await pause(lookMs);
      const now = hosts.map((host) => serialOf(host).length);
      const ticking = hosts.filter((_, i) => now[i] !== before[i]).map(({ name }) => name);
      inRow = ticking.length > 1 ? inRow + 1 : 0;
      if (inRow === 3) this.twice.push(ticking.join(' '));
      before = now;
    }
  }
}
