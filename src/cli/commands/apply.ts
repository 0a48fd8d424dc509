import { string as stringArgument } from '@oclif/core/args';
import { integer, string } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { ApplyCommand, type ApplyFlags, type ApplyReport } from '../apply/apply-command.ts';
import { switchFlag, yesFlag } from '../flags.ts';
import { readInput } from '../input/config-input.ts';
import { UserError } from '../user-error.ts';

export default class Apply extends ApplyCommand {
  static override summary = 'Apply a configuration file, and remove what is not in it.';
  static override description =
    'A file with `part: NAME` changes and removes only the things of this part. Settings made by commands stay if the file does not mention them. It asks before it replaces one, or removes a resource, an alert or a protection; a script needs --yes.';
  static override examples: string[] = [
    'apply -f cluster.yaml --dry-run',
    'apply cluster.yaml --wait',
    'apply -f cluster.yaml --index=41',
    'apply shop.yaml --add',
  ];
  static override args: ArgInput<{ file: string | undefined }> = {
    file: stringArgument({
      description: 'configuration file; - for standard input',
      ignoreStdin: true,
    }),
  };
  static override flags: FlagInput<ApplyFlags> = {
    file: string({ char: 'f', description: 'configuration file; - for standard input' }),
    index: integer({
      description: 'only if the configuration is still this revision, as shown by --dry-run',
      min: 1,
    }),
    rename: switchFlag('accept a file with another cluster name, and take that name'),
    exact: switchFlag('also end the settings that commands have made'),
    add: switchFlag(
      'add the things of the file, replace those of the same name, and remove nothing',
    ),
    yes: yesFlag(),
  };

  async run(): Promise<ApplyReport> {
    const { args, flags } = await this.parse(Apply);
    const file = onlyFile(args.file, flags.file);
    checkAdding(flags);
    return this.apply(readInput(file), { ...flags, file });
  }
}

function checkAdding({ add, exact, rename }: ApplyFlags): void {
  if (!add || !(exact || rename)) return;
  const message = `--add and ${exact ? '--exact' : '--rename'} cannot be combined`;
  throw new UserError('bad-request', message, '--add changes only what the file has');
}

function onlyFile(argument: string | undefined, flag: string | undefined): string {
  const file = argument ?? flag;
  if (file !== undefined && (argument === undefined || flag === undefined)) return file;
  const message = file === undefined ? 'no configuration file is given' : 'two files are given';
  throw new UserError('bad-request', message, 'holdfast apply cluster.yaml');
}
