import type { Entry } from '../../../src/core/raft/entry.ts';
import type { Command } from '../../../src/model/command.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import {
  type InstanceId,
  instanceId,
  isExclusive,
  type NodeId,
  primitiveOf,
  type ResourceId,
} from '../../../src/model/ids.ts';
import { gateNumber } from '../../../src/model/lease/gate-number.ts';
import { settingsOf } from '../../../src/model/resources/resource-settings.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';
import { Observer } from '../observer.ts';
import { type Protection, type Simulation, waitsForProof } from '../simulation.ts';
import { newestState } from '../updates/update-checker.ts';

/** R16, and the grain of a timer: a gate may shut so much after the promises were counted. */
const TOLERANCE_MS = 25;

type Down = Extract<Command, { readonly kind: 'down' }>;

/**
 * Checks R6, R7 and R11 to R13 against the simulated world. When the log declares an incarnation lost, its gate is
 * shut. When the log declares it down, nothing of it runs. A node gets no instance that is active on another one,
 * except resources that may overlap, from a lost or silent node.
 */
export class TakeoverChecker extends Observer {
  /** For each node, the index of its last join with a paused gate. */
  readonly #pausedJoins = new Map<NodeId, number>();
  #simulation: Simulation | undefined;
  /** Losses and takeovers that were seen, so that a quiet run is not taken for a proof. */
  losses = 0;
  takeovers = 0;
  fencings = 0;
  readonly #protection: Protection;
  /** The resources that any configuration of the run has allowed to overlap. */
  readonly #overlapping = new Set<ResourceId>();
  /** Nodes whose incarnation is lost in the log. */
  readonly #lostNodes = new Set<NodeId>();
  /** `instance node`, from the silence of a node until the instance is given to it again. */
  readonly #givenUp = new Set<string>();
  readonly #offAt = new Map<number, number>();
  readonly #joinedAt = new Map<NodeId, number>();
  readonly #incarnation = new Map<NodeId, number>();
  readonly #endedBy = new Map<NodeId, Down['proof']>();
  readonly #heldAtLoss = new Map<NodeId, ReadonlySet<InstanceId>>();

  constructor(protection: Protection, config: ClusterConfig) {
    super();
    this.#protection = protection;
    this.#configured(config);
  }

  #configured(config: ClusterConfig): void {
    for (const { id } of allPrimitives(config)) {
      if (settingsOf(config, id).overlap === 'allowed') this.#overlapping.add(id);
    }
  }

  get #keeps(): boolean {
    return this.#protection === 'keep' || this.#protection === 'pair';
  }

  watch(simulation: Simulation): void {
    this.#simulation = simulation;
    simulation.world.overlaps = (host, instance) => {
      const node = simulation.names[host];
      // Of two nodes, one may continue alone before the other one has declared it lost.
      const state = newestState(simulation);
      const isPair = (state?.memberCount ?? simulation.names.length) === 2;
      // A node that has returned and is behind gets no probe, so it still counts as away for what it has released.
      const isUnprobed =
        node !== undefined &&
        state?.member(node)?.behind !== undefined &&
        state.lastRun(instance, node)?.isUnprobed === true;
      const isLost = node !== undefined && this.#lostNodes.has(node);
      return (
        (isLost || isPair || isUnprobed || this.#givenUp.has(`${instance} ${node}`)) &&
        this.#overlapping.has(primitiveOf(instance))
      );
    };
  }

  onCommit(entry: Entry): void {
    const simulation = this.#simulation;
    if (simulation === undefined || entry.kind !== 'command') return;
    const command = entry.command as Command;
    if (command.kind === 'configure') this.#configured(command.config);
    if (command.kind === 'lost') this.#lost(simulation, command.node, command.incarnation);
    if (
      command.kind === 'join' &&
      command.previous === (this.#incarnation.get(command.node) ?? 0)
    ) {
      this.#joined(simulation, command.node, command.previous);
      if (command.isPaused) this.#pausedJoins.set(command.node, entry.index);
      this.#lostNodes.delete(command.node);
      this.#incarnation.set(command.node, entry.index);
      this.#joinedAt.set(command.node, this.#lastPower(simulation, command.node));
      this.#endedBy.delete(command.node);
    }
    if (command.kind === 'silent')
      for (const instance of command.givenUp) this.#givenUp.add(`${instance} ${command.node}`);
    if (command.kind === 'down') this.#down(simulation, command);
    if (command.kind === 'alone') {
      this.#lost(simulation, command.peer, command.incarnation);
      this.#down(simulation, { ...command, kind: 'down', node: command.peer });
    }
    if (command.kind === 'order') {
      for (const order of command.orders) {
        // H7: the store refuses a takeover if the paused owner has joined since the decision. If it did not, there would be two owners.
        const hasResumed = (node: NodeId): boolean =>
          order.takeover && (this.#pausedJoins.get(node) ?? 0) > command.decision;
        if (order.action === 'start' && isExclusive(order.instance)) {
          this.#started(simulation, order.instance, order.node, hasResumed);
        }
        if (order.takeover) this.takeovers += 1;
      }
    }
  }

  /** R12: a node that requests to join has stopped all of its former incarnation, also what continued without a lease. */
  #joined(simulation: Simulation, node: NodeId, previous: number): void {
    const { names, world } = simulation;
    if (gateName(simulation, node, previous) === 0) return;
    const kernel = world.kernel(names.indexOf(node));
    const gates = [false, true].map((keeps) =>
      gateNumber(gateName(simulation, node, previous), keeps),
    );
    // The commit shows late if the voter fails right after it. The node may continue alone by then, with addresses.
    const isAlone = [...kernel.gates].some(([gate, isOpen]) => isOpen && -gate > previous);
    const left = gates.flatMap((gate) =>
      isAlone && gate < 0 ? [] : leftIn(simulation, node, gate),
    );
    if (left.length === 0 && !gates.some((gate) => kernel.isOpen(gate))) return;
    this.#simulation?.found(
      'safety',
      'joined-too-early',
      `${node} joins, and of its incarnation ${previous} still has: ${left.join(', ') || 'an open gate'}`,
    );
  }

  #lost(simulation: Simulation, node: NodeId, incarnation: number): void {
    this.losses += 1;
    this.#lostNodes.add(node);
    this.#noteHeld(simulation, node);
    if (this.#keeps) return; // Its gate stays open without a lease.
    const host = simulation.names.indexOf(node);
    const { world } = simulation;
    const kernel = world.kernel(host);
    const { heart, memory } = simulation.host(host);
    // The guard gives a heart that is alive half of S to react.
    const graceMs = heart?.stalled ? (memory?.selfStopMs ?? 0) / 2 : 0;
    simulation.queue.after(TOLERANCE_MS + graceMs, () => {
      const isOpen =
        world.kernel(host) === kernel && kernel.isOpen(gateName(simulation, node, incarnation));
      if (!isOpen || world.wasImpaired(host)) return;
      simulation.fail(
        'safety',
        'lost-with-lease',
        `incarnation ${incarnation} of ${node} is lost in the log, and its gate is still open`,
      );
    });
  }

  /** Now; of a host that was switched off after it had asked for what is committed now, the time of that. */
  #lastPower({ names, world, now }: Simulation, node: NodeId): number {
    const host = names.indexOf(node);
    return world.hasPower(host) ? now : (this.#offAt.get(host) ?? now);
  }

  override onPowerOff(host: number): void {
    this.#offAt.set(host, this.#simulation?.now ?? 0);
  }

  #down(simulation: Simulation, { node, incarnation, proof }: Down): void {
    const host = simulation.names.indexOf(node);
    const { world, devices } = simulation;
    // Repeated by a leader with a slow log, about a former incarnation: the state refuses it.
    if (incarnation !== this.#incarnation.get(node)) return;
    this.#endedBy.set(node, proof);
    const offAt = this.#offAt.get(host) ?? 0;
    const isOff = offAt >= (this.#joinedAt.get(node) ?? 0);
    if (proof === 'fencing' && !isOff && !devices.wasLiedAbout(host)) {
      const text = `${node} counts as fenced and has had power ever since it joined`;
      this.#simulation?.found('safety', 'not-fenced', text);
    }
    if (proof === 'fencing') this.fencings += 1;
    // For a frozen host the time alone is no proof, unless a watchdog has reset it. Nor is a device that reports a
    // false success, unless the host also stops by itself.
    const mayStop = !this.#keeps;
    const isFrozen = world.wasImpaired(host) && this.#protection !== 'watchdog';
    const isLie = devices.wasLiedAbout(host) && (isFrozen || !mayStop);
    if (proof === 'lease' ? isFrozen : isLie) return;
    const kernel = world.kernel(host);
    const gate = gateName(simulation, node, incarnation);
    const left = gate === 0 ? [] : leftIn(simulation, node, gate);
    if (left.length === 0 && !kernel.isOpen(gate)) return;
    this.#simulation?.found(
      'safety',
      'down-too-early',
      `incarnation ${incarnation} of ${node} is down in the log, and still has: ${left.join(', ') || 'an open gate'}`,
    );
  }

  /** Records the instances that ran on a node when it was lost. */
  #noteHeld({ names, world }: Simulation, node: NodeId): void {
    const kernel = world.kernel(names.indexOf(node));
    this.#heldAtLoss.set(node, new Set([...kernel.things.keys(), ...kernel.addresses.keys()]));
  }

  /** What needs a proof is not given away while its former node is down by time alone. */
  #checkProof(instance: InstanceId, to: NodeId): void {
    if (!waitsForProof(this.#protection, instance)) return;
    for (const [node, held] of this.#heldAtLoss) {
      if (node === to || this.#endedBy.get(node) !== 'lease' || !held.has(instance)) continue;
      const text = `${instance} is given to ${to} and needs a proof that ${node} is off`;
      this.#simulation?.found('safety', 'not-fenced', text);
    }
  }

  #started(
    simulation: Simulation,
    instance: InstanceId,
    to: NodeId,
    hasResumed: (node: NodeId) => boolean,
  ): void {
    const { world } = simulation;
    this.#checkProof(instance, to);
    this.#givenUp.delete(`${instance} ${to}`);
    for (const host of world.activeOn(instance)) {
      const name = simulation.host(host).id;
      if (name === to || hasResumed(name) || world.isExcused(host, instance)) continue;
      if (world.mayOverlap(host, instance) || world.kernel(host).item(instance)?.byHand) continue;
      this.#simulation?.found(
        'safety',
        'given-while-active',
        `${instance} is given to ${to} while it is active on ${name}`,
      );
    }
  }
}

/**
 * What runs in a gate although the log relies on its end. A4: the heart of an unarmed node stops no unit, also before its
 * release, and the log starts nothing until that node has reported or is off. M1: the same holds for a unit whose record says
 * that maintenance has released it.
 */
function leftIn(simulation: Simulation, node: NodeId, gate: number): readonly string[] {
  const kernel = simulation.world.kernel(simulation.names.indexOf(node));
  const left = kernel.left(gate, simulation.now);
  const state = newestState(simulation);
  const isUnarmed = state?.disarmed?.unarmed.includes(node) === true;
  return left.map(instanceId).filter((instance) => {
    const isUnit = kernel.things.get(instance)?.controlGroup !== undefined;
    return !(isUnit && (isUnarmed || state?.lastRun(instance, node)?.custody === 'released'));
  });
}

/** The number of the gate of an incarnation; 0: a later one has taken it over (H7), which `OwnershipJudge` checks. */
function gateName(simulation: Simulation, node: NodeId, incarnation: number): number {
  const { memory } = simulation.host(simulation.names.indexOf(node));
  if (memory?.gate === undefined || memory.incarnation < incarnation) return incarnation;
  return memory.incarnation === incarnation ? memory.gate : 0;
}
