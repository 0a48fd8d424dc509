import { isInPart } from '../model/tree-part.ts';
import type { Identity } from '../tree/contract.ts';
import { skipOperation } from '../tree/multi.ts';
import { op, wayOf } from '../tree/operations.ts';
import { textOf, WireReader } from '../tree/wire.ts';
import type { ServiceSettings } from './contract.ts';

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
  return changedPaths(frame).some((path) => readOnlyParts.some((part) => isInPart(path, part)));
}

function changedPaths(frame: Buffer): readonly string[] {
  const reader = new WireReader().reset(frame, 4);
  const operation = reader.int();
  if (wayOf(operation) !== 'write' || operation === op.check) return [];
  if (operation !== op.multi) return [textOf(reader.text())];
  const paths: string[] = [];
  for (;;) {
    const step = reader.int();
    const isEnd = reader.bool();
    reader.int();
    const { at } = reader;
    if (isEnd || reader.isBroken || !skipOperation(step, reader)) return paths;
    if (step !== op.check) paths.push(textOf(new WireReader().reset(frame, at).text()));
  }
}
