import { nearestWord } from '../../base/nearest-word.ts';
import type { Setting } from '../../model/config-file/edits/edit-parts.ts';
import { optionPlace, optionsByPath } from '../../model/config-file/option-paths.ts';
import { resourceKeys } from '../../model/config-file/resource-schema.ts';
import type { OptionValue } from '../../model/config-file/write-config.ts';
import { tableLines } from '../../screen/table.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import {
  parseSettings,
  setSettings,
  settingsText,
  warningOfChange,
} from '../changes/change-settings.ts';
import { UserError } from '../user-error.ts';

export default class SetOptions extends ChangeCommand {
  static override summary = 'List or set the options of the cluster.';
  static override description = 'KEY= restores the default. Either all changes are made, or none.';
  static override examples: string[] = [
    'set',
    'set detect.min=300ms self-stop=300ms --dry-run',
    'set placement=balanced',
    'set placement=',
  ];
  static override usage = 'set [KEY=VALUE…]';
  static override strict = false;

  async run(): Promise<ChangeReport | { readonly options: readonly OptionValue[] }> {
    const { flags, argv } = await this.parse(SetOptions);
    if (argv.length === 0) return this.#list();
    const settings = (await parseSettings(argv.map(String), 'detect.min=300ms')).map(placed);
    const find = (text: string) => ({ text, place: [] });
    const check = warningOfChange(this.client, (lines) => this.doubt(lines));
    const options = { ...changeOptions(flags), check };
    const result = await setSettings(this.client, 'set', settings, find, options);
    return this.report(result, settingsText(settings));
  }

  async #list(): Promise<{ readonly options: readonly OptionValue[] }> {
    const { optionValues } = await import('../../model/config-file/write-config.ts');
    const { config } = await this.client.config();
    const options = optionValues(config);
    const rows = options.map(({ key, value, isDefault }) => [key, value, isDefault ? '' : 'set']);
    const lines = tableLines(['OPTION', 'VALUE', ''], rows, this.width, this.paint);
    this.log(lines.map((line) => line.trimEnd()).join('\n'));
    return { options };
  }
}

/** An option at its place in the file. */
function placed(setting: Setting): Setting {
  const { key } = setting;
  if (optionsByPath.has(key)) return { ...setting, path: optionPlace(key) };
  if (resourceKeys.includes(key)) {
    const way = `holdfast resource set NAME ${key}=…, or \`defaults\` in the file`;
    throw new UserError('not-found', `'${key}' is a setting of a resource`, way);
  }
  const near = nearestWord(key, optionsByPath.keys());
  const hint = near === undefined ? 'holdfast set lists them' : `did you mean '${near}'?`;
  throw new UserError('not-found', `there is no option '${key}'`, hint);
}
