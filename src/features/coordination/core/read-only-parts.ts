import { isInPart } from '../model/tree-part.ts';
import type { Identity } from '../tree/contract.ts';
import { textOf } from '../tree/wire.ts';
import type { ServiceSettings } from './contract.ts';
import { requestPaths } from './request-paths.ts';

/**
 * Whether a request would change the copy of another site's data. Each server decides that before the request enters the
 * log, so the replicated state does not depend on when a server has read its settings.
 */
export function changesCopy(
  frame: Buffer,
  identities: readonly Identity[],
  { readOnlyParts, agentDigest }: Pick<ServiceSettings, 'readOnlyParts' | 'agentDigest'>,
): boolean {
  if (readOnlyParts === undefined) return false;
  if (identities.some(({ scheme, id }) => scheme === 'digest' && id === agentDigest)) return false;
  return requestPaths(frame).some(
    ({ path, isChanged }) => isChanged && readOnlyParts.some((it) => isInPart(textOf(path), it)),
  );
}
