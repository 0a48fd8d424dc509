import { KeepalivedMistake } from './mistake.ts';
import type { Statement } from './parse.ts';
import { checkBlocks } from './read-checks.ts';
import type { Remarks } from './remarks.ts';

const namedBlocks: readonly string[] = [
  'vrrp_instance',
  'vrrp_sync_group',
  'virtual_server_group',
  ...checkBlocks,
];

/** Each block of a node is compared with each one of the others. */
const BLOCKS_MAX = 1000;

/** Of the blocks with one name, keepalived uses the first. Throws if a file has too many of one kind. */
export function withoutRepeated(
  statements: readonly Statement[],
  remarks: Remarks,
): readonly Statement[] {
  const seen = new Map(namedBlocks.map((kind) => [kind, new Set<string | undefined>()]));
  return statements.filter((statement) => {
    const { name, values, at } = statement;
    const names = seen.get(name);
    if (names?.has(values[0])) {
      remarks.without([], statement, 'keepalived ignores it, because its name is repeated');
      return false;
    }
    if ((names?.add(values[0]).size ?? 0) > BLOCKS_MAX)
      throw new KeepalivedMistake(at, `the file has more than ${BLOCKS_MAX} blocks ${name}`);
    return true;
  });
}
