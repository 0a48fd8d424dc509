import { canonicalJson } from '../../../base/canonical-json.ts';
import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import { instanceId } from '../../../model/ids.ts';
import { PATIENCE_LEVEL } from '../../../model/levels.ts';
import {
  type ConnectionState,
  connectionAttributes,
  connectionChangedMs,
  DOWN_MS,
  type MissingConnection,
  missingConnections,
} from '../../../model/network/connections.ts';
import { readReachTargets } from '../../../model/network/reach-targets.ts';
import type { Reason, ReasonOf } from '../../../model/reason.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { isPlainStop } from '../../../model/status.ts';
import type { Veto } from '../../executor/executor-io.ts';
import type { NodeContext } from '../context.ts';
import type { ConnectionFacts, ConnectionNeeds } from '../node-io.ts';
import type { NodePart } from '../node-part.ts';
import { OwnRows } from '../own-rows.ts';
import type { Attributes } from './attributes.ts';

/** The key of the connection to the addresses of `reach`, which belongs to no device. */
const REACH = '';

/** A change that lasts less than this is not reported. */
const NOTICED_MS = 500;
/** A connection is reliable again this long after it came back. Switch ports come up seconds apart. */
const RELIABLE_MS = 10_000;

/** `up`, or a state that is worth a report. */
type State = 'up' | ConnectionState;

/**
 * Reports which connections this node lacks as attributes of the node. The scheduler prefers other nodes for the floating
 * addresses that need them (docs/dev/adr/0052), and rules can use them.
 */
export class Connections implements NodePart {
  readonly #attributes: Attributes;
  /** What the present needs were computed from, and the needs themselves. */
  #neededFor: readonly unknown[] = [];
  #needs = '';
  #facts: ConnectionFacts | undefined;
  readonly #stops = new OwnRows(({ orders }) =>
    orders.filter((it) => isPlainStop(it) && lostConnection(it.reason)),
  );
  readonly #connections = new Map<string, SteadyConnection>();

  constructor(attributes: Attributes) {
    this.#attributes = attributes;
  }

  /** Whether clients can reach this node now, as far as the host knows. */
  get isConnected(): boolean {
    if (this.#facts === undefined) return true;
    const { devices, reaches } = this.#facts;
    return reaches !== false && (devices.length === 0 || devices.some((item) => item.hasCarrier));
  }

  deadline(): Instant | undefined {
    return earliest(...[...this.#connections.values()].map((item) => item.deadline()));
  }

  wake({ now }: NodeContext): void {
    for (const connection of this.#connections.values()) connection.advance(now);
  }

  /** The host has another carrier, or reaches other addresses than before. */
  take(facts: ConnectionFacts, { state, self, now }: NodeContext): void {
    this.#facts = facts;
    const reported = missingConnections(state.member(self)?.attributes);
    const seen = new Map(facts.devices.map(({ device, hasCarrier }) => [device, hasCarrier]));
    if (facts.reaches !== undefined) seen.set(REACH, facts.reaches);
    for (const key of this.#connections.keys()) if (!seen.has(key)) this.#connections.delete(key);
    for (const [key, isThere] of seen) {
      const known = this.#connections.get(key);
      const before = reported.find(({ device = REACH }) => device === key)?.state ?? 'up';
      if (known === undefined) {
        this.#connections.set(key, new SteadyConnection(isThere, before, now));
      } else known.see(isThere, now);
    }
  }

  advance(context: NodeContext): void {
    this.#advanceNeeds(context);
    this.#report(context);
  }

  /** A stop for a lost connection does not begin while that is back, and is declined as soon as the log shows its return. */
  vetoes(context: NodeContext): readonly (readonly [order: number, Veto])[] {
    const { state, self } = context;
    if (this.#connections.size === 0 || state.level < PATIENCE_LEVEL) return [];
    const member = state.member(self);
    return this.#stops.in(context).flatMap((order): readonly (readonly [number, Veto])[] => {
      const lost = lostConnection(order.reason);
      if (!lost || lost.node !== self || lost.what !== undefined) return [];
      if (this.#connections.get(lost.device ?? REACH)?.isThere !== true) return [];
      const logged = missingConnections(member?.attributes).find((it) => it.device === lost.device);
      if (logged?.state === 'down') return [[order.id, { kind: 'wait' }]];
      const isOutdated = connectionChangedMs(member, lost) >= order.atMs;
      return isOutdated ? [[order.id, { kind: 'refused', reason: 'the connection is back' }]] : [];
    });
  }

  /** Sends the host the devices and addresses to watch. */
  #advanceNeeds(context: NodeContext): void {
    const { state, self } = context;
    const attributes = state.member(self)?.attributes;
    const basis = [state, state.configVersion, attributes];
    if (basis.every((item, at) => item === this.#neededFor[at])) return;
    this.#neededFor = basis;
    const needs = needsOf(state, self);
    const text = canonicalJson(needs);
    if (text === this.#needs) return;
    this.#needs = text;
    context.emit({ kind: 'connections', needs });
  }

  #report(context: NodeContext): void {
    const { state, self, incarnation } = context;
    const member = state.member(self);
    const isMember = member?.presence === 'joined' && member.incarnation === incarnation;
    if (this.#facts === undefined || !isMember) return;
    // Not what was reported last: entries of an earlier run of this agent may still be on their way.
    const before = connectionAttributes(missingConnections(member.attributes));
    const wanted = connectionAttributes(this.#missing(this.#facts));
    for (const name of new Set([...Object.keys(before), ...Object.keys(wanted)])) {
      this.#attributes.setOwn(name, wanted[name], context);
    }
  }

  #missing({ devices }: ConnectionFacts): readonly MissingConnection[] {
    return [...this.#connections].flatMap(([key, { state }]): readonly MissingConnection[] => {
      if (state === 'up') return [];
      if (key === REACH) return [{ state, device: undefined, resources: undefined }];
      const resources = devices.find(({ device }) => device === key)?.resources;
      return [{ state, device: key, resources }];
    });
  }
}

function lostConnection(reason: Reason | undefined): ReasonOf<'not-connected'> | undefined {
  if (reason?.rule === 'not-connected') return reason;
  return reason && 'because' in reason ? lostConnection(reason.because) : undefined;
}

function needsOf(state: NodeContext['state'], self: NodeContext['self']): ConnectionNeeds {
  const { config } = state;
  // A witness runs nothing, and may be in another network.
  if (config === undefined || config.nodes[self]?.role === 'witness') {
    return { addresses: [], reach: [] };
  }
  const targets = readReachTargets(config.options.reach ?? '');
  return {
    addresses: allPrimitives(config).flatMap(({ id, agent }) => {
      if (agent.kind !== 'address') return [];
      const { parameters = {} } = state.present(instanceId(id), self) ?? {};
      return [{ resource: id, parameters }];
    }),
    reach: typeof targets === 'string' ? [] : targets,
  };
}

/**
 * A connection with its changes smoothed: up → unsteady → down when it goes, down → unsteady → up when it comes back. All
 * nodes behind a failed switch are unsteady before the first of them is down, so none of them looks like a better place.
 */
export class SteadyConnection {
  #state: State;
  #isThere: boolean;
  #since: Instant;

  /** @param reported its state by the last report of this node, perhaps from an earlier run of the agent */
  constructor(isThere: boolean, reported: State, now: Instant) {
    const isKnown = isThere ? reported === 'up' : reported === 'down';
    this.#state = isKnown ? reported : 'unsteady';
    this.#isThere = isThere;
    this.#since = now;
  }

  get state(): State {
    return this.#state;
  }

  get isThere(): boolean {
    return this.#isThere;
  }

  see(isThere: boolean, now: Instant): void {
    this.advance(now);
    if (isThere === this.#isThere) return;
    this.#isThere = isThere;
    this.#since = now;
  }

  /** When its state changes if nothing else happens. */
  deadline(): Instant | undefined {
    return this.#next()?.at;
  }

  advance(now: Instant): void {
    for (let next = this.#next(); next !== undefined && next.at <= now; next = this.#next()) {
      this.#state = next.state;
    }
  }

  #next(): { readonly at: Instant; readonly state: State } | undefined {
    const [end, endMs] = this.#isThere
      ? (['up', RELIABLE_MS] as const)
      : (['down', DOWN_MS] as const);
    if (this.#state === end) return undefined;
    return this.#state === 'unsteady'
      ? { at: addMs(this.#since, endMs), state: end }
      : { at: addMs(this.#since, NOTICED_MS), state: 'unsteady' };
  }
}
