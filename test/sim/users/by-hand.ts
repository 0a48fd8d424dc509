import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
import type { PrimitiveConfig } from '../../../src/model/config.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { instanceId, primitiveOf } from '../../../src/model/ids.ts';
import { unitOf } from '../../../src/model/kinds/kinds.ts';
import { claimProtocol } from '../../../src/model/lease/released.ts';
import {
  allPrimitives,
  primitiveById,
  promotedMaxOf,
} from '../../../src/model/resources/resources.ts';
import { isConfigured } from '../../../src/model/runs/configured-instance.ts';
import { allRunning, type Running } from '../checkers/change-checker.ts';
import { familyOf, serviceOf } from '../definitions.ts';
import type { Host } from '../host.ts';
import type { Simulation } from '../simulation.ts';
import { newestState } from '../updates/update-checker.ts';
import type { Client } from './client.ts';
import { resourceBody, TICKETED } from './things.ts';

/** A person starts a new service on a host, if possible on one that is behind, and then adds it to the configuration. */
export function startAndAdd(client: Client): void {
  const { simulation, prng } = client;
  const isBehind = ({ id }: Host): boolean =>
    newestState(simulation)?.member(id)?.behind !== undefined;
  const host = simulation.hosts.find(isBehind) ?? client.anyHost();
  const number = client.nextNumber();
  const name = `found${number}`;
  const body = resourceBody(prng.pick(['systemd', 'ocf', 'address']), number);
  const read = readConfig(JSON.stringify({ cluster: 'own', resources: { [name]: body } }));
  const [definition] = read.kind === 'valid' ? allPrimitives(read.config) : [];
  if (definition === undefined || !host.powered || host.frozen) return;
  simulation.tell(`user on ${host.id}: start ${name} by hand (${serviceOf(definition)})`);
  simulation.world.startByHand(host.index, instanceId(name), definition, 'added');
  client.edit(({ draft }) => {
    draft.section('resources')[name] = body;
    return `add ${name}`;
  });
}

/** In maintenance a person stops, starts, moves or promotes a service, even on a node that is cut off. */
export function workByHand(client: Client): void {
  const { simulation, prng } = client;
  const { world } = simulation;
  const to = client.anyHost();
  const config = to.agent?.state?.config;
  if (config === undefined || to.frozen || config.nodes[to.id]?.role === 'witness') return;
  const definition = prng
    .shuffle(allPrimitives(config))
    .find((it) => mayWorkOn(simulation, it, to));
  if (definition === undefined) return;
  const { id } = definition;
  const places = placesOf(simulation, definition);
  const instance = instanceId(id);
  if (promotedMaxOf(config, id) > 0) return promote(simulation, places, to);
  const work = prng.pick(['stop', 'start', 'move', 'move']);
  simulation.tell(`user on ${to.id}: ${work} ${id} by hand`);
  for (const it of work === 'start' ? [] : places) world.endByHand(it.host.index, it.instance);
  if (work === 'stop' || !isConfigured(config, instance)) return;
  if (definition.agent.kind === 'systemd' && !to.agent?.state?.disarmed)
    startUnit(simulation, definition, to);
  else if (work === 'move' || places.length === 0)
    world.startByHand(to.index, instance, definition, 'moved');
}

/** The command that began the maintenance has returned, nobody has ended it, and the service is as the configuration has it. */
function mayWorkOn(simulation: Simulation, definition: PrimitiveConfig, to: Host): boolean {
  const { id, agent, parameters } = definition;
  const { world, hosts } = simulation;
  if (!['ocf', 'systemd', 'address'].includes(agent.kind)) return false;
  if (parameters.key !== undefined || familyOf(id) === TICKETED) return false;
  const isFree = ({ host, instance, marks }: Running): boolean =>
    !host.frozen &&
    primitiveOf(instance) === id &&
    marks.service === serviceOf(definition) &&
    world.kernel(host.index).isOutside(instance);
  const shows = (state: ClusterState | undefined): boolean => {
    if (state === undefined || state.configVersion !== to.agent?.state?.configVersion) return false;
    const { orders, instances, interrupted = [], disarmed } = state.facts();
    const held = instances.filter((it) => it.assignment ?? it.outside?.isPending);
    if ([...orders, ...held, ...interrupted].some((it) => familyOf(it.instance) === familyOf(id)))
      return false;
    const { presence, isUnseen, proof = 'lease' } = state.member(to.id) ?? {};
    if (disarmed)
      return disarmed.phase === 'on' && disarmed.holding.length === 0 && presence === 'joined';
    return (
      state.isReleased(instanceId(id)) &&
      (presence === 'joined' || (!!isUnseen && proof === 'lease'))
    );
  };
  return (
    placesOf(simulation, definition).every(isFree) &&
    hosts.every((it) => !it.agent || shows(it.agent.state))
  );
}

/** Unlike `allRunning`, this includes what is paused or on a frozen host. */
function placesOf({ world, hosts }: Simulation, definition: PrimitiveConfig): readonly Running[] {
  return hosts.flatMap((host) => {
    const { things, addresses } = world.kernel(host.index);
    return [...things.values(), ...addresses.values()]
      .filter(
        (it) =>
          familyOf(it.instance) === familyOf(definition.id) || it.service === serviceOf(definition),
      )
      .map((marks) => ({ host, instance: marks.instance, marks }));
  });
}

function promote(simulation: Simulation, copies: readonly Running[], to: Host): void {
  const next = copies.find(({ host }) => host === to);
  if (next === undefined) return;
  simulation.tell(`user on ${to.id}: promote ${next.instance} by hand`);
  for (const { host, instance } of copies)
    simulation.world.setPromoted(host.index, instance, false);
  simulation.world.setPromoted(to.index, next.instance, true);
}

/** `systemctl start` does not look for other copies. It asks the agent for five seconds. */
function startUnit(
  simulation: Simulation,
  definition: PrimitiveConfig,
  host: Host,
  tries = 20,
): void {
  const { world } = simulation;
  const instance = instanceId(definition.id);
  const kernel = world.kernel(host.index);
  if (placesOf(simulation, definition).some((it) => it.host === host) || tries === 0) return;
  if (kernel.releasedUnits.has(unitOf(definition.agent) ?? ''))
    return world.startByHand(host.index, instance, definition, 'moved');
  host.agent?.deliver(claimProtocol.answer(instance));
  world.onHost(host.index, 250, () => startUnit(simulation, definition, host, tries - 1));
}

/** The limits of docs/guides/maintenance.md: the node is away before it has found the service, or its resource is gone. */
export function excuseByHand(simulation: Simulation, state: ClusterState): void {
  for (const { host, instance, marks } of allRunning(simulation)) {
    if (marks.byHand === undefined) continue;
    const definition = primitiveById(state.config, primitiveOf(instance));
    const isRedefined = definition !== undefined && serviceOf(definition) !== marks.service;
    const isFound = marks.byHand === 'moved' || state.instance(instance, host.id)?.outside;
    const isAway = state.member(host.id)?.presence !== 'joined';
    const isWitness = state.config?.nodes[host.id]?.role === 'witness';
    if (isRedefined || (!isFound && (isAway || isWitness))) marks.byHand = 'unprotected';
  }
}
