/** The states of a node in VRRP, under the names that keepalived passes to scripts. */
export const states = ['MASTER', 'BACKUP', 'FAULT', 'STOP'] as const;

export type State = (typeof states)[number];

/** The facts of a node from which its state follows. */
export interface NodeFacts {
  /** It has the address, or runs the process. */
  readonly isHolder: boolean;
  readonly hasCarrier: boolean;
  /** Whether all checks pass; undefined: none has failed, and one has no result yet. */
  readonly passesChecks: boolean | undefined;
}

/**
 * Undefined: the state is not known yet. A failed check makes no FAULT of a node that still has the address, such as during
 * maintenance, because its script would stop a service that has clients.
 */
export function stateOf({ isHolder, hasCarrier, passesChecks }: NodeFacts): State | undefined {
  if (!hasCarrier) return 'FAULT';
  if (isHolder) return 'MASTER';
  if (passesChecks === undefined) return undefined;
  return passesChecks ? 'BACKUP' : 'FAULT';
}

/** The next state on the way to another one. As in keepalived, only a BACKUP becomes MASTER. */
export function nextState(present: State | undefined, wanted: State): State {
  return wanted === 'MASTER' && present !== 'BACKUP' ? 'BACKUP' : wanted;
}
