import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ClusterError } from '../../../client/cluster-error.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { readConfig } from '../../../model/config-file/read-config.ts';
import { listText } from '../../../model/reason-text.ts';
import { runProgram } from '../../../runtime/for-commands/run-program.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { risksOf } from '../../apply/planned-survival.ts';
import { finish, generatedText, writeText } from '../../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../../changes/change-command.ts';
import { readConfigFile } from '../../input/config-input.ts';
import { errorLines, reportedError } from '../../report-error.ts';
import { quoted } from '../../screen/command-lines.ts';
import { UserError } from '../../user-error.ts';

export default class ConfigEdit extends ChangeCommand {
  static override summary = 'Edit the configuration in your editor.';
  static override description =
    'The editor is taken from VISUAL or EDITOR. An invalid text is opened again; a text that is refused stays in a file, together with what others have changed meanwhile.';
  static override examples: string[] = ['config edit', 'config edit --dry-run'];

  async run(): Promise<ChangeReport> {
    const { flags } = await this.parse(ConfigEdit);
    const { version, config, source } = await this.client.config();
    const before = source ?? (await generatedText(config));
    const file = new EditedFile(`${config.name}.yaml`, before);
    const text = await this.#validText(file, config, version);
    const sentence = 'applied the edited configuration';
    const options = changeOptions(flags);
    if (text === before) {
      file.remove();
      const nothing = { changed: false };
      return this.report(
        await finish(this.client, nothing, options),
        sentence,
        'nothing was edited',
      );
    }
    const { dryRun } = options;
    this.doubt(await risksOf(this.client, text));
    const change = { text, ifVersion: version, what: 'config edit' };
    const result = await writeText(this.client, change, false, options).catch(
      async (error: unknown) => {
        if (error instanceof ClusterError && error.code === 'conflict')
          throw await this.#overtaken(file, { before, text, version }, error);
        // Errors of --wait are about a text that was applied; a check of the hosts refuses it beforehand.
        if (error instanceof UserError && error.code !== 'unsafe') file.remove();
        throw withPlace(error, placeText(file, text, config, version));
      },
    );
    if (dryRun) this.log(placeText(file, text, config, version));
    else file.remove();
    return this.report(result, sentence);
  }

  /** Another user has changed the configuration during the edit. The file gets the changes of both. */
  async #overtaken(
    file: EditedFile,
    edit: { readonly before: string; readonly text: string; readonly version: number },
    error: ClusterError,
  ): Promise<unknown> {
    const { version, config, source } = await this.client.config();
    if (version === edit.version)
      return withPlace(error, placeText(file, edit.text, config, version));
    const { mergeEdits } = await import('../../../model/config-file/edits/merge-edits.ts');
    const { text, clashes } = mergeEdits(
      edit.before,
      edit.text,
      source ?? (await generatedText(config)),
    );
    file.write(text);
    const others = (await this.client.revisions())
      .filter((it) => it.version > edit.version)
      .map(({ what, by }) => `${what} (${by})`);
    const lost =
      clashes.length === 0
        ? ''
        : `. You have also changed ${listText(clashes)}, where the file now has the cluster's value`;
    return new UserError(
      'conflict',
      safeText(
        `nothing was applied, because the configuration has changed during your edit: ${others.join('; ')}${lost}`,
      ),
      `these changes are merged with yours, and ${placeText(file, text, config, version)}`,
    );
  }

  /** Opens the editor until the text is valid, or the user quits. */
  async #validText(file: EditedFile, config: ClusterConfig, version: number): Promise<string> {
    const { refuseLateProblems } = await import('../../apply/late-problems.ts');
    const { members } = (await this.client.status()).facts;
    for (;;) {
      const text = await file.edit();
      const trouble = await readConfigFile(file.path)
        .then((read) => refuseLateProblems(file.path, read, { members, config }))
        .catch((error: unknown) => error);
      if (trouble === undefined) return text;
      if (!(await this.#again(trouble)))
        throw withPlace(trouble, placeText(file, text, config, version));
    }
  }

  async #again(trouble: unknown): Promise<boolean> {
    if (!process.stdin.isTTY || !process.stderr.isTTY) return false;
    process.stderr.write(`${errorLines(reportedError(trouble))}\n`);
    const { createInterface } = await import('node:readline/promises');
    const lines = createInterface({ input: process.stdin, output: process.stderr });
    try {
      return !/^q/i.test(await lines.question('Enter: edit again; q: quit. '));
    } finally {
      lines.close();
    }
  }
}

/** Where the edited text is kept after an error. It is the whole configuration, so it is applied with `--exact`, and only to the revision that it is based on. */
function placeText(
  { path }: EditedFile,
  text: string,
  { name }: ClusterConfig,
  version: number,
): string {
  const read = readConfig(text);
  const rename = read.kind === 'valid' && read.config.name !== name ? ' --rename' : '';
  return `your text is in ${path}: holdfast apply -f ${quoted(path)} --exact${rename} --index=${version}`;
}

function withPlace(error: unknown, place: string): unknown {
  if (error instanceof UserError && error.code === 'unsafe')
    return new UserError('unsafe', error.message, [error.hint, place].filter(Boolean).join('; '));
  if (!(error instanceof ClusterError)) return error;
  const { code, message, problems } = error;
  return new ClusterError(code, message, place, { problems, cause: error });
}

/** A text in the editor of the user, in a file that only this user can read. */
class EditedFile {
  readonly path: string;
  readonly #before: string;

  constructor(name: string, text: string) {
    this.#before = text;
    this.path = join(mkdtempSync(join(tmpdir(), 'holdfast-')), name);
    writeFileSync(this.path, text, { mode: 0o600 });
  }

  /** Opens the editor (`VISUAL`, `EDITOR`, or Debian's `editor`), waits until it ends, and gives the text. */
  async edit(): Promise<string> {
    const editor = process.env.VISUAL || process.env.EDITOR || 'editor';
    // Runs in a shell, because the variable may contain options: EDITOR="vim -u NONE".
    const argv = ['/bin/sh', '-c', `${editor} "$1"`, 'sh', this.path];
    const end = await runProgram(argv, { isInteractive: true });
    if (end.exitCode !== 0) {
      const how = end.exitCode === undefined ? end.detail : `exit code ${end.exitCode}`;
      const message = `the editor '${editor}' failed (${how}); nothing was changed`;
      const isKept = readFileSync(this.path, 'utf8') !== this.#before;
      if (!isKept) this.remove();
      const place = isKept ? `; your text is in ${this.path}` : '';
      throw new UserError('bad-request', message, `EDITOR=nano${place}`);
    }
    return readFileSync(this.path, 'utf8');
  }

  write(text: string): void {
    writeFileSync(this.path, text);
  }

  remove(): void {
    rmSync(dirname(this.path), { recursive: true, force: true });
  }
}
