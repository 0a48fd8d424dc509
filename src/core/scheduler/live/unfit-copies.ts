import { fitResources, unfitText } from '../../../model/fitness.ts';
import { primitiveOf } from '../../../model/ids.ts';
import type { Snapshot } from '../../../model/plan.ts';
import { promotedMaxOf } from '../../../model/resources.ts';
import type { InstanceStatus, Unfit } from '../../../model/status.ts';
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
  let copies = status.instances.filter(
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

function asBar({ instance, node, unfit }: UnfitCopy): Unpromotable[number] {
  const text = unfitText(unfit);
  return { resource: primitiveOf(instance), node, reason: { rule: 'unfit', instance, node, text } };
}
