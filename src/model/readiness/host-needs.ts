/** What features need from a host while their resources work, and what a node reports of it (docs/dev/adr/0149). */

import type { ClusterConfig, PrimitiveConfig, ResourceConfig } from '../config.ts';
import type { NodeId } from '../ids.ts';
import type { KernelSetting } from './kernel-settings.ts';
import { isLack, itemsIn, type Lack } from './lacks.ts';

export const unmetAttribute = 'unmet-needs';

/** `outage`: a fault of the node for the resource. `risk`: a warning. `note`: it changes no exit code. `advice`: only `doctor` names it. */
export type NeedGrade = 'outage' | 'risk' | 'note' | 'advice';

export type HostNeed = NeedSubject & {
  readonly grade: NeedGrade;
  /** What happens without it, as a clause. */
  readonly effect: string;
};

export type NeedSubject =
  /** A setting of the administrator. */
  | { readonly kind: 'setting'; readonly setting: KernelSetting }
  /** The node keeps it while a device of holdfast has a floating address. */
  | { readonly kind: 'own-setting'; readonly setting: KernelSetting; readonly device: string }
  /** firewalld or ufw treats a device of holdfast like the one below it. */
  | { readonly kind: 'zone'; readonly device: string; readonly parent: string }
  /** firewalld or ufw opens this port to at least one host. */
  | ({ readonly kind: 'open-port' } & NeededPort)
  /** firewalld accepts IPv6 packets whose answers leave by another device. */
  | { readonly kind: 'loose-ipv6' }
  | { readonly kind: 'program'; readonly program: string }
  /** The program prints its version with this flag. One that is missing meets the need. */
  | {
      readonly kind: 'version';
      readonly program: string;
      readonly flag: string;
      readonly lowest: string;
    };

export interface NeededPort {
  readonly protocol: 'tcp' | 'udp';
  readonly port: number;
}

/** Where the floating addresses of one family are on a host, or would be. */
export interface AddressPlace {
  readonly device: string;
  /** The device with the cable. Only with a virtual MAC it is another one. */
  readonly parent: string;
  readonly isIpv6: boolean;
}

/** A function gives the needs for each place of the addresses of the resource. */
export type DeclaredNeed = HostNeed | ((place: AddressPlace) => readonly HostNeed[]);

/** A primitive that may run on a node, with its parameters there. */
export interface HostUse {
  readonly config: ClusterConfig;
  readonly node: NodeId;
  readonly primitive: PrimitiveConfig;
  /** The primitive itself, or its group or clone. */
  readonly top: ResourceConfig;
}

export interface UnmetNeed extends Lack {
  readonly grade: NeedGrade;
}

export function unmetIn(attributes: Readonly<Record<string, string>> = {}): readonly UnmetNeed[] {
  return itemsIn<UnmetNeed>(attributes[unmetAttribute]).filter((it): it is UnmetNeed => isLack(it));
}
