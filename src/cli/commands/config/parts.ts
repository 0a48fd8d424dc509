import type { PartConfig } from '../../../model/config.ts';
import { ClusterCommand } from '../../cluster-command.ts';

interface PartsResult {
  readonly parts: Readonly<Record<string, PartConfig>>;
}

export default class ConfigParts extends ClusterCommand {
  static override summary = 'List the parts of the configuration, and what belongs to each.';
  static override description = 'A file with `part: NAME` applies and removes only its own things.';
  static override examples: string[] = ['config parts'];

  async run(): Promise<PartsResult> {
    await this.parse(ConfigParts);
    const { parts = {} } = (await this.client.config()).config;
    const rows = Object.entries(parts).flatMap(([part, lists]) =>
      Object.entries(lists).map(([list, names]) => [part, list, names.join(', ')]),
    );
    this.table(['PART', 'KIND', 'NAMES'], rows, 'no parts: write `part: NAME` into a file');
    return { parts };
  }
}
