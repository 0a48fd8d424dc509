/**
 * For a shell: sets `dd` to the dd(1) of GNU, which Ubuntu calls `gnudd` since it has uutils; empty if there is none. That of
 * uutils cannot read with direct I/O, and writes through the page cache without saying so.
 */
export const findGnuDd = `
for dd in dd gnudd ''; do
  case $("$dd" --version 2>&1) in *'Free Software Foundation'*) break ;; esac
done`;
