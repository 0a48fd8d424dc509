import { beyondLeaseIn, isOwnProcess } from '../agents/beyond-lease.ts';
import type { ClusterConfig, ClusterOptions, Needs, PrimitiveConfig, Settings } from '../config.ts';
import type { ResourceId } from '../ids.ts';
import type { HazardFacts } from '../lease/hazards.ts';
import { OVERLAP_LEVEL, SAFE_DEFAULTS_LEVEL } from '../levels.ts';
import { settingsOf } from '../resources/resource-settings.ts';
import { allPrimitives } from '../resources/resources.ts';
import type { MemberStatus } from '../status.ts';

type Options = Pick<ClusterOptions, 'takeover'>;

/**
 * Whether the resource of a lost node may start elsewhere only after a confirmation that the node is off, instead of
 * after the self-stop time. The setting of the resource overrides that of the cluster.
 */
export function needsProof(needs: Needs | undefined, { takeover }: Options): boolean {
  if (needs === undefined) return takeover === 'fencing';
  return needs === 'fencing' || needs === 'unfencing';
}

/**
 * The same for one lost node. A resource that the end of the lease cannot stop always waits for the proof, unless it may run twice.
 * Below `SAFE_DEFAULTS_LEVEL` it waits only if a device can give the proof, and `needs` is not set.
 */
export function waitsForProof(
  { primitive, settings }: { readonly primitive: PrimitiveConfig; readonly settings: Settings },
  options: Options,
  canBeFenced: boolean,
  facts: HazardFacts & { readonly level?: number | undefined },
): boolean {
  if (needsProof(settings.needs, options)) return true;
  const waits =
    (facts.level ?? 1) >= SAFE_DEFAULTS_LEVEL || (canBeFenced && settings.needs === undefined);
  return waits && !settings.acceptSplitBrain && beyondLeaseIn(facts, primitive) !== undefined;
}

export function resourceNeedsProof(config: ClusterConfig, resource: ResourceId): boolean {
  return needsProof(settingsOf(config, resource).needs, config.options);
}

/**
 * Whether other nodes start a resource as soon as the lease of its node has ended, and rely on it that its processes have
 * ended too.
 */
export function endsWithLease(config: ClusterConfig, primitive: PrimitiveConfig): boolean {
  const { needs, acceptSplitBrain } = settingsOf(config, primitive.id);
  const isFree = needsProof(needs, config.options) || acceptSplitBrain === true;
  return !isFree && isOwnProcess(primitive);
}

/** Whether it may start elsewhere while a lost node may still run it. `level`: that of the cluster. */
export function mayOverlap({ overlap }: Pick<Settings, 'overlap'>, level: number = 1): boolean {
  return overlap === 'allowed' && level >= OVERLAP_LEVEL;
}

/** Whether anything may be taken over without a proof: then the end of a lost node's time to stop matters. */
export function someNeedNoProof(config: ClusterConfig): boolean {
  if (config.options.takeover === 'lease') return true;
  return allPrimitives(config).some(({ id }) => !resourceNeedsProof(config, id));
}

/** Whether a node may still run a resource as far as the log knows, though it is no working member. */
export function mayStillRun(
  { presence, proof, keeps }: Pick<MemberStatus, 'presence' | 'proof' | 'keeps'>,
  resource: ResourceId,
  isProofNeeded: boolean,
): boolean {
  if (presence === 'lost') return true;
  // It keeps what it was once allowed to keep, even if the configuration has changed since then.
  const isStopped = !isProofNeeded && keeps?.includes(resource) !== true;
  return presence === 'down' && proof === 'lease' && !isStopped;
}
