import { isWithin } from '../model/local-data/directories.ts';
import { readText } from './gate/proc.ts';

/** A line of mountinfo (proc_pid_mountinfo(5)). */
export interface Mount {
  readonly id: string;
  /** `major:minor` */
  readonly device: string;
  /** The directory of the file system that is mounted. */
  readonly root: string;
  readonly path: string;
  /** Those of this mount, with commas. */
  readonly options: string;
  readonly type: string;
  readonly source: string;
  /** Those that all mounts of the file system share, with commas. */
  readonly fileSystemOptions: string;
}

/** The mounts that a process sees; none if it has ended. This touches no mount, so it cannot hang. */
export function readMounts(pid: number | 'self' = 'self'): readonly Mount[] {
  return mountsIn(Buffer.from(readText(`/proc/${pid}/mountinfo`) ?? '', 'latin1').toString());
}

export function mountsIn(table: string): readonly Mount[] {
  return table.split('\n').flatMap((line) => {
    const fields = line.split(' ');
    const [id = '', , device = '', root = '', path, options = ''] = fields;
    const [type = '', source = '', fileSystemOptions = ''] = fields.slice(fields.indexOf('-') + 1);
    if (path === undefined) return [];
    return {
      id,
      device,
      root: unescaped(root),
      path: unescaped(path),
      options,
      type,
      source: unescaped(source),
      fileSystemOptions,
    };
  });
}

/** The mount that has a path. A later one hides an earlier one at the same place. Links are not followed, because that could hang. */
export function mountOf<Item extends Pick<Mount, 'path'>>(
  path: string,
  mounts: readonly Item[],
): Item | undefined {
  return mounts
    .filter((mount) => isWithin(path, mount.path))
    .toSorted((a, b) => a.path.length - b.path.length)
    .at(-1);
}

function unescaped(field: string): string {
  return field.replace(/\\([0-7]{3})/g, (_, code: string) =>
    String.fromCharCode(Number.parseInt(code, 8)),
  );
}
