import type { KeptSetting } from '../../model/config-file/kept-settings.ts';
import { type InputText, type ValidFile, validFile } from '../input/config-input.ts';
import { withAddedFile } from './added-file.ts';
import { type KeptText, type Target, withKeptSettings } from './keep-settings.ts';
import { partInput, withPartFile } from './part-file.ts';

export interface ApplyMode {
  readonly add?: boolean;
  readonly exact?: boolean;
}

/** The whole configuration that a file stands for in a cluster. */
export interface WholeFile extends ValidFile {
  /** Things that belonged to no part and now belong to that of the file, such as `resource web`. */
  readonly takenOver: readonly string[];
  /** Adds the settings of commands that stay. Throws if they contradict the file. */
  kept(): Promise<KeptText>;
  /** False for a setting outside of the file's part. */
  concerns(setting: KeptSetting): boolean;
}

/** A file for `apply`: a whole configuration, one of its parts, or things to add. */
export interface AppliedFile extends InputText {
  /** Undefined: it has no `part:`. */
  readonly part: string | undefined;
  wholeIn(target: Target): Promise<WholeFile>;
}

/** Throws for a whole file that is invalid, before a cluster is asked. Other files may name resources of the cluster. */
export async function appliedFile(
  input: InputText,
  { add = false, exact = false }: ApplyMode = {},
): Promise<AppliedFile> {
  const part = partInput(input);
  const alone = part === undefined && !add ? await validFile(input) : undefined;
  const wholeIn = async (target: Target): Promise<WholeFile> => {
    const ofPart = part && (await withPartFile(target, part, add));
    const { text, config } = ofPart ?? alone ?? (await withAddedFile(target, input));
    const concerns = (setting: KeptSetting): boolean => ofPart?.isOfPart(setting) ?? true;
    const ends = (setting: KeptSetting): boolean => exact && concerns(setting);
    const takenOver = ofPart?.takenOver ?? [];
    return {
      text,
      config,
      takenOver,
      concerns,
      kept: () => withKeptSettings(target, text, ends, input.text),
    };
  };
  return { ...input, part: part?.part, wholeIn };
}
