import type { ClusterConfig, ResourceConfig } from '../../model/config.ts';
import { keyOf } from '../../model/config-file/checks/check-addresses.ts';
import { readSettings, settingsBody, shapeOf } from '../../model/config-file/declared-settings.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { entriesOf, fieldOf, readFields } from '../../model/config-file/fields.ts';
import type { Place } from '../../model/config-file/findings.ts';
import { nodesRuleId, withMadeClone } from '../../model/config-file/made-clone.ts';
import { type Plain, some } from '../../model/config-file/plain.ts';
import { shown } from '../../model/config-file/shown.ts';
import { checkName, readNamed } from '../../model/config-file/texts.ts';
import { isName } from '../../model/ids.ts';
import { BGP_LEVEL } from '../../model/levels.ts';
import { isIpv4, isIpv6 } from '../../model/network/ip-address.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { secretOfParameter } from '../../model/security/secret-names.ts';
import { complete, usualValues } from '../../model/settings/setting.ts';
import { peerSettings } from './config/settings.ts';
import { prefixesOf } from './model/prefixes.ts';
import {
  birdClone,
  birdFile,
  birdResource,
  birdSocket,
  birdUser,
  familyOf,
  familyText,
  type PeerConfig,
  peersOf,
} from './model.ts';

const shape = shapeOf(peerSettings);
const required = ['at', 'as', 'local-as'];
/** The names in BIRD's file are short. */
const NAME_MAX = 32;
const stopRulePrefix = `${birdClone}-after-`;
const peerExample = 'bgp: { router: { at: 192.0.2.254, as: 65000, local-as: 65010 } }';

export const featureConfig: FeatureConfig = {
  keys: [{ kind: 'named', key: 'bgp', each: 'BGP peer', level: BGP_LEVEL, shape, required, makes }],
  expand(file, root) {
    const bgp = readNamed(file.bgp, root.in('bgp'), 'BGP peer', readPeer).map(([, peer]) => peer);
    if (bgp.length === 0) return { file, config: {} };
    checkTwice(bgp, root);
    return { file: withBird(file, bgp, root), config: { bgp } };
  },
  read(file, { resources }, root) {
    // The peers may be in another part.
    if (file.part === undefined) checkFamilies(file, resources, root);
    return {};
  },
  write: ({ bgp = [] }) =>
    some(
      'bgp',
      Object.fromEntries(
        bgp.map(({ name, ...peer }) => [
          name,
          settingsBody(peerSettings, peer, usualValues(peerSettings)),
        ]),
      ),
    ),
  nodePlaces: [['bgp', '*', 'nodes']],
};

function makes({ bgp, rules }: ClusterConfig): readonly string[] {
  if (bgp === undefined) return [];
  const stops = rules.map(({ id }) => id).filter((id) => id.startsWith(stopRulePrefix));
  return [birdClone, birdResource, nodesRuleId(birdClone), ...stops];
}

function readPeer(value: unknown, place: Place): PeerConfig | undefined {
  const fields = readFields(value, place, shape, required);
  const written = readSettings(peerSettings, fields ?? {}, place);
  const { at, as, localAs, password, nodes = [] } = written;
  if (at === undefined || as === undefined || localAs === undefined) return undefined;
  if (place.key.length > NAME_MAX) place.addKey(`has more than ${NAME_MAX} characters`);
  if (password !== undefined && secretOfParameter(password) === undefined) {
    const hint = 'store it with `holdfast secret set bgp`, and write secret://bgp';
    place.in('password').add('must be the name of a secret', hint);
  }
  for (const [i, node] of nodes.entries()) checkName(node, place.in('nodes', i), 'node');
  if (!isIpv4(at) && !isIpv6(at)) {
    place.in('at').add(`'${shown(at)}' is not an IP address`, 'such as 192.0.2.254');
    return undefined;
  }
  if (/^fe[89ab].:/i.test(at)) {
    place.in('at').add('is a link-local address', 'use a global address of the router');
  }
  // BIRD prints it in this spelling.
  const [normal = at] = keyOf(at).split('/');
  return { name: place.key, ...complete(peerSettings, { ...written, at: normal }) };
}

/** A node can have only one session with an address. */
function checkTwice(peers: readonly PeerConfig[], root: Place): void {
  for (const [i, { name, at, nodes }] of peers.entries()) {
    const same = peers.slice(0, i).filter((other) => other.at === at);
    const [other] = nodes?.flatMap((node) => peersOf(same, node)) ?? same;
    if (other === undefined) continue;
    root.in('bgp', name, 'at').add(`is also the address of the peer ${other.name}`);
  }
}

function checkFamilies(file: Plain, resources: readonly ResourceConfig[], root: Place): void {
  const routers = entriesOf(file.bgp).map(([, peer]) => familyOf(String(fieldOf(peer, 'at'))));
  for (const primitive of allPrimitives({ resources })) {
    const family = prefixesOf(primitive)
      .map(familyOf)
      .find((it) => !routers.includes(it));
    if (family === undefined) continue;
    const hint = routers.length === 0 ? `add ${peerExample}` : 'add one under `bgp:`';
    const message = `needs a BGP peer with an ${familyText(family)} address`;
    root.in('resources', primitive.id, 'with', 'via').add(message, hint);
  }
}

function withBird(file: Plain, peers: readonly PeerConfig[], root: Place): Plain {
  const command = `bird -f -c ${birdFile} -s ${birdSocket} -u ${birdUser} -g ${birdUser}`;
  const body = {
    agent: 'process',
    with: { command, ready: `birdc -s ${birdSocket} show status` },
    monitor: { every: '10s', timeout: '10s', depth: 10 },
  };
  const isEverywhere = peers.some(({ nodes }) => nodes === undefined);
  const named = [...new Set(peers.flatMap(({ nodes = [] }) => nodes))].filter(isName);
  // On a standby the route stays as long as its address, which may wait for clients to finish.
  const rules = movingAddresses(file).map((id, i) => ({
    order: {
      id: `${stopRulePrefix}${i + 1}`,
      first: `stop ${id}`,
      then: `stop ${birdClone}`,
      optional: true,
      symmetrical: false,
    },
  }));
  const nodes = isEverywhere || named.length === 0 ? undefined : named;
  const made = { maker: 'bgp:', clone: birdClone, primitive: birdResource, body, nodes, rules };
  return withMadeClone(file, made, root);
}

/** The names of the addresses with `via: bgp` that are in no clone. */
function movingAddresses(file: Plain): readonly string[] {
  const cloned = entriesOf(file.clones).flatMap(([, clone]) => {
    const of = String(fieldOf(clone, 'of'));
    return [of, fieldOf(fieldOf(file.groups, of), 'members')].flat();
  });
  return entriesOf(file.resources).flatMap(([id, body]) => {
    const template = fieldOf(file.templates, String(fieldOf(body, 'template')));
    const via = fieldOf(fieldOf(body, 'with'), 'via') ?? fieldOf(fieldOf(template, 'with'), 'via');
    return via === 'bgp' && isName(id) && !cloned.includes(id) ? [id] : [];
  });
}
