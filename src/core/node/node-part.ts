import type { ApiRequest, ApiResponse } from '../../api/requests.ts';
import type { Instant } from '../../base/instant.ts';
import type { Command } from '../../model/command.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import type { Outcome } from '../../model/outcome.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import type { Order } from '../../model/status.ts';
import type { Veto } from '../executor/executor-io.ts';
import type { HeartToAgent } from '../membership/heart-protocol.ts';
import type { Entry } from '../raft/entry.ts';
import type { NodeContext } from './context.ts';

/** Part of the agent's machine. `NodeMachine` calls each method for all parts, in the order of its list. */
export interface NodePart {
  /** When `wake` must run if nothing else happens before. */
  deadline?(context: NodeContext): Instant | undefined;
  /** The deadline has passed. */
  wake?(context: NodeContext): void;
  /** The leader has changed, or there is none. */
  roleChanged?(role: Role, context: NodeContext): void;
  /** An entry of the log was applied. */
  applied?(applied: Applied, context: NodeContext): void;
  /** The heart has sent a message. A view is in the context by then. */
  fromHeart?(message: HeartToAgent, context: NodeContext): void;
  /** Any part of this node has begun an operation. */
  operationBegan?(operation: Operation, context: NodeContext): void;
  /** Called before the part that has begun the operation gets its result. */
  operationEnded?(id: number, result: OperationResult, context: NodeContext): void;
  /** This node has carried out an order of the log. */
  carriedOut?(order: Order, result: OperationResult, context: NodeContext): void;
  /** A port has answered. Every part gets every answer, and picks its own with `PortProtocol.answerIn`. */
  answered?(input: PortAnswer, context: NodeContext): void;
  /** A client of this node asks. Returns whether the request is for this part, which then responds once. */
  request?(
    request: ApiRequest,
    respond: (response: ApiResponse) => void,
    context: NodeContext,
  ): boolean;
  /** The orders for this node that must not begin now, by their ids. */
  vetoes?(context: NodeContext): readonly (readonly [order: number, Veto])[];
  /** The outages that this part knows of, as of its last `advance`. */
  outages?(): readonly Outage[];
  /** Runs at the end of each step: compares the applied state with what was done about it. */
  advance?(context: NodeContext): void;
}

/** A server with clients has not answered for longer than its patience, and the cluster may repair that. */
export interface Outage {
  readonly node: NodeId;
  readonly since: Instant;
}

export interface Role {
  readonly isLeader: boolean;
  readonly term: number;
  readonly leader: NodeId | undefined;
}

export interface Applied {
  readonly entry: Entry;
  /** The command with its outcome; undefined for an entry of Raft's own. */
  readonly done: { readonly command: Command; readonly outcome: Outcome } | undefined;
}
