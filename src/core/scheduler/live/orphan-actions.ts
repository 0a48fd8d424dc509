import type { ResourceId } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import { isActive, isUnprobed, type Local } from '../facts.ts';
import type { Orphan, Situation } from '../situation.ts';
import type { Draft, DraftPad } from './draft.ts';

/** An action on an instance where the configuration has no place for it. */
export interface OrphanDraft {
  readonly primitive: ResourceId;
  readonly draft: Draft;
}

export function orphanDrafts(
  situation: Situation,
  orphan: Orphan,
  pad: DraftPad,
): readonly OrphanDraft[] {
  const { node, local, instance, primitive } = orphan;
  if (node.presence !== 'joined') return [];
  const drafts: Draft[] = [];
  if (local.order !== undefined) drafts.push(pad.inFlight(local.order, node));
  else if (isUnprobed(local)) {
    const reason = { rule: 'not-probed', resource: primitive, node: node.id } as const;
    drafts.push(pad.write('probe', instance, node, reason));
  }
  const span = situation.spans.get(primitive);
  const frozen = span?.unit.parts[span.from]?.frozen;
  const isKept =
    situation.options.maintenance || node.handsOff !== undefined || frozen !== undefined;
  const isLeftAlone = isKept && !node.leaving;
  if (!isLeftAlone && local.state === 'blocked') {
    const details = { blockedBy: orphanBlock(orphan) };
    drafts.push(pad.write('stop', instance, node, orphan.reason, details));
  } else if (!isLeftAlone && local.order?.action !== 'stop') {
    const arrives = local.arrivingFrom !== undefined;
    if (isActive(local) || local.order?.action === 'start' || arrives) {
      if (needsDemotion(local)) drafts.push(pad.write('demote', instance, node, orphan.reason));
      drafts.push(pad.write('stop', instance, node, orphan.reason));
    }
  }
  return drafts.map((draft) => ({ primitive, draft }));
}

/** Agents refuse to stop a promoted copy. After a failed demotion the stop is tried all the same. */
export function needsDemotion({ isPromoted, failure, order }: Local): boolean {
  return isPromoted && failure?.action !== 'demote' && order?.action !== 'demote';
}

function orphanBlock({ instance, node, local }: Orphan): Reason {
  return { rule: 'blocked', instance, node: node.id, text: local.failure?.reason ?? '' };
}
