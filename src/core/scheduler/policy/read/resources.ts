import { resourceId } from '../../../../model/ids.ts';
import type { AgentInput, ResourceInput } from '../input.ts';
import { type Role, roles } from '../roles.ts';
import { INFINITE } from '../scores.ts';
import { addBundle } from './bundle.ts';
import { type Draft, type DraftNode, type DraftResource, wish } from './draft.ts';
import { NodeSet } from './node-set.ts';
import { newNode } from './nodes.ts';
import { failureTimeoutS, inheritMeta, readSettings } from './settings.ts';
import { topOf } from './tree.ts';

/** Every resource with its parts, those of higher priority first. */
export function buildResources(draft: Draft): void {
  draft.usesUnfencing = usesUnfencing(draft.input.resources);
  const inputs = draft.input.resources.flatMap((config) => [config, ...connectionsOf(config)]);
  for (const config of inputs) addRemoteNodes(draft, config);
  for (const config of inputs) {
    const resource = createResource(draft, config, undefined, undefined);
    draft.resources.push(resource);
  }
  linkContainers(draft);
  draft.resources.sort((a, b) => b.priority - a.priority);
}

function usesUnfencing(configs: readonly ResourceInput[]): boolean {
  return configs.some(
    (config) => config.meta.more?.provides === 'unfencing' || usesUnfencing(config.children),
  );
}

export const noAgent: AgentInput = {
  standard: '',
  provider: '',
  type: '',
  isFenceDevice: false,
  isConnection: false,
};

export const connectionAgent: AgentInput = {
  standard: 'ocf',
  provider: 'pacemaker',
  type: 'remote',
  isFenceDevice: false,
  isConnection: true,
};

/** The implicit connection of each guest, whose container has `guest` set. */
function connectionsOf(config: ResourceInput): readonly ResourceInput[] {
  const { guest } = config.meta;
  if (config.kind === 'primitive' && guest !== undefined) {
    return [connectionOf(guest.node, config.id, guest.migrate)];
  }
  return config.kind === 'group' ? config.children.flatMap((child) => connectionsOf(child)) : [];
}

export function connectionOf(
  name: string,
  container: string,
  migrate?: boolean | undefined,
): ResourceInput {
  return {
    id: name,
    kind: 'primitive',
    agent: connectionAgent,
    meta: { inside: container, migrate },
    defaults: {},
    parameters: {},
    operations: [],
    utilization: {},
    children: [],
    bundle: undefined,
  };
}

function addRemoteNodes(draft: Draft, config: ResourceInput): void {
  if (config.kind === 'primitive' && config.agent.isConnection) {
    draft.hasRemoteNodes = true;
    if (!draft.nodeByName.has(config.id)) {
      newNode(draft, { id: config.id, name: config.id, kind: 'remote' });
    }
  }
  if (config.kind === 'bundle') draft.hasRemoteNodes = true;
  for (const child of config.children) addRemoteNodes(draft, child);
}

function linkContainers(draft: Draft): void {
  for (const resource of [...draft.byId.values()]) {
    const container = resource.meta.inside;
    const found = container === undefined ? undefined : draft.byId.get(container);
    if (found === undefined || found === resource || resource.container !== undefined) continue;
    resource.container = found;
    found.fillers.push(resource);
  }
  for (const resource of draft.byId.values()) {
    if (!resource.isConnection) continue;
    const node = draft.nodeByName.get(resource.id);
    if (node !== undefined) linkConnection(node, resource);
  }
}

export function linkConnection(node: DraftNode, resource: DraftResource): void {
  node.connection = resource;
  node.attributes.set('#kind', resource.container === undefined ? 'remote' : 'container');
}

/** A resource and all its parts. `suffix`: the number of the copy that it is part of. */
export function createResource(
  draft: Draft,
  config: ResourceInput,
  parent: DraftResource | undefined,
  suffix: string | undefined,
): DraftResource {
  const resource = newResource(draft, config, parent, suffix);
  draft.byId.set(resource.id, resource);
  if (config.kind === 'clone') {
    const count = Math.max(1, resource.settings.cloneMax);
    for (let i = 0; i < count; i += 1)
      addInstance(draft, resource, i, resource.settings.cloneMax < 1);
  } else if (config.kind === 'group') {
    resource.children = config.children.map((child) =>
      createResource(draft, child, resource, suffix),
    );
  } else if (config.kind === 'bundle') {
    addBundle(draft, resource);
  }
  // Whether a guest may be on a node is its container's affair.
  const isGuestConnection = resource.isConnection && resource.meta.inside !== undefined;
  if (isGuestConnection && !draft.options.isSymmetric) openEverywhere(draft, resource);
  return resource;
}

function openEverywhere(draft: Draft, resource: DraftResource): void {
  const everywhere = { node: undefined, score: 0, isOwn: true, reason: undefined } as const;
  draft.wishes.push({ resource, ...everywhere });
}

export function addInstance(
  draft: Draft,
  clone: DraftResource,
  index: number,
  isRemoved: boolean,
): DraftResource {
  const child = clone.config.children[0];
  if (child === undefined) throw new RangeError(`clone ${clone.id} of nothing`);
  const instance = createResource(draft, child, clone, `:${index}`);
  clone.children = [...clone.children, instance];
  if (isRemoved) markRemoved(instance);
  return instance;
}

export function markRemoved(resource: DraftResource): void {
  resource.isRemoved = true;
  for (const child of resource.children) markRemoved(child);
}

function newResource(
  draft: Draft,
  config: ResourceInput,
  parent: DraftResource | undefined,
  suffix: string | undefined,
): DraftResource {
  const meta = inheritMeta(config, parent);
  const settings = readSettings(draft, config, parent, meta);
  const { isFenceDevice, isConnection } = config.agent;
  if (isFenceDevice) draft.hasFenceDevice = true;
  const resource: DraftResource = {
    ...blank(),
    index: draft.all.length,
    id: `${config.id}${suffix ?? ''}`,
    config,
    kind: config.kind,
    settings,
    meta,
    isConnection,
    isFenceDevice,
    parent,
    isManaged: !settings.isMaintenance && meta.managed !== false,
    canMigrate: meta.migrate ?? (isConnection && meta.inside === undefined),
    failureTimeoutS: failureTimeoutS(meta),
    priority: meta.priority ?? 0,
  };
  resource.roleLimit = targetRole(resource) ?? roles.unknown;
  draft.all.push(resource);
  return resource;
}

/** The configured target role, if it says more than "run". */
export function targetRole(resource: DraftResource): Role | undefined {
  const role = roles[resource.meta.targetRole ?? 'started'];
  if (role === roles.started) return undefined;
  if (role === roles.stopped) return role;
  const top = topOf(resource);
  if (!top.settings.isPromotable || role === roles.promoted) return undefined;
  return roles.unpromoted;
}

type Given =
  | 'index'
  | 'id'
  | 'config'
  | 'kind'
  | 'settings'
  | 'meta'
  | 'isConnection'
  | 'isFenceDevice'
  | 'parent'
  | 'isManaged'
  | 'canMigrate'
  | 'failureTimeoutS'
  | 'priority';

function blank(): Omit<DraftResource, Given> {
  return {
    children: [],
    replicas: [],
    container: undefined,
    fillers: [],
    bundlePart: undefined,
    isRemoved: false,
    blockedFor: undefined,
    isBlocked: false,
    isFailed: false,
    stopsIfFailed: false,
    ignoresFailure: false,
    isStartPending: false,
    failure: undefined,
    historyName: undefined,
    pendingOn: undefined,
    role: roles.stopped,
    roleLimit: roles.unknown,
    runningOn: [],
    knownOn: new NodeSet(),
    dangling: [],
    partialSource: undefined,
    partialTarget: undefined,
    lockedTo: undefined,
    lockedAtS: undefined,
  };
}

/** A resource that is known only from the history: it runs or ran, and the configuration no longer has it. */
export function createRemoved(draft: Draft, id: string, agent: AgentInput): DraftResource {
  const config: ResourceInput = {
    ...connectionOf(id, ''),
    agent,
    meta: {},
  };
  if (agent.isConnection && !draft.nodeByName.has(id)) {
    newNode(draft, { id, name: id, kind: 'remote' });
  }
  const resource = createResource(draft, config, undefined, undefined);
  resource.isRemoved = true;
  draft.resources.push(resource);
  if (agent.isConnection) {
    draft.hasRemoteNodes = true;
    const node = draft.nodeByName.get(id);
    if (node !== undefined) {
      linkConnection(node, resource);
      node.isShuttingDown = true;
      node.isMaintenance = !resource.isManaged;
    }
  }
  if (!draft.options.stopsRemoved) resource.isManaged = false;
  else {
    wish(draft, resource, undefined, -INFINITE, { rule: 'removed', resource: resourceId(id) });
  }
  return resource;
}
