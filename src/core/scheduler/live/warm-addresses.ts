/**
 * Keeps the addresses of a warm standby on nodes whose servers work. No rule says that, because a rule would take the
 * addresses away for every restart of a server:
 *
 *  - A node whose servers do not work gets no address, unless the address is nowhere and no node works yet.
 *  - A node keeps its address without working servers while no other node works, and otherwise for as long as a move takes.
 */

import { incidentOf, unansweringCopies } from '../../../model/health/health-status.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Reason, ReasonOf } from '../../../model/reason.ts';
import { copyKey, leftOutCopies } from '../../../model/resources/fitness.ts';
import { isWarm } from '../../../model/resources/warm-standby.ts';
import { localAt } from '../facts.ts';
import { aboveAllScores, type Fault } from '../faults/fault.ts';
import { unansweredReason } from '../faults/health-faults.ts';
import type { NodeView } from '../nodes.ts';
import { currentPlaces, placesOf } from '../places.ts';
import type { BanInput } from '../policy/input.ts';
import type { Situation } from '../situation.ts';
import type { Ties } from '../ties.ts';
import type { Instance, Part, Unit } from '../units.ts';
import { copiesName } from '../warm-split.ts';

/** Time for the restart of a failed server: a move would not bring clients back sooner. */
export const RESTART_GRACE_MS = 250;
/** Servers that start simultaneously do not race for the address: the preferred node may be this much slower. */
export const START_GRACE_MS = 2000;

/** The two units of a group with a warm standby. */
export interface WarmUnits {
  readonly addresses: Unit;
  readonly servers: Unit;
}

export function warmUnits({ config, spans }: Situation): readonly WarmUnits[] {
  return config.resources.filter(isWarm).flatMap(({ id }) => {
    const addresses = spans.get(id)?.unit;
    const servers = spans.get(copiesName(id))?.unit;
    return addresses === undefined || servers === undefined ? [] : [{ addresses, servers }];
  });
}

/** The single units that belong on a node with a copy of a clone: as its warm standby, or by a rule with at least this score. */
export function followersOf(
  situation: Situation,
  ties: Ties,
  copies: Unit,
  scoreMin: number,
): readonly Unit[] {
  if (copies.clone === undefined) return [];
  const warm = warmUnits(situation).filter(({ servers }) => servers === copies);
  const tied = (ties.ofPrimary.get(copies.index) ?? []).filter(({ score }) => score >= scoreMin);
  return [
    ...warm.map(({ addresses }) => addresses),
    ...tied.map(({ dependent }) => dependent.unit),
  ].filter(({ clone }) => clone === undefined);
}

/** The copies of the servers that belong to a node, without those that are stopped on request. */
export function serversOn({ servers }: WarmUnits, node: number): readonly Instance[] {
  const end = servers.parts.findIndex(({ intended }) => intended !== undefined);
  const parts = end < 0 ? servers.parts : servers.parts.slice(0, end);
  return parts.flatMap(({ instances }) => instances.filter(({ home }) => home === node));
}

/** The reason of an address that is kept from a node by this copy. */
export function notWarm(
  situation: Situation,
  { addresses }: WarmUnits,
  copy: Instance,
): ReasonOf<'warm-standby'> {
  const member = situation.parts[copy.part]?.primitive.id ?? addresses.id;
  const node = situation.nodes[copy.home ?? -1]?.id;
  if (node === undefined) throw new RangeError(`${copy.id} has no node`);
  return { rule: 'warm-standby', group: addresses.id, member, node };
}

export function warmFaults(situation: Situation): readonly Fault[] {
  return warmUnits(situation).flatMap((units) => faultsOf(situation, units));
}

/** The servers of one node. */
interface Standby {
  readonly node: NodeView;
  /** The first server that does not work; undefined: all do. */
  readonly missing: Instance | undefined;
  /** When the last of them started; wall clock, ms. */
  readonly sinceMs: number;
  /** The newest failure of one of them; wall clock, ms. */
  readonly failedMs: number;
  /** After their failures they are banned here, or their next start waits. */
  readonly isDelayed: boolean;
}

function faultsOf(situation: Situation, units: WarmUnits): readonly Fault[] {
  const { wallMs } = situation;
  const { addresses: unit } = units;
  const holders = new Set(unit.parts.flatMap(({ instances }) => instances.flatMap(placesOf)));
  const standbys = standbysOf(situation, units, holders).filter(
    ({ node }) => node.behind === undefined || holders.has(node.index),
  );
  const working = standbys.filter(({ missing }) => missing === undefined);
  const firstMs = Math.min(...working.map(({ sinceMs }) => sinceMs));
  return standbys.flatMap(({ node, missing, failedMs, isDelayed }): readonly Fault[] => {
    if (missing === undefined) return [];
    const isHolder = holders.has(node.index);
    const own = notWarm(situation, units, missing);
    const reason = isHolder
      ? { ...own, ...aboveAllScores }
      : (unansweredOn(situation, own.member, node.id) ?? own);
    const fault = { kind: 'no-server', unit, node: node.id, reason } as const;
    const isUnprobed = localAt(missing.locals, node.index).state === 'unknown';
    if (isHolder ? working.length === 0 || isUnprobed : working.length + holders.size === 0) {
      if (isHolder || !isBanned(situation, units, node)) return [{ ...fault, effect: 'none' }];
    }
    const restartedMs = isHolder ? failedMs + RESTART_GRACE_MS : 0;
    const untilMs = Math.max(restartedMs, firstMs + START_GRACE_MS);
    // A time far ahead comes from a wall clock that was set back.
    const hasTime = wallMs < untilMs && untilMs <= wallMs + START_GRACE_MS;
    if (hasTime && !isDelayed && (isHolder || holders.size === 0))
      return [{ ...fault, effect: 'none', untilMs }];
    return [{ ...fault, effect: isHolder ? 'avoids' : 'excludes' }];
  });
}

function standbysOf(
  situation: Situation,
  units: WarmUnits,
  holders: ReadonlySet<number>,
): readonly Standby[] {
  const { facts, limits, nodes } = situation;
  const leftOut = leftOutCopies(facts);
  const silent = new Set(unansweringCopies(facts).map(copyKey));
  const names = new Set(units.servers.parts.flatMap((it) => it.instances.map(({ id }) => id)));
  const statuses = facts.instances.filter(({ instance }) => names.has(instance));
  const failures = facts.failures.filter(({ instance }) => names.has(instance));
  const open = nodes.filter(({ presence, refusal }) => presence === 'joined' && !refusal);
  return open.map((node): Standby => {
    const isHere = (item: { readonly node: string }): boolean => item.node === node.id;
    const missing = serversOn(units, node.index).find(({ id, locals }) => {
      const { state, order } = localAt(locals, node.index);
      const key = copyKey({ instance: id, node: node.id });
      const isHolder = holders.has(node.index);
      if (statuses.some((it) => it.degraded?.isStoppedByHand && copyKey(it) === key)) return true;
      if (isHolder && isRestartedInPlace(situation, primitiveOf(id), node.id)) return false;
      // Only a verdict takes the address from a server that does not answer.
      const isUnfit = leftOut.has(key) || (silent.has(key) && !isHolder);
      return state !== 'started' || order?.action === 'stop' || isUnfit;
    });
    return {
      node,
      missing,
      sinceMs: Math.max(0, ...statuses.filter(isHere).map(({ sinceMs }) => sinceMs)),
      failedMs: Math.max(0, ...failures.filter(isHere).map(({ atMs }) => atMs)),
      isDelayed: limits.some((limit) => isHere(limit) && isServer(units, limit.primitive)),
    };
  });
}

/** Whether a server is restarted for its check after a move of its address, or beside a closed standby. The address waits for that. */
function isRestartedInPlace({ facts }: Situation, server: ResourceId, node: NodeId): boolean {
  return (facts.health ?? []).some((status) => {
    const incident = status.server === server ? incidentOf(status) : undefined;
    if (incident?.node !== node) return false;
    if (incident.firstNode === node && !status.standbys?.some((it) => it.failure)) return false;
    const hasFailed = facts.failures.some(
      (it) =>
        it.node === node && primitiveOf(it.instance) === server && it.atMs >= incident.sinceMs,
    );
    return incident.isDown && incident.step === 'restart' && !hasFailed;
  });
}

/** The reason of an address that is kept from a copy which does not answer; undefined: it answers. */
function unansweredOn({ facts }: Situation, server: ResourceId, node: NodeId): Reason | undefined {
  const copy = unansweringCopies(facts).find(
    (it) => primitiveOf(it.instance) === server && it.node === node,
  );
  const resource = facts.health?.find((status) => status.server === server)?.resource;
  return copy && resource && unansweredReason(resource, copy);
}

function isBanned({ limits }: Situation, units: WarmUnits, { id }: NodeView): boolean {
  return limits.some(
    ({ kind, node, primitive }) => kind === 'ban' && node === id && isServer(units, primitive),
  );
}

function isServer({ servers }: WarmUnits, id: string): boolean {
  return servers.parts.some(({ primitive }) => primitive.id === id);
}

/** A group stays on its node with the stickiness of all members, so `warm-standby` does not change what `prefer` does. */
export function stickinessOfServers({ nodes }: Situation, units: WarmUnits): readonly BanInput[] {
  const [first] = units.addresses.parts;
  const score = units.servers.parts.reduce((sum: number, part: Part) => sum + part.stickiness, 0);
  if (first === undefined || score <= 0) return [];
  return first.instances.flatMap(currentPlaces).flatMap((index) => {
    const node = nodes[index]?.id;
    if (node === undefined) return [];
    const reason: Reason = { rule: 'stickiness', node, score };
    return [{ resource: first.primitive.id, node, score, reason, isHabit: true }];
  });
}
