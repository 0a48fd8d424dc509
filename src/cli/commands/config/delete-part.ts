import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { ApplyCommand, type ApplyReport } from '../../apply/apply-command.ts';
import { yesFlag } from '../../flags.ts';
import { checkPartName } from '../../known-names.ts';

export default class ConfigDeletePart extends ApplyCommand {
  static override summary = 'Stop and remove everything that belongs to a part.';
  static override description = 'The same as applying a file that has only `part: NAME`.';
  static override examples: string[] = ['config delete-part shop --dry-run'];
  static override args: ArgInput<{ part: string }> = {
    part: string({ description: 'name of the part, as shown by `config parts`', required: true }),
  };
  static override flags: FlagInput<{ yes: boolean }> = { yes: yesFlag() };

  async run(): Promise<ApplyReport> {
    const { args, flags } = await this.parse(ConfigDeletePart);
    checkPartName((await this.client.config()).config, args.part);
    const input = { name: `the empty part ${args.part}`, text: `part: "${args.part}"\n` };
    const mode = { file: '-', index: undefined, rename: false, exact: false, add: false };
    return this.apply(input, { ...flags, ...mode });
  }
}
