import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { HealthCheck } from '../../../model/health/health-checks.ts';
import { instanceId, type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import type { MemberStatus } from '../../../model/status.ts';
import { prefixesOf } from '../model/prefixes.ts';
import type { PlannedRoute, SpeakerPlan } from '../model/speaker.ts';
import { familyOf, peersOf } from '../model.ts';
import { checksOf, copyOn, faultOf, serversOf, type Unlogged } from './anycast.ts';
import type { Drain } from './drain.ts';

/** What a node knows about its servers beyond the log. */
export interface OwnChecks {
  readonly hasAnswered: (check: HealthCheck, assignment: number | undefined) => boolean;
  readonly unlogged: Unlogged;
}

/** What BIRD must do on a node; undefined: it has no peer. */
export function speakerPlan(
  state: ClusterState,
  node: NodeId,
  checks: OwnChecks,
  drains: ReadonlyMap<ResourceId, Drain>,
): SpeakerPlan | undefined {
  const { config } = state;
  const member = state.member(node);
  const peers = peersOf(config?.bgp ?? [], node);
  if (config === undefined || member === undefined || peers.length === 0) return undefined;
  if (config.nodes[node]?.role === 'witness') return undefined;
  const configured = config.resources.flatMap((top) =>
    primitivesOf(top).flatMap((primitive): readonly PlannedRoute[] => {
      const prefixes = prefixesOf(state.present(instanceId(primitive.id), node) ?? primitive);
      if (prefixes.length === 0) return [];
      const uses = serversOf(config, top).map((id) => useFor(state, config, node, id, checks));
      const drain = drains.get(primitive.id);
      const drained = drain && ({ use: 'withhold', why: drain.why } as const);
      const use = uses.find((it) => it?.use === 'withhold') ?? drained ?? uses.find(Boolean);
      return [{ resource: primitive.id, prefixes, use: 'announce', ...use }];
    }),
  );
  const routes = [...configured, ...formerRoutes(state, node, configured)];
  return { routerId: routerIdOf(member), peers, routes, isReadOnly: state.disarmed !== undefined };
}

/** Undefined: the server is healthy. */
function useFor(
  state: ClusterState,
  config: ClusterConfig,
  node: NodeId,
  server: ResourceId,
  { hasAnswered, unlogged }: OwnChecks,
): Pick<PlannedRoute, 'use' | 'why'> | undefined {
  const copy = copyOn(state, node, server);
  const silent = checksOf(config, server).filter(
    (check) => copy !== undefined && !hasAnswered(check, copy.assignment),
  );
  const why = faultOf(state, node, server, unlogged);
  if (why !== undefined) return { use: 'withhold', why };
  return silent.length > 0
    ? { use: 'as-before', why: `${server} has not answered yet` }
    : undefined;
}

/** An address that was changed or deleted keeps its route until it is stopped, which may wait for the end of a maintenance. */
function formerRoutes(
  state: ClusterState,
  node: NodeId,
  configured: readonly PlannedRoute[],
): readonly PlannedRoute[] {
  const known = new Set(configured.flatMap(({ prefixes }) => prefixes));
  const own = state.runs.filter((run) => run.node === node);
  return own.flatMap(({ instance }): readonly PlannedRoute[] => {
    const started = state.definition(instance, node);
    const prefixes = (started ? prefixesOf(started) : []).filter((prefix) => !known.has(prefix));
    const resource = primitiveOf(instance);
    const { use = 'announce', why } = configured.find((it) => it.resource === resource) ?? {};
    return prefixes.length === 0 ? [] : [{ resource, prefixes, use, why }];
  });
}

/** An identifier has the form of an IPv4 address. A node without one takes it from the range for benchmarks (RFC 2544). */
function routerIdOf({ addresses, number }: MemberStatus): string {
  const own = addresses.find(({ host }) => familyOf(host) === 'ipv4')?.host;
  return own ?? `198.18.${Math.floor(number / 256) % 256}.${number % 256}`;
}
