import type { ClusterConfig, PrimitiveConfig, ResourceConfig } from '../../model/config.ts';
import { sectionOf } from '../../model/config-file/checks/check-lease-lost.ts';
import { serviceBody } from '../../model/config-file/checks/listening-service.ts';
import { readSettings, shapeOf } from '../../model/config-file/declared-settings.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { fieldOf, readFields } from '../../model/config-file/fields.ts';
import type { Place } from '../../model/config-file/findings.ts';
import { nodesRuleId, resourceBodies, withMadeClone } from '../../model/config-file/made-clone.ts';
import { checkName } from '../../model/config-file/texts.ts';
import { placedWith } from '../../model/health/health-checks.ts';
import { isName } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { virtualMacOf } from '../../model/network/virtual-mac.ts';
import { primitivesOf } from '../../model/resources/resources.ts';
import { complete } from '../../model/settings/setting.ts';
import {
  runsConntrackd,
  type SyncConfig,
  syncClone,
  syncCommand,
  syncFile,
  syncResource,
  syncSettings,
} from './model.ts';

const shape = shapeOf(syncSettings);

export const featureConfig: FeatureConfig = {
  keys: [
    {
      kind: 'service',
      key: 'conntrackd',
      level: 16,
      settings: syncSettings,
      mainSetting: 'port',
      makes: (config) =>
        runsConntrackd(config) ? [syncClone, syncResource, nodesRuleId(syncClone)] : [],
    },
  ],
  expand(file, root) {
    const conntrackd = readSync(file.conntrackd, root.in('conntrackd'));
    const config = conntrackd === undefined ? {} : { conntrackd };
    const isUsed = resourceBodies(file).some((body) => fieldOf(body, 'keep-connections') === true);
    if (!isUsed) return { file, config };
    const ready = `conntrackd -C ${syncFile} -s`;
    const made = {
      maker: 'keep-connections',
      clone: syncClone,
      primitive: syncResource,
      body: { agent: 'process', with: { command: syncCommand, shell: 'yes', ready } },
      nodes: conntrackd?.nodes?.filter(isName),
    };
    return { file: withMadeClone(file, made, root), config };
  },
  check(config, root) {
    checkMacs(config, root);
    checkKeepers(config, root);
  },
  write: ({ conntrackd }) => serviceBody('conntrackd', syncSettings, conntrackd),
  nodePlaces: [['conntrackd', 'nodes']],
};

function readSync(value: unknown, place: Place): SyncConfig | undefined {
  if (value === undefined) return undefined;
  const fields = readFields(value, place, shape) ?? {};
  const config = complete(syncSettings, readSettings(syncSettings, fields, place));
  if (config.link !== undefined) checkName(config.link, place.in('link'), 'path');
  for (const [i, node] of (config.nodes ?? []).entries()) {
    checkName(node, place.in('nodes', i), 'node');
  }
  return config;
}

function isAddress({ agent }: PrimitiveConfig): boolean {
  return kindOf(agent).setsAddresses === true;
}

/** A switch sends the frames for a MAC address to one port, so it must be on one node. */
function checkMacs(config: ClusterConfig, root: Place): void {
  const all = config.resources.flatMap((top) =>
    primitivesOf(top).flatMap((primitive) => {
      const virtual = isAddress(primitive) ? virtualMacOf(primitive.parameters) : undefined;
      const { id, parameters } = primitive;
      return virtual === undefined ? [] : [{ ...virtual, id, top, parent: parameters.device }];
    }),
  );
  for (const [i, { id, top, mac, device, parent }] of all.entries()) {
    const place = root.in('resources', id, 'with', 'mac');
    const earlier = all.slice(0, i);
    const same = earlier.find((it) => it.mac === mac && it.parent === parent);
    const namesake = earlier.find((it) => it.device === device && it !== same && it.mac !== mac);
    if (top.kind === 'clone') {
      place.add('a MAC address cannot be on several nodes', `remove it, or the clone ${top.id}`);
    } else if (same !== undefined && ![top, ...placedWith(config, top)].includes(same.top)) {
      place.add(
        `is also that of ${same.id}, which may run on another node`,
        'put both into one group',
      );
    } else if (same !== undefined && same.device !== device) {
      place.add(`is also that of ${same.id}, which has another \`mac-device\``);
    } else if (namesake !== undefined) {
      const message = `is also the device of ${namesake.id}, which has another MAC address`;
      root.in('resources', id, 'with', 'mac-device').add(message);
    }
  }
}

/** The connections are taken over when an address starts. */
function checkKeepers(config: ClusterConfig, root: Place): void {
  const visit = (resource: ResourceConfig, isCloned: boolean): void => {
    const hasAddress = primitivesOf(resource).some(isAddress);
    if (resource.meta.keepConnections === true && (isCloned || !hasAddress)) {
      root
        .in(sectionOf[resource.kind], resource.id, 'keep-connections')
        .add('needs a floating address that is in no clone', 'set it on the address or its group');
    }
    if (resource.kind === 'clone') visit(resource.of, true);
    if (resource.kind === 'group') for (const member of resource.members) visit(member, isCloned);
  };
  for (const top of config.resources) visit(top, top.kind === 'clone');
  if (config.defaults?.resources.some(({ meta }) => meta.keepConnections === true)) {
    const hint = 'set it on the address or its group';
    root.in('defaults').addKey('cannot have `keep-connections`', hint);
  }
}
