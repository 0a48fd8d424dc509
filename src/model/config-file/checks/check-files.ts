import type { MetaConfig } from '../../config.ts';
import { isWithin, plainPath, reservedText } from '../../readiness/file-paths.ts';
import type { FilesConfig } from '../../readiness/file-readiness.ts';
import type { Place } from '../findings.ts';
import { shown } from '../shown.ts';

/** Reports what is wrong with one `files:`. */
export function checkFiles({ paths = [], exclude = [], reload }: FilesConfig, place: Place): void {
  const plain = paths.map(plainPath);
  for (const [i, path] of plain.entries()) {
    const problem = pathProblem(path, plain.toSpliced(i, 1), plain.indexOf(path) < i);
    if (problem !== undefined) place.in('paths', i).add(...problem);
  }
  for (const [i, pattern] of exclude.map(plainPath).entries()) {
    const at = place.in('exclude', i);
    if (pattern === '' || (pattern.includes('/') && !pattern.startsWith('/'))) {
      at.add(`'${shown(pattern)}' is neither a name nor an absolute path`, 'such as local.conf');
    } else if (pattern.startsWith('/') && !plain.some((path) => pattern.startsWith(`${path}/`))) {
      at.add(`${shown(pattern)} is not below one of \`paths\``);
    }
  }
  if (reload !== undefined && /^(?:\s*|true|false|yes|no|on)$/.test(reload)) {
    place.in('reload').add('must be a command, or `off`', 'such as nginx -s reload');
  }
}

function pathProblem(
  path: string,
  others: readonly string[],
  isRepeated: boolean,
): readonly [message: string, hint?: string] | undefined {
  if (!path.startsWith('/') || /(?:^|\/)\.\.?(?:\/|$)|\p{Cc}/u.test(path)) {
    return [`'${shown(path)}' is not a plain absolute path`, 'such as /etc/nginx'];
  }
  if (/[*?]/.test(path))
    return ['`paths` takes no patterns', 'name the directory, and use `exclude`'];
  const reserved = reservedText(path);
  if (reserved !== undefined) return [reserved, 'name only the files of the service'];
  if (isRepeated) return [`${path} is named twice`];
  const above = others.find((it) => it !== path && it !== '/' && isWithin(path, it));
  return above === undefined ? undefined : [`${path} is already a part of ${above}`, 'remove it'];
}

/** Files belong to one certain service, at all times. */
export function refuseFiles(meta: MetaConfig, place: Place): void {
  if (meta.files === undefined) return;
  place.in('files').addKey('cannot be set here', 'write it under `resources:`, or on a template');
}
