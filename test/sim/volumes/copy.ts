import type { Layout } from '../../../src/features/volumes/model/volume.ts';
import { Backing, type Block } from './backing.ts';
import type { Drbd } from './drbd.ts';

/** A program on the host. It yields while it waits, and ends with the agent. */
export type Script = Generator<void, void>;

export interface Mount {
  /** The bind mounts, each with the id of its directory. */
  readonly paths: Map<string, number>;
  /** A write has failed, so the file system is read-only. */
  isBroken: boolean;
}

/** What one host has of one volume, apart from the memory of its agent. */
export class Copy {
  /** These two outlast a power cut. */
  note: (Layout & { readonly storageMb: number }) | undefined;
  backing: Backing | undefined;
  device: Drbd | undefined;
  deviceMb = 0;
  usedMb = 5;
  mount: Mount | undefined;
  started: readonly string[] | undefined;

  poweredOff(): void {
    const { backing, device } = this;
    if (backing?.cached.size && device?.disk === 'current') backing.hasDropped = true;
    backing?.cached.clear();
    device?.end();
    [this.device, this.mount, this.started] = [undefined, undefined, undefined];
  }

  /** The storage as a power cut would leave it now. The result puts it back, while the host is off. */
  snapshot(): () => void {
    const { backing, device, note } = this;
    const saved = backing && {
      ...backing,
      durable: backing.blocks,
      cached: new Set(),
      marked: new Set(backing.marked),
      ...(device && { stored: device.isGood ? 'unproven' : device.disk }),
      hasCrashed: backing.hasCrashed || device?.isPrimary === true,
    };
    return () => {
      [this.note, this.backing] = [note, saved && Object.assign(new Backing(), saved)];
    };
  }

  /** Returns whether the write has succeeded. */
  *write(block: Block): Generator<void, boolean> {
    const { device, mount } = this;
    if (device === undefined || mount === undefined || mount.isBroken) return false;
    while (device.isFrozen) yield;
    const write = this.mount === mount ? device.write(block) : undefined;
    while (write !== undefined && write.result === undefined && this.device === device) yield;
    mount.isBroken ||= write?.result !== 'done';
    return write?.result === 'done';
  }

  /** As `mountFault` of the product. */
  fault(paths: readonly string[]): string | undefined {
    const { mount, device } = this;
    if (mount === undefined) return 'it is not mounted';
    const missing = paths.find((path) => !mount.paths.has(path));
    if (missing !== undefined) return `${missing} is not mounted`;
    if (device?.disk === 'none' && device.peerDisk !== 'current') return 'its disk has failed';
    return mount.isBroken ? 'its file system has had an error, and is read-only' : undefined;
  }
}
