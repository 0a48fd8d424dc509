import { nearestWord } from '../../../base/nearest-word.ts';
import type { Setting } from '../../../model/config-file/edits/edit-parts.ts';
import { resourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { type KindParameter, meantParameter, prefixOf } from '../../../model/kinds/parameters.ts';
import { primitivesOf, resourceById } from '../../../model/resources/resources.ts';
import { quoted } from '../../../model/text/shell-words.ts';
import { type ChangeReport, changeOptions } from '../../changes/change-command.ts';
import {
  parseSettings,
  setSettings,
  settingsText,
  warningOfChange,
} from '../../changes/change-settings.ts';
import { checkChangeable, checkKnown, resourceNames } from '../../known-names.ts';
import { ResourceCommand } from '../../resources/resource-command.ts';
import { UserError } from '../../user-error.ts';

const example = 'restarts=5, start.timeout=90s, with.port=8080';

export default class ResourceSet extends ResourceCommand {
  static override summary = 'Change settings and parameters of a resource, group or clone.';
  static override description =
    'The keys are those of the configuration file; parameters of the agent begin with `with.`. KEY= restores the default.';
  static override examples: string[] = [
    'resource set web with.configfile=/etc/nginx/new.conf --wait',
    'resource set db restarts=5 start.timeout=2min monitor.every=5s',
    'resource set web health=/healthz health.timeout=2s',
    'resource set db settings.work_mem=8MB --wait',
    'resource set proxy max=2',
    'resource set web restarts=',
  ];
  static override usage = 'resource set NAME KEY=VALUE…';
  static override strict = false;

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(ResourceSet);
    const { resource } = args;
    const words = await this.#inFull(resource, argv.map(String).slice(1));
    const settings = await parseSettings(words, example);
    if (settings.length === 0) {
      throw new UserError('bad-request', `no setting of ${resource} is given`, example);
    }
    await checkKeys(settings, () => this.#corrected(resource, words));
    const { placeOf } = await import('../../../model/config-file/edits/edit-config.ts');
    const check = warningOfChange(this.client, (lines) => this.doubt(lines));
    const result = await setSettings(
      this.client,
      `resource set ${resource}`,
      settings,
      (text, config) => {
        checkKnown('resource', resource, resourceNames(config.resources));
        checkChangeable(config, resource);
        return { text, place: placeOf(text, resource) };
      },
      { ...changeOptions(flags), check },
    );
    return this.report(result, `${resource}: ${settingsText(settings)}`);
  }

  /** For an agent with the parameters `settings.NAME`, these need no `with.` before them. */
  async #inFull(resource: string, words: readonly string[]): Promise<readonly string[]> {
    const prefix = 'settings.';
    if (!words.some((word) => word.startsWith(prefix))) return words;
    const declared = await this.#declared(resource);
    if (!declared.some((it) => prefixOf(it) === prefix)) return words;
    return words.map((word) => (word.startsWith(prefix) ? `with.${word}` : word));
  }

  /** The command with `with.` before each parameter. Undefined: a key is not known to be one. */
  async #corrected(resource: string, words: readonly string[]): Promise<string | undefined> {
    const { resourceKeys } = await import('../../../model/config-file/resource-schema.ts');
    const declared = await this.#declared(resource);
    const corrected = words.map((word) => {
      const [key = ''] = word.split('=');
      if (resourceKeys.includes(key.split('.')[0] ?? '')) return word;
      const meant = meantParameter(key, declared);
      const isInDoubt = nearestWord(key, resourceKeys) !== undefined;
      return meant === undefined || isInDoubt
        ? undefined
        : `with.${meant}${word.slice(key.length)}`;
    });
    if (!corrected.every((word) => word !== undefined)) return undefined;
    const line = corrected.map((word) => (/^[\w.,:/=@%+-]+$/.test(word) ? word : quoted(word)));
    return `holdfast resource set ${resource} ${line.join(' ')}`;
  }

  async #declared(resource: string): Promise<readonly KindParameter[]> {
    const found = resourceById(await this.client.status(), resourceId(resource));
    return (found ? primitivesOf(found) : []).flatMap(
      ({ agent }) => kindOf(agent).parameters ?? [],
    );
  }
}

/** In other tools the parameters of the agent have no word before them. */
async function checkKeys(
  settings: readonly Setting[],
  corrected: () => Promise<string | undefined>,
): Promise<void> {
  const { resourceKeys } = await import('../../../model/config-file/resource-schema.ts');
  const foreign = settings.find(({ path: [head = ''] }) => !resourceKeys.includes(head));
  if (foreign === undefined) return;
  const { key } = foreign;
  const { optionsByPath } = await import('../../../model/config-file/option-paths.ts');
  if (optionsByPath.has(key)) {
    throw new UserError(
      'invalid-config',
      `'${key}' is an option of the whole cluster`,
      `holdfast set ${key}=…`,
    );
  }
  const near = nearestWord(key, resourceKeys);
  const parameter = `with.${key}=… sets a parameter of its agent`;
  const hint = near === undefined ? parameter : `did you mean '${near}'? ${parameter}`;
  const message = `'${key}' is not a setting of a resource`;
  // The mistake is reported even if no agent answers.
  const command = await corrected().catch(() => undefined);
  if (command === undefined) throw new UserError('invalid-config', message, hint);
  throw new UserError(
    'invalid-config',
    `${message}; the parameters of its agent begin with \`with.\``,
    command,
  );
}
