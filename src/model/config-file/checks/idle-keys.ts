/** Keys of a resource that its kind, or its place in the configuration, leaves without effect. */

import type { ClusterConfig, PrimitiveConfig, ResourceConfig } from '../../config.ts';
import { kindOf } from '../../kinds/kinds.ts';
import { partsOf } from '../../resources/resource-settings.ts';
import { primitivesOf, resourceContains } from '../../resources/resources.ts';
import { ruleNames } from '../../rules/rule-names.ts';
import type { LateProblem } from '../problem-at.ts';
import { isFloatingAddress } from './check-addresses.ts';
import { sectionOf } from './check-lease-lost.ts';

export interface KeyUse {
  readonly key: string;
  isWritten(resource: ResourceConfig): boolean;
  /** `top`: the group or clone of the primitive, or itself. */
  affects(primitive: PrimitiveConfig, top: ResourceConfig, config: ClusterConfig): boolean;
  /** Follows "it is for". */
  readonly purpose: string;
}

const ofPrimitive =
  (has: (primitive: PrimitiveConfig) => unknown) =>
  (resource: ResourceConfig): boolean =>
    resource.kind === 'primitive' && Boolean(has(resource));

const isOcf = ({ agent }: PrimitiveConfig): boolean => kindOf(agent).takesOcfSettings === true;

function hasRoles({ agent }: PrimitiveConfig, top: ResourceConfig): boolean {
  return (
    kindOf(agent).watchesCopies === true || ('promotable' in top && top.promotable !== undefined)
  );
}

/** A rule may place the resource with an address. */
function mayHaveAddress(
  { agent }: PrimitiveConfig,
  top: ResourceConfig,
  config: ClusterConfig,
): boolean {
  const placing = config.rules.filter(
    ({ kind }) => kind === 'colocation' || kind === 'colocation-sets',
  );
  return (
    kindOf(agent).watchesCopies === true ||
    primitivesOf(top).some(isFloatingAddress) ||
    placing.flatMap(ruleNames).some((id) => resourceContains(config, top.id, id))
  );
}

const promotable = 'the copies of a promotable clone';

const uses: readonly KeyUse[] = [
  {
    key: 'promoted',
    isWritten: ({ meta }) => meta.targetRole === 'promoted' || meta.targetRole === 'unpromoted',
    affects: hasRoles,
    purpose: promotable,
  },
  ...(['promote', 'demote'] as const).map((key) => ({
    key,
    isWritten: ofPrimitive(({ operations: it }) => it[`${key}TimeoutMs`] ?? it.onFail?.[key]),
    affects: hasRoles,
    purpose: promotable,
  })),
  {
    key: 'drain',
    isWritten: ({ meta }) => meta.drainMs !== undefined,
    affects: mayHaveAddress,
    purpose: 'a floating address, and the servers that run with one',
  },
  {
    key: 'on-manual-stop',
    isWritten: ({ meta }) => meta.onManualStop !== undefined,
    affects: ({ agent }) => kindOf(agent).unit !== undefined,
    purpose: '`systemd:` resources',
  },
  {
    key: 'independent',
    isWritten: ({ meta }) => meta.independent === true,
    affects: (_, top) => top.kind === 'group',
    purpose: 'the members of a group',
  },
  {
    key: 'data',
    isWritten: ({ meta }) => meta.data === 'shared' || meta.data === 'disposable',
    affects: ({ agent }) => kindOf(agent).writesOnHost === true || kindOf(agent).data !== undefined,
    purpose: 'services whose data could stay behind',
  },
  {
    key: 'migrate',
    isWritten: ({ meta }) => meta.migrate === true,
    affects: isOcf,
    purpose: 'OCF agents that can move a running service',
  },
  {
    key: 'meta',
    isWritten: ({ meta }) => Object.keys(meta.more ?? {}).length > 0,
    affects: isOcf,
    purpose: 'OCF agents, which get its values',
  },
  {
    key: 'with',
    // `healthRemarks` explains that one.
    isWritten: ofPrimitive(({ parameters }) =>
      Object.keys(parameters).some((it) => it !== 'health'),
    ),
    affects: ({ agent }) => !kindOf(agent).service || kindOf(agent).parameters !== undefined,
    purpose: 'agents with parameters, and a unit or init script has none',
  },
  {
    key: 'notify',
    isWritten: ofPrimitive(({ operations }) => operations.notifyTimeoutMs),
    affects: (primitive, top) =>
      isOcf(primitive) && top.kind !== 'primitive' && top.kind !== 'group',
    purpose: 'OCF agents in a clone',
  },
];

/** A key of a group or clone needs only one member that it affects. Features pass the keys that only they know. */
export function idleKeys(
  config: ClusterConfig,
  keys: readonly KeyUse[] = uses,
): readonly LateProblem[] {
  const below = (resource: ResourceConfig, top: ResourceConfig): readonly LateProblem[] => [
    ...keys
      .filter(
        (use) =>
          use.isWritten(resource) &&
          !primitivesOf(resource).some((it) => use.affects(it, top, config)),
      )
      .map(({ key, purpose }) => ({
        path: [sectionOf[resource.kind], resource.id, key],
        message: `\`${key}\` has no effect on ${resource.id}: it is for ${purpose}`,
        hint: `holdfast resource set ${resource.id} ${key}=`,
      })),
    ...partsOf(resource).flatMap((part) => below(part, top)),
  ];
  return config.resources.flatMap((top) => below(top, top));
}
