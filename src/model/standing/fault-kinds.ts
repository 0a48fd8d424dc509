/** The one table that says how good a node is for a resource (docs/reference/special-cases-placement.md, docs/dev/adr/0138). */

import type { NodeId } from '../ids.ts';
import type { Reason } from '../reason.ts';

export interface FaultRule {
  /** `service`: clients get nothing from the node. `start`: what runs there goes on, and nothing new would. */
  readonly prevents: 'service' | 'start' | 'nothing';
  /** Whether a resource leaves the node for a better one. Otherwise the fault only keeps it from arriving. */
  readonly drivesAway: boolean;
  /** The line of the manual. */
  readonly text: string;
}

export type FaultKind =
  | 'failures'
  | 'no-connection'
  | 'stopped-by-hand'
  | 'no-server'
  | 'no-answer'
  | 'unfit'
  | 'closed-port'
  | 'unmet-need'
  | 'behind'
  | 'cannot-start'
  | 'update'
  | 'failed-dependent'
  | 'unsteady'
  | 'past-no-answer'
  | 'bad-files'
  | 'other-files'
  | 'soft-standby'
  | 'just-back';

/** The worst kind comes first. */
export const faultRules: Readonly<Record<FaultKind, FaultRule>> = {
  failures: {
    prevents: 'service',
    drivesAway: true,
    text: 'the resource has failed on the node more often than `restarts` allows',
  },
  'no-connection': {
    prevents: 'service',
    drivesAway: true,
    text: 'the address would have no connection: the carrier, a target of `reach`, the BGP session or the provider API is missing',
  },
  'stopped-by-hand': {
    prevents: 'service',
    drivesAway: true,
    text: 'the copy on the node, or the server behind the address, was stopped by hand',
  },
  'no-server': {
    prevents: 'service',
    drivesAway: true,
    text: 'a server of the warm standby does not work on the node',
  },
  'no-answer': {
    prevents: 'service',
    drivesAway: true,
    text: 'the resource fails its `health` check on the node',
  },
  unfit: {
    prevents: 'service',
    drivesAway: true,
    text: 'the copy on the node does not meet the conditions of `fit`',
  },
  'closed-port': {
    prevents: 'service',
    drivesAway: false,
    text: 'the resource has left the node because its port was closed, and no check has passed since',
  },
  'unmet-need': {
    prevents: 'service',
    drivesAway: false,
    text: 'a kernel setting or the firewall of the host would keep clients out',
  },
  behind: { prevents: 'start', drivesAway: false, text: 'the node is behind' },
  'cannot-start': {
    prevents: 'start',
    drivesAway: false,
    text: 'the node lacks a unit, program, image or port for the resource, `files.test` fails, or the last start before a `soft-standby` has failed',
  },
  update: {
    prevents: 'service',
    drivesAway: true,
    text: 'a rolling update is working on the copy on the node',
  },
  'failed-dependent': {
    prevents: 'nothing',
    drivesAway: true,
    text: 'a resource that must run beside the promoted copy has failed too often on this node, but not yet on all nodes with a copy',
  },
  unsteady: {
    prevents: 'nothing',
    drivesAway: false,
    text: 'the node was lost `loss-limit` times within an hour',
  },
  'past-no-answer': {
    prevents: 'nothing',
    drivesAway: false,
    text: 'the resource has left the node because of its `health` check, within `failure-window`',
  },
  'bad-files': {
    prevents: 'nothing',
    drivesAway: false,
    text: 'the server behind the address runs on the node, but fails its `files.test`',
  },
  'other-files': {
    prevents: 'nothing',
    drivesAway: false,
    text: 'the `files` of the resource differ on the node, or have not been compared yet',
  },
  'soft-standby': { prevents: 'nothing', drivesAway: true, text: 'the node has `soft-standby`' },
  'just-back': {
    prevents: 'nothing',
    drivesAway: false,
    text: 'the node has not been back for `return-after`',
  },
};

export const faultKinds = Object.keys(faultRules) as readonly FaultKind[];

/** A fault of a node for one resource, as screens get it. */
export interface NodeFault {
  readonly kind: FaultKind;
  readonly node: NodeId;
  readonly reason: Reason;
}
