import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';
import { projectRoot } from '../../test/lab/project.ts';
import { Coverage } from './coverage.ts';
import { type Piece, partAliases } from './pieces.ts';
import { SoakRecord } from './record.ts';
import { SoakError } from './soak-error.ts';

/** Tests on hosts mostly wait, and each uses up to one CPU. */
const lanesDefault: number = Math.min(2, availableParallelism());

export const usage: string = `usage: npm run soak [-- OPTION…]
  --only NAME,NAME      these parts or pieces
  --folders PATH,PATH   the pieces that cover these folders or files
  --since REF           the pieces that cover the changes since a commit or branch
  --failed              the pieces whose last run failed
  --minutes N           the time of the whole call
  --lanes N             pieces that run side by side; default ${lanesDefault}
  --record DIR          the place of results and outputs; default .cache/soak
  --list                show the pieces in their turn, and run nothing`;

const options = {
  only: { type: 'string', multiple: true },
  folders: { type: 'string', multiple: true },
  since: { type: 'string' },
  failed: { type: 'boolean' },
  minutes: { type: 'string' },
  lanes: { type: 'string' },
  record: { type: 'string' },
  list: { type: 'boolean' },
  help: { type: 'boolean' },
} as const;

type Values = ReturnType<typeof parseArgs<{ options: typeof options }>>['values'];

export interface SoakOptions {
  readonly action: 'run' | 'list' | 'help';
  readonly pieces: readonly Piece[];
  readonly record: SoakRecord;
  /** Infinity without a limit. */
  readonly minutes: number;
  readonly lanes: number;
}

/** Throws SoakError. */
export async function readOptions(
  args: readonly string[],
  all: readonly Piece[],
): Promise<SoakOptions> {
  const values = parsed(args);
  const { only, folders, since, minutes = 'Infinity', lanes = String(lanesDefault) } = values;
  if (!(Number(minutes) > 0)) refuse(`--minutes ${minutes}: must be more than 0`);
  if (!/^[1-9]\d*$/.test(lanes)) refuse(`--lanes ${lanes}: must be a whole number from 1`);
  if (values.record === '') refuse('--record: must name a directory');
  const record = new SoakRecord(resolve(values.record ?? join(projectRoot, '.cache/soak')));
  let pieces = only === undefined ? all : named(words(only), all);
  if (folders !== undefined || since !== undefined) {
    const changed = since === undefined ? [] : await changedSince(since, projectRoot);
    const paths = [...words(folders ?? []).map(projectPath), ...changed];
    pieces = new Coverage(all).of(paths).filter((piece) => pieces.includes(piece));
  }
  if (values.failed) pieces = record.failed(pieces);
  const action = values.help ? 'help' : values.list ? 'list' : 'run';
  return { action, pieces, record, minutes: Number(minutes), lanes: Number(lanes) };
}

/** The files that have changed since the checkout branched from a commit, also those that are not committed. */
export async function changedSince(ref: string, root: string): Promise<readonly string[]> {
  const git = async (...argv: readonly string[]): Promise<readonly string[]> => {
    const { exitCode, stdout, stderr } = await runProgram(['git', '-C', root, ...argv]);
    if (exitCode !== 0)
      refuse(`--since ${ref}: must be a commit or branch (git: ${stderr.split('\n')[0]})`);
    return stdout.split('\0').filter((path) => path !== '');
  };
  return [
    ...(await git(
      'diff',
      '-z',
      '--name-only',
      '--no-renames',
      '--merge-base',
      '--end-of-options',
      ref,
      '--',
    )),
    ...(await git('ls-files', '-z', '--others', '--exclude-standard')),
  ];
}

function parsed(args: readonly string[]): Values {
  try {
    return parseArgs({ args: [...args], options }).values;
  } catch (error) {
    return refuse((error as Error).message);
  }
}

function words(lists: readonly string[]): readonly string[] {
  return lists.flatMap((list) => list.split(','));
}

function named(names: readonly string[], all: readonly Piece[]): readonly Piece[] {
  const has = ({ name, part }: Piece, word: string): boolean =>
    [name, part].includes(partAliases.get(word) ?? word);
  const unknown = names.find((word) => !all.some((piece) => has(piece, word)));
  if (unknown === undefined) return all.filter((piece) => names.some((word) => has(piece, word)));
  const parts = [...new Set(all.map(({ part }) => part))].join(', ');
  return refuse(`there is no part "${unknown}", only ${parts}; --list shows their pieces`);
}

function projectPath(word: string): string {
  const path = relative(projectRoot, resolve(projectRoot, word));
  if (word !== '' && !path.startsWith('..') && existsSync(join(projectRoot, path))) return path;
  return refuse(
    `--folders: the project has no "${word}"; give a path from its root, such as src/features/tasks`,
  );
}

function refuse(message: string): never {
  throw new SoakError('usage', message);
}
