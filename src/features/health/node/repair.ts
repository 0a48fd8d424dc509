import type { HealthCheck } from '../../../model/health/health-checks.ts';
import type { IncidentNews } from '../../../model/health/health-status.ts';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Patience } from '../../../model/patience/patience.ts';
import type { Chain } from './chain.ts';
import type { Fault, Means, Remedy } from './verdict.ts';

/** A step that stops the server. */
export interface Repair {
  readonly patience: Patience | undefined;
  /** The members that must be able to start again. */
  readonly members: readonly ResourceId[];
  /** As in `HealthVerdict`. */
  readonly restarted?: readonly ResourceId[] | undefined;
  readonly stops?: Pick<IncidentNews & { kind: 'down' }, 'stop' | 'others' | 'isChainTried'>;
}

interface Around {
  readonly check: HealthCheck;
  readonly chain: Chain | undefined;
  /** The wait for the server. */
  readonly patience: (isMoved: boolean) => Patience | undefined;
}

/** Undefined: the step stops nothing. */
export function repairOf(
  { step, isWide }: Remedy,
  { cause, isOutside }: Fault,
  refuge: Means['refuge'],
  { check, chain, patience }: Around,
): Repair | undefined {
  const isMoved = step === 'move' && refuge === 'cold';
  if (!isMoved && step !== 'restart') return undefined;
  const killMs = 2 * check.timeoutMs;
  const isSilent = !isOutside && (cause === 'no-answer' || cause === 'no-connection');
  const stop = { withinMs: isSilent ? killMs : undefined };
  const alone = { patience: patience(isMoved), members: [check.server] };
  if (chain === undefined) return isMoved && isOutside ? alone : { ...alone, stops: { stop } };
  const reach = isMoved || isWide ? 'all' : 'near';
  const failed = chain.failedBy(reach, killMs);
  const others = failed.filter(({ instance }) => primitiveOf(instance) !== check.server);
  const members = [check.server, ...others.map(({ instance }) => primitiveOf(instance))];
  // With a member that hangs, only the cost of what is stopped counts.
  const isBehind = chain.suspect !== undefined && chain.suspect.resource !== check.server;
  const waits = [chain.patience(reach), isBehind && !isMoved ? undefined : alone.patience];
  const stopped = chain.stoppedBy(reach).map(({ resource }) => resource);
  return {
    patience: waits.reduce((a, b) => ((b?.ms ?? 0) > (a?.ms ?? 0) ? b : a)),
    members,
    restarted: isMoved || others.length === 0 ? undefined : stopped,
    stops: {
      stop: isBehind ? { withinMs: failed.find((it) => !others.includes(it))?.withinMs } : stop,
      others,
      isChainTried: chain.isWhole(reach) || undefined,
    },
  };
}
