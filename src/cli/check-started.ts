import { awaitsPromotion, lacksPrimary } from '../api/primary-problems.ts';
import type { StatusReport } from '../api/requests.ts';
import type { ControlClient } from '../client/control-client.ts';
import { resourceId } from '../model/ids.ts';
import { partsOf, resourceViews } from '../screen/resource-view.ts';
import type { RelationBranch } from './render/relation-lines.ts';
import { UserError } from './user-error.ts';
import { waitUntil } from './wait-until-settled.ts';

/**
 * After the cluster has settled: refuses to call it done while the resource does not run, and says why. If the resource needs
 * a clone whose agent does not allow a promotion yet, as databases do while they compare their data, this waits for it until
 * `endsAt` (of `performance.now`).
 */
export async function checkStarted(
  client: ControlClient,
  settled: StatusReport,
  resource: string,
  endsAt: number,
): Promise<void> {
  if (isFine(settled, resource)) return;
  const without = clonesWithoutPrimary(settled);
  const needed = without.length === 0 ? [] : await neededBy(client, settled, resource);
  const waitsFor = (status: StatusReport): boolean =>
    clonesWithoutPrimary(status).some((clone) => needed.includes(clone));
  if (waitsFor(settled)) {
    const isOver = (status: StatusReport): boolean =>
      isFine(status, resource) || (status.settled && !waitsFor(status));
    const end = await waitUntil(client, endsAt - performance.now(), isOver).catch(() => settled);
    if (isFine(end, resource)) return;
  }
  const { explanation } = await client.ask('why', { resource });
  const state = resourceViews(settled).find(({ name }) => name === resource)?.state;
  const message = explanation?.statement ?? `${resource} is ${state}`;
  throw new UserError('unsatisfied', message, explanation?.command ?? `holdfast why ${resource}`);
}

function isFine(status: StatusReport, resource: string): boolean {
  const view = resourceViews(status).find(({ name }) => name === resource);
  return view === undefined || view.state === 'running' || view.stoppedByWish;
}

function clonesWithoutPrimary(status: StatusReport): readonly string[] {
  return status.resources
    .filter((clone) => lacksPrimary(status, clone) && awaitsPromotion(status, clone))
    .map(({ id }) => id);
}

/** The resource with its parts, and everything that they depend on, however indirectly. */
async function neededBy(
  client: ControlClient,
  status: StatusReport,
  resource: string,
): Promise<readonly string[]> {
  const { relationTree } = await import('./render/relation-lines.ts');
  const { config } = await client.config();
  const namesIn = ({ resource: name, branches }: RelationBranch): readonly string[] => [
    name,
    ...branches.flatMap(namesIn),
  ];
  return partsOf(status, resource).flatMap((part) => [
    part,
    ...relationTree(config, resourceId(part), 'primaries').flatMap(namesIn),
  ]);
}
