import type { PrimitiveConfig, ResourceConfig, Settings } from '../config.ts';
import { featureModels } from '../feature-model.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../ids.ts';
import { type ClusterStatus, type InstanceStatus, type Unfit, works } from '../status.ts';
import { chainSettings, chainTo } from './resource-settings.ts';
import { primitivesOf } from './resources.ts';

export type FitConfig = NonNullable<Settings['fit']>;

/** What belongs in the log. */
export interface FitNews {
  readonly instance: InstanceId;
  readonly assignment: number;
  readonly unfit: Pick<Unfit, 'reason' | 'isBehind'> | undefined;
}

/** A resource with `fit`: one of its primitives is checked on behalf of each copy. */
export interface FitResource {
  readonly resource: ResourceId;
  readonly checked: PrimitiveConfig;
  readonly fit: FitConfig;
}

type Configured = Parameters<typeof chainSettings>[0] & {
  readonly resources: readonly ResourceConfig[];
};

/** Made once for each configuration, which never changes. */
const known = new WeakMap<Configured, ReadonlyMap<ResourceId, FitResource>>();

/** The resources with `fit`, by the primitive that is checked. */
export function fitResources(config: Configured): ReadonlyMap<ResourceId, FitResource> {
  const found =
    known.get(config) ??
    new Map(
      config.resources
        .flatMap((resource) => fitResource(config, resource))
        .map((item) => [item.checked.id, item]),
    );
  known.set(config, found);
  return found;
}

function fitResource(config: Configured, resource: ResourceConfig): readonly FitResource[] {
  const all = primitivesOf(resource).flatMap((checked): readonly FitResource[] => {
    const { fit } = chainSettings(config, chainTo([resource], checked.id));
    return fit === undefined ? [] : [{ resource: resource.id, checked, fit }];
  });
  const database = all.find(({ fit, checked }) => fit.lag !== undefined && reportsLag(checked));
  const first = database ?? all[0];
  return first === undefined ? [] : [first];
}

/** Whether the cluster can ask it how far it is behind its primary. */
export function reportsLag(primitive: PrimitiveConfig): boolean {
  return featureModels.some((feature) => feature.reportsLag?.(primitive));
}

/** Why a copy is not fit, as a fragment that follows "because". */
export function unfitText(unfit: Unfit): string {
  return unfitReason(unfit) ?? 'it has not been checked since its start';
}

/** Undefined: the copy has not been checked since its start. */
export function unfitReason({ reason, cause }: Unfit): string | undefined {
  return reason ?? (cause && featureModels.flatMap((it) => it.unfitReason?.(cause) ?? [])[0]);
}

/** The facts with a `reason` for each cause, for programs that read the status. */
export function withUnfitReasons(facts: ClusterStatus): ClusterStatus {
  if (!facts.instances.some(({ unfit }) => unfit?.cause)) return facts;
  const instances = facts.instances.map((it) =>
    it.unfit?.cause ? { ...it, unfit: { ...it.unfit, reason: unfitText(it.unfit) } } : it,
  );
  return { ...facts, instances };
}

/** Whether a report says nothing new. The figures in a reason change all the time. */
export function isSameFitness(
  known: Unfit | undefined,
  reported: Pick<Unfit, 'reason' | 'isBehind'> | undefined,
): boolean {
  if (known === undefined || reported === undefined) return known === reported;
  return known.reason !== undefined && known.isBehind === reported.isBehind;
}

/** Identifies a copy: its instance and node. */
export function copyKey({ instance, node }: Pick<InstanceStatus, 'instance' | 'node'>): string {
  return `${instance} ${node}`;
}

/**
 * Copies that get no clients because they are not fit, by `copyKey`. One copy is always used: a promoted one, or else a fit
 * one, or else the one that was fit until last.
 */
export function leftOutCopies({
  instances,
  members,
}: Pick<ClusterStatus, 'instances' | 'members'>): ReadonlyMap<string, Unfit> {
  const unfit = instances.filter((status) => status.unfit !== undefined);
  if (unfit.length === 0) return none;
  const joined = joinedNodes(members);
  const leftOut = new Map<string, Unfit>();
  for (const resource of new Set(unfit.map(({ instance }) => primitiveOf(instance)))) {
    const copies = instances.filter(
      (status) => primitiveOf(status.instance) === resource && isInUse(status, joined),
    );
    const isUsed = (status: InstanceStatus): boolean =>
      status.unfit === undefined || status.role === 'promoted';
    const last = copies.some(isUsed) ? undefined : copies.toSorted(byUse)[0];
    for (const status of copies) {
      if (status.unfit === undefined || isUsed(status) || status === last) continue;
      leftOut.set(copyKey(status), status.unfit);
    }
  }
  return leftOut;
}

const none: ReadonlyMap<string, Unfit> = new Map();

/** Running copies that do not meet their conditions, each with its reason and the effect, in two sentences. */
export function unfitCopies(
  facts: Pick<ClusterStatus, 'instances' | 'members'>,
): readonly { readonly instance: InstanceId; readonly text: string }[] {
  const leftOut = leftOutCopies(facts);
  const joined = joinedNodes(facts.members);
  return facts.instances.flatMap((status) => {
    const { instance, node, unfit } = status;
    // One that is just being checked for the first time is no problem.
    if (unfit === undefined || unfitReason(unfit) === undefined || !isInUse(status, joined))
      return [];
    const effect = leftOut.has(copyKey(status))
      ? 'It gets no clients until it is fit again'
      : 'It remains in use, because no fit copy takes its place';
    const isLacking = unfit.isBehind === true && status.role !== 'promoted';
    const more = isLacking ? ', and is not promoted, because it lacks data' : '';
    const text = `${instance} on ${node} is not fit: ${unfitText(unfit)}. ${effect}${more}`;
    return [{ instance, text }];
  });
}

function joinedNodes(members: ClusterStatus['members']): ReadonlySet<NodeId> {
  return new Set(members.filter(({ presence }) => presence === 'joined').map(({ node }) => node));
}

function isInUse(status: InstanceStatus, joined: ReadonlySet<NodeId>): boolean {
  return works(status) && joined.has(status.node);
}

/** The most useful copy first, if none is fit. */
function byUse(a: InstanceStatus, b: InstanceStatus): number {
  const isNew = ({ unfit }: InstanceStatus): number => Number(!unfit || !unfitReason(unfit));
  const isOld = ({ unfit }: InstanceStatus): number => Number(unfit?.isBehind === true);
  return (
    isNew(a) - isNew(b) || isOld(a) - isOld(b) || (b.unfit?.index ?? 0) - (a.unfit?.index ?? 0)
  );
}
