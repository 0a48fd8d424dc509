import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '../../src/base/assert.ts';
import { sortedTexts } from '../../src/base/order.ts';
import type { ClusterConfig } from '../../src/model/config.ts';
import type { NodeId } from '../../src/model/ids.ts';
import type { Operation } from '../../src/model/operation.ts';
import { type CalledPort, type PortCall, performCall } from '../../src/model/port-protocol.ts';
import type { AgentProcess } from './agent-process.ts';
import type { Surroundings } from './host.ts';
import type { Simulation } from './simulation.ts';

/**
 * The ports and checks of one feature in the simulator: the export `simulatedFeature` of a file in `features/`. That
 * file imports only types from this one and from those that use it, such as `host.ts` and `simulation.ts`.
 */
export interface SimulatedFeature {
  /** Makes the port of one host. It outlives the agent's processes. */
  port?(host: PortHost, surroundings: Surroundings): SimulatedPort;
  /** Adds the feature to the configuration of a seed. */
  configure?(config: ClusterConfig, seed: number): ClusterConfig;
  /** The check to run after the cluster has recovered, which returns whether it passed; undefined: none in this run. */
  drill?(simulation: Simulation, config: ClusterConfig): (() => boolean) | undefined;
}

/** A port takes its random numbers from a stream of its own (`forkPrng`), so that it changes no other draw. */
export interface SimulatedPort<Call = unknown> extends CalledPort<Call> {
  /** Whether an operation on a resource has to wait for the port. */
  holdsBack?(operation: Operation): boolean;
  /** Returns true if the port carries the operation out itself, or refuses it. */
  takesOver?(operation: Operation, outlets: OperationOutlets): boolean;
  /** An operation is about to take effect. */
  operates?(operation: Operation): void;
  poweredOff?(): void;
  /** The faults of the run are over. */
  settle?(): void;
}

export interface OperationOutlets {
  /** False after its end, its timeout or its cancellation. */
  isOpen(): boolean;
  done(exitCode: number, reason: string): void;
  /** The resource has failed, some time after the operation. */
  ended(detail: string): void;
}

export interface PortHost {
  readonly index: number;
  readonly id: NodeId;
  readonly frozen: boolean;
  /** The present process of the agent; without one, an answer is lost. */
  readonly agent: AgentProcess | undefined;
}

export const simulatedFeatures: readonly SimulatedFeature[] = await Promise.all(
  sortedTexts(readdirSync(join(import.meta.dirname, 'features'))).map(async (file) => {
    const name = file.replace(/\.ts$/, '');
    return (await import(`./features/${name}.ts`)).simulatedFeature as SimulatedFeature;
  }),
);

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

  holdsBack(operation: Operation): boolean {
    return this.#ports.some((port) => port.holdsBack?.(operation));
  }

  takesOver(operation: Operation, outlets: OperationOutlets): boolean {
    return this.#ports.some((port) => port.takesOver?.(operation, outlets));
  }

  operates(operation: Operation): void {
    for (const port of this.#ports) port.operates?.(operation);
  }

  poweredOff(): void {
    for (const port of this.#ports) port.poweredOff?.();
  }

  settle(): void {
    for (const port of this.#ports) port.settle?.();
  }
}
