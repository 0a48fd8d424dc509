import { familyOf } from '../definitions.ts';
import { HealthHost } from '../features/health.ts';
import type { Host } from '../host.ts';
import { Observer } from '../observer.ts';
import type { Simulation } from '../simulation.ts';
import { flawOf } from '../updates/versions.ts';
import type { Activation } from '../world.ts';

/** Enough for a restart, a move, a way back, or a takeover with a fence device. */
const OUTAGE_MS = 12_000;
/** A stop this soon after a fault may have been decided before it. */
export const NOTICE_MS = 2000;

/**
 * The cluster never ends a service that works, and does not leave clients at a dead copy beside a working one. It judges only
 * by the hosts, so it needs a time in which the nodes can talk and no user orders a stop.
 */
export class ServiceChecker extends Observer {
  readonly #simulation: Simulation;
  readonly #services: readonly string[];
  /** The services that worked at the last look. */
  #working: ReadonlySet<string> = new Set();
  /** The services whose last working copy the cluster has stopped. */
  readonly #ended = new Map<string, Activation>();
  #strandedMs: number | undefined;
  #faultMs = Number.NEGATIVE_INFINITY;

  /** `services`: first names of resources. */
  constructor(simulation: Simulation, services: readonly string[]) {
    super();
    this.#simulation = simulation;
    this.#services = services;
  }

  /** Whether an outage is running that may become a finding. */
  get isInDoubt(): boolean {
    return this.#ended.size > 0 || this.#strandedMs !== undefined;
  }

  override onFault(): void {
    this.#faultMs = this.#simulation.now;
  }

  override onActivation(change: Activation): void {
    const service = familyOf(change.instance);
    const worked = this.#working.has(service);
    this.#look();
    const isOwn = change.why === 'stop' && change.atMs > this.#faultMs + NOTICE_MS;
    if (isOwn && worked && !this.#working.has(service)) this.#ended.set(service, change);
  }

  /** Reports the outages that have lasted too long. Returns whether there is none. */
  check(): boolean {
    const simulation = this.#simulation;
    const { now, names, hosts, world } = simulation;
    this.#look();
    const ended = this.#ended.values().find(({ atMs }) => now > atMs + OUTAGE_MS);
    if (ended !== undefined) {
      const text = `the cluster has stopped ${ended.instance} on ${names[ended.host]}, the last copy that worked, and none works now`;
      simulation.found('safety', 'service-ended', text);
      return false;
    }
    const holders = hosts.filter(({ index }) => world.running(index).some((it) => it === 'vip'));
    const serving = hosts.filter((host) => this.#works(host, 'web'));
    const isStranded = serving.length > 0 && !holders.some((host) => serving.includes(host));
    this.#strandedMs = isStranded ? (this.#strandedMs ?? now) : undefined;
    if (now <= (this.#strandedMs ?? now) + OUTAGE_MS) return true;
    const text = `the address is on ${holders[0]?.id ?? 'no host'}, and web works only on ${serving.map(({ id }) => id)}`;
    simulation.found('liveness', 'clients-at-dead-copy', text);
    return false;
  }

  #look(): void {
    const { hosts } = this.#simulation;
    this.#working = new Set(
      this.#services.filter((it) => hosts.some((host) => this.#works(host, it))),
    );
    for (const service of this.#working) this.#ended.delete(service);
  }

  #works({ index, ports }: Host, service: string): boolean {
    const { things } = this.#simulation.world.kernel(index);
    const thing = things.values().find(({ instance }) => familyOf(instance) === service);
    if (thing === undefined || thing.isPaused || flawOf(thing.version) !== undefined) return false;
    return service !== 'web' || ports.of(HealthHost).serves;
  }
}
