import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { string } from '@oclif/core/args';
import { string as textFlag } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { unreadable } from '../../../cli/input/unreadable.ts';
import { UserError } from '../../../cli/user-error.ts';
import { counted } from '../../../model/reason-text.ts';
import type { CopiedNode, CopyCounts } from '../client/tree-copy.ts';
import { checkedPath, parseServer, TreeCommand, withTreeAt } from './tree-command.ts';

export default class TreeImport extends TreeCommand {
  static override summary = 'Create tree entries from an export, or from a running ZooKeeper.';
  static override description =
    'Existing nodes get the imported data and ACL; other nodes stay as they are. Ephemeral nodes are not imported. Containers and nodes with a TTL become persistent, and the numbers of sequential nodes begin again.';
  static override examples: string[] = [
    'tree import tree.jsonl',
    'tree import zookeeper 192.0.2.9:2181 /app',
  ];
  static override usage = 'tree import FILE | tree import zookeeper HOST:PORT PATH';
  static override args: ArgInput<{ file: string; from: string | undefined; path: string }> = {
    file: string({ description: 'output of tree export; - for standard input', required: true }),
    from: string({
      description: 'after the word zookeeper: one of its servers',
      ignoreStdin: true,
    }),
    path: string({
      description: 'the node that is copied with all below it',
      default: '/',
      ignoreStdin: true,
      parse: checkedPath,
    }),
  };
  static override flags: FlagInput<{ 'from-auth-file': string | undefined }> = {
    'from-auth-file': textFlag({
      description: 'file with NAME:PASSWORD for that ZooKeeper',
      helpValue: 'FILE',
    }),
  };

  async run(): Promise<CopyCounts> {
    const { args, flags } = await this.parse(TreeImport);
    const { file, from, path } = args;
    const { createParents, nodesBelow, writeNodes } = await import('../client/tree-copy.ts');
    if (file === 'zookeeper' && from === undefined) {
      const hint = 'holdfast tree import zookeeper 192.0.2.9:2181 /app';
      throw new UserError('bad-request', 'the address of a server of ZooKeeper is missing', hint);
    }
    const counts = await this.withTree(flags, async (tree) => {
      if (from === undefined) return await writeNodes(tree, nodesIn(file));
      return await withTreeAt(parseServer(from), flags['from-auth-file'], async (source) => {
        await createParents(tree, path);
        return await writeNodes(tree, nodesBelow(source, path));
      });
    });
    const { created, changed, unchanged } = counts;
    const nodes = counted(created, 'node', 'nodes');
    this.log(`${nodes} created, ${changed} changed, ${unchanged} unchanged`);
    return counts;
  }
}

async function* nodesIn(file: string): AsyncGenerator<CopiedNode> {
  const { nodeOf } = await import('../client/tree-lines.ts');
  const name = file === '-' ? 'standard input' : file;
  const input = file === '-' ? process.stdin : createReadStream(file);
  let number = 0;
  try {
    for await (const line of createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY })) {
      number += 1;
      if (line.trim() === '') continue;
      const node = nodeOf(line);
      if (typeof node === 'string') {
        throw new UserError('invalid-config', `${name}, line ${number} ${node}`);
      }
      yield node;
    }
  } catch (error) {
    throw error instanceof UserError ? error : unreadable(name, error);
  }
}
