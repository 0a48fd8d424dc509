import { string as text } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import type { DefaultsConfig } from '../../model/config.ts';
import type { Setting } from '../../model/config-file/edits/edit-parts.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import { parseSettings, setSettings, settingsText } from '../changes/change-settings.ts';
import { UserError } from '../user-error.ts';

export default class Defaults extends ChangeCommand {
  static override summary = 'List or set defaults for resources and operations.';
  static override description =
    'The keys are those that all resources have, and operations.timeout, operations.on-fail. KEY= removes a default.';
  static override examples: string[] = [
    'defaults',
    'defaults restarts=5 failure-window=30min',
    'defaults operations.timeout=40s',
    "defaults restarts=1 --when='agent = ocf:heartbeat:pgsql'",
    'defaults restarts=',
  ];
  static override usage = 'defaults [KEY=VALUE…] [flags]';
  static override strict = false;
  static override flags: FlagInput<{
    when: string | undefined;
  }> = {
    when: text({
      description: 'only under this condition; the first match wins',
      helpValue: 'CONDITION',
    }),
  };

  async run(): Promise<ChangeReport | { readonly defaults: DefaultsConfig }> {
    const { flags, argv } = await this.parse(Defaults);
    const { when } = flags;
    if (argv.length === 0) return this.#list();
    const settings = await parseSettings(argv.map(String), 'restarts=5');
    const ofOperations = settings.filter(({ path }) => path[0] === 'operations');
    if (ofOperations.length > 0 && ofOperations.length < settings.length) {
      const message =
        'defaults of operations and defaults of resources cannot be set in one command';
      throw new UserError('bad-request', message, 'use one command for each');
    }
    const { defaultsPlace } = await import('../../model/config-file/edits/edit-parts.ts');
    const section = ofOperations.length > 0 ? 'operations' : 'resources';
    const result = await setSettings(
      this.client,
      'defaults',
      section === 'resources' ? settings : ofOperations.map(withoutHead),
      (before) => defaultsPlace(before, section, when),
      changeOptions(flags),
    );
    const whose = when === undefined ? 'by default' : `by default where ${when}`;
    return this.report(result, `${whose}: ${settingsText(settings)}`);
  }

  async #list(): Promise<{ readonly defaults: DefaultsConfig }> {
    const { defaultValues } = await import('../../model/config-file/write-config.ts');
    const { config } = await this.client.config();
    const { defaults = { resources: [], operations: [] } } = config;
    const rows = defaultValues(defaults).map(({ key, value, when }) => [key, value, when ?? '']);
    this.table(['KEY', 'VALUE', 'WHERE'], rows, 'no defaults are set: the built-in ones apply');
    return { defaults };
  }
}

/** `operations.timeout` stands as `timeout` in its section. */
function withoutHead(setting: Setting): Setting {
  return { ...setting, path: setting.path.slice(1) };
}
