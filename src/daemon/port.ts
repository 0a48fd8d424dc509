import type { Topic } from '../api/declared/declaration.ts';
import type { ApiRequest, ApiResponse, StatusReport } from '../api/requests.ts';
import type { Ranked } from '../base/ranked.ts';
import type { HeartToAgent, HeartView } from '../core/membership/heart-protocol.ts';
import type { ClusterState } from '../core/store/cluster-state.ts';
import type { NodeId, ResourceId } from '../model/ids.ts';
import type { Seeking } from '../model/lease/outside.ts';
import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import type { Operation, OperationResult } from '../model/operation.ts';
import type { CalledPort, PortAnswer } from '../model/port-protocol.ts';
import type { Lack } from '../model/readiness/lacks.ts';
import type { Gate } from '../runtime/gate/gate.ts';
import type { HostTrials } from '../runtime/gate/host-trials.ts';
import type { Resources } from '../runtime/resources/resources.ts';
import type { NodeQuestion } from './peer-questions.ts';

/** The entry of a feature in `features/ports.ts`. */
export interface FeaturePort extends Ranked {
  open(around: PortAround): Port;
}

/**
 * The I/O of one feature in the agent. Every agent opens every port, so a port loads large modules only when the
 * configuration needs them. `Call` is what the pure part of the feature asks for (`PortProtocol`).
 */
export interface Port<Call = unknown> extends Partial<CalledPort<Call>> {
  /** Problems of this node, for its status. */
  readonly trouble?: readonly string[];
  /** The agent calls this every second. */
  look?(): void;
  /** The applied state has changed. */
  changed?(topic: Topic): void;
  /** The heart has sent a message, which the machine has got already. */
  fromHeart?(message: HeartToAgent): void;
  /** The heart has reported which peers it hears. */
  viewed?(view: HeartView): void;
  /** An operation of a resource waits for this promise, which must not reject; undefined: it begins immediately. With a text as its value, the operation fails for that reason; with an `OperationResult`, it ends with that. */
  prepare?(operation: Operation): Promise<unknown> | undefined;
  /** Takes over an operation of the feature's own kind; `perform` passes it to the runner. It must not reject. */
  carryOut?(
    operation: Operation,
    perform: () => Promise<OperationResult>,
  ): Promise<OperationResult> | undefined;
  /** The port knows that the instance runs outside the lease, although the log does not say so. */
  seeks?(operation: Operation): Seeking | undefined;
  /** The port knows that the resource has a process while it works. */
  isServer?(resource: ResourceId): boolean;
  /** The status with what only the host knows; it must not reject. Undefined: there is nothing to add. */
  report?(status: StatusReport): Promise<StatusReport> | undefined;
  /** An update is about to restart a primitive on this node: finds out now why its start would fail. */
  test?(resource: ResourceId): Promise<Lack | undefined>;
  /** An operation of a resource has ended, and the machine has its result. */
  finished?(operation: Operation, result: OperationResult): void;
  /** A message of the port of another node. Every port gets it, and ignores those of other features. */
  receive?(from: NodeId, message: PortMessage): void;
  /** The stream to a peer is new: earlier messages may be lost, and its agent may have restarted. */
  connected?(peer: NodeId): void;
  /** Answers a question to this node alone; undefined: it is not about this feature. */
  answer?(question: NodeQuestion): Promise<ApiResponse> | undefined;
  /** What this host still has of things that the configuration no longer names. */
  remnants?(): Promise<readonly Remnant[]>;
  /** The agent ends. Processes that the port has started keep running. */
  close?(): Promise<void> | void;
}

/** The files and control groups of one removed thing. */
export interface Remnant {
  readonly name: string;
  /** Does nothing while the thing may still run. */
  readonly remove: () => Promise<void>;
}

/** From a port to that of the same feature on another node. It may be lost, and never reaches a shared witness. */
export interface PortMessage {
  readonly kind: 'port';
  readonly feature: string;
}

/** What the agent gives to a port. The functions work only after all ports are open. */
export interface PortAround {
  readonly self: NodeId;
  readonly clusterId: string;
  readonly directories: NodeDirectories;
  readonly gate: Gate;
  readonly trials: HostTrials;
  readonly launcher: Resources['launcher'];
  readonly resources: Pick<Resources, 'devices' | 'processesOf' | 'restartedAtMs' | 'units'>;
  /** The directory with the commands of Pacemaker, for the PATH of scripts. */
  readonly commandDirectory: string | undefined;
  readonly state: () => ClusterState;
  /** The voters of the cluster; none while they are being changed. */
  readonly voters: () => readonly NodeId[];
  readonly feed: (answer: PortAnswer) => void;
  /** False without a stream to that node. Programs below feature level 14 ignore the message. */
  readonly send: (to: NodeId, message: PortMessage) => boolean;
  /** Announces the floating addresses of this node immediately, and repeats that for a time. */
  readonly announceAddresses: (forMs: number) => void;
  /** Makes a request as a client of this node would. */
  readonly ask: (request: ApiRequest) => Promise<ApiResponse>;
}
