import type { ClusterConfig } from '../../model/config.ts';
import type { Setting } from '../../model/config-file/edits/edit-parts.ts';
import { checkKnown } from '../known-names.ts';
import { UserError } from '../user-error.ts';
import { type ChangeResult, changeConfig } from './change.ts';
import {
  ChangeCommand,
  type ChangeFlags,
  type ChangeReport,
  changeOptions,
} from './change-command.ts';
import { setSettings, settingsText } from './change-settings.ts';
import { checkedText } from './checked-text.ts';

/** A part of the configuration that has a name: an alert, a template, a fence device. */
export interface NamedPart {
  /** The type in words, such as `fence device`. */
  readonly kind: string;
  readonly name: string;
  readonly place: readonly string[];
}

interface KnownPart extends NamedPart {
  /** The names of all parts of its kind. */
  readonly known: (config: ClusterConfig) => readonly string[];
  /** Settings that it can have. */
  readonly example: string;
}

interface CreateWords {
  /** The arguments of the command, for the history; by default the name. */
  readonly line?: string;
  readonly setter?: string;
}

/** A command that creates, changes or deletes a named part of the configuration. */
export abstract class PartCommand extends ChangeCommand {
  /** Creates a part. If an equal one exists, nothing changes; a different one is refused. */
  protected async createPart(
    { kind, name, place }: NamedPart,
    settings: readonly Setting[],
    flags: ChangeFlags,
    { line = name, setter = this.words.replace('create', 'set') }: CreateWords = {},
  ): Promise<ChangeResult> {
    const { changeSettings, partAt } = await import('../../model/config-file/edits/edit-parts.ts');
    const edit = (text: string): string => {
      const old = partAt(text, place);
      const edited = changeSettings(old === undefined ? text : 'cluster: new\n', place, settings);
      if (old === undefined) return checkedText(edited, `${kind} '${name}' cannot be created`);
      if (old === partAt(edited, place)) return text;
      const message = `${kind} ${name} already exists with other settings`;
      throw new UserError('exists', message, `holdfast ${setter} ${name} KEY=VALUE`);
    };
    return changeConfig(this.client, `${this.words} ${line}`, edit, changeOptions(flags));
  }

  /** Changes settings of an existing part. */
  protected async setPart(
    { kind, name, place, known, example }: KnownPart,
    settings: readonly Setting[],
    flags: ChangeFlags,
    text: string = settingsText(settings),
  ): Promise<ChangeReport> {
    if (settings.length === 0) {
      throw new UserError('bad-request', `no setting of ${name} is given`, example);
    }
    const find = (before: string, config: ClusterConfig) => {
      checkKnown(kind, name, known(config));
      return { text: before, place };
    };
    const what = `${this.words} ${name}`;
    const result = await setSettings(this.client, what, settings, find, changeOptions(flags));
    return this.report(result, `${kind} ${name}: ${text}`);
  }

  /** Deletes a part; one that is not there is unchanged. */
  protected async deletePart(
    { kind, name, place }: NamedPart,
    flags: ChangeFlags,
  ): Promise<ChangeReport> {
    const { removePart } = await import('../../model/config-file/edits/edit-parts.ts');
    const edit = (text: string): string => {
      const edited = removePart(text, place);
      return edited === text ? text : checkedText(edited, `${name} cannot be deleted`);
    };
    const what = `${this.words} ${name}`;
    const result = await changeConfig(this.client, what, edit, changeOptions(flags));
    return this.report(result, `${kind} ${name} is deleted`, `there is no ${kind} ${name}`);
  }
}
