/* What the volumes mean for the scheduler. */

import type { ClusterConfig } from '../../../model/config.ts';
import type { TieTest, Unpromotable } from '../../../model/feature-model.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import type { ClusterStatus } from '../../../model/status.ts';
import { hostsOf } from '../../copies/model/hosts.ts';
import { isInUse } from './parts.ts';
import type { Volume } from './volume.ts';
import { membersOf, needsPlainData, wantedOf } from './wanted.ts';

export interface Around {
  readonly config: ClusterConfig;
  readonly status: ClusterStatus;
}

export interface Tied extends Around {
  readonly isTiedAway: TieTest;
}

export function volumeBans(
  { config, status }: Around,
  isTiedAway: TieTest,
): readonly Unpromotable[] {
  const around = { config, status, isTiedAway };
  return (around.status.volumes ?? []).flatMap((volume) =>
    hostsOf(around).flatMap((node) => bansOn(node, volume, around)),
  );
}

function bansOn(node: NodeId, volume: Volume, around: Tied): readonly Unpromotable[] {
  const { owner: resource, name, nodes, pin, isEnded } = volume;
  if (isEnded) return [];
  const members = [...new Set([...membersOf(resource, around.config), ...volume.users])];
  const ban = (ids: readonly ResourceId[], reason: Reason | undefined): readonly Unpromotable[] =>
    reason === undefined ? [] : ids.map((id) => ({ resource: id, node, reason }));
  if (nodes.length === 0) {
    const isChosen = pin === undefined ? volume.earlier === undefined : pin === node;
    const isFree =
      (isChosen && isSurveyed(volume, around)) ||
      nodesRunning(members, around.status).includes(node);
    return ban(members, isFree ? undefined : { rule: 'data-unchosen', resource });
  }
  const isHeld = pin !== undefined && pin !== node && needsPlainData(volume, around.config);
  const pinned: Reason | undefined = isHeld
    ? { rule: 'data-moving', resource, node: pin }
    : undefined;
  const reason = whyNotOn(node, volume, around) ?? pinned;
  // The rules would keep the members away too, but they come one entry later, and say less about the cause.
  return [...ban([name], reason), ...ban(members, isInUse(volume) ? reason : pinned)];
}

function whyNotOn(node: NodeId, volume: Volume, around: Tied): Reason | undefined {
  const { owner: resource, nodes, current, pin } = volume;
  const named = wantedOf(around.config, volume)?.nodes ?? nodes;
  // A node that `nodes` no longer names keeps the volume until another one can take it.
  const isLeaving =
    !named.includes(node) &&
    pin === undefined &&
    current.some((it) => named.includes(it) && hasOtherData(it, volume, around));
  if (!nodes.includes(node) || isLeaving) return { rule: 'no-copy', resource, node };
  return current.includes(node) ? undefined : { rule: 'data-outdated', resource, node, current };
}

/** Whether the data that the owner keeps outside the volume lets it run on this node. */
function hasOtherData(node: NodeId, { users }: Volume, { isTiedAway }: Tied): boolean {
  return !users.some((id) => isTiedAway(id, node));
}

/** An earlier volume has two copies, so one node may be missing. */
export function isSurveyed({ surveyed }: Volume, around: Parameters<typeof hostsOf>[0]): boolean {
  const unheard = hostsOf(around).filter((node) => !surveyed.includes(node));
  const isJoined = (node: NodeId): boolean =>
    around.status.members.some((it) => it.node === node && it.presence === 'joined');
  return surveyed.length > 0 && unheard.length <= 1 && !unheard.some(isJoined);
}

/** The working members that run one of these primitives, or have the order to start it. */
export function nodesRunning(
  primitives: readonly ResourceId[],
  { instances, orders, members }: ClusterStatus,
): readonly NodeId[] {
  const rows = [
    ...instances.filter(({ role }) => role !== 'stopped'),
    ...orders.filter(({ action }) => action === 'start'),
  ].filter(({ instance }) => primitives.includes(primitiveOf(instance)));
  return members
    .filter(({ node, presence }) => presence === 'joined' && rows.some((it) => it.node === node))
    .map(({ node }) => node);
}

/** The node that should have the second copy, as seen from the one with the first. */
export function partnerOf(node: NodeId, volume: Volume, around: Tied): NodeId | undefined {
  const { status, config } = around;
  const named = wantedOf(config, volume)?.nodes;
  const others = hostsOf(around).filter((it) => it !== node && !volume.former.includes(it));
  const present = others.find((it) => volume.nodes.includes(it));
  const isNeeded =
    present === volume.pin ||
    (named?.includes(present ?? node) === false && !hasOtherData(node, volume, around));
  if (present !== undefined && isNeeded) return present;
  if (named?.includes(node)) return others.find((it) => named.includes(it));
  const burden = (it: NodeId): number =>
    (status.members.some((member) => member.node === it && member.presence === 'joined')
      ? 0
      : 1000) + (status.volumes ?? []).filter(({ nodes }) => nodes.includes(it)).length;
  const choice = others.filter((it) => named?.includes(it) ?? true);
  // If `nodes` names two other nodes, the volume gets there by way of one of them.
  if (present !== undefined && choice.includes(present)) return present;
  return choice.toSorted((a, b) => burden(a) - burden(b))[0];
}
