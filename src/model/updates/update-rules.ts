import type { ClusterConfig, PrimitiveConfig, ResourceConfig } from '../config.ts';
import type { ResourceId } from '../ids.ts';
import { chainSettings, chainTo } from '../resources/resource-settings.ts';
import { primitivesOf } from '../resources/resources.ts';
import { addressesOf, isWarm, serversOf, type WarmGroup } from '../resources/warm-standby.ts';
import { type Complete, complete, UNLIMITED } from '../settings/setting.ts';
import { updateSettings } from '../settings/update.ts';

/** How a top-level resource takes a change: its `update:` with all defaults. */
export interface UpdateRule extends Omit<Complete<typeof updateSettings>, 'onFail' | 'onSecret'> {
  readonly resource: ResourceId;
  readonly primitives: readonly PrimitiveConfig[];
  /** Its primitives have no copies. */
  readonly isSingle: boolean;
  /** A warm standby has two rules: one for its servers, and this one for its addresses, under the name of the first address. */
  readonly isOfAddresses?: true;
  /** Otherwise it restarts as a whole when its node is prepared, and the update does not watch the result. */
  readonly hasTurns: boolean;
  readonly goesBack: boolean;
  readonly followsSecrets: boolean;
}

type Configured = Pick<ClusterConfig, 'resources' | 'defaults'>;

/** Made once for each configuration, which never changes. */
const known = new WeakMap<Configured, ReadonlyMap<ResourceId, UpdateRule>>();

/** The resources whose changes the cluster follows step by step. All others restart immediately. */
export function updateRules(config: Configured): ReadonlyMap<ResourceId, UpdateRule> {
  const found =
    known.get(config) ??
    new Map(config.resources.flatMap((it) => rulesOf(config, it)).map((it) => [it.resource, it]));
  known.set(config, found);
  return found;
}

const usual = complete(updateSettings, {});

function rulesOf(config: Configured, resource: ResourceConfig): readonly UpdateRule[] {
  if (resource.kind === 'bundle') return [];
  const isSingle = resource.kind !== 'clone' && !isWarm(resource);
  const primitives = isWarm(resource) ? serversOf(resource) : primitivesOf(resource);
  const [written = usual] = primitives.flatMap(
    ({ id }) => chainSettings(config, chainTo([resource], id)).update ?? [],
  );
  const { onFail, onSecret, ...rest } = written;
  const ownsData =
    isSingle ||
    (resource.kind === 'clone' && (resource.promotable !== undefined || resource.unique === true));
  const goesBack = onFail === undefined ? !ownsData : onFail === 'back';
  const followsSecrets = onSecret === undefined ? !isSingle : onSecret === 'restart';
  if (rest.copiesMax === UNLIMITED) return [];
  const hasTurns = !isSingle || goesBack || followsSecrets;
  const rule = { ...rest, resource: resource.id, primitives, isSingle, hasTurns };
  const own = { ...rule, goesBack, followsSecrets };
  return isWarm(resource) ? [own, ...addressRules(resource, own)] : [own];
}

/** The addresses run once, so they change together, as soon as their node has found that it could set the new ones. */
function addressRules(group: WarmGroup, ofServers: UpdateRule): readonly UpdateRule[] {
  const primitives = addressesOf(group);
  const single = { isSingle: true, hasTurns: false, goesBack: false, followsSecrets: false };
  return primitives
    .slice(0, 1)
    .map(({ id }) => ({ ...ofServers, ...single, resource: id, primitives, isOfAddresses: true }));
}
