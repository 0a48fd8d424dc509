/* What the keeper of a volume and its host say to each other. Nothing here depends on the version of DRBD. */

import type { LinkId } from '../../../model/ids.ts';
import { PortProtocol } from '../../../model/port-protocol.ts';
import type { Owner } from './owners.ts';
import type { Found, Layout } from './volume.ts';

/** `partial`: Inconsistent. `unproven`: Consistent. `current`: UpToDate. `unknown`: also a disk that is being attached or detached. */
export type Disk = 'none' | 'partial' | 'outdated' | 'unproven' | 'current' | 'unknown';

export interface Device {
  readonly isPrimary: boolean;
  /** `none`: it stands alone, and does not try to connect. */
  readonly link: 'none' | 'seeking' | 'syncing' | 'connected';
  readonly disk: Disk;
  readonly peerDisk: Disk;
  readonly isPeerPrimary: boolean;
  readonly isFrozen: boolean;
  /** Of a resync. */
  readonly percent?: number | undefined;
}

export interface Look {
  /** This host has made its storage for the volume. */
  readonly hasStorage: boolean;
  /** Undefined: DRBD has no such device. */
  readonly device?: Device | undefined;
  /** The disk was flushed, and has not been connected since. */
  readonly isFlushed?: boolean | undefined;
  /** This run of the agent has thawed or promoted it alone, and has neither connected nor attached it since. */
  readonly isAhead?: boolean | undefined;
  readonly isMounted?: boolean | undefined;
  /** Of the device. */
  readonly sizeMb?: number | undefined;
  /** The storage on this host, or the file system that it has mounted, may be smaller than the layout says. */
  readonly isSmall?: boolean | undefined;
  readonly usedPercent?: number | undefined;
  /** The result of the last step `survey`: an earlier volume of this name, and the size of the plain directories. */
  readonly survey?: Survey | undefined;
  /** The paths of the last step `copy`, once it has succeeded. */
  readonly copied?: readonly string[] | undefined;
  /** The paths that the last start has mounted, or has failed to move. */
  readonly started?: { readonly paths: readonly string[]; readonly isDone: boolean } | undefined;
  readonly owners?: readonly Owner[] | undefined;
  /** Why the last attempt at some step has failed. */
  readonly trouble?: string | undefined;
}

export interface Survey {
  readonly found: readonly Found[];
  /** Undefined: it is still being measured, or the step has named no paths. */
  readonly usedMb?: number | undefined;
  /** Of the device that `storage` names. */
  readonly deviceMb?: number | undefined;
}

export type Step =
  | { readonly kind: 'look' }
  | { readonly kind: 'survey'; readonly paths: readonly string[] }
  /** Makes the storage, with a disk that DRBD calls inconsistent. */
  | { readonly kind: 'create' }
  /** An inconsistent disk then needs a full resync, because DRBD does not flush what a resync writes. */
  | { readonly kind: 'attach' }
  /** Marks the disk of a secondary that stands alone as inconsistent, so that the next resync is a full one. */
  | { readonly kind: 'invalidate' }
  /** A secondary also flushes its disk. */
  | { readonly kind: 'disconnect' }
  /** `outdates`: it first marks its disk as outdated. `discards`: it gives way in a split brain. */
  | {
      readonly kind: 'connect';
      readonly route: LinkId | undefined;
      readonly outdates: boolean;
      readonly discards: boolean;
    }
  | { readonly kind: 'thaw' }
  /** `isAlone`: the handler says that the peer is outdated. Unless it `stays`, it becomes a secondary again. */
  | {
      readonly kind: 'promote';
      readonly isAlone: boolean;
      readonly isForced: boolean;
      readonly stays: boolean;
    }
  | { readonly kind: 'demote' }
  /** V8 up to the thaw, after which all writes fail. The mounts stay, so that no service finds the plain directories. */
  | { readonly kind: 'cut-off' }
  /** All of V8, as far as it applies to the device. It ends without one. */
  | { readonly kind: 'leave' }
  /** Takes the device down, and the host forgets the volume. The storage stays. */
  | { readonly kind: 'retire' }
  /** These two work in the background. `copy` prepares a start with these paths. */
  | { readonly kind: 'copy'; readonly paths: readonly string[] }
  | { readonly kind: 'grow' };

export interface StepCall {
  readonly layout: Layout;
  readonly step: Step;
}

/** Each call gets one answer, with a look that was taken after its step. An answer without a look says that the device has changed. */
export interface StepAnswer {
  readonly volume: string;
  readonly look?: Look | undefined;
  /** The kernel will never complete some request to the device. */
  readonly isStuck?: true;
}

export const volumeProtocol: PortProtocol<StepCall, StepAnswer> = new PortProtocol('volumes');
