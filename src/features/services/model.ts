import type { FeatureModel } from '../../model/feature-model.ts';
import type { ResourceId } from '../../model/ids.ts';
import type { Complete } from '../../model/settings/setting.ts';
import type { addressCheckSettings, serviceSettings } from './config/settings.ts';
import { type DiscoveryConfig, discoveryAccessChanges } from './model/discovery.ts';

export const featureModel: FeatureModel = { raiseEffects: discoveryAccessChanges };

declare module '../../model/config.ts' {
  interface ClusterConfig {
    /** What clients find by its name, in addition to what programs register. */
    readonly services?: readonly ServiceConfig[];
    /** Undefined: clients cannot ask for services. */
    readonly discovery?: DiscoveryConfig;
  }
}

/** A service that clients find by its name. Either the cluster runs it (`of`), or it is outside (`at`). */
export interface ServiceConfig
  extends Omit<Complete<typeof serviceSettings>, 'of' | 'at' | 'check'> {
  readonly name: string;
  readonly of?: ServedResource;
  readonly at?: readonly ServiceAddress[];
  /** Present together with `at`. */
  readonly check?: AddressCheck;
}

/** A resource, group or clone that serves clients, possibly only in that role. */
export interface ServedResource {
  readonly resource: ResourceId;
  readonly role?: ServedRole;
}

export type ServedRole = 'promoted' | 'unpromoted';

export interface ServiceAddress {
  readonly address: string;
  /** 0: it has none. */
  readonly port: number;
}

export type AddressCheck = Complete<typeof addressCheckSettings>;

/** Whether DNS can carry a name as one label. Other names are found by HTTP only. */
export function isDnsLabel(name: string): boolean {
  return /^[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?$/.test(name);
}

/** The text as it is written: `promoted postgres`. */
export function servedText({ resource, role }: ServedResource): string {
  return role === undefined ? resource : `${role} ${resource}`;
}
