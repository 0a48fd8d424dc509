import { agentName } from '../../../model/agents/agent-spec.ts';
import type { ClusterConfig, MetaConfig } from '../../../model/config.ts';
import { sectionOf } from '../../../model/config-file/checks/check-lease-lost.ts';
import type { Place } from '../../../model/config-file/findings.ts';
import { shown } from '../../../model/config-file/shown.ts';
import { resourceNeedsProof } from '../../../model/fencing/takeover-needs.ts';
import { isName, resourceId } from '../../../model/ids.ts';
import { whyNotReplicable } from '../../../model/local-data/replicable.ts';
import { isWithin, plainPath, reservedText } from '../../../model/readiness/file-paths.ts';
import { chainTo, settingsOf } from '../../../model/resources/resource-settings.ts';
import { allPrimitives, primitivesOf, resourceById } from '../../../model/resources/resources.ts';
import { isWarm } from '../../../model/resources/warm-standby.ts';
import { isVolume, ruleNames } from '../model/parts.ts';
import { storageOf, volumeDirectory } from '../model/storage.ts';
import { SLOTS } from '../model/volume.ts';
import { volumeName, type Wanted, wantedVolumes } from '../model/wanted.ts';

type Fault = readonly [message: string, hint?: string];

const SIZE_MIN_MB = 32;
const kernelServers =
  /:(?:nfs-(?:kernel-)?server|nfsserver|exportfs|ksmbd|iSCSI\w+|nvmet[\w-]*|target|rtslib-fb-targetctl)(?:\.service)?$/;

export function checkReplicate(config: ClusterConfig, root: Place): void {
  refuseElsewhere(config, root);
  const all = wantedVolumes(config);
  for (const [at, wanted] of all.entries()) {
    const { kind, id, meta } = wanted.owner;
    const place = root.in(sectionOf[kind], id, 'replicate');
    const earlier = all.slice(0, at);
    const fault = ownerFault(wanted, config, at) ?? settingFault(wanted, config, earlier);
    if (fault !== undefined) place.addKey(...fault);
    const taken = earlier.flatMap(({ paths }) => paths);
    for (const path of (meta.replicate?.paths ?? []).map(plainPath)) {
      const wrong = pathFault(path, taken, all);
      if (wrong !== undefined) place.addKey(...wrong);
      taken.push(path);
    }
  }
}

/** Data belongs to one certain service, at all times. */
function refuseElsewhere(config: ClusterConfig, root: Place): void {
  const primitives = allPrimitives(config);
  const others: readonly (readonly [MetaConfig, Place])[] = [
    ...(config.defaults?.resources ?? []).map(({ meta }) => [meta, root.in('defaults')] as const),
    ...Object.entries(config.templates ?? {}).map(
      ([id, { meta }]) => [meta, root.in('templates', id)] as const,
    ),
    ...[...new Set([...config.resources, ...primitives])].flatMap(({ kind, id, variants = [] }) =>
      variants.map(({ meta }) => [meta, root.in(sectionOf[kind], id, 'variants')] as const),
    ),
  ];
  for (const [meta, place] of others)
    if (meta.replicate !== undefined)
      place.addKey('cannot have `replicate`', 'write it on the resource, or on its group');
  for (const { id } of primitives.filter(isVolume))
    root
      .in('resources', id, 'agent')
      .add('is made by holdfast', 'write `replicate: [DIRECTORY]` on the service');
}

function ownerFault({ owner }: Wanted, config: ClusterConfig, at: number): Fault | undefined {
  const whole = chainTo(config.resources, owner.id).at(-1) ?? owner;
  const name = volumeName(owner.id);
  const names = [name, ...ruleNames(name)];
  if (at >= SLOTS) return [`a cluster can have at most ${SLOTS} volumes`];
  if (config.databases?.some((it) => it.name === whole.id))
    return ['the agent postgresql replicates its data itself', 'remove `replicate`'];
  if (whole.kind === 'clone' || whole.kind === 'bundle' || isWarm(whole))
    return [
      `${whole.id} runs on several nodes, and a volume is mounted on one`,
      'remove `replicate`, or run it only once',
    ];
  if (!names.every(isName))
    return [`${owner.id} is too long for the name of its volume`, 'use a shorter name'];
  const taken = names.find(
    (it) => resourceById(config, resourceId(it)) ?? config.rules.some(({ id }) => id === it),
  );
  if (taken !== undefined) return [`needs the name ${taken} for its volume`, `rename ${taken}`];
  const server = primitivesOf(owner).find(
    ({ id, agent }) => kernelServers.test(agentName(agent)) && !resourceNeedsProof(config, id),
  );
  if (server !== undefined)
    return [
      `${server.id} serves from the kernel, so a node that is cut off cannot end its writes`,
      `add a fence device, and set \`needs: fencing\` for ${server.id}`,
    ];
  const overlapping = primitivesOf(owner).find(
    ({ id }) => settingsOf(config, id).overlap === 'allowed',
  );
  return (
    overlapping && [
      `${overlapping.id} has \`overlap: allowed\`, which is for services without data`,
      'set `overlap: never`',
    ]
  );
}

function settingFault(
  wanted: Wanted,
  config: ClusterConfig,
  earlier: readonly Wanted[],
): Fault | undefined {
  const { nodes, storage, sizeMb = SIZE_MIN_MB } = wanted;
  const witness = nodes?.find((node) => config.nodes[node]?.role === 'witness');
  if (nodes !== undefined && (new Set(nodes).size !== 2 || !nodes.every(isName)))
    return ['`nodes` must name two different nodes'];
  if (witness !== undefined) return [`${witness} is a witness, and keeps no data`];
  if (sizeMb < SIZE_MIN_MB) return [`\`size\` must be at least ${SIZE_MIN_MB}MB`];
  if (storage === undefined) return undefined;
  if (!/^(?:(?:\/[\w+@:=-][\w.+@:=-]*)+\/?|\w[\w.+-]*)$/.test(storage))
    return [
      `'${shown(storage)}' is no storage`,
      'name an empty device such as /dev/sdb, a volume group such as vg0, or a directory',
    ];
  const isDevice = storageOf({ id: '', storage }).kind === 'device';
  const user = earlier.find(
    (it) =>
      it.storage === storage && (it.nodes?.some((node) => nodes?.includes(node) ?? true) ?? true),
  );
  return isDevice && user
    ? [`${storage} is the storage of ${user.owner.id}`, 'a volume group can hold several volumes']
    : undefined;
}

function pathFault(
  path: string,
  taken: readonly string[],
  all: readonly Wanted[],
): Fault | undefined {
  if (!/^\/[^:*?\\\p{Cc}]*$/u.test(path) || /\/\.\.?(?:\/|$)/.test(path) || path.length > 200)
    return [`'${shown(path)}' is not a plain absolute path`, 'such as /var/lib/mysql'];
  const stores = all.flatMap(({ storage }) => (storage?.startsWith('/') ? plainPath(storage) : []));
  const reserved = whyNotReplicable(path) ?? reservedText(path, [volumeDirectory]);
  if (reserved !== undefined)
    return [reserved, 'name only the directories with the data of the service'];
  const store = stores.find((it) => isWithin(it, path));
  if (store !== undefined) return [`${path} would contain the storage ${store}`];
  const other = taken.find((it) => isWithin(path, it) || isWithin(it, path));
  if (other === undefined) return undefined;
  return other === path
    ? [`${path} is replicated twice`]
    : [`${path} and ${other} are nested`, 'name only the outer one'];
}
