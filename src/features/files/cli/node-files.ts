import { setTimeout as pause } from 'node:timers/promises';
import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import type { StatusReport } from '../../../api/requests.ts';
import { checkKnown, resourceNames } from '../../../cli/known-names.ts';
import { UserError } from '../../../cli/user-error.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { type NodeId, type ResourceId, resourceId } from '../../../model/ids.ts';
import { type FileResource, fileResources } from '../../../model/readiness/file-readiness.ts';
import { excludedOn } from '../../../model/readiness/node-needs.ts';
import { listText } from '../../../model/reason-text.ts';
import { resourceContains } from '../../../model/resources/resources.ts';
import { ASK_ATTEMPTS, ASK_PAUSE_MS } from '../model/push.ts';
import type { Tree } from '../model/tree.ts';
import type { FileCheck, FileSet } from '../model.ts';

export const resourceArgs: ArgInput<{ resource: string }> = {
  resource: string({ description: 'a resource with `files`, or its group', required: true }),
};

/** What a node says about its files now. */
export interface NodeFiles {
  readonly node: NodeId;
  /** Undefined: the node gave no answer. */
  readonly check: FileCheck | undefined;
  /** Undefined: `trouble` says why there is none. */
  readonly tree: Tree | undefined;
  readonly trouble: string | undefined;
}

/** The resource of that name, or the only member of that group or clone with `files`. */
export function namedResource(config: ClusterConfig, name: string): FileResource {
  checkKnown('resource', name, resourceNames(config.resources));
  const [found, ...others] = [...fileResources(config).values()].filter(({ primitive }) =>
    resourceContains(config, resourceId(name), primitive.id),
  );
  if (found === undefined) {
    const hint = 'add it to the resource, such as: files: { paths: [/etc/nginx], test: nginx -t }';
    throw new UserError('not-found', `${name} has no setting files`, hint);
  }
  if (others.length === 0) return found;
  const names = listText([found, ...others].map(({ primitive }) => primitive.id));
  throw new UserError('bad-request', `${names} in ${name} have files`, 'name one of them');
}

/** The nodes that may run a resource. */
export function nodesFor(
  id: ResourceId,
  config: ClusterConfig,
  status: StatusReport,
): readonly NodeId[] {
  const { facts, wallMs } = status;
  return facts.members
    .filter(({ node, isSharedWitness, attributes: own }) => {
      const attributes = { ...facts.kept?.[node], ...own };
      return (
        !isSharedWitness && !excludedOn(config, { node, attributes, listening: [], wallMs }).has(id)
      );
    })
    .map(({ node }) => node);
}

/** Lets a node read its files and run its test. A stream that changes its link loses the question, so it is repeated. */
export async function askNode(
  client: ControlClient,
  node: NodeId,
  resource: ResourceId,
  attempt: number = 1,
): Promise<NodeFiles> {
  try {
    const { answer } = await client.ask('files-check', { node, resource });
    if (answer.kind !== 'files-check')
      throw new ClusterError('internal', `unexpected answer from ${node}`);
    const { check, tree } = answer;
    return {
      node,
      check,
      tree,
      trouble: check.unreadable && `its files cannot be read: ${check.unreadable}`,
    };
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code === 'denied') throw error;
    if (error.code === 'unavailable' && attempt < ASK_ATTEMPTS)
      return pause(ASK_PAUSE_MS).then(() => askNode(client, node, resource, attempt + 1));
    return { node, check: undefined, tree: undefined, trouble: error.message };
  }
}

/** Asks all nodes in parallel, except those that are known to be away. */
export function askNodes(
  client: ControlClient,
  nodes: readonly NodeId[],
  resource: ResourceId,
  { facts, self }: StatusReport,
): Promise<readonly NodeFiles[]> {
  return Promise.all(
    nodes.map((node) =>
      node === self || facts.members.some((it) => it.node === node && it.presence === 'joined')
        ? askNode(client, node, resource)
        : { node, check: undefined, tree: undefined, trouble: 'it is away' },
    ),
  );
}

export async function readSet(
  client: ControlClient,
  resource: ResourceId,
): Promise<FileSet | undefined> {
  const { value } = await client.readSection('files', 'list');
  return (value as readonly FileSet[]).find((set) => set.resource === resource);
}
