import { isSameData } from '../../../../base/same-data.ts';
import { quoted } from '../../../../model/text/shell-words.ts';
import type { Push } from '../../model/archive/protocol.ts';
import { placeBeside } from '../server/places.ts';
import type { Server } from '../server/server.ts';
import { expanded, exportsIn, testedWord } from './commands.ts';
import { dataMark, Outdated, savedPath } from './stock-taking.ts';

/** A command that takes longer for one file is ended, and tried again later. */
const COMMAND_MS = 300_000;

/** The command gets a copy, because a checkpoint or a repair may overwrite the file in pg_wal. Prints the file `environment`. */
const stageScript = `umask 077; cd "$1" || exit; rm -rf sending; mkdir -p sending/archive_status
cp "$2" sending/; [ -f "$2" ]; cat "$ETC/environment" 2>/dev/null || true`;

/** The lines come on the standard input, because they may contain secrets. The asynchronous mode of pgBackRest only sends files that wait for the archiver. */
const commandScript = `umask 077; cd "$PGDATA" || exit; export PGBACKREST_ARCHIVE_ASYNC=n; eval "$(cat)"`;

const settingsScript = `for name in archive_mode archive_library archive_command; do postgres -D "$ETC" -C "$name"; done`;

/** Archives one file, or throws. A refusal counts as a success if the archive has an equal file. `mark`: the `dataMark` of the survey. */
export async function pushFile(
  server: Server,
  { name, savedIn: term, isCheck }: Push,
  mark: unknown,
  signal: AbortSignal,
): Promise<void> {
  const { installation, around } = server;
  const [mode, library, command = ''] = (await installation.sh(settingsScript)).split('\n');
  const word = library ? undefined : testedWord(command);
  const fetch = around.database()?.settings.restore_command;
  if (isCheck && !word && !fetch) throw new Error('the archive cannot be read');
  if (mode === 'off') throw new Error('archive_mode is off on that node');
  if (library && !isCheck) throw new Error('archive_library only archives the WAL of a primary');
  if (!library && command === '') throw new Error('archive_command is empty on that node');
  const place = await placeBeside(installation, 'unarchived');
  const source =
    term === undefined
      ? `${installation.dataDirectory}/pg_wal/${name}`
      : savedPath({ term, name, isDone: false });
  const path = `${place}/sending/${name}`;
  const fetched = `${place}/sending/fetched`;
  try {
    const variables = exportsIn(await installation.sh(stageScript, [place, source], { signal }));
    if (term === undefined && !isSameData(mark, dataMark(server))) throw new Outdated();
    const run = (line: string): Promise<string | undefined> =>
      installation
        .sh(commandScript, [], {
          input: `${variables}exec sh -c ${quoted(line)} >&2`,
          timeoutMs: COMMAND_MS,
          signal,
        })
        .then(
          () => undefined,
          ({ message }: Error) => message,
        );
    const error = isCheck ? 'it is not archived' : await run(expanded(command, path, name));
    if (error === undefined) return;
    const isEqual = async (other: string): Promise<boolean> =>
      (await run(`cmp -s ${quoted(path)} ${other}`)) === undefined;
    const target = word && expanded(word, path, name);
    if (target && (await isEqual(target))) return;
    const isFetched = fetch && (await run(expanded(fetch, fetched, name))) === undefined;
    if (isFetched && (await isEqual(quoted(fetched)))) return;
    const isThere = isFetched || (target && (await run(`test -f ${target}`)) === undefined);
    throw new Error(isThere ? 'the archive has a different file of that name' : errorText(error));
  } finally {
    await installation.sh('cd "$1" || exit; rm -rf sending', [place]).catch(() => {});
  }
}

/** The text goes into the cluster's log, so it is short, and has no time or process id that would change it at each attempt. */
function errorText(message: string): string {
  if (message.includes('setpriv'))
    return message.includes('within') ? 'archive_command does not end' : 'archive_command fails';
  return message.replace(/^.*?(?=ERROR:)/, '').slice(0, 200);
}
