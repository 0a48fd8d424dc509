import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { instanceId, primitiveOf } from '../../../src/model/ids.ts';
import { allPrimitives, primitiveById } from '../../../src/model/resources/resources.ts';
import { allRunning } from '../checkers/change-checker.ts';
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
  const [host, number] = [simulation.hosts.find(isBehind) ?? client.anyHost(), client.nextNumber()];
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

/** A person moves a service to another host, while all nodes show that the cluster leaves it alone. */
export function moveByHand(client: Client): void {
  const { simulation, prng } = client;
  const { world, hosts } = simulation;
  const to = client.anyHost();
  const config = to.agent?.state?.config;
  const allShow = (holds: (state: ClusterState) => boolean | undefined): boolean =>
    hosts.every(({ agent, frozen }) => {
      const state = frozen ? undefined : agent?.state;
      return state?.orderCount === 0 && state.member(to.id)?.presence === 'joined' && holds(state);
    });
  const isDisarmed = allShow(
    ({ disarmed }) => disarmed?.phase === 'on' && disarmed.holding.length === 0,
  );
  if (config === undefined || config.nodes[to.id]?.role === 'witness') return;
  if (!isDisarmed && !allShow((state) => state.config?.options.maintenance)) return;
  // An armed cluster restores its addresses, and its units start only where it runs them.
  const kinds = isDisarmed ? ['ocf', 'systemd', 'address'] : ['ocf'];
  for (const definition of prng.shuffle(allPrimitives(config))) {
    const { id, agent, parameters } = definition;
    const instance = instanceId(id);
    const places = world.activeOn(instance);
    const [from] = places;
    if (from === undefined || places.includes(to.index) || familyOf(id) === TICKETED) continue;
    if (!kinds.includes(agent.kind) || parameters.key !== undefined) continue;
    if (world.kernel(from).item(instance)?.service !== serviceOf(definition)) continue;
    simulation.tell(`user: move ${id} to ${to.id} by hand`);
    world.endByHand(from, instance);
    world.startByHand(to.index, instance, definition, isDisarmed ? 'moved' : 'unprotected');
    return;
  }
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
