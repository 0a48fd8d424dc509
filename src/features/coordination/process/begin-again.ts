import { createReadStream } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { NodeId } from '../../../model/ids.ts';
import type { RecordLog } from '../../../runtime/disk/record-log.ts';
import type { RecordWrite, StoredRecords } from '../../../runtime/disk/record-log-contract.ts';
import { CONSUL_ALIVE_PATH } from '../model/access.ts';
import type { CoordinationGroup } from '../model.ts';
import type { ReplicatedTree, TreeOptions } from '../tree/contract.ts';
import { Tree } from '../tree/tree.ts';
import { TreeLoader } from '../tree/tree-loader.ts';

const nothing = { applied: (): void => {}, detached: (): void => {} };

/**
 * The beginning of a group that replaces another one, with the data of a backup or with none: a snapshot as its first entry.
 * Sessions are over, and the zxid is beyond all that clients have seen. Returns the write that must be on disk before
 * this server starts.
 */
export async function beginAgain(
  log: RecordLog,
  { snapshot: path, firstZxid }: CoordinationGroup,
  node: NodeId,
): Promise<RecordWrite & StoredRecords> {
  const options = { server: node, run: 0, outcomes: nothing };
  const tree = path === undefined ? new Tree(options) : await savedTree(path, options);
  // The discovery service releases the locks of Consul's sessions when it connects again.
  tree.beginAgain(firstZxid, [CONSUL_ALIVE_PATH]);
  const writer = await log.createSnapshot();
  for (const piece of tree.snapshot()) {
    await writer.write(piece);
    await nextTurn();
  }
  const configuration = { voters: [node], learners: [] };
  const data = await writer.finish();
  const snapshot = { index: 1, term: 1, configuration, configurationIndex: 1, data };
  return { term: 1, commit: 1, snapshot, discardBefore: 2, entries: [] };
}

async function savedTree(path: string, options: TreeOptions): Promise<ReplicatedTree> {
  const loader = new TreeLoader(options);
  for await (const piece of createReadStream(path)) loader.add(piece as Buffer);
  return loader.end();
}
