import type { Prng } from '../../../src/base/prng.ts';
import { NOTICE_MS, ServiceChecker } from '../checkers/service-checker.ts';
import { familyOf } from '../definitions.ts';
import { HealthHost } from '../features/health.ts';
import type { Host } from '../host.ts';
import { between, forkPrng } from '../random-streams.ts';
import type { Simulation } from '../simulation.ts';
import { WRONG_SECRET } from '../updates/versions.ts';
import type { Draft } from './draft.ts';
import { secretNames, setVersion, testedServices } from './things.ts';
import type { Users } from './users.ts';

const STEPS = 8;
const LOOK_MS = 100;
/** The time in which the cluster notices the loss of a host. */
const LOSS_MS = 5000;
/** The same for a failure of all checks. */
const BLIP_MS = 4000;

/** Bad files, secrets and versions, and infinite scores. None of them is a reason to end a service that works. */
export class Mistakes {
  readonly #users: Users;
  readonly #simulation: Simulation;
  readonly #prng: Prng;
  /** Most mistakes of a seed are about one service, so that they meet. */
  readonly #services: readonly string[];

  constructor(users: Users) {
    this.#users = users;
    this.#simulation = users.simulation;
    this.#prng = forkPrng(users.simulation.seed, 'mistakes');
    const main = this.#prng.pick(['web', 'web', ...testedServices]);
    this.#services = [...Array(12).fill(main), ...testedServices];
  }

  get actions(): readonly (() => void)[] {
    const { client } = this.#users;
    return [
      () => this.#spoilFiles(),
      () => client.send('restart', { resource: this.#service() }),
      () => this.#setVersion(),
      () => this.#setSecret(),
      () => this.#setScore(),
    ];
  }

  /** One mistake or plain fault after the other, in a cluster without a storm. Returns whether the services have survived. */
  drill(): boolean {
    const simulation = this.#simulation;
    const checker = new ServiceChecker(simulation, testedServices);
    simulation.observe(checker);
    const watch = (ms: number): boolean => {
      for (const endMs = simulation.now + ms; simulation.now < endMs || checker.isInDoubt; ) {
        if (!checker.check() || !simulation.runFor(LOOK_MS)) return false;
      }
      return true;
    };
    // The brake of `health` allows one repair within a minute.
    const silence = this.#prng.pick([() => this.#hang(), () => this.#blip()]);
    const faults = [
      () => this.#kill(false),
      () => this.#kill(true),
      () => this.#powerOff(),
      silence,
    ];
    const steps = this.#prng.shuffle([...this.actions, ...this.actions, ...faults]).slice(0, STEPS);
    return (
      watch(NOTICE_MS) &&
      steps.every((step) => {
        step();
        return watch(between(this.#prng, NOTICE_MS, 2 * NOTICE_MS));
      })
    );
  }

  #service(): string {
    return this.#prng.pick(this.#services);
  }

  /** The host to which the clients of a service go. */
  #hostOf(service: string): Host | undefined {
    const { hosts, world } = this.#simulation;
    const wanted = service === 'web' ? 'vip' : service;
    return this.#prng
      .shuffle(hosts)
      .find(({ index }) => world.running(index).some((it) => familyOf(it) === wanted));
  }

  #edit(change: (draft: Draft, service: string, top: string) => string): void {
    const service = this.#service();
    this.#users.client.edit(({ draft }) => {
      if (!draft.names().includes(service)) return undefined;
      const parent = draft.parentOf(service) ?? service;
      return change(draft, service, draft.parentOf(parent) ?? parent);
    });
  }

  #spoilFiles(): void {
    const service = this.#service();
    const share = this.#prng.pick([0, 0.5, 1]);
    const { hosts } = this.#simulation;
    const bad = hosts.filter(() => this.#prng.chance(share));
    this.#simulation.note(`the files of ${service} are bad on [${bad.map(({ id }) => id)}]`);
    for (const host of hosts) host.badFiles.delete(service);
    for (const host of bad) host.badFiles.add(service);
  }

  /** No cluster can save a single resource from a version that runs and is broken. */
  #setVersion(): void {
    this.#edit((draft, service, top) => {
      const hasCopies = draft.body(top).of ?? draft.body(top)['warm-standby'];
      const word = this.#prng.pick([
        'v',
        'absent',
        'invalid',
        ...(hasCopies ? ['fails', 'dies'] : []),
      ]);
      const version = `${word}${this.#users.client.nextNumber()}`;
      setVersion(draft.body(service), version);
      return `set ${service} version=${version}`;
    });
  }

  #setSecret(): void {
    const { client } = this.#users;
    const id = `${this.#prng.chance(0.8) ? WRONG_SECRET : 'w'}${client.nextNumber()}`;
    this.#users.setSecret({ name: secretNames[0], id }, client.anyHost());
  }

  #setScore(): void {
    this.#edit((draft, _, resource) => {
      if (this.#prng.chance(0.3)) {
        draft.body(resource).stickiness = 1_000_000;
        return `set ${resource} stickiness=1000000`;
      }
      const node = this.#prng.pick(this.#simulation.names);
      draft.rules.push({ prefer: { resource, node, score: 'infinity' } });
      return `prefer ${node} for ${resource} infinitely`;
    });
  }

  #kill(isForGood: boolean): void {
    const { world } = this.#simulation;
    const service = this.#service();
    const host = this.#hostOf(service);
    if (host === undefined) return;
    this.#simulation.note(`${service} dies on ${host.id}${isForGood ? ', with bad files' : ''}`);
    if (isForGood) host.badFiles.add(service);
    for (const it of world.running(host.index))
      if (familyOf(it) === service) world.kill(host.index, it, true);
  }

  #hang(): void {
    const host = this.#hostOf('web');
    this.#simulation.note(`web hangs on ${host?.id}`);
    host?.ports.of(HealthHost).hang();
  }

  #blip(): void {
    const simulation = this.#simulation;
    const servers = simulation.hosts.map(({ ports }) => ports.of(HealthHost));
    simulation.tell('all checks of web fail for a while, and clients are served');
    for (const server of servers) server.faults = { failsChecks: true };
    simulation.runFor(BLIP_MS);
    for (const server of servers) server.faults = {};
  }

  #powerOff(): void {
    const simulation = this.#simulation;
    if (simulation.hosts.length < 3) return;
    const host = this.#prng.pick(simulation.hosts);
    simulation.note(`power-off of ${host.id}`);
    host.powerOff();
    simulation.runFor(LOSS_MS);
  }
}
