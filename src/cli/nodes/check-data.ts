import type { BooleanFlag } from '@oclif/core/interfaces';
import type { StatusReport } from '../../api/requests.ts';
import { instanceId, resourceId } from '../../model/ids.ts';
import { type DataNotice, dataNotices, noticeLine } from '../../model/local-data/data-notices.ts';
import {
  type DataRefusal,
  whyNotEmptied,
  whyNotMoved,
} from '../../model/local-data/data-refusals.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';
import { activeNodes } from '../../model/runs/active-nodes.ts';
import { switchFlag } from '../flags.ts';
import { UserError } from '../user-error.ts';

export function allowStopFlag(): BooleanFlag<boolean> {
  return switchFlag('also if a resource has no other node, and stops meanwhile');
}

export function refuseForData(refusal: DataRefusal | undefined): void {
  if (refusal !== undefined) throw new UserError('unsafe', refusal.text, refusal.hint);
}

/**
 * For a command that moves all resources off nodes: refuses to stop one that cannot leave its data, unless that is allowed.
 * Returns warnings about those that will stop, or move without their data.
 */
export function checkDataOn(
  status: StatusReport,
  nodes: readonly string[],
  isStopAllowed: boolean,
): readonly string[] {
  const anyway = 'to stop it meanwhile: add --allow-stop';
  const refusal = whyNotEmptied(status, status.facts, nodes, anyway);
  if (!isStopAllowed) refuseForData(refusal);
  const isThere = (id: string): boolean =>
    activeNodes(status.facts, instanceId(id)).some((node) => nodes.includes(node));
  return [
    ...(refusal === undefined ? [] : [refusal.text]),
    ...leftBehind(status, ({ writers }) => writers.some(isThere)),
  ];
}

/** The same for a command that moves one resource. `to`: undefined for any other node. */
export function checkDataOf(
  status: StatusReport,
  resource: string,
  to: string | undefined,
): readonly string[] {
  const id = resourceId(resource);
  refuseForData(whyNotMoved(status, status.facts, id, to));
  return leftBehind(status, ({ unit }) => unit === chainTo(status.resources, id).at(-1)?.id);
}

/** Warnings about resources that move without their data. */
function leftBehind(
  status: StatusReport,
  isMoved: (notice: DataNotice) => boolean,
): readonly string[] {
  return dataNotices(status, status.facts)
    .filter((notice) => notice.kind === 'moves' && isMoved(notice))
    .map(noticeLine);
}
