/** What the application would miss on a second server, although that has its packages, its `files` and its volume. */

import { isWithinAny } from '../../../model/local-data/directories.ts';
import { namesText } from '../../../model/readiness/lacks.ts';
import { pathsIn } from '../../../model/text/named-paths.ts';
import type { Fault } from '../fault.ts';
import type { Application } from './application.ts';
import type { Inventory } from './inventory.ts';

type Digests = ReadonlyMap<string, string>;

/** The paths of an inventory that neither `files` nor `replicate` covers. */
export function uncoveredPaths(
  { programs, edited, named }: Inventory,
  { files, replicated }: Application,
): readonly string[] {
  return [...programs, ...edited, ...named].filter(
    (it) => !isWithinAny(it, [...files, ...replicated]),
  );
}

/** `first`, `second`: the digests of the uncovered paths on the two servers. */
export function gapWarnings(
  { programs, edited, named }: Inventory,
  [first, second]: readonly [Digests, Digests],
  host: string,
  origin: string,
): readonly Fault[] {
  const lacking = (paths: readonly string[]): readonly string[] =>
    paths.filter((it) => first.has(it) && first.get(it) !== second.get(it));
  const warning = (text: string, fix: string): Fault => ({
    host,
    severity: 'warning',
    topic: 'application',
    text,
    fix,
  });
  const settings = Map.groupBy(lacking(edited), settingsPlace);
  return [
    ...lacking(programs.filter((it) => !edited.includes(it))).map((path) =>
      warning(
        `would lack ${path}, which ${origin} has from no package`,
        `copy it to ${host}, or add it to \`files\``,
      ),
    ),
    ...[...settings].map(([place, paths]) =>
      warning(
        `would lack the changes that ${origin} has in ${namesText(paths)}`,
        `add ${place} to the \`files\` of its resource`,
      ),
    ),
    ...lacking(named.filter((it) => !programs.includes(it))).map((path) =>
      warning(
        `would lack ${path}, which the configuration on ${origin} names`,
        `add it to ${first.get(path) === '-' && !path.startsWith('/etc/') ? '`replicate`' : '`files`'}`,
      ),
    ),
  ];
}

/** The directory of a service in /etc, or else the file itself. */
function settingsPlace(path: string): string {
  return /^\/etc\/(?:default|systemd)\//.test(path) ? path : path.split('/', 3).join('/');
}

/** cron would keep running these jobs on a server from which the application has moved away. */
export function jobWarnings(
  { jobs }: Inventory,
  { commands }: Application,
  host: string,
): readonly Fault[] {
  return jobs.map(({ file, line }) => {
    const isTask = commands.some(
      (command) => pathsIn(command).length > 0 && line.includes(command),
    );
    return {
      ...{ host, severity: 'warning', topic: 'application' },
      text: `has a cron job in ${file} that uses the application, and would not follow it: ${line}`,
      fix: isTask
        ? 'remove that line, because a task does the same'
        : `make it a task with \`service\`, and remove the line: holdfast import crontab ${file}`,
    };
  });
}
