/** Perl programs for `compareStacks`. */

const clock = `sub now { open my $f, "<", "/proc/uptime"; <$f> + 0 }`;

/** Appends 4 KiB and syncs, for three seconds, and prints how often it did that in a second. */
export const commitWriter = `use IO::Handle; ${clock}
open my $file, ">", $ARGV[0] or die $!; my ($n, $start) = (0, now());
while (now() - $start < 3) { for (1 .. 10) { syswrite($file, "x" x 4096) && $file->sync or die $! } $n += 10 }
print $n / (now() - $start); unlink $ARGV[0]`;

/** Writes and closes files without a sync, and prints the milliseconds that this took. */
function uploader(files: number, bytes: number): string {
  return `${clock} my ($data, $start) = ("x" x ${bytes}, now());
for (1 .. ${files}) { open my $file, ">", "$ARGV[0]$_" or die $!; print $file $data; close $file or die $! }
print 1000 * (now() - $start); system "sync"; unlink glob "$ARGV[0]*"; system "sync"`;
}

export const uploaders: Readonly<Record<string, string>> = {
  '1000 files of 4 KB': uploader(1000, 4000),
  'a file of 100 MB': uploader(1, 100_000_000),
};
