import { copyKey, fitResources, unfitText } from '../../../model/fitness.ts';
import { unansweringCopies } from '../../../model/health/health-status.ts';
import { primitiveOf } from '../../../model/ids.ts';
import type { Snapshot } from '../../../model/plan.ts';
import { promotedMaxOf } from '../../../model/resources.ts';
import type { ClusterStatus, InstanceStatus, Unfit } from '../../../model/status.ts';
import type { Decision } from '../policy/decision.ts';
import type { PolicyInput } from '../policy/input.ts';

type Unpromotable = NonNullable<PolicyInput['unpromotable']>;
type UnfitCopy = InstanceStatus & { readonly unfit: Unfit };

/**
 * Copies that must not be promoted because they are not fit. If no fit copy can be promoted in their place, a promoted one
 * stays as it is, and then one may be promoted whose data is not old: a service on a disk that is nearly full is better than
 * none, but commits must not be lost. `ask` has the decision of the policy if these copies are excluded.
 */
export function unpromotableCopies(
  { config, status }: Snapshot,
  ask: (unpromotable: Unpromotable) => Decision,
): Unpromotable {
  const fits = fitResources(config);
  let copies = withUnanswering(status).filter(
    (copy): copy is UnfitCopy =>
      copy.unfit !== undefined &&
      copy.role !== 'stopped' &&
      !(copy.role === 'promoted' && fits.get(primitiveOf(copy.instance))?.fit.demote === false) &&
      promotedMaxOf(config, primitiveOf(copy.instance)) > 0,
  );
  const exceptions: readonly ((copy: UnfitCopy) => boolean)[] = [
    ({ role }) => role === 'promoted',
    ({ unfit }) => unfit.isBehind !== true,
  ];
  for (const isException of exceptions) {
    if (!copies.some(isException)) continue;
    const { placements } = ask(copies.map(asBar));
    const isServed = ({ instance }: UnfitCopy): boolean => {
      const resource = primitiveOf(instance);
      const promoted = placements.filter(
        (item) => item.resource === resource && item.role === 'promoted',
      );
      return promoted.length >= promotedMaxOf(config, resource);
    };
    copies = copies.filter((copy) => !isException(copy) || isServed(copy));
  }
  return copies.map(asBar);
}

/** A replica that does not answer its check counts as not fit. A promoted copy is demoted only by the verdict of its node. */
function withUnanswering(status: ClusterStatus): readonly InstanceStatus[] {
  const silent = new Map(unansweringCopies(status).map((copy) => [copyKey(copy), copy.text]));
  if (silent.size === 0) return status.instances;
  return status.instances.map((copy) => {
    const text = copy.role === 'started' ? silent.get(copyKey(copy)) : undefined;
    if (text === undefined) return copy;
    const unfit = {
      reason: `it does not answer (${text})`,
      sinceMs: copy.sinceMs,
      index: status.index,
    };
    return { ...copy, unfit: copy.unfit ?? unfit };
  });
}

function asBar({ instance, node, unfit }: UnfitCopy): Unpromotable[number] {
  const text = unfitText(unfit);
  return { resource: primitiveOf(instance), node, reason: { rule: 'unfit', instance, node, text } };
}
