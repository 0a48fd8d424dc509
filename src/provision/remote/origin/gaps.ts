/** What the application would miss on a second server, although that has its packages, its `files` and its volume. */

import { isWithinAny } from '../../../model/local-data/directories.ts';
import { namesText } from '../../../model/readiness/lacks.ts';
import { pathsIn } from '../../../model/text/named-paths.ts';
import { shellWord } from '../../../model/text/shell-words.ts';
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
  { programs, edited, named, images }: Inventory,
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
        `copy it to ${host}${path.endsWith('.service') ? '' : ', or add it to `files`'}`,
      ),
    ),
    ...images.map((image) =>
      warning(
        `needs the image ${image}, which no registry has`,
        `afterwards, on ${origin}: podman save ${image} | ssh ssh://root@${host} podman load`,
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

/** Likely mistakes in the file. `absent`: the units and paths in it that the running server does not have. */
export function fileWarnings(
  { siblings }: Inventory,
  absent: readonly string[],
  host: string,
): readonly Fault[] {
  const about = { host, severity: 'warning', topic: 'application' } as const;
  return [
    ...absent.map((name) => ({
      ...about,
      text: `has no ${name}, which the file names`,
      fix: 'correct the name, unless it is meant to be new',
    })),
    ...siblings.map((unit) => ({
      ...about,
      text: `also runs ${unit}, which belongs to the same package as a resource, and would not follow it`,
      fix: `add it to the group, or on both servers: systemctl disable --now ${shellWord(unit)}`,
    })),
  ];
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
      host,
      severity: 'warning',
      topic: 'application',
      text: `has a cron job in ${file} that uses the application, and would not follow it: ${line}`,
      fix: isTask
        ? 'remove that line, because a task does the same'
        : `make it a task with \`service\`, and remove the line: holdfast import crontab ${shellWord(file)}`,
    };
  });
}
