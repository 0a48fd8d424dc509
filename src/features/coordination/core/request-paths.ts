import { skipOperation } from '../tree/multi.ts';
import { op, wayOf } from '../tree/operations.ts';
import { WireReader } from '../tree/wire.ts';

/** A path that a request names, as a byte string. */
export interface NamedPath {
  readonly path: string;
  readonly isChanged: boolean;
}

/** Reads that do not begin with a path. */
const withoutPath: ReadonlySet<number> = new Set([
  op.whoAmI,
  op.getEphemerals,
  op.setWatches,
  op.setWatches2,
]);

/** The paths that a request reads or changes, up to the place where the tree finds it unreadable. */
export function requestPaths(frame: Buffer): readonly NamedPath[] {
  const reader = new WireReader().reset(frame, 4);
  const operation = reader.int();
  const way = wayOf(operation);
  if ((way !== 'read' && way !== 'write') || withoutPath.has(operation)) return [];
  if (operation !== op.multi && operation !== op.multiRead) {
    return [{ path: reader.text(), isChanged: way === 'write' }];
  }
  const paths: NamedPath[] = [];
  for (;;) {
    const step = reader.int();
    const isEnd = reader.bool();
    reader.int();
    const { at } = reader;
    if (isEnd || reader.isBroken) return paths;
    const path = new WireReader().reset(frame, at).text();
    if (way === 'read') {
      reader.skipData();
      reader.bool();
    } else if (!skipOperation(step, reader)) return paths;
    paths.push({ path, isChanged: way === 'write' && step !== op.check });
  }
}
