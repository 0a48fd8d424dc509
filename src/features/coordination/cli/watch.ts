import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { switchFlag } from '../../../cli/flags.ts';
import { UserError } from '../../../cli/user-error.ts';
import { runProgram } from '../../../runtime/for-commands/run-program.ts';
import { safeJson, safeText } from '../../../screen/safe-text.ts';
import type { SeenNodes, TreeChange } from '../client/tree-watch.ts';
import { pathArgument, TreeCommand } from './tree-command.ts';

export default class TreeWatch extends TreeCommand {
  static override summary =
    'Print changes of a tree entry and of its children, or run a command for each.';
  static override description =
    'Changes in quick succession may be reported as one, with the last state. The command gets HOLDFAST_TREE_PATH and HOLDFAST_TREE_CHANGE (created, changed, deleted, children), and the data on its standard input. It also runs at the beginning.';
  static override examples: string[] = [
    'tree watch /app/config',
    'tree watch /app/config -- systemctl reload app',
    'tree watch /app --recursive --json',
  ];
  static override usage = 'tree watch PATH [--recursive] [-- COMMAND…]';
  static override strict = false;
  static override args: ArgInput<{ path: string }> = { path: pathArgument() };
  static override flags: FlagInput<{ recursive: boolean }> = {
    recursive: switchFlag('report changes of all nodes below it as well, each with its path'),
  };

  /** The nodes that were seen, to continue after a lost connection. */
  readonly #seen: SeenNodes = new Map();

  async run(): Promise<void> {
    const { args, argv, flags } = await this.parse(TreeWatch);
    const command = argv.slice(1).map(String);
    const { watchNode, watchTree } = await import('../client/tree-watch.ts');
    const watch = flags.recursive ? watchTree : watchNode;
    for (;;) {
      // A server that restarts is waited for; one that never answered is an error.
      let isConnected = false;
      try {
        await this.withTree(flags, async (tree) => {
          isConnected = true;
          for await (const change of watch(tree, args.path, this.#seen)) {
            await this.#report(change, command);
          }
        });
      } catch (error) {
        const isLost = error instanceof UserError && error.code === 'unavailable';
        if (!isLost || (!isConnected && this.#seen.size === 0)) throw error;
        await new Promise((resolve) => setTimeout(resolve, 1000));
      }
    }
  }

  async #report(change: TreeChange, command: readonly string[]): Promise<void> {
    const { path, kind, data, version } = change;
    if (command.length === 0) {
      const line = this.jsonEnabled()
        ? safeJson({ path, change: kind, version, data: data?.toString('utf8') })
        : safeText(`${path} ${kind}${version === undefined ? '' : `, version ${version}`}`);
      process.stdout.write(`${line}\n`);
      return;
    }
    const env = { HOLDFAST_TREE_PATH: path, HOLDFAST_TREE_CHANGE: kind };
    const end = await runProgram(command, {
      env,
      input: data ?? '',
      onLine: (line) => process.stdout.write(line),
    });
    if (end.kind === 'missing') {
      throw new UserError('bad-request', `${command[0]} is not installed`);
    }
    if (end.exitCode !== 0) process.stderr.write(`${safeText(String(command[0]))} failed\n`);
  }
}
