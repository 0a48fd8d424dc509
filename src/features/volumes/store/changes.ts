import { canonicalJson } from '../../../base/canonical-json.ts';
import { isSameData } from '../../../base/same-data.ts';
import { record } from '../../../core/store/event-log.ts';
import { noteDataArrived } from '../../../core/store/host-data.ts';
import type { State } from '../../../core/store/state.ts';
import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';
import { applied, type Outcome, refused, unchanged } from '../../../model/outcome.ts';
import { granted, onlyCopy } from '../model/rule.ts';
import { storageOf } from '../model/storage.ts';
import {
  areSamePaths,
  type Layout,
  layoutOf,
  otherOf,
  type Volume,
  type VolumeChange,
  type VolumeCommand,
} from '../model/volume.ts';
import { membersOf } from '../model/wanted.ts';

type Entry = VolumeCommand & { readonly atMs: number };

export function changeVolume(state: State, entry: Entry): Outcome {
  const { node, incarnation, change, atMs } = entry;
  const before = state.volumes?.find(({ id }) => id === entry.volume);
  const member = state.members.get(node);
  if (before === undefined) return refused('not-found', `there is no volume ${entry.volume}`);
  if (member?.presence !== 'joined' || member.incarnation !== incarnation)
    return refused('stale', `${node} is no working member now`);
  const [rival] = rivalsOf(state, before, node);
  if (change.kind === 'force' && rival !== undefined)
    return refused('unsafe', `${before.name} runs on ${rival}`);
  if (change.kind === 'force' && !before.nodes.includes(node) && before.earlier === undefined)
    return refused('not-found', `${node} has no copy of ${before.name}`);
  const after = { ...before, ...changed(state, before, entry) };
  if (canonicalJson(after) === canonicalJson(before)) return unchanged;
  state.volumes = state.volumes?.map((it) => (it === before ? after : it));
  const resource = after.owner;
  const left = before.paths.filter((path) => !after.paths.includes(path));
  if (left.length > 0 && state.config !== undefined)
    noteDataArrived(state, node, left, membersOf(resource, state.config));
  if (change.kind === 'force') record(state, atMs, { kind: 'loss-accepted', resource, node });
  else if (before.nodes.length > 0 && !isSameData(after.current, before.current))
    record(state, atMs, { kind: 'copies-changed', resource, current: after.current });
  return applied;
}

function changed(state: State, volume: Volume, { node, change, atMs }: Entry): Partial<Volume> {
  const { owner: resource, paths, ordered, pin, nodes, former } = volume;
  const voided = { index: state.index, grant: undefined };
  switch (change.kind) {
    case 'ask': {
      const { request, seen, route } = change;
      if (seen !== volume.index) return {};
      const hasRival = rivalsOf(state, volume, node).length > 0;
      const next = granted(volume, { node, request, route, hasRival, level: state.level });
      return {
        ...voided,
        ...(next && { ...next, grant: { node, request, seen, wasCut: volume.link === 'cut' } }),
      };
    }
    case 'force':
      if (volume.earlier !== undefined)
        return { ...chosen(volume, node, change.isPlain), ...voided };
      return {
        ...voided,
        ...onlyCopy(volume, node),
        isForced: true,
        // The plain directories of the other node are given up too.
        ...(pin !== undefined && pin !== node && { pin: node, ordered: paths }),
      };
    case 'surveyed': {
      const { found } = change;
      if (nodes.length > 0 || volume.isEnded) return {};
      const surveyed = [...new Set([...volume.surveyed, node])];
      if (found === undefined || pin !== undefined) return { surveyed };
      if (state.level < SAFE_DEFAULTS_LEVEL) return { ...voided, ...recalled(found) };
      return { ...voided, surveyed, earlier: { ...volume.earlier, [node]: found } };
    }
    case 'recall': {
      const found = volume.earlier?.[node];
      return found && change.seen === volume.index ? { ...voided, ...recalled(found) } : {};
    }
    case 'place':
      return change.seen === volume.index ? { ...voided, ...placed(volume, node, change) } : {};
    case 'order':
      return pin === node ? { ordered: change.paths } : {};
    case 'switched': {
      if (pin !== node || !areSamePaths(change.paths, ordered) || areSamePaths(paths, ordered))
        return {};
      const entered = ordered.filter((path) => !paths.includes(path));
      const left = paths.filter((path) => !ordered.includes(path));
      record(state, atMs, { kind: 'directories-moved', resource, node, entered, left });
      return { paths: ordered };
    }
    case 'retired':
      if (!former.includes(node)) return {};
      record(state, atMs, {
        kind: 'volume-retired',
        resource,
        node,
        storage: storageOf(volume).path,
      });
      return { former: former.filter((it) => it !== node) };
    case 'report':
      return nodes.includes(node) || (nodes.length === 0 && !volume.isEnded)
        ? { copies: { ...volume.copies, [node]: change.report } }
        : {};
  }
}

/** The log does not know which copy of an earlier volume is the newer one, so they must meet. */
function recalled(found: Layout): Partial<Volume> {
  const [holder, partner] = found.nodes;
  return {
    ...layoutOf(found),
    ordered: found.paths,
    holder,
    earlier: undefined,
    ...(partner === undefined ? { current: found.nodes } : { current: [], link: 'open' }),
  };
}

/** The earlier volumes that the person has not chosen stay on their disks. */
function chosen(volume: Volume, node: NodeId, isPlain: boolean | undefined): Partial<Volume> {
  const found = isPlain ? undefined : volume.earlier?.[node];
  if (found === undefined) return { earlier: undefined, pin: node };
  const nodes = found.nodes.includes(node) ? found.nodes : [node];
  const next = { ...volume, ...recalled({ ...found, nodes }), holder: node };
  return { ...next, ...onlyCopy(next, node), isForced: true };
}

function placed(
  volume: Volume,
  node: NodeId,
  { partner, sizeMb }: Extract<VolumeChange, { readonly kind: 'place' }>,
): Partial<Volume> {
  const { nodes, link, holder, former, copies, isEnded } = volume;
  const next = partner === undefined ? [node] : [node, partner];
  if (isEnded || volume.earlier !== undefined || next.some((it) => former.includes(it))) return {};
  if (nodes.length === 0)
    return {
      nodes: next,
      current: [node],
      holder: node,
      outdated: partner,
      isForced: true,
      pin: node,
      sizeMb,
    };
  if (link !== 'cut' || holder !== node || partner === otherOf(volume, node)) return {};
  return {
    nodes: next,
    former: [...former, ...nodes.filter((it) => !next.includes(it))],
    outdated: partner,
    deposed: undefined,
    copies: Object.fromEntries(Object.entries(copies).filter(([it]) => it === node)),
  };
}

/** The other working members that run the volume, or have the order to start it. */
function rivalsOf(state: State, { name }: Volume, self: NodeId): readonly NodeId[] {
  return [
    ...[...state.instances.values()].filter(({ role }) => role !== 'stopped'),
    ...[...state.orders.values()].filter(({ action }) => action === 'start'),
  ].flatMap(({ instance, node }) =>
    primitiveOf(instance) === name &&
    node !== self &&
    state.members.get(node)?.presence === 'joined'
      ? node
      : [],
  );
}
