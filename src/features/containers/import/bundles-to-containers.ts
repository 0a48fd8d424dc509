import type { Note, Place } from '../../../import/notes.ts';
import type { Source } from '../../../import/pacemaker/source.ts';
import {
  type BundleConfig,
  type ClusterConfig,
  INFINITY_SCORE,
  type PrimitiveConfig,
  type ResourceConfig,
  type Rule,
} from '../../../model/config.ts';
import { operationDefaults, operationTimes } from '../../../model/config-file/read-primitives.ts';
import { type ResourceId, resourceId } from '../../../model/ids.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { cloneSettings, groupSettings } from '../../../model/settings/copies.ts';
import { complete } from '../../../model/settings/setting.ts';
import {
  addressParameters,
  containerParameters,
  noteDifferences,
  replicaAddresses,
} from './bundle-container.ts';
import { type FormerBundle, rulesForContainers } from './bundle-rules.ts';

interface Converted extends FormerBundle {
  readonly bundle: BundleConfig;
  readonly resources: readonly ResourceConfig[];
  readonly rules: readonly Rule[];
}

/** Replaces each bundle by resources of the agent `container`. Its name remains, for a resource, a clone or a tag. */
export function withContainers(config: ClusterConfig, source: Source): ClusterConfig {
  const converted = config.resources.flatMap((resource) =>
    resource.kind === 'bundle' ? [convert(resource, config, source)] : [],
  );
  if (converted.length === 0) return config;
  const bundles = new Map<string, Converted>(
    converted.flatMap((it) => [[it.id, it] as const, [it.bundle.of?.id ?? it.id, it] as const]),
  );
  const members = (name: ResourceId): readonly ResourceId[] => {
    const { id = name, replicas = [] } = bundles.get(name) ?? {};
    return replicas.length === 0 ? [id] : replicas;
  };
  const tags = [
    ...Object.entries(config.tags ?? {}).map(([tag, names]) => [
      tag,
      [...new Set(names.flatMap(members))],
    ]),
    ...converted.filter(({ replicas }) => replicas.length > 0).map((it) => [it.id, it.replicas]),
  ];
  const rules = config.rules.flatMap((rule) =>
    rulesForContainers(rule, {
      bundles,
      place: source.notes.at(source.index.get(rule.id), 'rules', rule.id),
      anotherId: () => source.names.another(rule.id),
    }),
  );
  return {
    ...config,
    nodes: withoutReplicaNodes(config, source),
    resources: config.resources.flatMap((it) => bundles.get(it.id)?.resources ?? [it]),
    rules: [...rules, ...converted.flatMap((it) => it.rules)],
    ...(tags.length === 0 ? {} : { tags: Object.fromEntries(tags) }),
  };
}

/** Pacemaker lists the replicas of bundles, also of deleted ones, as remote nodes. No resource connects to those. */
function withoutReplicaNodes(
  config: ClusterConfig,
  { index, notes }: Source,
): ClusterConfig['nodes'] {
  const connected = new Set<string>(
    allPrimitives(config).map(({ id, guest }) => guest?.node ?? id),
  );
  return Object.fromEntries(
    Object.entries(config.nodes).filter(([name, { kind }]) => {
      if (kind === undefined || connected.has(name) || !/-\d+$/.test(name)) return true;
      notes
        .at(index.get(name))
        .leftOut(`the node ${name} with its attributes: it is a replica of a bundle`);
      return false;
    }),
  );
}

/** A note about a bundle, at the place of what it has become. */
export function atContainer(note: Note, { resources, tags = {} }: ClusterConfig): Note {
  const [section, id = ''] = note.path;
  if (section !== 'bundles') return note;
  const name = Object.hasOwn(tags, id) ? tags[id]?.[0] : id;
  const kind = resources.find((resource) => resource.id === name)?.kind;
  if (name === undefined || kind === undefined) return note;
  return { ...note, path: [kind === 'primitive' ? 'resources' : `${kind}s`, name] };
}

function convert(bundle: BundleConfig, { defaults }: ClusterConfig, source: Source): Converted {
  const { id, replicas: count, maxPerNode, interleave, variants } = bundle;
  const place = source.notes.at(source.index.get(id), 'bundles', id);
  noteDifferences(bundle, place);
  const name = (suffix: string): ResourceId => resourceId(source.names.another(`${id}-${suffix}`));
  const primitive = (
    kind: 'address' | 'container',
    ownId: ResourceId,
    parameters: PrimitiveConfig['parameters'],
  ): PrimitiveConfig => {
    const times = operationTimes(defaults, { kind });
    const { monitor } = operationDefaults;
    const monitors = [{ ...monitor, timeoutMs: times('monitor', monitor.intervalMs) }];
    const operations = {
      startTimeoutMs: times('start', 0),
      stopTimeoutMs: times('stop', 0),
      monitors,
    };
    return { kind: 'primitive', id: ownId, agent: { kind }, parameters, operations, meta: {} };
  };
  const addresses = replicaAddresses(bundle, place);
  const container = (ownId: ResourceId, replica: number): PrimitiveConfig =>
    primitive('container', ownId, containerParameters(bundle, replica, addresses, place));
  const meta =
    bundle.of === undefined ? bundle.meta : { ...bundle.meta, targetRole: 'stopped' as const };
  const settings = { meta, ...(variants === undefined ? {} : { variants }) };
  const result = { id, bundle, replicas: [], rules: [] };
  if (addresses.length === 0 && count === 1) {
    return { ...result, resources: [{ ...container(id, 0), ...settings }] };
  }
  if (addresses.length === 0 && !bundle.storage.some(({ perReplica }) => perReplica)) {
    const {
      promotable: _,
      promotedMax: _max,
      promotedMaxPerNode: _each,
      ...usual
    } = complete(cloneSettings, {});
    const copies = {
      ...usual,
      max: count,
      maxPerNode,
      interleave,
      of: container(name('container'), 0),
    };
    return { ...result, resources: [{ kind: 'clone', id, ...copies, ...settings }] };
  }
  const groups = Array.from({ length: count }, (_, i): ResourceConfig => {
    const ip = addresses[i];
    const members = [
      ...(ip === undefined
        ? []
        : [primitive('address', name(`ip-${i}`), addressParameters(bundle, ip, place))]),
      container(name(`container-${i}`), i),
    ];
    const own = count === 1 ? id : name(String(i));
    return { kind: 'group', id: own, members, ...complete(groupSettings, {}), ...settings };
  });
  if (count === 1) return { ...result, resources: groups };
  const replicas = groups.map((group) => group.id);
  noteReplicas(bundle, place);
  return {
    ...result,
    replicas,
    resources: groups,
    rules: apartRules(replicas, maxPerNode, () => name('apart')),
  };
}

function noteReplicas({ id, replicas, interleave }: BundleConfig, place: Place): void {
  place.adapted(`the ${replicas} replicas of the bundle ${id} are groups, and ${id} is their tag`);
  if (interleave) place.leftOut('interleave=true: a dependent resource waits for all replicas');
}

/** With `maxPerNode` sets whose members avoid each other, no node has more replicas than that. */
function apartRules(
  replicas: readonly ResourceId[],
  maxPerNode: number,
  newId: () => string,
): readonly Rule[] {
  return Array.from({ length: maxPerNode }, (_, set) =>
    replicas.filter((_, i) => i % maxPerNode === set),
  )
    .filter((resources) => resources.length > 1)
    .map((resources) => ({
      kind: 'colocation-sets',
      id: newId(),
      score: -INFINITY_SCORE,
      sets: [{ resources }],
    }));
}
