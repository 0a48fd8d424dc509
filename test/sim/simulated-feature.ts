import { assert } from '../../src/base/assert.ts';
import { inRankOrder, type Ranked } from '../../src/base/ranked.ts';
import type { ClusterConfig } from '../../src/model/config.ts';
import type { NodeId } from '../../src/model/ids.ts';
import { type CalledPort, type PortCall, performCall } from '../../src/model/port-protocol.ts';
import type { AgentProcess } from './agent-process.ts';
import * as features from './features.ts';
import type { Surroundings } from './host.ts';
import type { Simulation } from './simulation.ts';

/** The ports and checks of one feature in the simulator. */
export interface SimulatedFeature extends Ranked {
  /** Makes the port of one host. It outlives the agent's processes. */
  port?(host: PortHost, surroundings: Surroundings): SimulatedPort;
  /** Adds the feature to the configuration of a seed. */
  configure?(config: ClusterConfig, seed: number): ClusterConfig;
  /** The check to run after the cluster has recovered, which returns whether it passed; undefined: none in this run. */
  drill?(simulation: Simulation, config: ClusterConfig): (() => boolean) | undefined;
}

/** A port takes its random numbers from a stream of its own (`forkPrng`), so that it changes no other draw. */
export interface SimulatedPort<Call = unknown> extends CalledPort<Call> {
  poweredOff?(): void;
  /** The faults of the run are over. */
  settle?(): void;
}

export interface PortHost {
  readonly index: number;
  readonly id: NodeId;
  /** The present process of the agent; without one, an answer is lost. */
  readonly agent: AgentProcess | undefined;
}

export const simulatedFeatures: readonly SimulatedFeature[] =
  inRankOrder<SimulatedFeature>(features);

/** The simulated ports of all features on one host. */
export class HostPorts {
  readonly #ports: readonly SimulatedPort[];

  constructor(host: PortHost, surroundings: Surroundings) {
    this.#ports = simulatedFeatures.flatMap((feature) => feature.port?.(host, surroundings) ?? []);
  }

  /** Finds a port by its class, for tests that cause faults in it. */
  of<T>(kind: abstract new (...args: never[]) => T): T {
    const port = this.#ports.find((item): item is SimulatedPort & T => item instanceof kind);
    assert(port !== undefined, `no port ${kind.name}`);
    return port;
  }

  perform(effect: PortCall): void {
    performCall(this.#ports, effect);
  }

  poweredOff(): void {
    for (const port of this.#ports) port.poweredOff?.();
  }

  settle(): void {
    for (const port of this.#ports) port.settle?.();
  }
}
