import type { Reason } from './reason.ts';

/** Kinds of causes, in the order of their search: the first one found is named first. */
export const causeKinds = [
  'quorum',
  'fencing',
  'mode',
  'intent',
  'ban',
  'failure',
  'dependency',
  'capacity',
  'agent',
  /** This reason excludes nothing: it explains the present place, or an operation in progress. */
  'none',
] as const;

export type CauseKind = (typeof causeKinds)[number];

const kinds: { readonly [R in Reason['rule']]: CauseKind } = {
  'no-quorum': 'quorum',

  'needs-fencing': 'fencing',
  'cannot-be-fenced': 'fencing',
  'needs-unfencing': 'fencing',
  'fence-asked': 'fencing',
  'failure-fences': 'fencing',
  'waits-for-lost-node': 'fencing',
  'waits-for-behind-node': 'fencing',
  'waits-for-former-name': 'fencing',

  'cluster-maintenance': 'mode',
  'node-standby': 'mode',
  'node-maintenance': 'mode',
  'node-leaving': 'mode',
  'node-unsteady': 'mode',
  'node-behind': 'mode',
  'node-left': 'mode',
  'node-lost': 'mode',
  'node-health': 'mode',
  'not-connected': 'mode',
  'not-ready': 'mode',
  'return-after': 'none',
  disruption: 'none',
  'not-joined': 'mode',
  'remote-offline': 'mode',
  witness: 'mode',
  ticket: 'mode',
  'shutdown-lock': 'mode',

  'stop-all': 'intent',
  'intended-stop': 'intent',
  'intended-role': 'intent',
  'resource-maintenance': 'intent',
  unmanaged: 'intent',
  removed: 'intent',

  location: 'ban',
  'data-elsewhere': 'ban',
  'not-allowed': 'ban',
  'not-searched': 'ban',
  'clone-limit': 'ban',
  'copy-awaited': 'ban',
  'copies-per-node': 'ban',
  'promoted-limit': 'ban',

  failed: 'failure',
  unanswered: 'failure',
  'too-many-failures': 'failure',
  'backs-off': 'failure',
  blocked: 'failure',
  'failure-blocks': 'failure',
  'failure-stops': 'failure',
  'failure-standby': 'failure',
  'active-twice': 'failure',

  colocation: 'dependency',
  group: 'dependency',
  'warm-standby': 'dependency',
  order: 'dependency',
  'order-cycle': 'dependency',
  'no-rest': 'dependency',
  serialized: 'dependency',
  'waits-for': 'dependency',
  'waits-for-probe': 'dependency',
  'not-probed': 'dependency',
  'probe-again': 'dependency',

  capacity: 'capacity',

  unusable: 'agent',
  'not-promotable': 'agent',
  'stopped-by-hand': 'intent',
  unfit: 'agent',
  'data-unchosen': 'agent',
  'files-outdated': 'mode',
  'no-copy': 'ban',
  'data-moving': 'agent',
  'no-fit-replica': 'agent',
  'data-outdated': 'agent',

  'copy-replaced': 'none',
  'new-member': 'none',
  'should-run': 'none',
  'restart-asked': 'none',
  update: 'mode',
  'moved-by-hand': 'none',
  'config-changed': 'none',
  balance: 'none',
  stickiness: 'none',
  promotion: 'none',
  migrates: 'none',
  'better-node': 'none',
  'runs-everywhere': 'none',
  'no-node': 'none',
};

export function causeKindOf(reason: Reason): CauseKind {
  return kinds[reason.rule];
}

/** Causes in their fixed order; those of one kind stay in the order that they have. */
export function inCauseOrder(reasons: readonly Reason[]): readonly Reason[] {
  return causeKinds.flatMap((kind) => reasons.filter((reason) => causeKindOf(reason) === kind));
}
