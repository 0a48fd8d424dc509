/** The one table that says how good a node is for a resource (docs/concepts/placement.md, docs/dev/adr/0138). */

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
    text: 'it has failed there more often than `restarts` allows',
  },
  'no-connection': {
    prevents: 'service',
    drivesAway: true,
    text: 'its address lacks the carrier, `reach`, the BGP session or the API of its provider',
  },
  'stopped-by-hand': {
    prevents: 'service',
    drivesAway: true,
    text: 'its copy, or the server of its address, was stopped by hand there',
  },
  'no-server': {
    prevents: 'service',
    drivesAway: true,
    text: 'a server of its warm standby does not work there',
  },
  'no-answer': { prevents: 'service', drivesAway: true, text: 'it fails its `health` there' },
  unfit: { prevents: 'service', drivesAway: true, text: 'its copy does not meet `fit`' },
  'closed-port': {
    prevents: 'service',
    drivesAway: false,
    text: 'it has left the node because its port was closed, and nothing has shown a repair',
  },
  'unmet-need': {
    prevents: 'service',
    drivesAway: false,
    text: 'a kernel setting or the firewall of the host keeps clients from it',
  },
  behind: { prevents: 'start', drivesAway: false, text: 'the node is behind' },
  'cannot-start': {
    prevents: 'start',
    drivesAway: false,
    text: 'the node lacks a unit, program, image or port for it, its `files.test` fails, or its last start before a `soft-standby` has failed',
  },
  update: { prevents: 'service', drivesAway: true, text: 'its copy has its turn in an update' },
  'failed-dependent': {
    prevents: 'nothing',
    drivesAway: true,
    text: 'a resource that must run beside its promoted copy has failed there too often, and not yet beside all copies',
  },
  unsteady: {
    prevents: 'nothing',
    drivesAway: false,
    text: 'the node was lost `loss-limit` times within an hour',
  },
  'past-no-answer': {
    prevents: 'nothing',
    drivesAway: false,
    text: 'it has left the node because of `health`, within `failure-window`',
  },
  'bad-files': {
    prevents: 'nothing',
    drivesAway: false,
    text: 'the server of its address runs there, and fails its `files.test`',
  },
  'other-files': {
    prevents: 'nothing',
    drivesAway: false,
    text: 'its `files` differ there, or are not compared yet',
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
