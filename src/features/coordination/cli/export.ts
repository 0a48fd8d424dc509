import { once } from 'node:events';
import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import { checkedPath, TreeCommand } from './tree-command.ts';

export default class TreeExport extends TreeCommand {
  static override summary = 'Print tree entries as JSON Lines, one on each line.';
  static override description =
    'Ephemeral entries are left out. An export is not a consistent snapshot while applications write. For one: holdfast backup create.';
  static override examples: string[] = ['tree export > tree.jsonl', 'tree export /app > app.jsonl'];
  static override enableJsonFlag = false;
  static override args: ArgInput<{ path: string }> = {
    path: string({
      description: 'only this node and those below it',
      default: '/',
      ignoreStdin: true,
      parse: checkedPath,
    }),
  };

  async run(): Promise<void> {
    const { args, flags } = await this.parse(TreeExport);
    await this.withTree(flags, async (tree) => {
      const { nodesBelow } = await import('../client/tree-copy.ts');
      const { lineOf } = await import('../client/tree-lines.ts');
      for await (const node of nodesBelow(tree, args.path)) {
        if (!process.stdout.write(`${lineOf(node)}\n`)) await once(process.stdout, 'drain');
      }
    });
  }
}
