import { Basis } from '../../base/basis.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import { hasAllLinks } from '../../daemon/has-all-links.ts';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import type { ResourceId } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { BINDING_LEVEL } from '../../model/levels.ts';
import { isOverloaded } from '../../runtime/is-overloaded.ts';
import { costProtocol } from '../costs/model.ts';
import { knock, type Reaction, visit } from './host/knock.ts';
import { type Listening, ListeningSockets } from './host/listening.ts';
import { bindingAttribute, isBindingAttribute } from './model/binding.ts';
import { type WatchedServer, watchedServers } from './model/watched-servers.ts';
import {
  bindingProtocol,
  type ExposedPort,
  exposedProtocol,
  type PortNews,
  placeKey,
} from './model.ts';
import { companyOf } from './node/company.ts';
import { type Service, servicesIn } from './node/services.ts';
import { dueQuestions, isKnock, type Question } from './port/due-questions.ts';
import { FarPort } from './port/far-port.ts';
import { heldSockets } from './port/held-sockets.ts';
import { OwnBinding, type Sight } from './port/own-binding.ts';
import { BUSY_MS, OwnPorts } from './port/own-ports.ts';
import { exposed, isKnown } from './state.ts';

export const featurePort: FeaturePort = { open: (around) => new ExposedWatch(around) };

/** What this node remembers of one run of a service. */
interface Watch {
  service: Service;
  readonly own: OwnPorts;
  readonly binding: OwnBinding;
  readonly far: Map<string, FarPort>;
  /** The last list in which this node has looked for the server. */
  looked?: { readonly atMs: number; readonly sockets: readonly Listening[] };
}

/** Watches the ports of resources without `health`: from inside on the holder of their address, from outside on other nodes. */
class ExposedWatch implements Port {
  readonly #around: PortAround;
  readonly #sockets = new ListeningSockets();
  readonly #seen = { services: new Basis(), ports: new Basis() };
  #byServer: ReadonlyMap<string, readonly ExposedPort[]> = new Map();
  #watches = new Map<string, Watch>();
  #listedMs = -Infinity;
  #isListing = false;
  #isAsking = false;

  constructor(around: PortAround) {
    this.#around = around;
  }

  look(): void {
    const nowMs = performance.now();
    this.#follow(this.#around.state(), nowMs);
    this.#publish();
    if (this.#watches.size === 0) return;
    const watches = [...this.#watches.values()];
    const isOwn = ({ service }: Watch): boolean => service.holder === this.#around.self;
    const own = watches.filter(isOwn);
    for (const { service } of own) this.#declare(service.server);
    const learned = own.filter(({ service }) => service.server.declared === undefined);
    if (!this.#isListing) void this.#list(learned, nowMs);
    if (!this.#isAsking)
      void this.#askDue(
        watches.filter((it) => !isOwn(it)),
        nowMs,
      );
  }

  /** A declared port proves nothing about a process. */
  isServer(resource: ResourceId): boolean {
    const server = watchedServers(this.#around.state()).get(resource);
    return server !== undefined && !server.declared && this.#loggedPorts(resource).length > 0;
  }

  #follow(state: ClusterState, nowMs: number): void {
    if (!this.#seen.services.isNew(state, state.changed, state.configVersion, state.level)) return;
    const { self } = this.#around;
    const before = this.#watches;
    this.#watches = new Map();
    for (const service of servicesIn(state)) {
      if (service.holder !== self && !service.observers.includes(self)) continue;
      const key = `${service.server.primitive.id} ${service.addresses[0]} ${service.run}`;
      const watch = before.get(key) ?? {
        service,
        own: new OwnPorts(self, nowMs),
        binding: new OwnBinding(nowMs),
        far: new Map(),
      };
      watch.service = service;
      this.#watches.set(key, watch);
    }
  }

  #declare({ primitive, declared: places }: WatchedServer): void {
    if (places !== undefined) this.#report([{ kind: 'listens', server: primitive.id, places }]);
  }

  async #list(watches: readonly Watch[], nowMs: number): Promise<void> {
    const isDue = ({ own, binding, looked }: Watch): boolean =>
      binding.isPending || nowMs - (looked?.atMs ?? -Infinity) >= own.pauseMs(nowMs);
    // The looks come once a second, a little early or late.
    const isOld = nowMs - this.#listedMs >= BUSY_MS - 500;
    if (!watches.some((watch) => isOld || isDue(watch))) return;
    this.#listedMs = nowMs;
    this.#isListing = true;
    const sockets = await this.#sockets.list();
    this.#isListing = false;
    const due = watches.filter((watch) => watch.looked?.sockets !== sockets || isDue(watch));
    if (sockets === undefined || due.length === 0) return;
    const { state, resources } = this.#around;
    const socketsOf = heldSockets(sockets, (unit) => resources.units.unitsIn(unit));
    for (const watch of due) {
      watch.looked = { atMs: nowMs, sockets };
      const company: Sight['company'] = () => companyOf(state(), watch.service);
      this.#judge(watch, { all: sockets, socketsOf, company });
    }
    this.#publish();
  }

  #judge({ own, binding, service }: Watch, sight: Sight): void {
    const { primitive } = service.server;
    const { hasListened } = own;
    const nowMs = performance.now();
    const held = sight.socketsOf(primitive);
    this.#report(own.listed(service, sight.all, held, this.#portsOf(service), nowMs));
    binding.listed(service, sight, nowMs);
    if (hasListened) return;
    const sign = { resource: primitive.id, isOverloaded: isOverloaded() };
    this.#around.feed(
      costProtocol.answer({ ...sign, kind: own.hasListened ? 'answers' : 'silent' }),
    );
  }

  /** Makes the attributes of this node equal to the bindings. That also removes them after a return to a lower feature level. */
  #publish(): void {
    const { self, state, feed } = this.#around;
    const member = state().member(self);
    if (member?.presence !== 'joined') return;
    const published = member.attributes ?? {};
    const names = Object.keys(published).filter(isBindingAttribute);
    const wanted = new Map<string, string | undefined>(names.map((name) => [name, undefined]));
    for (const { service, binding } of state().level < BINDING_LEVEL
      ? []
      : this.#watches.values()) {
      const { id, agent } = service.server.primitive;
      // Such a kind has its own reports about its servers.
      if (service.holder !== self || kindOf(agent).watchesCopies) continue;
      const name = bindingAttribute(id);
      wanted.set(name, binding.decided === undefined ? published[name] : binding.decided.value);
    }
    for (const [attribute, value] of wanted)
      if (published[attribute] !== value) feed(bindingProtocol.answer({ attribute, value }));
  }

  async #askDue(watches: readonly Watch[], nowMs: number): Promise<void> {
    const all = watches.flatMap((watch) =>
      this.#portsOf(watch.service).map((port): Question => {
        const far = watch.far.get(placeKey(port)) ?? new FarPort(this.#around.self);
        watch.far.set(placeKey(port), far);
        return { service: watch.service, port, far };
      }),
    );
    const due = dueQuestions(all, nowMs);
    if (due.length === 0) return;
    for (const { far } of due) far.asked(nowMs);
    const knocked = due.filter(isKnock);
    this.#isAsking = true;
    const knocks = knocked.length === 0 ? [] : knock(knocked.map(({ port }) => port));
    await Promise.all(
      due.map(async (question) => {
        const at = knocked.indexOf(question);
        const reaction = at < 0 ? await visit(question.port) : (await knocks)[at];
        await this.#reacted(question, reaction ?? 'unknown');
      }),
    );
    this.#isAsking = false;
  }

  async #reacted({ service, port, far }: Question, reaction: Reaction): Promise<void> {
    const counts = reaction === 'open' || (await hasAllLinks(this.#around, service.holder));
    this.#report(far.reacted(counts ? reaction : 'unknown', port, service, performance.now()));
  }

  #portsOf({ server, addresses }: Service): readonly ExposedPort[] {
    const ports = this.#loggedPorts(server.primitive.id);
    return ports.filter(({ address }) => addresses.includes(address));
  }

  #loggedPorts(server: ResourceId): readonly ExposedPort[] {
    const state = this.#around.state();
    if (this.#seen.ports.isNew(state, state.index))
      this.#byServer = Map.groupBy(state.sections.of(exposed).values(), (port) => port.server);
    return this.#byServer.get(server) ?? [];
  }

  #report(news: readonly PortNews[]): void {
    const { state, feed } = this.#around;
    for (const item of news) {
      if (!isKnown(state().sections.of(exposed), item)) feed(exposedProtocol.answer(item));
    }
  }
}
