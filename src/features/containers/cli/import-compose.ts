import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { string } from '@oclif/core/args';
import { string as stringFlag } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { commandFeatures } from '../../../cli/feature-commands.ts';
import { switchFlag } from '../../../cli/flags.ts';
import { checkImport } from '../../../cli/import/import-check.ts';
import { readBytes, readInput } from '../../../cli/input/config-input.ts';
import { UserError } from '../../../cli/user-error.ts';
import { isName } from '../../../model/ids.ts';
import { isAddress } from '../../../model/network/ip-address.ts';
import { passwordOf } from '../../../model/security/password-of.ts';
import type { ComposeWithSecrets, ImportedCompose } from '../import/compose/import-compose.ts';
import { summaryLines } from './summary-lines.ts';

/** The configuration that comes from a larger file would be too long. */
const FILE_BYTES_MAX = 1_000_000;

export default class ImportCompose extends ClusterCommand {
  static override summary = 'Convert a Compose file to YAML.';
  static override description =
    'Its services become containers in one group. Comments mark every difference, with its line in the original.';
  static override examples: string[] = [
    'import compose compose.yaml > cluster.yaml',
    'import compose compose.yaml --address 192.0.2.100/24 --env-file prod.env',
    'import compose compose.yaml --part shop --store-secrets > shop.yaml',
  ];
  static override args: ArgInput<{ file: string }> = {
    file: string({ description: 'Compose file; - for standard input', required: true }),
  };
  static override flags: FlagInput<{
    address: string | undefined;
    'env-file': string | undefined;
    part: string | undefined;
    'store-secrets': boolean;
  }> = {
    address: stringFlag({
      description: 'floating IP address that moves with the services',
      helpValue: 'IP',
    }),
    'env-file': stringFlag({
      description: 'file of variables, instead of .env beside the file',
      helpValue: 'FILE',
    }),
    part: stringFlag({
      description: 'write a part with this name, which is applied beside the other resources',
      helpValue: 'NAME',
    }),
    'store-secrets': switchFlag('store its passwords as secrets of the cluster; on a node'),
  };

  async run(): Promise<ImportedCompose> {
    const { args, flags } = await this.parse(ImportCompose);
    const { address, part } = flags;
    if (part !== undefined && !isName(part)) {
      const hint = 'use letters, digits, `-`, `_` and `.`, at most 64';
      throw new UserError('bad-request', `'${part}' cannot be the name of a part`, hint);
    }
    if (address !== undefined && !isAddress(address)) {
      throw new UserError(
        'bad-request',
        `'${address}' is not an IP address`,
        '--address 192.0.2.100/24',
      );
    }
    const { name, text } = readInput(args.file, FILE_BYTES_MAX);
    const directory = dirname(resolve(args.file));
    const usual = join(directory, '.env');
    const hasUsual = existsSync(usual) && !statSync(usual).isDirectory();
    const variablesFile = flags['env-file'] ?? (hasUsual ? usual : undefined);
    const variables =
      variablesFile === undefined ? undefined : readInput(variablesFile, FILE_BYTES_MAX);
    const readFile = (path: string): string | undefined =>
      existsSync(path) ? readInput(path, FILE_BYTES_MAX).text : undefined;
    const { importCompose } = await import('../import/compose/import-compose.ts');
    const { ComposeMistake } = await import('../import/compose/mistake.ts');
    try {
      const storesSecrets = flags['store-secrets'];
      const { secrets, ...imported } = importCompose({
        text,
        directory,
        environment: process.env,
        variables,
        readFile,
        readSecret,
        storesSecrets,
        address,
        part,
      });
      const result = { ...imported, problems: await checkImport(imported.text) };
      if (storesSecrets) await this.#store(secrets);
      this.log(result.text.trimEnd());
      const unstored = storesSecrets ? 0 : secrets.size;
      const lines = summaryLines(result, unstored, part !== undefined);
      for (const line of lines) this.#report(line);
      return result;
    } catch (cause) {
      if (!(cause instanceof ComposeMistake)) throw cause;
      const message = `${cause.file ?? name}, line ${cause.line}: ${cause.message}`;
      throw new UserError('invalid-config', message, cause.hint, cause);
    }
  }

  /** All files are read first, so that a missing one changes nothing. */
  async #store(secrets: ComposeWithSecrets['secrets']): Promise<void> {
    const values = new Map<string, Buffer>();
    for (const [name, source] of secrets) {
      values.set(name, 'file' in source ? readBytes(source.file).bytes : Buffer.from(source.value));
    }
    for (const feature of values.size === 0 ? [] : commandFeatures) {
      await feature.storeSecrets?.(this.client, values, (line) => this.#report(line));
    }
  }

  #report(line: string): void {
    if (!this.jsonEnabled()) process.stderr.write(`${line}\n`);
  }
}

/** The import does not need the file, which may be on another machine or belong to root. */
function readSecret(path: string): string | undefined {
  try {
    const status = statSync(path);
    // A password is short, and a pipe can be read only once.
    return status.isFile() && status.size <= 4096 ? passwordOf(readBytes(path).bytes) : undefined;
  } catch {
    return undefined;
  }
}
