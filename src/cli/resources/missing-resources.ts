import type { StatusReport } from '../../api/requests.ts';
import { partsOf, resourceViews } from '../../api/view/resource-view.ts';
import { neededBy } from '../../explain/obstacles.ts';
import type { Reason } from '../../model/reason.ts';
import { primitivesOf } from '../../model/resources/resources.ts';

/** With these reasons a resource is meant not to run. */
const meant: ReadonlySet<Reason['rule']> = new Set([
  'intended-stop',
  'intended-role',
  'stop-all',
  'ticket',
  'shutdown-lock',
]);

/**
 * The primitives that should run and run nowhere. Not those that are stopped or unmanaged, lack a ticket, or depend on
 * such a resource.
 */
export function missingResources(status: StatusReport): ReadonlySet<string> {
  if (status.facts.halt !== undefined || status.options.stopAll) return new Set();
  const down = resourceViews(status).filter(
    ({ kind, state }) => kind === 'primitive' && state !== 'running',
  );
  const causes = new Map(down.map(({ name }): [string, Reason[]] => [name, []]));
  for (const { resource, reason } of status.assignments) {
    causes.get(resource)?.push(...withCauses(reason));
  }
  const held = new Set([
    ...down.filter((view) => view.stoppedByWish || !view.managed).map(({ name }) => name),
    ...withoutCopies(status),
    // What needs a primary that is not wanted.
    ...status.assignments
      .filter(({ notPromoted }) => notPromoted !== undefined && meant.has(notPromoted.rule))
      .map(({ resource }) => resource),
  ]);
  const isHeld = (reason: Reason): boolean => {
    const needed = neededBy(reason);
    if (needed === undefined) return meant.has(reason.rule);
    return partsOf(status, needed).some((part) => held.has(part));
  };
  for (let size = -1; size !== held.size; ) {
    size = held.size;
    for (const [name, reasons] of causes) {
      if (!held.has(name) && reasons.some(isHeld)) held.add(name);
    }
  }
  return new Set([...causes.keys()].filter((name) => !held.has(name)));
}

function withoutCopies({ resources }: StatusReport): readonly string[] {
  const empty = resources.filter((resource) => resource.kind === 'clone' && resource.max === 0);
  return empty.flatMap(primitivesOf).map(({ id }) => id);
}

/** A reason, and all that are behind it. */
export function withCauses(reason: Reason | undefined): readonly Reason[] {
  if (reason === undefined) return [];
  if ('because' in reason) return [reason, ...withCauses(reason.because)];
  const refusals = reason.rule === 'no-node' ? reason.refusals : [];
  return [reason, ...refusals.flatMap(({ because }) => withCauses(because))];
}
