import { existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { endText } from '../../base/program-end.ts';
import { findGnuDd } from '../gnu-dd.ts';
import { runProgramSync } from '../run-program.ts';
import { explained } from './disk-error.ts';

const patienceMs = 30_000;

/**
 * After a failed sync the kernel takes the pages for written (fsync(2)): who reads them gets what was never on the disk,
 * and a later sync succeeds without writing it. So an agent that starts after one must not believe the page cache. `mark` is
 * a file that ends with the boot, as the cache does.
 */
export function noteFailedSync(mark: string | undefined): void {
  if (mark === undefined) return;
  mkdirSync(dirname(mark), { recursive: true, mode: 0o755 }); // A recovery may come before the first start of this boot.
  writeFileSync(mark, '', { mode: 0o600 });
}

/** Before the log is opened: makes sure that it is read from the disk. Throws a `DiskError` where that is impossible. */
export function distrustCache(directory: string, mark: string | undefined): void {
  if (mark === undefined || !existsSync(mark)) return;
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((path) => statSync(path).isFile());
  for (const path of files) dropCache(path);
  rmSync(mark);
}

/** The number of fadvise64(2), which Node lacks. */
const fadvise = process.arch === 'arm64' ? 223 : 221;

/** dd(1): "Ensure drop cache for the whole file". Only that of GNU can; Perl does the same with POSIX_FADV_DONTNEED. */
const dropScript = `${findGnuDd}
[ -z "$dd" ] || exec "$dd" of="$0" oflag=nocache conv=notrunc,fdatasync count=0 status=none
sync "$0" && exec perl -e 'open(my $file, "<", $ARGV[0]) or die "$!\\n";
  syscall(${fadvise}, fileno($file), 0, 0, 4) == 0 or die "$!\\n"' "$0"`;

function dropCache(path: string): void {
  const end = runProgramSync(['/bin/sh', '-c', dropScript, path], patienceMs);
  if (end.exitCode === 0) return;
  throw explained(
    'device',
    path,
    `after a failed write it cannot be read from the disk again (${endText(end)})`,
  );
}
