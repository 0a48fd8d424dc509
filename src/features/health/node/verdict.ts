/**
 * The rules by which a node judges its own server. First `diagnose` says whether clients get answers:
 *
 * | this node | other nodes | |
 * |---|---|---|
 * | any | one gets an answer | up: the nodes that fail have a fault of their own |
 * | no answer | no answer, or cannot ask | down |
 * | answers, or cannot ask | no answer | down, `isOutside` |
 *
 * Then `remedy` picks the first step that the incident has not had yet: one restart on each node, and one move. Without a
 * move, the members behind the server get a restart of their own. The judge delays a step that stops a costly server.
 */

import type {
  HealthHold,
  HealthStep,
  HealthVerdict,
  Incident,
  Sighting,
} from '../../../model/health/health-status.ts';
import type { FailureCause } from '../../../model/health/question.ts';
import type { NodeId } from '../../../model/ids.ts';

export interface Evidence {
  readonly self: NodeId;
  /** What this node gets. `unsure`: the checks disagree, or have not begun. */
  readonly own:
    | { readonly kind: 'unsure' | 'starting' | 'blind' }
    /** `isSteady`: it also answered all the time in which the others failed. */
    | { readonly kind: 'passing'; readonly isSteady: boolean; readonly isSlow: boolean }
    | { readonly kind: 'failing'; readonly text: string; readonly cause: FailureCause };
  /** What other nodes get from this run of the server. */
  readonly others: readonly Sighting[];
  /** A node has not reported yet, and still has time for that. */
  readonly isAwaited: boolean;
  /** Another node has got an answer at some time. Otherwise a firewall may admit only the clients. */
  readonly wasReached: boolean;
}

export type Fault = Pick<HealthVerdict, 'text' | 'askedBy' | 'isOutside'> & {
  readonly cause: FailureCause | undefined;
};

export type Diagnosis = 'up' | 'open' | Fault;

export function diagnose({ self, own, others, isAwaited, wasReached }: Evidence): Diagnosis {
  if (others.some(({ result }) => result === 'passed')) return 'up';
  if (own.kind === 'unsure' || own.kind === 'starting' || isAwaited) return 'open';
  const failed = others.filter(({ result }) => result === 'failed' || result === 'vague');
  const askedBy = failed.map(({ by }) => by);
  if (own.kind === 'failing') {
    return { text: own.text, cause: own.cause, askedBy: [self, ...askedBy], isOutside: false };
  }
  const witness = witnessAmong(others);
  if (witness === undefined || !wasReached) return own.kind === 'passing' ? 'up' : 'open';
  if (own.kind === 'passing') {
    // A slow server is overloaded, and the others were less lucky.
    if (!own.isSteady || (own.isSlow && witness.cause === 'no-answer')) return 'open';
  }
  return { text: witness.text, cause: witness.cause, askedBy, isOutside: true };
}

/** The report that proves a fault. One node that reaches nothing at the address may have a wrong route; two of them hardly have. */
export function witnessAmong<Report extends Pick<Sighting, 'result'>>(
  reports: readonly Report[],
): Report | undefined {
  const vague = reports.filter(({ result }) => result === 'vague');
  return reports.find(({ result }) => result === 'failed') ?? vague[1];
}

export interface Means {
  readonly self: NodeId;
  /** Why nothing may be done at all. */
  readonly hold: HealthHold | undefined;
  /**
   * `standby`: only the address moves, to a copy that answers. `cold`: the server starts on another node. `silent-standbys`: no other copy
   * answers. `none`: there is no other node, or it is a copy, which does not move.
   */
  readonly refuge: 'standby' | 'cold' | 'silent-standbys' | 'none';
  /** All copies fail alike, and this one has clients. */
  readonly isSpared: boolean;
  /** `on-fail: move`. */
  readonly movesFirst: boolean;
  /** The server has answered since its start. */
  readonly hasAnswered: boolean;
  /** As in `Chain`. */
  readonly hasBackEnds?: boolean | undefined;
}

export interface Remedy {
  readonly step: HealthStep;
  readonly hold?: HealthHold | undefined;
  /** The restart is for all members behind the server. */
  readonly isWide?: true;
}

export function remedy(fault: Fault, incident: Incident | undefined, means: Means): Remedy {
  const { self, refuge, hold } = means;
  if (hold !== undefined) return { step: 'watch', hold };
  if (means.isSpared) return { step: 'brake', hold: 'fails-everywhere' };
  const hasMoved = incident !== undefined && incident.firstNode !== self;
  const mayMove =
    !hasMoved && !incident?.isMoveTried && (refuge === 'standby' || refuge === 'cold');
  // A restart does not open a firewall, and takes longer than the move of an address.
  const isMoveBetter =
    fault.isOutside || fault.cause === 'no-connection' || refuge === 'standby' || means.movesFirst;
  const isRestartUseless = hasMoved && (fault.isOutside || !means.hasAnswered);
  const mayRestart = !incident?.restartedOn.includes(self) && !isRestartUseless;
  if (mayMove && (isMoveBetter || !mayRestart)) return { step: 'move' };
  if (mayRestart) return { step: 'restart' };
  if (means.hasBackEnds && !hasMoved && !incident?.isChainTried)
    return { step: 'restart', isWide: true };
  if (hasMoved) return { step: 'brake', hold: 'move-did-not-help' };
  if (refuge === 'none') return { step: 'brake', hold: 'restart-did-not-help' };
  return {
    step: 'brake',
    hold: refuge === 'silent-standbys' ? 'fails-everywhere' : 'no-other-node',
  };
}
