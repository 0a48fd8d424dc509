import { readdir, readlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { hasSystemd } from '../has-systemd.ts';
import { programTrouble } from '../resources/program-trouble.ts';
import { runProgram } from '../run-program.ts';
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

const RELOAD_MS = 10_000;

/** The units that were missing at the last look. systemd is asked only when a unit goes missing, because that starts a program. */
const knownMissing = new Set<string>();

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
  whenReloaded: () => Promise<unknown> = systemdAnswers,
): Promise<UnitTrouble | undefined> {
  let found = await troubleOfFiles(unit, directories, listings);
  // During `systemctl daemon-reload` the generated units are gone, such as those of init scripts and of fstab.
  if (found === 'missing' && !knownMissing.has(unit)) {
    await whenReloaded();
    listings.clear();
    found = await troubleOfFiles(unit, directories, listings);
  }
  if (found !== 'missing') {
    knownMissing.delete(unit);
    return found;
  }
  knownMissing.add(unit);
  return { text: `there is no unit ${unit}`, isMasked: false };
}

/** systemd answers no question while it reloads. */
async function systemdAnswers(): Promise<void> {
  if (hasSystemd())
    await runProgram(['systemctl', 'show', '--property=Version'], { timeoutMs: RELOAD_MS });
}

async function troubleOfFiles(
  unit: string,
  directories: readonly string[],
  listings: Map<string, ReadonlySet<string>>,
): Promise<UnitTrouble | 'missing' | undefined> {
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
  return 'missing';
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
