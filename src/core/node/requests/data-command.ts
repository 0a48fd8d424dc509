import type { ApiRequest } from '../../../api/requests.ts';
import { DATA_LEVEL } from '../../../model/levels.ts';
import type { NodeContext } from '../context.ts';
import { append, type Next, refuse } from '../next-command.ts';

/** The leader's answer to `resource data`, and to the part of a backup about data. The store checks the rest. */
export function dataCommand(
  request: Extract<ApiRequest, { kind: 'place-data' | 'restore-data' }>,
  { state }: NodeContext,
): Next {
  if (state.level < DATA_LEVEL) {
    const message = `the cluster knows which node has data only from feature level ${DATA_LEVEL} on`;
    return refuse('bad-request', message, 'holdfast cluster upgrade --finish');
  }
  const { kind, by } = request;
  return append(
    kind === 'place-data'
      ? { kind, resource: request.resource, node: request.node, by }
      : { kind, data: request.data, by },
  );
}
