import { canonicalJson } from '../base/canonical-json.ts';
import type { ClusterConfig } from '../model/config.ts';
import { canBeAdded, withAdded } from '../model/config-file/add-config.ts';
import type { ConfigProblem } from '../model/config-file/config-problem.ts';
import { plainFile, withoutSettings } from '../model/config-file/kept-settings.ts';
import { readConfig } from '../model/config-file/read-config.ts';
import { generatedText } from './change.ts';
import { refusedText } from './checked-text.ts';
import { invalidConfig } from './config-input.ts';
import type { Target } from './keep-settings.ts';
import { settingsOfCommands } from './setting-origins.ts';
import { UserError } from './user-error.ts';

/**
 * The whole file for `apply --add`: the configuration of the cluster with the parts of another file. The settings that
 * commands have made are left out. `apply` adds them again, and so they do not become settings of a file.
 */
export async function withAddedFile(
  { history, present, status }: Target,
  { name, text: written }: { readonly name: string; readonly text: string },
): Promise<{ readonly text: string; readonly config: ClusterConfig }> {
  const alone = readConfig(written, name);
  const problems = alone.kind === 'valid' ? [] : alone.problems;
  if (problems.length > 0 && !canBeAdded(written)) throw invalidConfig(name, problems);
  const before = present.source ?? (await generatedText(present.config));
  const made = await settingsOfCommands(history, plainFile(before), status.wallMs);
  const own = withoutSettings(before, made);
  checkDefaults(name, plainFile(own).defaults, plainFile(written).defaults);
  const text = withAdded(own, written);
  const read = readConfig(text);
  if (read.kind === 'valid') return { text, config: read.config };
  const placed = problems.filter((problem) =>
    read.problems.some((other) => isSameProblem(problem, other)),
  );
  if (placed.length > 0) throw invalidConfig(name, placed);
  throw refusedText(read.problems, `${name} cannot be added`);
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
