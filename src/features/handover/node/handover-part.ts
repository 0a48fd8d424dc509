import { canonicalJson } from '../../../base/canonical-json.ts';
import { earliest, type Instant } from '../../../base/instant.ts';
import type { Veto } from '../../../core/executor/executor-io.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { PartAround } from '../../../core/node/feature-node.ts';
import type { NodePart } from '../../../core/node/node-part.ts';
import { instanceId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { HANDOVER_LEVEL } from '../../../model/levels.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { works } from '../../../model/status.ts';
import { type HandedAddress, handedAddresses } from '../model/handed-addresses.ts';
import { isPlannedMove } from '../model/planned-move.ts';
import { handoverProtocol } from '../model/protocol.ts';
import { type Handover, troubleAttribute } from '../model.ts';
import { handovers, liveHandovers } from '../state.ts';
import { type Arrival, lacksServer, Opening, Passing } from './arrival.ts';
import { Closing, type Departure, Drain } from './departure.ts';
import { HandoverLog } from './handover-log.ts';
import type { Side } from './side.ts';
import { type Whereabouts, whereaboutsOf } from './whereabouts.ts';

type Around = Pick<PartAround, 'proposals' | 'assumed' | 'attributes'>;

const NOTHING = canonicalJson([[], false]);

/**
 * Both ends of the planned moves of addresses (docs/dev/adr/0147). The orders are the usual ones: this part only delays them, and
 * never for long without progress. All that it has ends with the lease and with the agent's process.
 */
export class HandoverPart implements NodePart {
  readonly #around: Around;
  readonly #log: HandoverLog;
  readonly #departures = new Map<ResourceId, Departure>();
  readonly #arrivals = new Map<ResourceId, Arrival>();
  /** The newest order that has begun a side, for each address. An order begins only one. */
  readonly #begun = new Map<ResourceId, number>();
  #resets: number[] = [];
  #sent = NOTHING;
  #check: { readonly trouble: string | undefined } | undefined;

  constructor(around: Around) {
    this.#around = around;
    this.#log = new HandoverLog(around.proposals);
  }

  get #sides(): readonly Side[] {
    return [...this.#departures.values(), ...this.#arrivals.values()];
  }

  deadline(): Instant | undefined {
    if (this.#departures.size + this.#arrivals.size === 0) return undefined;
    return earliest(this.#log.deadline, ...this.#sides.map(({ deadline }) => deadline));
  }

  answered(input: PortAnswer): void {
    const answer = handoverProtocol.answerIn(input);
    if (answer === undefined) return;
    if (answer.kind === 'checked') {
      this.#check = answer;
    } else if (answer.kind === 'counted' || answer.kind === 'deserted') {
      const departure = [...this.#departures.values()].find(({ id }) => id === answer.id);
      if (answer.kind === 'counted') departure?.counted(answer.round, answer.left);
      else departure?.counted(Number.POSITIVE_INFINITY, 0);
    } else {
      const side = this.#sides.find(({ id }) => id === answer.id);
      if (side !== undefined && answer.kind === 'ready') side.mac = answer.mac;
      else if (side !== undefined) side.isOver = true;
    }
  }

  /** The executor gets its duties before `advance` of this part runs. */
  vetoes(context: NodeContext): readonly (readonly [order: number, Veto])[] {
    this.#follow(context);
    return this.#sides.flatMap(({ waiting }) => waiting.map((id) => [id, wait] as const));
  }

  advance(context: NodeContext): void {
    const { state, self, incarnation } = context;
    const member = state.member(self);
    const isMember = member?.presence === 'joined' && member.incarnation === incarnation;
    if (isMember && this.#check !== undefined && state.level >= HANDOVER_LEVEL)
      this.#around.attributes.setOwn(troubleAttribute, this.#check.trouble, context);
    this.#follow(context);
    const isExpecting = isMember && this.#isExpecting(context);
    const hasSides = this.#departures.size + this.#arrivals.size > 0;
    if (this.#sent === NOTHING && !hasSides && !isExpecting) return;
    const records = [...this.#departures.values()].flatMap((it) => it.record(context) ?? []);
    this.#log.follow(records, context);
    const duties = this.#sides.flatMap(({ duty }) => duty ?? []);
    const text = canonicalJson([duties, isExpecting]);
    if (text !== this.#sent)
      context.emit(handoverProtocol.call({ duties, resets: this.#resets, isExpecting }));
    [this.#sent, this.#resets] = [text, []];
  }

  #isExpecting({ state, self }: NodeContext): boolean {
    if (state.sections.of(handovers).size === 0 || this.#check?.trouble !== undefined) return false;
    return liveHandovers(state).some(({ mode, node }) => mode === 'hold' && node !== self);
  }

  #follow(context: NodeContext): void {
    const { state, self, incarnation, view } = context;
    const logged = state.sections.of(handovers);
    if (state.orderCount + logged.size + this.#departures.size + this.#arrivals.size === 0) return;
    const hasLease = incarnation !== 0 && view?.leaseMs !== undefined && !this.#around.assumed();
    const addresses = handedAddresses(state.config);
    // Only a planned stop begins a departure, and an arrival needs the departure of another node.
    const ordered = new Set<ResourceId>();
    for (const { node, action, reason, instance } of state.orders()) {
      if (node !== self || action === 'probe') continue;
      if (action === 'start' ? logged.size > 0 : isPlannedMove(reason))
        ordered.add(primitiveOf(instance));
    }
    for (const side of this.#sides) side.isOver ||= !hasLease;
    const concerned = new Map(this.#sides.map(({ address }) => [address.resource, address]));
    for (const address of hasLease && ordered.size > 0 ? addresses.values() : []) {
      const isOrdered = [address.resource, ...address.servers].some((id) => ordered.has(id));
      if (isOrdered) concerned.set(address.resource, address);
    }
    for (const address of concerned.values()) {
      const seen = whereaboutsOf(address, context);
      this.#followSides(address.resource, seen, context);
      if (hasLease && this.#begin(address, seen, context))
        this.#followSides(address.resource, seen, context);
    }
    for (const resource of this.#begun.keys())
      if (!addresses.has(resource)) this.#begun.delete(resource);
    for (const handover of hasLease ? logged.values() : [])
      if (this.#isUseless(handover, context)) this.#log.end(handover, undefined, context);
  }

  #followSides(resource: ResourceId, seen: Whereabouts, context: NodeContext): void {
    const [departure, arrival] = [this.#departures.get(resource), this.#arrivals.get(resource)];
    departure?.follow(seen, context);
    if (departure?.isOver) {
      this.#departures.delete(resource);
      if (departure.resets) this.#resets.push(departure.id);
      const record = departure.record(context);
      if (record !== undefined) this.#log.end(record, departure.cut, context);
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
      state.level >= HANDOVER_LEVEL && (obstacle ?? this.#check?.trouble) === undefined;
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
      this.#arrivals.set(resource, new Kind(order.id, address, parameters, now));
    } else {
      if (this.#departures.has(resource) || !isServing(address, seen) || state.halt) return false;
      const Kind = mode === 'pass' ? Drain : Closing;
      this.#departures.set(resource, new Kind(order.id, address, parameters, context));
    }
    this.#begun.set(resource, order.id);
    return true;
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
