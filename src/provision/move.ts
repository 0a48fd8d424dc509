import { canonicalJson } from '../base/canonical-json.ts';
import { refuseInDryRun } from '../client/dry-run.ts';
import { nodeId } from '../model/ids.ts';
import { withAddresses } from '../model/network/member-links.ts';
import { loadNodeFile, type NodeFile, storeNodeFile } from '../runtime/identity/node-file.ts';
import { explained, refuseForeignAddresses } from './local-trouble.ts';
import type { MoveOptions, MoveReport } from './local-types.ts';
import { memberAddresses } from './node-log.ts';

/**
 * Sets on this machine alone the address of its node, or of another one: for addresses that were changed while no
 * other node was reachable. The cluster learns the own ones when the node joins; those of another node count until
 * that one has joined.
 */
export function moveNode(options: MoveOptions): Promise<MoveReport> {
  return explained(async () => {
    const { directories, dryRun } = options;
    const file = loadNodeFile(directories);
    const changed = memberAddresses(options.links);
    const isSelf = options.node === file.node;
    if (isSelf) await refuseForeignAddresses(options.links);
    const next = isSelf
      ? { ...file, links: withAddresses(file.links, changed) }
      : { ...file, moved: movedWith(file, options.node, changed) };
    const isChanged = canonicalJson(next) !== canonicalJson(file);
    if (!dryRun) refuseInDryRun('change the node file');
    if (isChanged && !dryRun) storeNodeFile(directories, next);
    return {
      node: options.node,
      self: file.node,
      links: options.links,
      changed: isChanged,
      dryRun,
    };
  });
}

function movedWith(
  { moved = [] }: NodeFile,
  name: string,
  changed: NodeFile['links'],
): NonNullable<NodeFile['moved']> {
  const node = nodeId(name);
  const before = moved.find((item) => item.node === node)?.addresses ?? [];
  const others = moved.filter((item) => item.node !== node);
  return [...others, { node, addresses: withAddresses(before, changed) }];
}
