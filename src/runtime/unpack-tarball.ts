/**
 * Command of sh(1) that unpacks the tarball of holdfast over a host, first or as an upgrade. `file` and `root` are words of the
 * shell.
 *
 * Directories keep their modes. One that is a symbolic link remains one: the state of a node may be on another disk, and
 * without its log the node would have forgotten its votes.
 */
export function unpackTarball(file: string, root: string = '/'): string {
  const keep = '--no-overwrite-dir --keep-directory-symlink';
  return `tar -xzf ${file} -C ${root} --strip-components=1 ${keep}`;
}

/**
 * Command of sh(1) with which an agent unpacks a tarball over its own host. It refuses the versions before 0.2, which cannot
 * read the log (ADR 74): `cluster upgrade` may run on a node that still has such a version and does not check that.
 */
export function upgradeByTarball(file: string, root: string = '/'): string {
  const refusal = [
    'error: holdfast 0.1.0 cannot read the log on this machine, which has format 2, and would not start',
    'hint: keep this version, or see "Going back" in /usr/share/doc/holdfast/guides/upgrade.md',
  ];
  const refuse = `printf '%s\\n' '${refusal.join("' '")}' >&2; false`;
  const isFormer = `tar -tzf ${file} | grep -q '^holdfast-0\\.1\\.'`;
  return `if ${isFormer}; then ${refuse}; else ${unpackTarball(file, root)}; fi`;
}
