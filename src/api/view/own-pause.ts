import { sortedTexts } from '../../base/order.ts';
import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { primitiveById } from '../../model/resources/resources.ts';
import type { StatusReport } from '../requests.ts';
import { viewOf } from './cluster-view.ts';

/** What the pause of the asked node has done to its primitives. Both lists are empty while the node has its lease. */
export interface OwnPause {
  /** Their processes are frozen. */
  readonly frozen: readonly ResourceId[];
  /** Floating addresses cannot be frozen, so the node has removed them. */
  readonly removed: readonly ResourceId[];
}

export function ownPause(status: StatusReport): OwnPause {
  const paused = viewOf(status).instances.filter(({ state }) => state === 'paused');
  const ids = sortedTexts(new Set(paused.map(({ instance }) => primitiveOf(instance))));
  const isAddress = (id: ResourceId): boolean => {
    const agent = primitiveById(status, id)?.agent;
    return agent !== undefined && kindOf(agent).setsAddresses === true;
  };
  return { frozen: ids.filter((id) => !isAddress(id)), removed: ids.filter(isAddress) };
}
