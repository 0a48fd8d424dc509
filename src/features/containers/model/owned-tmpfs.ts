/**
 * podman refuses `uid` and `gid` in `--tmpfs`. But it passes the mode of a `--mount` on to the kernel unread, and a quoted
 * field may have commas.
 * @returns that `--mount`; undefined: the option is no tmpfs with an owner
 */
export function ownedTmpfs(option: string): string | undefined {
  const [, path, text = ''] = /^--tmpfs=([^:]+):(.*)$/s.exec(option) ?? [];
  const {
    owner = [],
    mode = [],
    other = [],
  } = Object.groupBy(text.split(','), (word) => {
    if (/^[ug]id=\d+$/.test(word)) return 'owner';
    return word.startsWith('mode=') ? 'mode' : 'other';
  });
  if (path === undefined || owner.length === 0) return undefined;
  const fields = [
    'type=tmpfs',
    `destination=${path}`,
    ...other.map((word) => word.replace(/^size=/, 'tmpfs-size=')),
    [`tmpfs-${mode.at(-1) ?? 'mode=1777'}`, ...owner].join(','),
  ];
  const quoted = fields.map((it) => (/[,"]/.test(it) ? `"${it.replaceAll('"', '""')}"` : it));
  return `--mount=${quoted.join(',')}`;
}
