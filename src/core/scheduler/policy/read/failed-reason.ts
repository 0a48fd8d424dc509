import { instanceId, nodeId } from '../../../../model/ids.ts';
import type { Reason } from '../../../../model/reason.ts';
import type { FailedInput } from '../input.ts';
import type { DraftNode, DraftResource } from './draft.ts';
import type { Response } from './on-fail.ts';

const rules: Partial<Record<Response, 'failure-fences' | 'failure-blocks' | 'failure-stops'>> = {
  fence: 'failure-fences',
  block: 'failure-blocks',
  stop: 'failure-stops',
};

/** `response`: the configured `on-fail`. */
export function failedReason(
  operation: FailedInput,
  response: Response,
  node: DraftNode,
  resource: DraftResource,
): Reason {
  const what = {
    instance: instanceId(resource.id),
    node: nodeId(node.name),
    action: operation.task,
    text: operation.text ?? '',
  };
  if (operation.awaitsFencing === true) return { rule: 'failure-fences', ...what };
  if (response === 'standby') return { rule: 'failure-standby', ...what };
  return { rule: rules[response] ?? 'failed', ...what };
}
