/** Finds the data that a service had before the cluster watched it. Its files may be of any age, so the places are fewer than in a search. */

import { directoryOf, isCommon, isDataFile, mayHoldData, merged } from '../model/data-paths.ts';
import { isFront } from '../model/servers.ts';
import { existing, type Storage } from './storage.ts';
import { changedFiles, oneFileOfEach, ownedDirectories } from './written-files.ts';

/** What the units or parameters of a service say about it. */
export interface Description {
  /** As in `serverNames`. */
  readonly names: readonly string[];
  /** `StateDirectory=` of its units. */
  readonly stateDirectories: readonly string[];
  /** `ReadWritePaths=` of its units. */
  readonly writablePaths: readonly string[];
  /** The paths in its command lines and parameters. */
  readonly hints: readonly string[];
  /** The accounts under which it runs, by name or number. */
  readonly accounts: readonly string[];
}

/** It owns the files of many services, and those of the administrator. */
const root: readonly string[] = ['root', '0'];
/** Here packages put the state of a service, and no program. */
const stateTops: readonly string[] = ['/var/lib', '/var/spool'];
const databaseFile = /\.(?:db|sqlite3?|duckdb|mdb|rdb)$/;
const programFile = /\.(?:jar|war|py|[cm]?js|ts|rb|pl|php|sh|conf|cfg|ini|toml|ya?ml|json|env)$/;

/** Whether there is a place to look at. Most scripts that run as root have none, and cost no search. */
export function namesPlaces(service: Description): boolean {
  const { stateDirectories, writablePaths, hints, accounts } = service;
  return (
    accounts.some((it) => !root.includes(it)) ||
    [...stateDirectories, ...writablePaths].some(mayHoldData) ||
    hints.some((it) => databaseFile.test(it))
  );
}

/** Some files of each place that has data. */
export async function presentFiles(
  { names, stateDirectories, writablePaths, hints, accounts }: Description,
  storage: Storage,
): Promise<readonly string[]> {
  if (isFront(names)) return [];
  const local = async (paths: readonly string[]): Promise<readonly string[]> =>
    (await existing(paths.filter(mayHoldData), storage)).filter(
      (it) => !isCommon(it) && storage.isLocal(it),
    );
  const users = accounts.filter((it) => !root.includes(it));
  const databases = await local(hints.filter((it) => databaseFile.test(it) && isDataFile(it)));
  const declared = await local([...stateDirectories, ...(users.length > 0 ? [] : writablePaths)]);
  const found = [...databases, ...(await oneFileOfEach(declared))];
  if (users.length === 0) return found;
  const skipped = storage.otherMounts;
  const directories = stateTops.filter((it) => storage.isLocal(it));
  const owned = await ownedDirectories({ directories, skipped, users }, []);
  const named = await local([...writablePaths, ...hints]);
  const files = await changedFiles({
    directories: [...new Set([...owned, ...named])],
    skipped,
    users,
    sinceMs: 0,
  });
  // An account that owns its program owns more than data.
  const isProgram = (file: string): boolean =>
    hints.includes(file) || (programFile.test(file) && !stateTops.includes(topOf(file)));
  return [...found, ...files.filter((it) => !isProgram(it) && !/\/\.[^/]*$/.test(it))];
}

/** The directories of these files. */
export async function presentDirectories(
  service: Description,
  storage: Storage,
): Promise<readonly string[]> {
  const files = await presentFiles(service, storage);
  const state = files.length === 0 ? [] : await existing(service.stateDirectories, storage);
  return merged(files.map((it) => directoryOf(it, state, storage.mountOf(it)?.path ?? '/')));
}

function topOf(file: string): string {
  return file.split('/', 3).join('/');
}

/** The absolute paths in a command line or a parameter. */
export function pathsIn(text: string): readonly string[] {
  return text.match(/(?<=^|[\s='">])(?:\/[\w.@+-]+)+/g) ?? [];
}
