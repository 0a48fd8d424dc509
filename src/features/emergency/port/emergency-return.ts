import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../../api/requests.ts';
import type { HeartToAgent, HeartView } from '../../../core/membership/heart-protocol.ts';
import type { Port, PortAround, PortMessage } from '../../../daemon/port.ts';
import {
  mayOverlap,
  mayStillRun,
  resourceNeedsProof,
} from '../../../model/fencing/takeover-needs.ts';
import { isExclusive, type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Seeking } from '../../../model/lease/outside.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { primitiveById } from '../../../model/resources/resources.ts';
import { ocf, result } from '../../../runtime/resources/result.ts';
import { isChanging, RunMarks } from '../host/run-marks.ts';
import { unwantedOn } from '../model/service-plan.ts';
import { withEmergencyRuns } from './emergency-status.ts';

/** The emergency runs of the sender that the cluster has not begun to probe. */
interface Claim extends PortMessage {
  readonly feature: 'emergency';
  readonly resources: readonly ResourceId[];
}

/** A claim is repeated every second. */
const CLAIM_MS = 5000;
const LOOK_MS = 100;

/**
 * Leads from `holdfast run-here` to the ordinary take-over (A5). No resource starts before all members have probed it, so it is enough
 * to delay probes: on the other nodes until this one has joined, and on this one until the previous owner is known to be down.
 */
export class EmergencyReturn implements Port {
  readonly #around: PortAround;
  readonly #marks: RunMarks;
  readonly #claims = new Map<ResourceId, { readonly node: NodeId; readonly untilMs: number }>();
  /** The cluster has ordered the probes of these runs since the gate last closed. */
  readonly #probed = new Set<ResourceId>();
  #view: HeartView | undefined;

  constructor(around: PortAround) {
    this.#around = around;
    this.#marks = new RunMarks(around.directories.run);
  }

  look(): void {
    const claim = this.#claim();
    if (claim === undefined) return;
    const { state, self, send } = this.#around;
    for (const { node } of state().members()) if (node !== self) send(node, claim);
  }

  connected(peer: NodeId): void {
    const claim = this.#claim();
    if (claim !== undefined) this.#around.send(peer, claim);
  }

  receive(node: NodeId, message: PortMessage): void {
    if (message.feature !== 'emergency') return;
    for (const [id, claim] of this.#claims) if (claim.node === node) this.#claims.delete(id);
    for (const id of (message as Claim).resources)
      this.#claims.set(id, { node, untilMs: performance.now() + CLAIM_MS });
  }

  fromHeart(message: HeartToAgent): void {
    if (message.kind === 'gate' && !message.open) this.#probed.clear();
  }

  viewed(view: HeartView): void {
    this.#view = view;
  }

  /** The run counts as outside the lease, even if this node has run the resource before. */
  seeks(operation: Operation): Seeking | undefined {
    if (this.#marks.of(primitiveOf(operation.instance)) === undefined) return undefined;
    const { state, self } = this.#around;
    const links =
      state()
        .member(self)
        ?.addresses.map(({ host }) => host) ?? [];
    return { isDisarmed: true, isReadOnly: false, links };
  }

  prepare(operation: Operation): Promise<OperationResult | string | undefined> | undefined {
    const { instance, action, meta } = operation;
    const claimant = action === 'start' ? this.#claimantOf(operation) : undefined;
    if (claimant !== undefined) return Promise.resolve(`run-here has started it on ${claimant}`);
    if (action !== 'monitor' || meta.interval !== '0') return undefined;
    if (this.#isHidden(operation))
      return Promise.resolve(result('done', ocf.notRunning, 'only run-here runs it'));
    const id = primitiveOf(instance);
    if (this.#marks.of(id) !== undefined) this.#probed.add(id);
    return this.#isEarly(operation) ? this.#delay(operation) : undefined;
  }

  finished(operation: Operation, { status, exitCode }: OperationResult): void {
    if (this.#isHidden(operation)) return;
    const { instance, action } = operation;
    const id = primitiveOf(instance);
    const isOver =
      action === 'monitor'
        ? exitCode === ocf.notRunning
        : exitCode === ocf.ok && ['adopt', 'start', 'stop'].includes(action);
    const mark = status === 'done' && isOver ? this.#marks.of(id) : undefined;
    if (mark === undefined || isChanging(mark)) return;
    this.#marks.remove(id);
    this.#probed.delete(id);
  }

  report(status: StatusReport): Promise<StatusReport> | undefined {
    const marks = this.#marks.all();
    return marks.length === 0 ? undefined : withEmergencyRuns(status, marks, this.#around);
  }

  /** A node that is alone stops what its probe finds. If the configuration keeps it from starting that again, it must not find the run. */
  #isHidden({ instance, action, meta, isAlone }: Operation): boolean {
    if (!isAlone || action !== 'monitor' || meta.interval !== '0') return false;
    const { state, self } = this.#around;
    const { config } = state();
    const primitive = primitiveById(config, primitiveOf(instance));
    if (!config || !primitive || this.#marks.of(primitive.id) === undefined) return false;
    return unwantedOn(config, [primitive], self).length > 0;
  }

  #claim(): Claim | undefined {
    const all = this.#marks.all().map(({ resource }) => resource);
    if (all.length === 0) return undefined;
    return {
      kind: 'port',
      feature: 'emergency',
      resources: all.filter((id) => !this.#probed.has(id)),
    };
  }

  #claimantOf({ instance }: Operation): NodeId | undefined {
    const claim = isExclusive(instance) ? this.#claims.get(primitiveOf(instance)) : undefined;
    return claim !== undefined && performance.now() < claim.untilMs ? claim.node : undefined;
  }

  #isEarly(probe: Operation): boolean {
    const mark = this.#marks.of(primitiveOf(probe.instance));
    if (mark === undefined) return this.#claimantOf(probe) !== undefined;
    return isChanging(mark) || this.#hasOldOwner(probe);
  }

  /** A probe that times out is a failure. One that is cancelled in time is ordered again. */
  async #delay(probe: Operation): Promise<OperationResult | undefined> {
    const untilMs = performance.now() + probe.timeoutMs / 2;
    while (performance.now() < untilMs) {
      await pause(LOOK_MS, undefined, { ref: false });
      if (!this.#isEarly(probe)) return undefined;
    }
    return result('cancelled', ocf.error, 'an emergency run waits for its take-over');
  }

  /** Whether the log still has the resource on a node that has gone. The cluster would take that for a split brain, and restart it. */
  #hasOldOwner({ instance }: Operation): boolean {
    const state = this.#around.state();
    const { config, level } = state;
    if (config === undefined || !isExclusive(instance)) return false;
    const id = primitiveOf(instance);
    const overlaps = mayOverlap(settingsOf(config, id), level);
    // One node of a pair runs such a resource alone, while its log cannot change.
    if (overlaps && state.memberCount <= 2) return false;
    const starts = [...state.orders()].filter(
      (it) => it.instance === instance && it.action === 'start',
    );
    return state.members().some((member) => {
      const { node, presence, incarnation } = member;
      const role = state.instance(instance, node)?.role ?? 'stopped';
      const isStarting = starts.some((order) => order.node === node);
      if (node === this.#around.self || (role === 'stopped' && !isStarting)) return false;
      if (presence !== 'joined') return mayStillRun(member, id, resourceNeedsProof(config, id));
      const peer = this.#view?.peers.find((it) => it.node === node);
      return !peer?.heard || peer.incarnation !== incarnation;
    });
  }
}
