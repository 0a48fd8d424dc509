import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { type Floating, floatingOf, healthChecks } from '../../../model/health/health-checks.ts';
import type { NodeId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { HOST_NEEDS_LEVEL } from '../../../model/levels.ts';
import { missingConnections } from '../../../model/network/connections.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import { works } from '../../../model/status.ts';
import { watchedServers } from '../../exposed/model/watched-servers.ts';
import { exposed } from '../../exposed/state.ts';
import { observersOf } from '../../health/node/targets.ts';
import { type Echo, echoIn } from '../model.ts';

/** Each ping starts a program. */
const ADDRESSES_MAX = 16;

/** A floating address that runs, and at which other nodes ask no service. */
export interface Target extends Floating {
  readonly key: string;
  readonly holder: NodeId;
  readonly observers: readonly NodeId[];
}

/** Made once for each configuration, which never changes. */
const known = new WeakMap<ClusterConfig, readonly Floating[]>();

/** A lost carrier is a problem of its own, so a node without one neither asks nor is asked. */
export function targetsIn(state: ClusterState): readonly Target[] {
  const { config, level } = state;
  if (config === undefined || level < HOST_NEEDS_LEVEL) return [];
  const addresses = known.get(config) ?? addressesOf(config);
  known.set(config, addresses);
  if (addresses.length === 0) return [];
  // The ports of a farm are asked too rarely to replace the pings.
  const ports = [...state.sections.of(exposed).values()].filter(
    ({ server }) => watchedServers(state).get(server)?.declared === undefined,
  );
  const isConnected = (node: NodeId): boolean =>
    state.member(node)?.presence === 'joined' &&
    missingConnections(state.member(node)?.attributes).length === 0;
  return addresses.flatMap(({ resource, address }) => {
    const { instances, orders } = state.rowsOf(resource);
    const isOwn = ({ instance }: { readonly instance: string }): boolean => instance === resource;
    const run = instances.find((it) => isOwn(it) && works(it) && it.outside === undefined);
    if (run === undefined || !isConnected(run.node) || orders.some(isOwn)) return [];
    if (ports.some((it) => it.address === address && it.wasOpen)) return [];
    const key = `${resource} ${address} ${run.node} ${run.assignment ?? 0}`;
    const observers = observersOf(state, run.node).filter(isConnected);
    return { resource, address, key, holder: run.node, observers };
  });
}

/** The reports of its observers in the log. */
export function echoesOf(
  { key, observers }: Target,
  state: ClusterState,
): readonly (Echo | undefined)[] {
  return observers.map((node) => echoIn(key, state.member(node)?.attributes));
}

/** The first address of each family in a resource. Those with a virtual MAC come first, because more can go wrong with them. */
function addressesOf(config: ClusterConfig): readonly Floating[] {
  if (config.options.watchPorts === false) return [];
  const checked = new Set(healthChecks(config).map((it) => it.isRemote && it.floating?.address));
  return config.resources
    .filter(({ kind, meta }) => kind !== 'clone' && meta.health?.check !== 'off')
    .flatMap(primitivesOf)
    .filter(({ agent, parameters }) => kindOf(agent).setsAddresses && parameters.via === undefined)
    .filter(({ meta, parameters }) => meta.health?.check !== 'off' && parameters.device !== 'lo')
    .toSorted((a, b) => Number('mac' in b.parameters) - Number('mac' in a.parameters))
    .flatMap((primitive) => [
      ...Map.groupBy(floatingOf([primitive]), (it) => it.address.includes(':')).values(),
    ])
    .flatMap((family) =>
      family.some(({ address }) => checked.has(address)) ? [] : family.slice(0, 1),
    )
    .slice(0, ADDRESSES_MAX);
}
