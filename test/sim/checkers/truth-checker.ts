import type { Prng } from '../../../src/base/prng.ts';
import type { NodeEffect } from '../../../src/core/node/node-io.ts';
import type { ClusterEvent } from '../../../src/model/event.ts';
import { type InstanceId, isExclusive, primitiveOf } from '../../../src/model/ids.ts';
import { primitivesOf } from '../../../src/model/resources.ts';
import { knownEvents } from '../../../src/model/timeline.ts';
import { isTaskRun } from '../features/tasks.ts';
import type { Host } from '../host.ts';
import { Observer, Violation } from '../observer.ts';
import { goodAgents } from '../operation-script.ts';
import { exponential, forkPrng } from '../random-streams.ts';
import type { Simulation } from '../simulation.ts';
import { Past } from '../truth/past.ts';
import { Reality } from '../truth/reality.ts';
import {
  type Statement,
  statusStatements,
  timelineStatements,
  whyStatements,
} from '../truth/statements.ts';
import type { Activation } from '../world.ts';

/** The interval and the timeout of a monitor in the sample cluster. */
const MONITOR_MS = 8000;
/** Time between two looks at power and faults of the hosts. */
const HOSTS_MS = 100;

/**
 * Asks every living node at random moments, and compares its screens with the world. It takes no step of a machine and
 * no random number of another part, so a seed runs as it does without it.
 *
 * Three seconds count from the moment at which the host itself could know: a death without an event is found by the next
 * monitor, and a host that is frozen, has no agent or has lying resource agents knows nothing.
 */
export class TruthChecker extends Observer {
  /** Number of statements that were compared. */
  statements = 0;
  readonly #everyMs: number | undefined;
  readonly #past = new Past();
  /** The incarnation of each host that is a member. */
  readonly #members = new Map<number, number>();
  #run:
    | { readonly simulation: Simulation; readonly reality: Reality; readonly prng: Prng }
    | undefined;

  /** `everyMs`: the mean time between two rounds of questions; undefined: it asks only when it is called. */
  constructor(everyMs: number | undefined) {
    super();
    this.#everyMs = everyMs;
  }

  watch(simulation: Simulation): void {
    const prng = forkPrng(simulation.seed, 'truth');
    this.#run = { simulation, reality: new Reality(simulation.names), prng };
    const everyMs = this.#everyMs;
    if (everyMs === undefined) return;
    const repeat = (action: () => void, afterMs: () => number): void =>
      simulation.queue.after(afterMs(), () => {
        action();
        repeat(action, afterMs);
      });
    repeat(
      () => this.#lookAtHosts(),
      () => HOSTS_MS,
    );
    repeat(
      () => this.ask(false),
      () => exponential(prng, everyMs),
    );
  }

  override onActivation({ host, instance, active, atMs, why }: Activation): void {
    if (this.#run === undefined || isTaskRun(instance)) return;
    const { simulation, reality } = this.#run;
    const { id } = simulation.host(host);
    const resource = primitiveOf(instance);
    const { things, addresses } = simulation.world.kernel(host);
    const held = [...addresses.values()].filter(({ expiresAtMs }) => expiresAtMs > atMs);
    const there = [...things.keys(), ...held.map((address) => address.instance)];
    reality.resource(
      id,
      resource,
      there.some((item) => primitiveOf(item) === resource),
      atMs,
    );
    if (why === 'died unnoticed') reality.hide(id, atMs + MONITOR_MS, resource);
    if (isExclusive(instance)) this.#past.change(instance, id, active, atMs);
  }

  override onNodeEffect(host: number, effect: NodeEffect): void {
    if (effect.kind !== 'note' || effect.note.kind !== 'member') return;
    this.#members.set(host, effect.note.incarnation);
  }

  override onPowerOff(host: number): void {
    const [incarnation, node] = [this.#members.get(host), this.#run?.simulation.names[host]];
    if (incarnation !== undefined && node !== undefined) this.#past.poweredOff(node, incarnation);
    this.#members.delete(host);
  }

  /** In the morning: the history of each node has all that has happened, and the downtimes of `timed`. Throws a `Violation` if not. */
  askAboutPast(instances: readonly InstanceId[], timed: readonly InstanceId[]): void {
    for (const host of this.#run?.simulation.hosts ?? []) {
      const events = eventsOf(host);
      if (events[0]?.number !== 1) continue; // The oldest ones are no longer kept.
      const [text] = [
        this.#past.forgottenLoss(events),
        ...instances.map((instance) => this.#past.forgottenPlace(events, instance)),
        ...timed.map((instance) => this.#past.forgottenTime(events, instance)),
      ].filter((found) => found !== undefined);
      this.statements += 1 + instances.length + timed.length;
      if (text !== undefined) throw new Violation('safety', 'truth', `${host.id} says in ${text}`);
    }
  }

  /** Throws a `Violation` at the first false statement. `isQuiet`: the cluster has recovered from all faults. */
  ask(isQuiet: boolean): void {
    if (this.#run === undefined) return;
    const { simulation, reality, prng } = this.#run;
    this.#lookAtHosts();
    for (const host of simulation.hosts) {
      const statements = statementsOf(host, prng);
      this.statements += statements.length;
      const text = reality.firstFalse(statements, { node: host.id, atMs: simulation.now, isQuiet });
      if (text !== undefined) throw new Violation('safety', 'truth', text);
    }
  }

  #lookAtHosts(): void {
    if (this.#run === undefined) return;
    const { simulation, reality } = this.#run;
    const { now } = simulation;
    for (const { id, index, powered, agent, heart, quality } of simulation.hosts) {
      reality.power(id, powered, now);
      if (!powered) continue;
      const isBlind = agent === undefined || agent.stalled || heart?.stalled === true;
      if (simulation.network.isPoor(index)) reality.delay(id, now);
      if (isBlind) reality.hide(id, now);
      if (quality !== goodAgents) reality.hide(id, now + MONITOR_MS);
    }
  }
}

/** `why` and `timeline` are asked about one resource or one of its members. */
function statementsOf(host: Host, prng: Prng): readonly Statement[] {
  const { agent } = host;
  const answer = agent?.peek({ kind: 'status' });
  if (answer?.kind !== 'status') return [];
  const { status } = answer;
  const names = status.resources.flatMap((top) => [top, ...primitivesOf(top)]).map(({ id }) => id);
  if (names.length === 0) return statusStatements(status);
  const resource = prng.pick(names);
  const why = agent?.peek({ kind: 'why', resource });
  const events = eventsOf(host);
  const explanation = why?.kind === 'why' ? why.explanation : undefined;
  return [
    ...statusStatements(status),
    ...(explanation === undefined ? [] : whyStatements(status, resource, explanation)),
    ...timelineStatements(status, resource, events),
  ];
}

function eventsOf({ agent }: Host): readonly ClusterEvent[] {
  const answer = agent?.peek({ kind: 'events', after: 0, limit: 10_000 });
  return answer?.kind === 'events' ? knownEvents(answer) : [];
}
