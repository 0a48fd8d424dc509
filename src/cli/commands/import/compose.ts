import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { string } from '@oclif/core/args';
import { string as stringFlag } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import type { ImportedCompose } from '../../../import/compose/import-compose.ts';
import { isAddress } from '../../../model/ip-address.ts';
import { counted } from '../../../model/reason-text.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { readInput } from '../../config-input.ts';
import { noteLines } from '../../import-notes.ts';
import { UserError } from '../../user-error.ts';

export default class ImportCompose extends ClusterCommand {
  static override summary = 'Convert a Compose file to YAML.';
  static override description =
    'Its services become containers in one group. Comments mark every difference, with its line in the original.';
  static override examples: string[] = [
    'import compose compose.yaml > cluster.yaml',
    'import compose compose.yaml --address 192.0.2.100/24 --env-file prod.env',
  ];
  static override args: ArgInput<{ file: string }> = {
    file: string({ description: 'Compose file; - for standard input', required: true }),
  };
  static override flags: FlagInput<{
    address: string | undefined;
    'env-file': string | undefined;
  }> = {
    address: stringFlag({
      description: 'floating IP address that moves with the services',
      helpValue: 'IP',
    }),
    'env-file': stringFlag({
      description: 'file of variables, instead of .env beside the file',
      helpValue: 'FILE',
    }),
  };

  async run(): Promise<ImportedCompose> {
    const { args, flags } = await this.parse(ImportCompose);
    const { address } = flags;
    if (address !== undefined && !isAddress(address)) {
      throw new UserError(
        'bad-request',
        `'${address}' is not an IP address`,
        '--address 192.0.2.100/24',
      );
    }
    const { name, text } = readInput(args.file);
    const directory = dirname(resolve(args.file));
    const usual = join(directory, '.env');
    const hasUsual = existsSync(usual) && !statSync(usual).isDirectory();
    const variablesFile = flags['env-file'] ?? (hasUsual ? usual : undefined);
    const variables = variablesFile === undefined ? undefined : readInput(variablesFile);
    const readFile = (path: string): string | undefined =>
      existsSync(path) ? readInput(path).text : undefined;
    const { importCompose } = await import('../../../import/compose/import-compose.ts');
    const { ComposeMistake } = await import('../../../import/compose/mistake.ts');
    try {
      const result = importCompose({
        text,
        directory,
        environment: process.env,
        variables,
        readFile,
        address,
      });
      this.log(result.text.trimEnd());
      const count = `imported: ${counted(result.containers, 'container', 'containers')}`;
      const lines = [count, ...noteLines(result.notes, result.problems.length)];
      if (!this.jsonEnabled()) for (const line of lines) process.stderr.write(`${line}\n`);
      return result;
    } catch (cause) {
      if (!(cause instanceof ComposeMistake)) throw cause;
      const message = `${cause.file ?? name}, line ${cause.line}: ${cause.message}`;
      throw new UserError('invalid-config', message, cause.hint, cause);
    }
  }
}
