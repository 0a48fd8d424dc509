import { agentName } from '../../model/agents/agent-spec.ts';
import type { ClusterConfig, ResourceConfig } from '../../model/config.ts';
import type { ResourceId } from '../../model/ids.ts';
import { resourceById } from '../../model/resources/resources.ts';
import { type Relation, relationsOf } from '../../model/rules/relations.ts';
import { safeText, wrap } from '../../screen/safe-text.ts';
import type { Screen } from '../../screen/status-screen.ts';

/** A position in the tree: a resource, the reasons for it, and its children. */
export interface RelationBranch {
  readonly resource: ResourceId;
  /** The reasons for its place in the tree, one sentence each; empty for the roots. */
  readonly because: readonly string[];
  readonly branches: readonly RelationBranch[];
  /** The branch stands above with all that hangs on it. */
  readonly isAbove: boolean;
}

type Configured = Pick<ClusterConfig, 'resources' | 'rules'>;
type Direction = 'dependents' | 'primaries';

/** All resources, beginning with those that need no other; a resource is unfolded at its first place. */
export function relationForest(config: Configured): readonly RelationBranch[] {
  const relations = relationsOf(config).filter(({ kind }) => kind !== 'avoids');
  const tops = config.resources.map(({ id }) => id);
  const dependents = new Set(relations.map(({ dependent }) => dependent));
  const seen = new Set<ResourceId>();
  const grow = (id: ResourceId): RelationBranch =>
    branchOf(id, [], 'dependents', config, relations, seen);
  const roots = tops.filter((id) => !dependents.has(id)).map(grow);
  // The rest goes round in a circle.
  return [...roots, ...tops.filter((id) => !seen.has(id)).map(grow)];
}

/** The resources that one resource needs, or that need it, however far away. */
export function relationTree(
  config: Configured,
  resource: ResourceId,
  direction: Direction,
): readonly RelationBranch[] {
  const relations = relationsOf(config).filter(({ kind }) => kind !== 'avoids');
  return branchOf(resource, [], direction, config, relations, new Set()).branches;
}

function branchOf(
  resource: ResourceId,
  because: readonly string[],
  direction: Direction,
  config: Configured,
  relations: readonly Relation[],
  seen: Set<ResourceId>,
): RelationBranch {
  if (seen.has(resource)) return { resource, because, branches: [], isAbove: true };
  seen.add(resource);
  const [from, to] =
    direction === 'dependents'
      ? (['primary', 'dependent'] as const)
      : (['dependent', 'primary'] as const);
  const own = Map.groupBy(
    relations.filter((relation) => relation[from] === resource),
    (relation) => relation[to],
  );
  const next = [...own].map(([other, found]) => ({
    other,
    texts: [...new Set(found.map(({ text }) => text))],
  }));
  // Membership in the parent is already visible in the tree.
  const inside = insideLinks(resource, direction, config).filter(
    ({ other }) => !own.has(other) && !seen.has(other),
  );
  const branches = [...inside, ...next].map(({ other, texts }) =>
    branchOf(other, texts, direction, config, relations, seen),
  );
  return { resource, because, branches, isAbove: false };
}

/** The parts of a group or clone; in the other direction, the group or clone that it is a part of. */
function insideLinks(
  id: ResourceId,
  direction: Direction,
  { resources }: Configured,
): { readonly other: ResourceId; readonly texts: string[] }[] {
  const resource = resourceById({ resources }, id);
  if (direction === 'dependents') {
    const parts = resource === undefined ? [] : partsOf(resource);
    // The other members of a group hang on the one that they need.
    const inner =
      resource?.kind === 'group' ? relationsOf({ resources: [resource], rules: [] }) : [];
    return parts
      .filter((part) => !inner.some(({ dependent }) => dependent === part))
      .map((other) => ({ other, texts: [`a part of ${id}`] }));
  }
  const whole = holderOf(id, resources);
  return whole === undefined ? [] : [{ other: whole, texts: [`${id} is a part of ${whole}`] }];
}

function partsOf(resource: ResourceConfig): readonly ResourceId[] {
  if (resource.kind === 'group') return resource.members.map(({ id }) => id);
  if (resource.kind === 'primitive' || resource.of === undefined) return [];
  return [resource.of.id];
}

function holderOf(id: ResourceId, resources: readonly ResourceConfig[]): ResourceId | undefined {
  for (const resource of resources) {
    if (partsOf(resource).includes(id)) return resource.id;
    const inner = resource.kind === 'clone' ? holderOf(id, [resource.of]) : undefined;
    if (inner !== undefined) return inner;
  }
  return undefined;
}

/** The tree of the whole cluster, or the dependencies of one resource in both directions. */
export function relationLines(
  config: Configured,
  resource: ResourceId | undefined,
  screen: Screen,
): readonly string[] {
  const { resources } = config;
  if (resource === undefined) {
    const forest = relationForest(config);
    return forest.flatMap((branch) => [
      headOf(branch, resources, screen),
      ...treeLines(branch.branches, '', resources, screen),
    ]);
  }
  const needs = relationTree(config, resource, 'primaries');
  const dependents = relationTree(config, resource, 'dependents');
  const apart = relationsOf(config).filter(
    ({ kind, dependent, primary }) =>
      kind === 'avoids' && (dependent === resource || primary === resource),
  );
  const part = (title: string, branches: readonly RelationBranch[]): readonly string[] =>
    branches.length === 0
      ? [`${title} nothing`]
      : [title, ...treeLines(branches, '', resources, screen)];
  return [
    ...part(`${resource} needs:`, needs),
    ...part(`needed by ${resource}:`, dependents),
    ...(apart.length === 0 ? [] : ['apart:', ...apart.map(({ text }) => `  ${safeText(text)}`)]),
  ];
}

function headOf(
  { resource, isAbove }: RelationBranch,
  resources: readonly ResourceConfig[],
  { paint }: Screen,
): string {
  const found = resourceById({ resources }, resource);
  const kind = found?.kind === 'primitive' ? agentName(found.agent) : found?.kind;
  const more = isAbove ? ', see above' : '';
  return `${paint('strong', resource)}${paint('dim', ` (${safeText(kind ?? 'unknown')}${more})`)}`;
}

function treeLines(
  branches: readonly RelationBranch[],
  indent: string,
  resources: readonly ResourceConfig[],
  screen: Screen,
): readonly string[] {
  return branches.flatMap((branch, i) => {
    const isLast = i === branches.length - 1;
    const inner = `${indent}${isLast ? '   ' : '│  '}`;
    const hasMore = branch.branches.length > 0;
    const lead = `${inner}${hasMore ? '│  ' : '   '}`;
    return [
      `${indent}${isLast ? '└─' : '├─'} ${headOf(branch, resources, screen)}`,
      ...branch.because
        .flatMap((text) => wrap(safeText(text), Math.max(20, screen.width - lead.length)))
        .map((line) => `${lead}${line}`),
      ...treeLines(branch.branches, inner, resources, screen),
    ];
  });
}
