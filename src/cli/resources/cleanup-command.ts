import { string } from '@oclif/core/args';
import { string as text } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { nodeId, resourceId } from '../../model/ids.ts';
import { makeChange } from '../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import { previewCommand } from '../changes/preview.ts';
import { checkKnown, cleanableNames, nodeNames } from '../known-names.ts';

/** `resource cleanup` and `resource refresh`. */
export abstract class CleanupCommand extends ChangeCommand {
  static override args: ArgInput<{ resource: string | undefined }> = {
    resource: string({ description: 'resource, group or clone; by default all' }),
  };
  static override flags: FlagInput<{ node: string | undefined }> = {
    node: text({ description: 'only on this node' }),
  };

  protected abstract readonly action: 'cleanup' | 'refresh';
  /** The result in words, and the words if there was nothing to do. */
  protected abstract sentences(resource: string): readonly [now: string, before: string];

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(CleanupCommand);
    const { action } = this;
    const { resource } = args;
    const { node } = flags;
    const status = await this.client.status();
    if (resource !== undefined) checkKnown('resource', resource, cleanableNames(status));
    if (node !== undefined) checkKnown('node', node, nodeNames(status));
    const options = changeOptions(flags);
    const about = {
      resource: resource === undefined ? undefined : resourceId(resource),
      node: node === undefined ? undefined : nodeId(node),
    };
    const write = () =>
      options.dryRun
        ? previewCommand(this.client, { kind: action, ...about, by: '' })
        : this.client.ask(action, { resource, node });
    const result = await makeChange(this.client, write, options);
    return this.report(result, ...this.sentences(resource ?? 'all resources'));
  }
}
