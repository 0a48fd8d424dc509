import { readdir, readlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { programTrouble } from '../resources/program-trouble.ts';
import { UserPaths } from '../user-paths/user-paths.ts';

/** The search path of systemd, the strongest first (systemd.unit(5)). */
export const unitPath: readonly string[] = [
  '/etc/systemd/system.control',
  '/run/systemd/system.control',
  '/run/systemd/transient',
  '/run/systemd/generator.early',
  '/etc/systemd/system',
  '/etc/systemd/system.attached',
  '/run/systemd/system',
  '/run/systemd/system.attached',
  '/run/systemd/generator',
  '/usr/local/lib/systemd/system',
  '/lib/systemd/system',
  '/usr/lib/systemd/system',
  '/run/systemd/generator.late',
];

export interface UnitTrouble {
  readonly text: string;
  readonly isMasked: boolean;
  /** The unit exists, and its program does not. */
  readonly lacksProgram?: true;
}

/**
 * Why a unit could not start, by its files: a question to systemd would make it load the unit each time.
 * @param listings the names in each directory. Questions about many units share them
 */
export async function unitTrouble(
  unit: string,
  directories: readonly string[],
  listings: Map<string, ReadonlySet<string>> = new Map(),
): Promise<UnitTrouble | undefined> {
  // These need no file.
  if (/\.(?:device|scope|slice)$/.test(unit)) return undefined;
  const names = [...new Set([unit, unit.replace(/@.*\./, '@.')])];
  const paths = names.flatMap((name) => directories.map((directory) => join(directory, name)));
  for (const path of paths) {
    const directory = dirname(path);
    if (!listings.has(directory))
      listings.set(directory, new Set(await readdir(directory).catch(() => [])));
    if (!listings.get(directory)?.has(basename(path))) continue;
    if ((await readlink(path).catch(() => '')) === '/dev/null') {
      return { text: `the unit ${unit} is masked`, isMasked: true };
    }
    const trouble = await startTrouble(path, paths);
    return trouble === undefined
      ? undefined
      : { text: `${trouble} (${unit})`, isMasked: false, lacksProgram: true };
  }
  return { text: `there is no unit ${unit}`, isMasked: false };
}

/** A package that was removed may leave its unit behind. Only programs of packages count: others may be on a shared disk. */
async function startTrouble(path: string, paths: readonly string[]): Promise<string | undefined> {
  const text = await textOf(path);
  const program = /^ExecStart=((?:\/usr)?\/s?bin\/[\w.+-]+)(?:\s|$)/m.exec(text)?.[1];
  if (program === undefined || /^(?:Root(?:Directory|Image)|Bind\w*Paths)=/m.test(text))
    return undefined;
  const trouble = await programTrouble(program, { path: undefined }).catch(() => undefined);
  if (trouble === undefined) return undefined;
  for (const directory of paths.map((each) => `${each}.d`)) {
    for (const name of await new UserPaths().list(directory).catch(() => [])) {
      if (/^(?:ExecStart|Root\w+)=/m.test(await textOf(join(directory, name)))) return undefined;
    }
  }
  return trouble;
}

/** `systemctl link` lets the file of a unit lie on any mount. */
function textOf(path: string): Promise<string> {
  return new UserPaths().read(path).then(String, () => '');
}
