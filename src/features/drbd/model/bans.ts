import { agentName } from '../../../model/agents/agent-spec.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import type { ClusterStatus } from '../../../model/status.ts';
import { DRBD_AGENT } from '../agent.ts';

/**
 * While a DRBD resource has been written without all its peers, only the nodes with the current data may be promoted
 * (ADR 93). That is an attribute of the cluster, so no configuration file changes it.
 */
export interface DrbdBan {
  readonly current: readonly NodeId[];
  /** The entry of the log that wrote it. */
  readonly index: number;
}

/** `ban`: the fence-peer handler. `unban`: the unfence-peer handler. `override`: a person gives up the newest data. */
export const drbdChanges = ['ban', 'unban', 'override'] as const;

export interface DrbdChange {
  readonly change: (typeof drbdChanges)[number];
  /** The name of the resource in DRBD. */
  readonly drbd: string;
  /** The node that asks; for `override` the one whose data counts from now on. */
  readonly node: NodeId;
  /** Its peers that are connected and up to date. Undefined: all of them. */
  readonly peers: readonly NodeId[] | undefined;
  /** For `unban`: `index` of the ban, read before the state of the peers. */
  readonly index: number | undefined;
}

declare module '../../../model/command.ts' {
  interface LogCommands {
    /** Changes which nodes of a DRBD resource may be promoted; from feature level 12 on. */
    readonly drbd: { readonly kind: 'drbd-ban'; readonly by: string } & DrbdChange;
  }
}

const PREFIX = 'drbd-current-';

export function banAttribute(drbd: string): string {
  return `${PREFIX}${drbd}`;
}

export function isBanAttribute(name: string): boolean {
  return name.startsWith(PREFIX);
}

export function banText({ current, index }: DrbdBan): string {
  return `${current.join(',')} ${index}`;
}

export function banIn(
  attributes: Readonly<Record<string, string>> | undefined,
  drbd: string,
): DrbdBan | undefined {
  const text = attributes?.[banAttribute(drbd)];
  if (text === undefined) return undefined;
  const [nodes = '', index] = text.split(' ');
  return { current: nodes.split(',') as NodeId[], index: Number(index) || 0 };
}

export interface DrbdResource {
  readonly primitive: PrimitiveConfig;
  readonly drbd: string;
}

export function drbdResources(config: Pick<ClusterConfig, 'resources'>): readonly DrbdResource[] {
  return allPrimitives(config).flatMap((primitive) => {
    const drbd = primitive.parameters.drbd_resource;
    const isDrbd = drbd !== undefined && agentName(primitive.agent) === DRBD_AGENT;
    return isDrbd ? [{ primitive, drbd }] : [];
  });
}

/** The configured resources that have a ban. */
export function bannedResources(
  config: Pick<ClusterConfig, 'resources'>,
  { kept }: Pick<ClusterStatus, 'kept'>,
): readonly (DrbdResource & DrbdBan)[] {
  const attributes = kept?.[''];
  if (attributes === undefined) return [];
  return drbdResources(config).flatMap((resource) => {
    const ban = banIn(attributes, resource.drbd);
    return ban === undefined ? [] : [{ ...resource, ...ban }];
  });
}
