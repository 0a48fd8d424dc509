import { readFileSync } from 'node:fs';
import type { Host } from '../lab/host.ts';
import { mountLoopDisk } from '../lab/loop-disk.ts';

const directory = '/var/lib/holdfast';
const sectorBytes = 512;

/** A block device with ext4 for the state of a node alone, so that its counters show what holdfast writes. */
export class StateDisk {
  /** The device in /sys. */
  readonly path: string;

  private constructor(path: string) {
    this.path = path;
  }

  static async mountOn(host: Host): Promise<StateDisk> {
    // Blocks as on a large disk, and no initialization in the background.
    await mountLoopDisk(host, directory, ['-b', '4096', '-E', 'lazy_itable_init=0']);
    const device = await host.execOrThrow(['findmnt', '-nro', 'MAJ:MIN', '-M', directory]);
    return new StateDisk(`/sys/dev/block/${device.trim()}`);
  }

  writtenBytes(): number {
    const fields = readFileSync(`${this.path}/stat`, 'utf8').trim().split(/ +/);
    return Number(fields[6]) * sectorBytes;
  }
}
