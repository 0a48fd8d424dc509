import { Agenda } from '../../../base/agenda.ts';
import { Basis } from '../../../base/basis.ts';
import { indexBy } from '../../../base/index-by.ts';
import { earliest, type Instant } from '../../../base/instant.ts';
import type { Veto } from '../../../core/executor/executor-io.ts';
import { ChangedResources } from '../../../core/node/changed-resources.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { PartAround } from '../../../core/node/feature-node.ts';
import type { Applied, NodePart } from '../../../core/node/node-part.ts';
import { instanceId, type ResourceId } from '../../../model/ids.ts';
import { DRAIN_FIRST_LEVEL, HANDOVER_LEVEL } from '../../../model/levels.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { works } from '../../../model/status.ts';
import { type HandedAddress, handedAddresses } from '../model/handed-addresses.ts';
import { isPlannedMove } from '../model/planned-move.ts';
import { type HostTroubles, handoverProtocol } from '../model/protocol.ts';
import { type Handover, passTroubleAttribute, troubleAttribute } from '../model.ts';
import { type Cut, handedBy, handoversOf, liveHandovers } from '../state.ts';
import { type Arrival, lacksServer, Opening, Passing } from './arrival.ts';
import { Closing, Departure, Drain } from './departure.ts';
import { HandoverLog } from './handover-log.ts';
import { SentDuties } from './sent-duties.ts';
import type { Side, SideIds } from './side.ts';
import { type Whereabouts, whereaboutsOf } from './whereabouts.ts';

type Around = Pick<PartAround, 'proposals' | 'assumed' | 'attributes'>;

/**
 * Both ends of the planned moves of addresses (docs/dev/adr/0147). This part delays orders until the hosts are
 * ready, and never for long without progress. All that it has ends with the lease and with the agent's process.
 */
export class HandoverPart implements NodePart {
  readonly #around: Around;
  readonly #log: HandoverLog;
  readonly #departures = new Map<ResourceId, Departure>();
  readonly #arrivals = new Map<ResourceId, Arrival>();
  /** The newest order that has begun a side, for each address. An order begins only one. */
  readonly #begun = new Map<ResourceId, number>();
  readonly #changes = new ChangedResources();
  readonly #config = new Basis();
  #byPrimitive: ReadonlyMap<ResourceId, ReadonlySet<HandedAddress>> = new Map();
  readonly #agenda = new Agenda<ResourceId>();
  /** The orders that wait, by their address. */
  readonly #waiting = new Map<ResourceId, readonly number[]>();
  /** The addresses whose clients another node holds back. */
  readonly #expected = new Set<ResourceId>();
  readonly #sent = new SentDuties();
  #lastDutyId = 0;
  #check: HostTroubles | undefined;
  /** Why the last side of each address has failed on this host. */
  readonly #failures = new Map<ResourceId, string | undefined>();

  constructor(around: Around) {
    this.#around = around;
    this.#log = new HandoverLog(around.proposals);
  }

  deadline(): Instant | undefined {
    return this.#agenda.deadline;
  }

  applied({ done }: Applied): void {
    const resource = handedBy(done?.command);
    if (resource !== undefined) this.#agenda.mark([resource]);
  }

  answered(input: PortAnswer): void {
    const answer = handoverProtocol.answerIn(input);
    if (answer === undefined) return;
    if (answer.kind === 'checked') {
      this.#check = answer;
      return;
    }
    const side = this.#sent.sideOf(answer.id);
    if (side === undefined) return;
    this.#agenda.mark([side.address.resource]);
    if (answer.kind === 'ready') side.mac = answer.mac;
    if (answer.kind === 'failed') {
      side.isOver = true;
      this.#failures.set(side.address.resource, answer.reason);
    }
    if (!(side instanceof Departure)) return;
    if (answer.kind === 'blocked') side.blocked();
    if (answer.kind === 'counted') side.counted(answer.round, answer.left);
    if (answer.kind === 'deserted') side.counted(Number.POSITIVE_INFINITY, 0);
  }

  /** The executor gets its duties before `advance` of this part runs. */
  vetoes(context: NodeContext): readonly (readonly [order: number, Veto])[] {
    this.#follow(context);
    return [...this.#waiting.values()].flat().map((id) => [id, wait]);
  }

  advance(context: NodeContext): void {
    const { state, self, incarnation } = context;
    const member = state.member(self);
    const isMember = member?.presence === 'joined' && member.incarnation === incarnation;
    if (isMember && this.#check !== undefined && state.level >= HANDOVER_LEVEL)
      this.#around.attributes.setOwn(troubleAttribute, this.#check.trouble, context);
    if (isMember && this.#check !== undefined && state.level >= DRAIN_FIRST_LEVEL)
      this.#around.attributes.setOwn(passTroubleAttribute, this.#check.passTrouble, context);
    this.#follow(context);
    const isExpecting = isMember && this.#expected.size > 0 && this.#check?.trouble === undefined;
    const changes = this.#sent.take(isExpecting);
    if (changes !== undefined) context.emit(handoverProtocol.call(changes));
  }

  #follow(context: NodeContext): void {
    const { state, incarnation, view, now } = context;
    const addresses = handedAddresses(state.config);
    if (this.#config.isNew(addresses)) this.#configure(addresses);
    const hasLease = incarnation !== 0 && view?.leaseMs !== undefined && !this.#around.assumed();
    const changed = this.#changes.take(state, incarnation, hasLease, this.#check);
    for (const id of changed ?? this.#byPrimitive.keys())
      for (const { resource } of this.#byPrimitive.get(id) ?? []) this.#agenda.mark([resource]);
    for (const resource of this.#agenda.take(now)) {
      const before = this.#sidesOf(resource);
      this.#visit(resource, hasLease, context);
      for (const side of before) if (!this.#sidesOf(resource).includes(side)) this.#sent.end(side);
      this.#publish(resource, context);
    }
  }

  /** A move that is under way keeps the servers with which it has begun. */
  #configure(addresses: ReadonlyMap<ResourceId, HandedAddress>): void {
    const sides = [...this.#departures.values(), ...this.#arrivals.values()];
    const all = [...addresses.values(), ...sides.map(({ address }) => address)];
    this.#byPrimitive = indexBy(all, ({ resource, servers }) => [resource, ...servers]);
    this.#agenda.mark(this.#expected);
    for (const resource of this.#begun.keys())
      if (!addresses.has(resource))
        for (const it of [this.#begun, this.#failures]) it.delete(resource);
  }

  #sidesOf(resource: ResourceId): readonly Side[] {
    return [this.#departures.get(resource) ?? [], this.#arrivals.get(resource) ?? []].flat();
  }

  #visit(resource: ResourceId, hasLease: boolean, context: NodeContext): void {
    const { state } = context;
    const sides = this.#sidesOf(resource);
    for (const side of sides) side.isOver ||= !hasLease;
    const moving = sides.at(-1)?.address;
    if (moving !== undefined) this.#followSides(resource, whereaboutsOf(moving, context), context);
    if (!hasLease) return;
    const address = handedAddresses(state.config).get(resource);
    if (address !== undefined && state.orderCount > 0) {
      const seen = whereaboutsOf(address, context);
      if (this.#begin(address, seen, context)) this.#followSides(resource, seen, context);
    }
    for (const handover of handoversOf(state, resource))
      if (this.#isUseless(handover, context))
        this.#log.end(handover, this.#cutOf(handover, context), context);
  }

  /** Notes what the host, the log and the executor must know about an address. */
  #publish(resource: ResourceId, context: NodeContext): void {
    const sides = this.#sidesOf(resource);
    for (const side of sides) this.#sent.follow(side);
    const record = this.#departures.get(resource)?.record(context);
    const countAt = record && this.#log.follow(record, context);
    this.#agenda.schedule(resource, earliest(countAt, ...sides.map(({ deadline }) => deadline)));
    const waiting = sides.flatMap((side) => side.waiting);
    if (waiting.length > 0) this.#waiting.set(resource, waiting);
    else this.#waiting.delete(resource);
    const isHeld = ({ mode, node }: Handover): boolean => mode === 'hold' && node !== context.self;
    if (liveHandovers(context.state, resource).some(isHeld)) this.#expected.add(resource);
    else this.#expected.delete(resource);
  }

  #followSides(resource: ResourceId, seen: Whereabouts, context: NodeContext): void {
    const departure = this.#departures.get(resource);
    const arrival = this.#arrivals.get(resource);
    departure?.follow(seen, context);
    if (departure?.isOver) {
      this.#departures.delete(resource);
      const record = departure.record(context);
      if (record !== undefined) this.#log.end(record, departure, context);
    }
    if (arrival instanceof Passing) arrival.isDraining = this.#departures.has(resource);
    arrival?.follow(seen, context);
    if (arrival?.isOver) this.#arrivals.delete(resource);
  }

  /** Returns whether an order has begun a side. */
  #begin(address: HandedAddress, seen: Whereabouts, context: NodeContext): boolean {
    const { state, self, now } = context;
    const { resource, mode, obstacle } = address;
    const isAble =
      state.level >= HANDOVER_LEVEL && (obstacle ?? this.#troubleIn(mode)) === undefined;
    const stops = [...(mode === 'hold' ? seen.serverStops : []), ...(seen.stop ? [seen.stop] : [])];
    const order = seen.start ?? stops.find(({ reason }) => isPlannedMove(reason));
    if (!isAble || order === undefined || order.id <= (this.#begun.get(resource) ?? 0))
      return false;
    const instance = instanceId(resource);
    const started = order === seen.start ? undefined : state.definition(instance, self);
    const { parameters = {} } = started ?? state.present(instance, self) ?? {};
    if (order === seen.start) {
      const isAwaited = seen.others.some((it) => it.mode === mode && !it.hasArrived);
      if (!isAwaited || order.takeover || (mode === 'hold' && !lacksServer(address, seen)))
        return false;
      const Kind = mode === 'pass' ? Passing : Opening;
      this.#arrivals.set(resource, new Kind(this.#idsFor(order.id), address, parameters, now));
    } else {
      if (this.#departures.has(resource) || !isServing(address, seen) || state.halt) return false;
      const Kind = mode === 'pass' ? Drain : Closing;
      this.#departures.set(
        resource,
        new Kind(this.#idsFor(order.id), address, parameters, context),
      );
    }
    this.#begun.set(resource, order.id);
    this.#failures.delete(resource);
    return true;
  }

  #idsFor(order: number): SideIds {
    this.#lastDutyId = Math.max(order, this.#lastDutyId + 1);
    return { id: order, dutyId: this.#lastDutyId };
  }

  #troubleIn(mode: Handover['mode']): string | undefined {
    return this.#check?.trouble ?? (mode === 'pass' ? this.#check?.passTrouble : undefined);
  }

  /** For a handover that ends because this host cannot pass its connections on. */
  #cutOf({ resource, node, mode, left }: Handover, { self, state }: NodeContext): Cut {
    const trouble = this.#troubleIn(mode);
    const failure = this.#failures.get(resource);
    const cause = trouble ? `${self} ${trouble}` : failure && `on ${self}, ${failure}`;
    const isKnown = node !== self && mode === 'pass' && state.level >= DRAIN_FIRST_LEVEL;
    return isKnown && cause ? { cut: left, cause } : {};
  }

  /** One of a former agent of this node, or one that cannot work because this node has the address and passes nothing to it. */
  #isUseless(handover: Handover, { state, self }: NodeContext): boolean {
    const { resource, node, order, incarnation } = handover;
    if (node === self) return this.#departures.get(resource)?.id !== order;
    const own = state.instance(instanceId(resource), self);
    if (own === undefined || !works(own) || (own.assignment ?? 0) < order) return false;
    const member = state.member(node);
    const isLive = member?.presence === 'joined' && member.incarnation === incarnation;
    return !isLive || (handover.mode === 'pass' && !this.#arrivals.has(resource));
  }
}

const wait: Veto = { kind: 'wait' };

function isServing({ servers: all }: HandedAddress, { own, servers }: Whereabouts): boolean {
  const hasServer = all.length === 0 || servers.some(works);
  return own !== undefined && hasServer && servers.every(({ failed, unfit }) => !failed && !unfit);
}
