import type { StatusReport } from '../../api/requests.ts';
import { partsOf, type ResourceView, resourceViews } from '../../api/view/resource-view.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { primitiveOf, resourceId } from '../../model/ids.ts';
import { switchoverNodes } from '../../model/resources/switchover.ts';
import { warmGroupOf } from '../../model/resources/warm-standby.ts';
import {
  type ChangeOptions,
  type ChangeResult,
  type Done,
  finish,
  makeChange,
} from '../changes/change.ts';
import { checkKnown, resourceNames } from '../known-names.ts';
import { UserError } from '../user-error.ts';
import { failureText } from './failure-text.ts';

/** Where the resource is to be afterwards: on a node, or on another one than before. */
export type WantedPlace = { readonly node: string } | 'another-node' | undefined;

/**
 * Asks once (or, in a dry run, tries out) for something about a resource that the cluster knows; with --wait, checks that it runs
 * afterwards, and where.
 */
export async function askResource(
  client: ControlClient,
  resource: string,
  ask: () => Promise<Done>,
  options: ChangeOptions,
  place?: WantedPlace,
): Promise<ChangeResult> {
  const before = await client.status();
  checkKnown('resource', resource, resourceNames(before.resources));
  const view = viewOf(before, resource);
  const isThere =
    typeof place === 'object' && view?.state === 'running' && view.nodes.join() === place.node;
  if (isThere) return finish(client, { changed: false }, options);
  const result = await makeChange(client, ask, {
    ...options,
    mustRun: resource,
    isMove: place !== undefined,
  });
  if (result.status !== undefined && place !== undefined) {
    checkPlace(result.status, before, resource, place);
  }
  return result;
}

/**
 * A start that has failed on the target node sends the resource back. Then that failure is reported, not the present
 * place.
 */
function checkPlace(
  status: StatusReport,
  before: StatusReport,
  resource: string,
  place: Exclude<WantedPlace, undefined>,
): void {
  const view = viewOf(status, resource);
  if (view === undefined || view.stoppedByWish) return;
  const former = viewOf(before, resource)?.nodes ?? [];
  const isDone =
    place === 'another-node'
      ? former.length === 0 || view.nodes.some((node) => !former.includes(node))
      : view.nodes.includes(place.node);
  if (isDone) return;
  const parts = partsOf(status, resource);
  const failure = status.facts.failures.findLast(
    ({ instance, node, atMs }) =>
      !before.facts.failures.some((it) => it.instance === instance && it.atMs === atMs) &&
      parts.includes(primitiveOf(instance)) &&
      (place === 'another-node' ? !former.includes(node) : node === place.node),
  );
  const is = switchoverNodes(status, status.facts, resourceId(resource)) ? 'is promoted' : 'runs';
  const now = `${resource} ${is} on ${view.nodes.join(', ') || 'no node'}`;
  const message =
    failure === undefined ? `${resource} was not moved: ${now}` : `${failureText(failure)}; ${now}`;
  const hint =
    failure === undefined
      ? `holdfast why ${resource}`
      : `holdfast logs --resource=${primitiveOf(failure.instance)}`;
  throw new UserError('unsatisfied', message, hint);
}

function viewOf(status: StatusReport, resource: string): ResourceView | undefined {
  // A server of a warm standby has the place of its group.
  const placed = warmGroupOf(status, resourceId(resource))?.id ?? resource;
  const view = resourceViews(status).find(({ name }) => name === placed);
  const promoted = switchoverNodes(status, status.facts, resourceId(resource))?.promoted;
  return view && promoted ? { ...view, nodes: promoted } : view;
}
