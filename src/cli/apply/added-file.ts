import { canonicalJson } from '../../base/canonical-json.ts';
import type { ConfigProblem } from '../../model/config-file/config-problem.ts';
import { canBeAdded, withAdded } from '../../model/config-file/edits/add-config.ts';
import { plainFile, withoutSettings } from '../../model/config-file/kept-settings.ts';
import { claimProblems } from '../../model/config-file/named-parts/claims.ts';
import { problemsAt } from '../../model/config-file/problem-at.ts';
import { readConfig } from '../../model/config-file/read-config.ts';
import { generatedText } from '../changes/change.ts';
import { refusedText } from '../changes/checked-text.ts';
import { type InputText, invalidConfig, type ValidFile, validFile } from '../input/config-input.ts';
import { UserError } from '../user-error.ts';
import type { Target } from './keep-settings.ts';
import { settingsOfCommands } from './setting-origins.ts';

/** The whole file for `apply --add`: the configuration of the cluster with the things of another file. */
export async function withAddedFile(target: Target, input: InputText): Promise<ValidFile> {
  const { name, text: written } = input;
  if (!canBeAdded(written)) await validFile(input);
  const own = await textOfFiles(target);
  checkDefaults(name, plainFile(own).defaults, plainFile(written).defaults);
  checkClaims(own, input, true);
  const text = withAdded(own, written);
  const read = readConfig(text);
  if (read.kind === 'valid') return { text, config: read.config };
  const placed = ownProblems(input, read.problems);
  if (placed.length > 0) throw invalidConfig(name, placed);
  throw refusedText(read.problems, `${name} cannot be added`);
}

/**
 * The configuration of the cluster without the settings that commands have made. `apply` adds them again, and so they do not
 * become settings of a file.
 */
export async function textOfFiles({ history, present, status }: Target): Promise<string> {
  const text = present.source ?? (await generatedText(present.config));
  return withoutSettings(text, await settingsOfCommands(history, plainFile(text), status.wallMs));
}

/** Refuses a file that has things of other parts. */
export function checkClaims(
  whole: string,
  { name, text, part }: InputText & { readonly part?: string },
  isAdding: boolean,
): void {
  const claimed = claimProblems(whole, { text, part, isAdding });
  if (claimed.length > 0) throw invalidConfig(name, problemsAt(text, claimed, name));
}

/** Those problems of a whole configuration that one of its files also has alone, with their lines in that file. */
export function ownProblems(
  { name, text }: InputText,
  ofWhole: readonly ConfigProblem[],
): readonly ConfigProblem[] {
  const alone = readConfig(text, name);
  return (alone.kind === 'valid' ? [] : alone.problems).flatMap((problem) => {
    const same = ofWhole.find((other) => isSameProblem(problem, other));
    return same === undefined ? [] : [{ ...problem, hint: same.hint }];
  });
}

/** Defaults hold for all resources, and their order matters, so those of two files cannot be merged. */
function checkDefaults(name: string, present: unknown, added: unknown): void {
  if (added === undefined || canonicalJson(present ?? null) === canonicalJson(added)) return;
  const message = `${name} has other defaults than the cluster, and they would change its resources too`;
  throw new UserError('conflict', message, 'write these settings at the resources of the file');
}

/** A rule has another number in the whole file. */
function isSameProblem(a: ConfigProblem, b: ConfigProblem): boolean {
  return a.message === b.message && a.path.replaceAll(/\d/g, '') === b.path.replaceAll(/\d/g, '');
}
