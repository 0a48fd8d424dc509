import { includes } from '../../model/archive/ranges.ts';
import { filesToSave } from '../../model/archive/stock.ts';
import { placeBeside } from '../server/places.ts';
import { ENDLESS_MS, type Server } from '../server/server.ts';
import { savedPath, takeStock } from './stock-taking.ts';

/** Reads paths below `$1`. With `$2`, it ends without an error when less than that many KiB are free. */
const saveScript = `umask 077; cd "$1" || exit; trap 'rm -f saving' EXIT
while read -r path; do
  mkdir -p "\${path%/*}"
  case $path in *.done) : >"$path"; continue; esac
  [ -z "$2" ] || [ "$(df -kP . | awk 'END { print $4 }')" -gt "$2" ] || break
  cp "$PGDATA/pg_wal/\${path#*/}" saving; sync saving; mv saving "$path"
done
sync . ./*/`;

/** Segments that the primary has too are saved only while this much is free. */
const SPARE_KIB = 1 << 20;

/**
 * Saves the segments that the archive still lacks, before a repair replaces pg_wal. It throws if one that the primary lacks cannot be
 * saved. `end`: where the WAL of this copy ends, if that is known.
 */
export async function rescueUnarchived(
  server: Server,
  signal: AbortSignal,
  end?: number,
): Promise<void> {
  const set = server.around.set();
  const files = set?.archive ? filesToSave(set, await takeStock(server, undefined, end)) : [];
  const ofPrimary = set?.archive?.holdings[set.primary?.node ?? '']?.files ?? [];
  const save = async (isSpare: boolean): Promise<void> => {
    const chosen = files.filter((it) => isSpare === (!it.isDone && includes(ofPrimary, it.file)));
    if (chosen.length === 0) return;
    const place = await placeBeside(server.installation, 'unarchived');
    await server.installation.sh(saveScript, [place, isSpare ? String(SPARE_KIB) : ''], {
      input: chosen.map((it) => `${savedPath(it)}\n`).join(''),
      timeoutMs: ENDLESS_MS,
      signal,
    });
  };
  await save(false).catch(({ message }: Error) => {
    throw new Error(`it cannot save the WAL that is not archived yet: ${message}`);
  });
  await save(true).catch(() => signal.throwIfAborted());
  await server.amend({ ledTerms: undefined });
}
