import { FOREVER_MS } from '../../../../model/config.ts';
import type { MetaInput, ResourceInput } from '../input.ts';
import { mergeMeta } from '../merge-meta.ts';
import { INFINITE } from '../scores.ts';
import { intervalMs } from '../texts.ts';
import type { Settings } from './cluster.ts';
import type { Draft, DraftResource } from './draft.ts';

interface Inherited {
  readonly parent: MetaInput | undefined;
  readonly meta: MetaInput;
}

/** The settings of a resource object never change, so they are merged once for all copies of a clone and all plans. */
const inherited = new WeakMap<ResourceInput, Inherited>();

/** Returns the settings of a resource: its own, then those of its parents, then the defaults. */
export function inheritMeta(config: ResourceInput, parent: DraftResource | undefined): MetaInput {
  const known = inherited.get(config);
  if (known !== undefined && known.parent === parent?.meta) return known.meta;
  // Copies of a clone should not move without need.
  const ofKind = config.kind === 'clone' ? { stickiness: 1 } : {};
  const meta = mergeMeta([config.meta, parent?.meta ?? {}, config.defaults, ofKind]);
  inherited.set(config, { parent: parent?.meta, meta });
  return meta;
}

export function readSettings(
  draft: Draft,
  config: ResourceInput,
  parent: DraftResource | undefined,
  meta: MetaInput,
): Settings {
  const inClone = config.kind === 'clone' ? meta : cloneMeta(parent);
  const isUnique = inClone === undefined || (inClone.unique ?? (inClone.maxPerNode ?? 1) > 1);
  const nodeMax = meta.maxPerNode ?? 1;
  return {
    stickiness: meta.stickiness ?? 0,
    isCritical: meta.critical ?? true,
    isUnique,
    isPromotable: config.kind === 'clone' && meta.promotable === true,
    isOrdered: config.kind === 'group' || meta.ordered === true,
    interleaves: meta.interleave === true,
    cloneMax: meta.max ?? Math.max(1, draft.nodes.length),
    cloneNodeMax: isUnique ? nodeMax : Math.min(nodeMax, 1),
    promotedMax: meta.promotedMax ?? 1,
    promotedNodeMax: meta.promotedMaxPerNode ?? 1,
    migrationThreshold: migrationThreshold(meta),
    multiplyActive: meta.multiplyActive ?? 'restart',
    needs: readNeeds(draft, config, meta),
    reconnectMs: intervalMs(config.parameters.reconnect_interval),
    isMaintenance: draft.options.isMaintenance || meta.maintenance === true,
  };
}

function cloneMeta(parent: DraftResource | undefined): MetaInput | undefined {
  for (let up = parent; up !== undefined; up = up.parent) if (up.kind === 'clone') return up.meta;
  return undefined;
}

/** Returns the number of failures that ban a node: the one after the last restart in place does. */
export function migrationThreshold({ restarts = INFINITE }: MetaInput): number {
  return Math.min(restarts + 1, INFINITE);
}

/** Returns the seconds after which a failure no longer counts; 0: it always counts. */
export function failureTimeoutS({ failureWindowMs = FOREVER_MS }: MetaInput): number {
  return failureWindowMs >= FOREVER_MS ? 0 : Math.ceil(failureWindowMs / 1000);
}

function readNeeds(draft: Draft, config: ResourceInput, { needs }: MetaInput): Settings['needs'] {
  const hasFencing = draft.options.fencing === 'on';
  const { isFenceDevice, isConnection } = config.agent;
  if (needs === 'unfencing' && (isFenceDevice || !hasFencing)) return 'quorum';
  if (needs !== undefined) return needs;
  if (isFenceDevice || isConnection) return 'quorum';
  if (draft.usesUnfencing && hasFencing) return 'unfencing';
  if (hasFencing) return 'fencing';
  return draft.options.withoutQuorum === 'ignore' ? 'nothing' : 'quorum';
}
