import type { ApiRequest } from '../../src/api/requests.ts';
import type { Catalog, ServiceInstance } from '../../src/features/services/model/catalog.ts';
import type { ServiceConfig } from '../../src/features/services/model.ts';
import { instanceId, type NodeId, type ResourceId, resourceId } from '../../src/model/ids.ts';
import { Observer } from './observer.ts';
import type { Simulation } from './simulation.ts';
import type { Activation } from './world.ts';

/** The discovery process of each host asks this often. */
const POLL_MS = 100;
/** An agent that has just started answers within this time. */
const ANSWER_MS = 5000;
/** Time for a planned move with all its steps. */
const MOVE_MS = 5000;
/** Until the heartbeats of all nodes count as regular. */
const SETTLE_MS = 10_000;
/** Beyond the silence after which a node is lost: a round of promises and the log; and an election, if it was the leader. */
const LOSS_MS = 700;
const ELECTION_MS = 2000;
const LEAVE_FIRST_MS = 200;

const database = instanceId('db');

/** The services of the sample cluster. */
export const sampleServices: readonly ServiceConfig[] = [
  serviceOf('site', resourceId('front')),
  serviceOf('db', resourceId('db')),
];

function serviceOf(name: string, resource: ResourceId): ServiceConfig {
  const common = { tags: [], meta: {}, weight: 1, leaveFirstMs: LEAVE_FIRST_MS };
  return { name, of: { resource }, port: 80, ...common };
}

/**
 * Clients that follow the catalog of services on each host. During all faults no host may go back to an older list or to an
 * empty one. After the recovery, `run` checks what holds in a healthy cluster.
 */
export class ServiceDrill extends Observer {
  #simulation: Simulation | undefined;
  /** By host: the newest version that its clients have seen. */
  readonly #seen = new Map<number, number>();
  /** Set during a planned move: the resource whose stop is awaited. */
  #awaited: string | undefined;
  #askedMs = 0;
  #stops = 0;

  follow(simulation: Simulation): void {
    this.#simulation = simulation;
    for (const host of simulation.hosts.keys()) this.#poll(simulation, host);
  }

  /** Whether everything was right. */
  run(): boolean {
    const simulation = this.#simulation;
    if (simulation === undefined) return true;
    return this.#move(simulation) && this.#restart(simulation) && this.#lose(simulation);
  }

  override onActivation({ host, instance, active, why }: Activation): void {
    const simulation = this.#simulation;
    if (simulation === undefined || active || why !== 'stop' || instance !== this.#awaited) return;
    this.#stops += 1;
    const node = simulation.names[host];
    if (simulation.now < this.#askedMs + LEAVE_FIRST_MS)
      simulation.fail(
        'safety',
        'listed-at-stop',
        `db stopped on ${node} before its clients had their time to leave`,
      );
    // After this event: an agent may be in the middle of a step.
    simulation.queue.after(0, () => {
      for (const [other, catalog] of this.#catalogs(simulation)) {
        if (!servesOn(catalog, 'db', node)) continue;
        const text = `${simulation.names[other]} lists db on ${node}, where it was just stopped`;
        simulation.fail('safety', 'listed-at-stop', text);
      }
    });
  }

  #poll(simulation: Simulation, host: number): void {
    simulation.queue.after(POLL_MS, () => {
      simulation.request(host, question, (answer) => {
        if (answer.kind === 'catalog' && answer.catalog !== undefined) {
          this.#check(simulation, host, answer.catalog);
        }
      });
      this.#poll(simulation, host);
    });
  }

  #check(simulation: Simulation, host: number, { version, configured }: Catalog): void {
    const name = simulation.names[host];
    const before = this.#seen.get(host) ?? 0;
    if (version < before) {
      const text = `${name} went back from version ${before} of the services to ${version}`;
      simulation.fail('safety', 'old-services', text);
    }
    if (configured === undefined) {
      simulation.fail('safety', 'no-services', `${name} has an empty list of services`);
    }
    this.#seen.set(host, version);
  }

  /** Before a planned stop the instance has left all lists. */
  #move(simulation: Simulation): boolean {
    const [host] = simulation.world.activeOn(database);
    if (host === undefined || simulation.hosts.length < 3) return true;
    this.#awaited = database;
    this.#askedMs = simulation.now;
    const stops = this.#stops;
    const by = 'drill';
    const move: ApiRequest = { kind: 'move', resource: resourceId('db'), to: undefined, by };
    simulation.request(host, move, () => {});
    simulation.waitFor(MOVE_MS, () => this.#stops > stops);
    this.#awaited = undefined;
    return simulation.runFor(MOVE_MS);
  }

  /** A restarted agent gives the same list as the others, or none. */
  #restart(simulation: Simulation): boolean {
    const host = simulation.seed % simulation.hosts.length;
    const before = this.#catalogs(simulation).get(host);
    simulation.host(host).killAgent();
    let after: Catalog | undefined;
    const isAnswered = simulation.waitFor(ANSWER_MS, () => {
      after ??= this.#catalogOf(simulation, host);
      return after !== undefined;
    });
    if (!isAnswered) {
      const text = `${simulation.names[host]} does not answer after a restart of its agent`;
      simulation.fail('liveness', 'services-unanswered', text);
    } else if (serving(before) !== serving(after)) {
      const text = `${simulation.names[host]} lists ${serving(after)} after a restart, not ${serving(before)}`;
      simulation.fail('safety', 'old-services', text);
    }
    return simulation.failure === undefined;
  }

  /** The instances of a host without power leave all lists in time. */
  #lose(simulation: Simulation): boolean {
    const [host] = simulation.world.activeOn(database);
    const node = host === undefined ? undefined : simulation.names[host];
    if (host === undefined || node === undefined || simulation.hosts.length < 3) return true;
    // The restart of an agent may have made its heartbeats late.
    if (!simulation.runFor(SETTLE_MS)) return false;
    const limitMs = lossMs(simulation, node);
    if (limitMs === undefined) return true;
    simulation.host(host).powerOff();
    if (!simulation.runFor(limitMs)) return false;
    // A fence device has switched it on again, so it may run services again by now.
    if (simulation.host(host).powered) return true;
    for (const [other, catalog] of this.#catalogs(simulation)) {
      if (!catalog.instances.some((instance) => instance.node === node && isServing(instance))) {
        continue;
      }
      const text = `${simulation.names[other]} lists ${serving(catalog)} ${limitMs} ms after ${node} lost its power`;
      simulation.fail('liveness', 'listed-when-dead', text);
    }
    simulation.host(host).powerOn();
    return simulation.failure === undefined;
  }

  #catalogs(simulation: Simulation): ReadonlyMap<number, Catalog> {
    const found = simulation.hosts.flatMap((_, host): readonly (readonly [number, Catalog])[] => {
      const catalog = this.#catalogOf(simulation, host);
      return catalog === undefined ? [] : [[host, catalog]];
    });
    return new Map(found);
  }

  /** Undefined: the host does not answer immediately. */
  #catalogOf(simulation: Simulation, host: number): Catalog | undefined {
    let catalog: Catalog | undefined;
    simulation.request(host, question, (answer) => {
      if (answer.kind === 'catalog') catalog = answer.catalog;
    });
    return catalog;
  }
}

/** How long after its power-off a node may be listed; undefined: for ever, because the others have no majority. */
function lossMs(simulation: Simulation, node: NodeId): number | undefined {
  let limitMs = 0;
  let isSurvivable = true;
  // Each voter has a time of its own for each node.
  for (const host of simulation.hosts.keys()) {
    simulation.request(host, { kind: 'status' }, (answer) => {
      if (answer.kind !== 'status') return;
      const { failover, raft } = answer.status;
      const left = raft.voters.filter((voter) => voter !== node);
      isSurvivable &&= left.length > raft.voters.length / 2;
      const electionMs = raft.leader === node ? ELECTION_MS : 0;
      limitMs = Math.max(limitMs, failover.detectMs + LOSS_MS + electionMs);
    });
  }
  return isSurvivable ? limitMs : undefined;
}

const question: ApiRequest = { kind: 'catalog', after: undefined };

function isServing({ status }: ServiceInstance): boolean {
  return status !== 'critical';
}

function servesOn(catalog: Catalog, name: string, on: NodeId | undefined): boolean {
  return catalog.instances.some(
    (instance) => instance.service === name && instance.node === on && isServing(instance),
  );
}

/** What clients get, in words: `db on alpha, site on bravo`. */
function serving(catalog: Catalog | undefined): string {
  const places = catalog?.instances
    .filter(isServing)
    .map(({ service, node }) => `${service} on ${node}`);
  return places?.join(', ') || 'nothing';
}
