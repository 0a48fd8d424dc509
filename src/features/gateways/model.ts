import type { ClusterConfig } from '../../model/config.ts';
import type { FeatureModel } from '../../model/feature-model.ts';
import { type ResourceId, resourceId } from '../../model/ids.ts';
import { PortProtocol } from '../../model/port-protocol.ts';
import { resourceById } from '../../model/resources/resources.ts';
import type { Complete } from '../../model/settings/setting.ts';
import { gatewayNeeds } from './model/host-needs.ts';

declare module '../../model/config.ts' {
  interface ClusterConfig {
    /** Undefined: `keep-connections` uses the defaults. */
    readonly conntrackd?: SyncConfig;
  }
}

/** Settings of the conntrackd that `keep-connections` runs: `conntrackd:` in the file. */
export const syncSettings = {
  link: {
    type: 'text',
    otherwise: 'the first one',
    means:
      'name of the link on which the nodes send their connections. That is neither encrypted nor authenticated',
  },
  port: { integer: [1, 65_535], default: 3780, means: 'UDP port for that' },
  nodes: { type: 'list', minLength: 2, otherwise: 'all', means: 'nodes that run conntrackd' },
} as const;

export type SyncConfig = Complete<typeof syncSettings>;

/** The clone that runs conntrackd, and its primitive. */
export const syncClone: ResourceId = resourceId('conntrack');
export const syncResource: ResourceId = resourceId('conntrack-sync');

/** The same on every node, because the configuration has these paths. */
export const syncDirectory = '/run/holdfast/conntrackd';
export const syncFile: string = `${syncDirectory}/conntrackd.conf`;
export const syncLock: string = `${syncDirectory}/lock`;

/** conntrackd reads its file only at its start. After `conntrackd -k` it ends with 0, and is started again without a failure. */
export const syncCommand: string = `while rm -f ${syncLock} && conntrackd -C ${syncFile}; do :; done; exit 1`;

/** Whether the cluster runs conntrackd. A resource of the user may have the same name. */
export function runsConntrackd(config: ClusterConfig | undefined): config is ClusterConfig {
  const found = config && resourceById(config, syncResource);
  return found?.kind === 'primitive' && found.parameters.command === syncCommand;
}

/** Why this node does not get the connections of the others; undefined: it does. */
export interface SyncNews {
  readonly trouble: string | undefined;
}

export const syncProtocol: PortProtocol<never, SyncNews> = new PortProtocol('gateways');
export const troubleAttribute = 'conntrack-trouble';

export const featureModel: FeatureModel = {
  ownerOf: (config, resource) =>
    (resource === syncClone || resource === syncResource) && runsConntrackd(config)
      ? { kind: 'setting', key: 'keep-connections' }
      : undefined,
  programs: (config, resource) =>
    resource === syncResource && runsConntrackd(config) ? ['conntrackd'] : [],
  hostNeeds(use) {
    if (use.primitive.id !== syncResource) return gatewayNeeds(use);
    const port = use.config.conntrackd?.port ?? syncSettings.port.default;
    const effect = 'the node does not get the connections of the gateway';
    return [{ kind: 'open-port', protocol: 'udp', port, grade: 'risk', effect }];
  },
  isRepeatedAttribute: (name) => name === troubleAttribute,
  standbys: (_, { keepConnections }) => (keepConnections === true ? [syncResource] : []),
};
