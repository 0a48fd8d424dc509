/** The functions that move directories into a volume and out of it, with the real programs. A tmpfs is the mounted volume. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { directoryScript } from '../../../src/features/volumes/host/directory-script.ts';
import { commonScript, filesScript } from '../../../src/features/volumes/host/files-script.ts';

/** Runs a script with mounts of its own. `step NAME` calls a function of the product for the directory `$dir`. */
function run(script: string): string {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'volume-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const head = `set -e; ID=test BASE='${root}/base'`;
  writeFileSync(
    join(root, 'volume.sh'),
    `${head}\n${commonScript}${filesScript}${directoryScript}"$@"`,
  );
  const scene = `root=$PWD dir="$PWD/www/my data"; copy=$root/base/incoming/name
    step() { sh "$root/volume.sh" "$1" "$dir" name; }
    refused() { if step "$1" 2>"$root/error"; then echo "$1 has succeeded"; else sed "s|$root||" "$root/error"; fi; }
    mkdir -p base "$dir" other; mount -t tmpfs none base; mkdir base/data base/incoming base/removed`;
  const words = ['--mount', 'sh', '-ec', `${scene}\n${script}`];
  return execFileSync('unshare', words, { cwd: root, encoding: 'utf8' }).trim();
}

/** A copy trusts only files that have not changed for two seconds. */
const settle = 'until [ -z "$(find "$dir" -newerct "3 seconds ago")" ]; do sleep 0.1; done';

describe('a second copy', () => {
  it('takes a file that has changed without a new size or time', () => {
    const write = (text) => `echo ${text} >"$dir/table"; touch -d @1000 "$dir/table"; step copy_in`;
    expect(run(`${write('old')}; ${write('new')}; cat "$copy/table"`)).toBe('new');
  });

  it('separates two names that are no longer one file, and keeps the other links', () => {
    const found = run(`cd "$dir"; echo old >db; ln db db.bak; echo same >a; ln a b; ${settle}
      step copy_in; echo new >next; mv next db; step copy_in
      cd "$copy"; cat db db.bak; stat -c %h db a`);
    expect(found.split('\n')).toEqual(['new', 'old', '1', '2']);
  });

  it('follows two directories that have changed places, and leaves other files alone', () => {
    const found = run(`cd "$dir"; mkdir a b; echo 1 >a/f; echo 2 >b/f; touch -d @1000 a/f b/f
      echo 3 >still; ${settle}; step copy_in; before=$(stat -c %z "$copy/still")
      mv a c; mv b a; mv c b; step copy_in
      cd "$copy"; cat a/f b/f; [ "$(stat -c %z still)" = "$before" ]`);
    expect(found).toBe('2\n1');
  });
});

it('copies a subvolume of Btrfs', () => {
  const found = run(`truncate -s 120M disk; mkfs.btrfs -q disk >/dev/null; mount -o loop disk www
    mkdir "$dir"; btrfs -q subvolume create "$dir/shop"; echo order >"$dir/shop/1"
    step copy_in; cat "$copy/shop/1"`);
  expect(found).toBe('order');
});

it('refuses a directory that has got a mount below it', () => {
  expect(run('mkdir "$dir/nfs"; mount -t tmpfs none "$dir/nfs"; refused copy_in')).toBe(
    'a file system is mounted on /www/my data or below it',
  );
});

it('moves a directory in and out again, with its owner', () => {
  const found = run(`echo one >"$dir/f"; chown 33:34 "$dir"; chmod 750 "$dir"
    step copy_in; step enter; stat -c %u:%g:%a "$dir"; step bind; step bind; echo two >>"$dir/f"
    step copy_out; umount "$dir"; umount "$dir"; step copy_out; step depart
    stat -c %u:%g:%a "$dir"; cat "$dir/f"; ls -A www base/incoming`);
  expect(found.split(/\n+/)).toEqual([
    ...['33:34:750', '33:34:750', 'one', 'two'],
    ...['base/incoming:', 'www:', 'my data', 'my data.before-holdfast'],
  ]);
});

it('reads a mount point with a space before a digit', () => {
  expect(run(String.raw`sh volume.sh decoded '/srv/Fotos\0402024'`)).toBe('/srv/Fotos 2024');
});

describe('root follows no link of the service', () => {
  const inside = 'echo one >"$dir/f"; step copy_in; step enter; echo kept >other/f';
  const rest = 'cat other/f; ls -A other';

  it.each([
    ['the directory', 'rm -r "$dir"; ln -s ../other "$dir"'],
    ['its parent', 'mv www gone; ln -s other www'],
  ])('in the place of %s', (_, link) => {
    for (const step of ['copy_in', 'bind'])
      expect(run(`${inside}; ${link}; refused ${step}; ${rest}`)).toMatch(
        /^\/www.* is no plain directory\nkept\nf$/,
      );
  });

  it('in the place of the copy that leaves the volume', () => {
    const links = 'for it in new new.stamp out; do ln -s ../other "$dir.holdfast-$it"; done';
    expect(run(`${inside}; ${links}; refused copy_out; ${rest}`)).toMatch(
      /is no plain directory\nkept\nf$/,
    );
  });

  it('inside a directory that the service has made in that place', () => {
    const own = 'install -d -o 33 "$dir.holdfast-out"; ln -s ../../other "$dir.holdfast-out/tree"';
    expect(run(`${inside}; ${own}; refused copy_out; ${rest}`)).toMatch(/remove it\nkept\nf$/);
  });

  it('that an earlier copy has brought along', () => {
    const found = run(`echo kept >other/f; touch -d @5 other/f; ln -s "$root/other" "$dir/sub"
      step copy_in; rm "$dir/sub"; mkdir "$dir/sub"; echo new >"$dir/sub/f"; step copy_in
      stat -c %Y other/f; cat other/f "$copy/sub/f"`);
    expect(found).toBe('5\nkept\nnew');
  });
});
