import type { Action } from './act/action.ts';
import type { Transition } from './act/transition.ts';
import { nameOf } from './changes.ts';
import type { Cluster, Node, Resource } from './read/cluster.ts';
import { isGuest, isPromotable, primitivesIn, topOf } from './read/tree.ts';
import { type Role, roles } from './roles.ts';

/** The cluster at one moment: its nodes, and where each resource is active. */
export interface Picture {
  readonly nodes: Readonly<Record<string, NodeWord>>;
  readonly resources: readonly PictureEntry[];
}

export type NodeWord = 'online' | 'standby' | 'maintenance' | 'pending' | 'unclean' | 'offline';

export interface PictureEntry {
  readonly id: string;
  readonly node: string;
  readonly role: 'Started' | 'Unpromoted' | 'Promoted';
}

type Places = Map<Resource, Map<Node, Role>>;
type Condition = Pick<Node, 'isOnline' | 'isUnclean'>;

/** The present cluster according to its status. */
export function pictureNow(cluster: Cluster): Picture {
  return picture(cluster, placesNow(cluster), (node) => wordOf(node, node));
}

function placesNow(cluster: Cluster): Places {
  const places: Places = new Map();
  for (const resource of allPrimitives(cluster)) {
    places.set(resource, new Map(resource.runningOn.map((node) => [node, resource.role])));
  }
  return places;
}

function allPrimitives(cluster: Cluster): readonly Resource[] {
  return cluster.resources.flatMap((resource) => primitivesIn(resource));
}

function wordOf(node: Node, { isOnline, isUnclean }: Condition): NodeWord {
  if (isUnclean) return 'unclean';
  if (node.isPending) return 'pending';
  if (!isOnline) return 'offline';
  if (node.isStandby) return 'standby';
  return node.isMaintenance ? 'maintenance' : 'online';
}

function picture(cluster: Cluster, places: Places, word: (node: Node) => NodeWord): Picture {
  const nodes: Record<string, NodeWord> = {};
  for (const node of cluster.nodes) {
    if (node.kind === 'ping') continue;
    const state = word(node);
    if (node.kind === 'remote' && isGuest(node) && state === 'offline') continue;
    nodes[node.name] = state;
  }
  const resources: PictureEntry[] = [];
  for (const resource of cluster.resources) addEntries(resource, places, resources, word);
  return { nodes, resources };
}

function isInactive(node: Node, word: (node: Node) => NodeWord): boolean {
  return word(node) === 'offline';
}

function addEntries(
  resource: Resource,
  places: Places,
  entries: PictureEntry[],
  word: (node: Node) => NodeWord,
): void {
  if (resource.kind === 'bundle') {
    for (const { container, child, index } of resource.replicas) {
      const at = [...(places.get(container)?.keys() ?? [])];
      const inner = child === undefined ? container : (child.children[0] ?? child);
      const role = [...(places.get(inner)?.values() ?? [])][0];
      if (role === undefined) continue;
      for (const node of at) {
        entries.push({ id: `${resource.id}[${index}]`, node: node.name, role: roleWord(role) });
      }
    }
    return;
  }
  for (const primitive of primitivesIn(resource)) {
    const isCopy = topOf(primitive).kind === 'clone';
    for (const [node, role] of places.get(primitive) ?? []) {
      if (isCopy && isGuest(node) && isInactive(node, word)) continue;
      entries.push({ id: nameOf(primitive), node: node.name, role: roleWord(role) });
    }
  }
}

function roleWord(role: Role): PictureEntry['role'] {
  if (role === roles.promoted) return 'Promoted';
  return role === roles.unpromoted ? 'Unpromoted' : 'Started';
}

const order: readonly string[] = [
  'fence',
  'demote',
  'stop',
  'migrate_to',
  'migrate_from',
  'start',
  'promote',
];

/** The cluster after all possible actions have succeeded. */
export function pictureAfter(transition: Transition): Picture {
  const { cluster } = transition;
  const places = placesNow(cluster);
  for (const [resource, at] of places) {
    for (const node of at.keys()) at.set(node, transition.roleOf(resource));
  }
  const downed = new Set<Node>();
  const actions = transition.actions.filter((action) => isDone(transition, action));
  actions.sort((a, b) => order.indexOf(a.task) - order.indexOf(b.task));
  for (const action of actions) perform(action, places, downed);
  return picture(cluster, places, (node) => wordAfter(transition, node, places, downed));
}

function isDone(transition: Transition, action: Readonly<Action>): boolean {
  if (!action.isRunnable || action.isOptional) return false;
  const { resource, node } = action;
  if (resource !== undefined && !transition.isManaged(resource)) return false;
  if (action.isPseudo || resource === undefined) return true;
  if (node === undefined) return false;
  const { isOnline, isUnclean, needsReset } = transition.nodes.of(node);
  if (isGuest(node) && !needsReset) return true;
  return isOnline && !isUnclean;
}

function perform(action: Readonly<Action>, places: Places, downed: Set<Node>): void {
  const { resource, node, task } = action;
  if (node === undefined) return;
  if (resource === undefined) {
    if (task !== 'fence' || action.fence === 'on') return;
    downed.add(node);
    for (const at of places.values()) at.delete(node);
    return;
  }
  const at = places.get(resource);
  if (at === undefined) return;
  switch (task) {
    case 'stop':
      at.delete(node);
      return;
    case 'demote':
      if (!action.isPseudo) at.set(node, roles.unpromoted);
      return;
    case 'migrate_from':
      at.set(node, roles.started);
      return;
    case 'start':
      if (!action.isPseudo) at.set(node, startedRole(resource));
      return;
    case 'promote':
      at.set(node, roles.promoted);
      return;
    default:
  }
}

function startedRole(resource: Resource): Role {
  return isPromotable(resource) ? roles.unpromoted : roles.started;
}

function wordAfter(
  transition: Transition,
  node: Node,
  places: Places,
  downed: ReadonlySet<Node>,
): NodeWord {
  const state = transition.nodes.of(node);
  if (node.kind !== 'remote') return downed.has(node) ? 'offline' : wordOf(node, state);
  const { connection } = node;
  if (connection === undefined) return 'offline';
  // What is left on a lost host that could not be fenced is out of reach.
  const isUp = (resource: Resource): boolean =>
    [...(places.get(resource)?.keys() ?? [])].some((host) => transition.isOnline(host));
  const isConnected =
    isUp(connection) && (connection.container === undefined || isUp(connection.container));
  if (state.isUnclean && !downed.has(node)) return 'unclean';
  if (!isConnected) return 'offline';
  if (node.isStandby) return 'standby';
  return node.isMaintenance ? 'maintenance' : 'online';
}
