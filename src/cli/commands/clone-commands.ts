import { string } from '@oclif/core/args';
import { string as text } from '@oclif/core/flags';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import { parseSettings, settingsText } from '../changes/change-settings.ts';
import { dissolve } from '../changes/dissolve.ts';
import { PartCommand } from '../changes/part-command.ts';
import type { CommandClass } from '../command-table.ts';
import { checkKnown, resourceNames } from '../known-names.ts';

class CloneCreate extends PartCommand {
  static override summary = 'Run copies of a resource or group on several nodes.';
  static override description =
    'KEY=VALUE are settings of the clone as in the configuration file: max, promotable, promoted-max, notify, …';
  static override examples = [
    'clone create haproxy --name=proxy max=2',
    'clone create db promotable=true notify=true --wait',
  ];
  static override usage = 'clone create RESOURCE [KEY=VALUE…] [flags]';
  static override strict = false;
  static override args = {
    resource: string({ description: 'resource or group to clone', required: true }),
  };
  static override flags = {
    name: text({ description: 'name of the clone (RESOURCE-clone)' }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(CloneCreate);
    const { resource } = args;
    const { name = `${resource}-clone` } = flags;
    const { config } = await this.client.config();
    checkKnown('resource', resource, resourceNames(config.resources));
    const settings = await parseSettings(argv.map(String).slice(1), 'max=2');
    const of = { key: 'of', path: ['of'], value: resource };
    const clone = { kind: 'clone', name, place: ['clones', name] };
    const words = { line: argv.join(' '), setter: 'resource set' };
    const result = await this.createPart(clone, [of, ...settings], flags, words);
    const more = settings.length === 0 ? '' : `: ${settingsText(settings)}`;
    return this.report(result, `created clone ${name} of ${resource}${more}`);
  }
}

class CloneDissolve extends ChangeCommand {
  static override summary = 'Turn a clone back into a single resource or group.';
  static override examples = ['clone dissolve proxy-clone --dry-run'];
  static override args = {
    clone: string({ description: 'name of the clone', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(CloneDissolve);
    const result = await dissolve(this.client, 'clone', args.clone, changeOptions(flags));
    return this.report(
      result,
      `clone ${args.clone} is dissolved; a single instance keeps running`,
      `there is no clone ${args.clone}`,
    );
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  create: CloneCreate,
  dissolve: CloneDissolve,
};
