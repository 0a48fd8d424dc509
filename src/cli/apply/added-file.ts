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
  const { base, ofFiles } = await presentTexts(target);
  checkDefaults(name, [base, ofFiles], plainFile(written).defaults);
  checkClaims([base, ofFiles], input, true);
  const text = withAdded(base, written);
  const read = readConfig(text);
  if (read.kind === 'valid') return { text, config: read.config };
  const placed = ownProblems(input, read.problems);
  if (placed.length > 0) throw invalidConfig(name, placed);
  throw refusedText(read.problems, `${name} cannot be added`);
}

/** The configuration of the cluster, for a file that is only a piece of it. */
export interface PresentTexts {
  /** Without the temporary settings of commands, which `apply` adds again where their resources stay. */
  readonly base: string;
  /** Without any settings of commands. It need not be valid. */
  readonly ofFiles: string;
}

export async function presentTexts({ history, present, status }: Target): Promise<PresentTexts> {
  const text = present.source ?? (await generatedText(present.config));
  const made = await settingsOfCommands(history, plainFile(text), status.wallMs);
  const temporary = made.filter(({ isTemporary }) => isTemporary);
  return { base: withoutSettings(text, temporary), ofFiles: withoutSettings(text, made) };
}

/** Refuses a file that has things of other parts. A thing may have its definition of any of `wholes`. */
export function checkClaims(
  wholes: readonly string[],
  { name, text, part }: InputText & { readonly part?: string },
  isAdding: boolean,
): void {
  const [first = [], ...others] = [...new Set(wholes)].map((whole) =>
    claimProblems(whole, { text, part, isAdding }),
  );
  const claimed = first.filter(({ path }) =>
    others.every((problems) => problems.some((it) => String(it.path) === String(path))),
  );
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
function checkDefaults(name: string, wholes: readonly string[], added: unknown): void {
  const isSame = (whole: string): boolean =>
    canonicalJson(plainFile(whole).defaults ?? null) === canonicalJson(added);
  if (added === undefined || wholes.some(isSame)) return;
  const message = `${name} has other defaults than the cluster, and they would change its resources too`;
  throw new UserError('conflict', message, 'write these settings at the resources of the file');
}

/** A rule has another number in the whole file. */
function isSameProblem(a: ConfigProblem, b: ConfigProblem): boolean {
  return a.message === b.message && a.path.replaceAll(/\d/g, '') === b.path.replaceAll(/\d/g, '');
}
