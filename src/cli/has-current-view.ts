import type { StatusReport } from '../api/requests.ts';
import { isRunAlone } from '../api/view/run-alone.ts';
import { resourceId } from '../model/ids.ts';
import { chainSettings, chainTo } from '../model/resources/resource-settings.ts';
import { warmGroupOf } from '../model/resources/warm-standby.ts';

/**
 * Whether this node knows the present state of its own resources. Without a lease its view is old: it has stopped its
 * exclusive resources, and they may already run elsewhere. Other copies of clones, and resources that are kept without
 * a lease, continue, and so do those with which it continues alone.
 */
export function hasCurrentView(
  status: StatusReport,
  resource: string,
  isPromoted: boolean,
): boolean {
  if (status.lease.standing || isRunAlone(status, resourceId(resource))) return true;
  const chain = chainTo(status.resources, resourceId(resource));
  const onLeaseLost = chainSettings(status, chain).onLeaseLost ?? status.options.onLeaseLost;
  const isCopy =
    chain.some(({ kind }) => kind === 'clone') ||
    warmGroupOf(status, resourceId(resource)) !== undefined;
  return onLeaseLost === 'keep' || (!isPromoted && isCopy);
}
