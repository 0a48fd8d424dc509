import type { BundleInput, MetaInput, ResourceInput } from '../input.ts';
import { INFINITE } from '../scores.ts';
import type { Draft, DraftNode, DraftReplica, DraftResource } from './draft.ts';
import { newNode } from './nodes.ts';
import { connectionOf, createResource, linkConnection } from './resources.ts';

/**
 * Creates the parts of a bundle: a container with its address for each replica, and one clone for the resource inside.
 */
export function addBundle(draft: Draft, bundle: DraftResource): void {
  const spec = bundle.config.bundle;
  if (spec === undefined) throw new RangeError(`bundle ${bundle.id} of nothing`);
  const inner = bundle.config.children[0];
  const clone = inner && createResource(draft, cloneInside(bundle, inner, spec), bundle, undefined);
  const parts: DraftResource[] = clone === undefined ? [] : [clone];
  for (let index = 0; index < spec.replicas; index += 1) {
    const replica = addReplica(draft, bundle, spec, index, clone?.children[index]);
    bundle.replicas.push(replica);
    for (const part of [replica.address, replica.container, replica.connection]) {
      if (part !== undefined) parts.push(part);
    }
  }
  bundle.children = parts;
  if (clone !== undefined) openReplicaNodes(draft, bundle.replicas, clone);
}

/** Allows the parts of the resource inside a bundle to run on the nodes of their replicas, and nowhere else. */
function openReplicaNodes(
  draft: Draft,
  replicas: readonly DraftReplica[],
  clone: DraftResource,
): void {
  for (const { node } of replicas) {
    if (node === undefined) continue;
    openNode(draft, clone, node, 0);
    for (const instance of clone.children) openForParts(draft, instance, node, replicas);
  }
}

function openForParts(
  draft: Draft,
  instance: DraftResource,
  node: DraftNode,
  replicas: readonly DraftReplica[],
): void {
  const isOwn = replicas.some((replica) => replica.node === node && replica.child === instance);
  for (const part of [instance, ...instance.children]) {
    openNode(draft, part, node, isOwn ? 500 : -INFINITE);
  }
}

function openNode(draft: Draft, resource: DraftResource, node: DraftNode, score: number): void {
  draft.wishes.push({ resource, node, score, isOwn: true, reason: undefined });
}

function cloneInside(
  bundle: DraftResource,
  inner: ResourceInput,
  spec: BundleInput,
): ResourceInput {
  const meta: MetaInput = {
    ordered: true,
    max: spec.replicas,
    maxPerNode: spec.replicasPerHost,
    unique: spec.replicasPerHost > 1,
    ...(spec.promotedMax > 0 ? { promotable: true, promotedMax: spec.promotedMax } : {}),
  };
  const base = part(`${bundle.id}-clone`, bundle);
  return { ...base, kind: 'clone', meta, children: [withoutUtilization(inner)] };
}

function withoutUtilization(resource: ResourceInput): ResourceInput {
  return { ...resource, utilization: {}, children: resource.children.map(withoutUtilization) };
}

/** The resource inside uses the capacity of the host, so its container is placed with its needs. */
function utilizationInside(resource: ResourceInput): ResourceInput['utilization'] {
  const sum = { ...resource.utilization };
  for (const child of resource.children) {
    for (const [name, value] of Object.entries(utilizationInside(child))) {
      sum[name] = (sum[name] ?? 0) + value;
    }
  }
  return sum;
}

function part(id: string, bundle: DraftResource): ResourceInput {
  return {
    id,
    kind: 'primitive',
    agent: {
      standard: 'ocf',
      provider: 'heartbeat',
      type: bundle.config.bundle?.engine ?? '',
      isFenceDevice: false,
      isConnection: false,
    },
    meta: {},
    defaults: bundle.config.defaults,
    parameters: {},
    operations: [],
    utilization: {},
    children: [],
    bundle: undefined,
  };
}

function addReplica(
  draft: Draft,
  bundle: DraftResource,
  spec: BundleInput,
  index: number,
  child: DraftResource | undefined,
): DraftReplica {
  const address =
    spec.firstAddress === undefined
      ? undefined
      : create(
          draft,
          bundle,
          `${bundle.id}-ip-${nextAddress(spec.firstAddress, index)}`,
          'address',
        );
  const container = create(draft, bundle, `${bundle.id}-${spec.engine}-${index}`, 'container');
  if (child === undefined) {
    return { index, container, address, connection: undefined, child, node: undefined };
  }
  child.bundlePart = 'child';
  const name = `${bundle.id}-${index}`;
  const node = draft.nodeByName.get(name) ?? newNode(draft, { id: name, name, kind: 'remote' });
  node.isExclusive = true;
  node.isDiscoveryOff = true;
  const connection = createResource(draft, connectionOf(name, container.id), bundle, undefined);
  connection.bundlePart = 'connection';
  connection.container = container;
  container.fillers.push(connection);
  linkConnection(node, connection);
  return { index, container, address, connection, child, node };
}

function create(
  draft: Draft,
  bundle: DraftResource,
  id: string,
  bundlePart: NonNullable<DraftResource['bundlePart']>,
): DraftResource {
  const utilization = bundlePart === 'container' ? utilizationInside(bundle.config) : {};
  const resource = createResource(draft, { ...part(id, bundle), utilization }, bundle, undefined);
  resource.bundlePart = bundlePart;
  return resource;
}

function nextAddress(first: string, offset: number): string {
  const bytes = first.split('.').map(Number);
  let rest = offset;
  for (let i = bytes.length - 1; i >= 0 && rest > 0; i -= 1) {
    const sum = (bytes[i] ?? 0) + rest;
    bytes[i] = sum % 256;
    rest = Math.floor(sum / 256);
  }
  return bytes.join('.');
}
