import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { readText } from '../gate/proc.ts';
import { replaceFile } from '../replace-file.ts';
import {
  commandsWith,
  commandsWithout,
  type DependentRoute,
  routeCommand,
  spareOf,
} from './dependent-route.ts';
import {
  directFirst,
  isBatchable,
  type RouteChange,
  readRouteCommand,
  routeCommandText,
} from './route.ts';

/** The heart changes at most this many routes at a time, so that no renewal or removal waits. The agent changes the rest. */
const COMMANDS_MAX = 200;
const recordName = 'routes.json';

/**
 * For the guard's shell, after it has removed `$addresses`. The commands run in the background, because the guard resets
 * a host whose removal does not end. `$memory` is a file in the run directory.
 */
export const guardRouteRepair: string = `for address in $addresses; do
    file=\${memory%/*}/routes/\${address%\\%*}.without
    [ ! -e "$file" ] || ip -force -batch "$file"
  done &`;

/**
 * The routes that depend on floating addresses, in the run directory. The agent writes ready commands for `ip -batch` there,
 * so the heart and the guard never have to read a routing table.
 */
export class RouteFiles {
  readonly #directory: string;

  constructor(runDirectory: string) {
    this.#directory = join(runDirectory, 'routes');
  }

  /** The commands for a host that is now with or without these addresses. */
  commands(
    state: 'with' | 'without',
    addresses: readonly { readonly address: string }[],
  ): readonly RouteChange[] {
    const wanted = new Set(addresses.map(({ address }) => `${address}.${state}`));
    return this.#names()
      .filter((name) => wanted.has(name))
      .flatMap((name) => readText(join(this.#directory, name))?.match(/.+/g) ?? [])
      .slice(0, COMMANDS_MAX)
      .flatMap((line) => readRouteCommand(line) ?? []);
  }

  /** The routes that the previous agent has saved. */
  load(): readonly DependentRoute[] {
    try {
      return [...JSON.parse(readText(join(this.#directory, recordName)) ?? '[]')];
    } catch {
      return [];
    }
  }

  /** Throws if the run directory is full. No outdated commands remain even then. */
  save(dependents: readonly DependentRoute[]): void {
    const files = filesOf(dependents);
    const outdated = new Set(this.#names());
    try {
      for (const [name, text] of files) {
        const path = join(this.#directory, name);
        if (readText(path) !== text) {
          mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
          replaceFile(path, text);
        }
        outdated.delete(name);
      }
    } finally {
      for (const name of outdated) rmSync(join(this.#directory, name), { force: true });
    }
  }

  #names(): readonly string[] {
    try {
      return readdirSync(this.#directory);
    } catch {
      return [];
    }
  }
}

function filesOf(dependents: readonly DependentRoute[]): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  if (dependents.length > 0) files.set(recordName, JSON.stringify(dependents));
  const plain = dependents
    .filter(({ route, previous = route }) => isBatchable(route) && isBatchable(previous))
    .toSorted((a, b) => directFirst(a.route, b.route));
  for (const [address, own] of Map.groupBy(plain, (it) => it.address)) {
    const spares = (verb: RouteChange['verb']): readonly RouteChange[] =>
      own.flatMap((it) => routeCommand(verb, spareOf(it)));
    const without = [...own.flatMap(commandsWithout), ...spares('del')];
    const back = [...own.flatMap(commandsWith), ...spares('append')];
    files.set(`${address}.without`, textOf(without)).set(`${address}.with`, textOf(back));
  }
  return files;
}

function textOf(changes: readonly RouteChange[]): string {
  return changes.map((change) => `${routeCommandText(change)}\n`).join('');
}
