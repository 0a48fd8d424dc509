import { existsSync, readdirSync, rmSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type InstanceId, instanceId, primitiveOf, type ResourceId } from '../model/ids.ts';
import { allPrimitives, primitiveById } from '../model/resources/resources.ts';
import { journal } from '../runtime/journal.ts';
import type { PortAround, Remnant } from './port.ts';

/** Number of looks from one sweep to the next, while something is left. */
const LOOKS_PER_SWEEP = 3;

/**
 * Deletes what removed resources and tasks have left on this host. It compares the host with the configuration, so it also works on a
 * node that was off at the removal.
 */
export class RemnantSweeper {
  readonly #finders: readonly (() => Promise<readonly Remnant[]>)[];
  /** The version of the configuration for which nothing is left to do. */
  #doneVersion: number | undefined;
  /** A remnant goes only when it is found for the second time: its last operation may just be ending. */
  #seen: ReadonlySet<string> = new Set();
  #looks = 0;
  #isSweeping = false;

  constructor(finders: readonly (() => Promise<readonly Remnant[]>)[]) {
    this.#finders = finders;
  }

  /** To be called every second while the applied state is current. */
  look(configVersion: number): void {
    if (configVersion === this.#doneVersion || this.#isSweeping) return;
    this.#looks += 1;
    if (this.#looks % LOOKS_PER_SWEEP === 0) void this.#sweep(configVersion);
  }

  async #sweep(configVersion: number): Promise<void> {
    this.#isSweeping = true;
    try {
      const found = (await Promise.all(this.#finders.map((find) => find()))).flat();
      for (const { name, remove } of found) if (this.#seen.has(name)) await remove();
      this.#seen = new Set(found.map(({ name }) => name));
      if (found.length === 0) this.#doneVersion = configVersion;
    } catch (error) {
      this.#doneVersion = configVersion;
      journal('warning', `agent: files of a removed resource or task cannot be deleted: ${error}`);
    }
    this.#isSweeping = false;
  }
}

type Around = Pick<PortAround, 'self' | 'state' | 'gate' | 'directories'> & {
  readonly onForgotten?: (instance: InstanceId) => void;
};

/** The control groups, output logs and records of processes of instances that the configuration does not have. */
export async function resourceRemnants(around: Around): Promise<readonly Remnant[]> {
  const { state, gate, directories } = around;
  const paths = await Promise.all(
    ['output', 'resources'].map((name) => pathsIn(join(directories.run, name))),
  );
  const files = Map.groupBy(
    paths.flat(),
    (path) => /([^/]+)\.(?:log|container-log|process)$/.exec(path)?.[1],
  );
  const { config } = state();
  if (config === undefined) return [];
  const known = new Set(allPrimitives(config).map(({ id }) => id));
  return [...new Set([...gate.instances(), ...files.keys()])]
    .flatMap((name) => (name === undefined || name.startsWith('.') ? [] : instanceId(name)))
    .filter((instance) => !known.has(primitiveOf(instance)))
    .map((instance) => ({
      name: instance,
      remove: async () => {
        if (state().config !== config || mayRun(instance, around) || !gate.forget(instance)) return;
        around.onForgotten?.(instance);
        for (const path of files.get(instance) ?? []) await rm(path, { force: true });
      },
    }));
}

/**
 * The directories in `parent` whose resource the configuration no longer has.
 * @param userOf the resource that uses the directory with this name; undefined: the directory is not meant
 */
export function directoryRemnants(
  { self, state }: Pick<PortAround, 'self' | 'state'>,
  parent: string,
  userOf: (name: string) => ResourceId | undefined,
): readonly Remnant[] {
  const { config } = state();
  if (config === undefined || !existsSync(parent)) return [];
  return readdirSync(parent).flatMap((name) => {
    const user = userOf(name);
    const path = join(parent, name);
    if (user === undefined || primitiveById(config, user) !== undefined) return [];
    const remove = async (): Promise<void> => {
      const isUsed = [...state().runs, ...state().orders()].some(
        ({ instance, node }) => primitiveOf(instance) === user && node === self,
      );
      // The removal is synchronous, so that it cannot meet the start of a new resource with the same name.
      if (state().config === config && !isUsed) rmSync(path, { recursive: true, force: true });
    };
    return { name: path, remove };
  });
}

async function pathsIn(directory: string): Promise<readonly string[]> {
  return (await readdir(directory)).map((name) => join(directory, name));
}

function mayRun(instance: InstanceId, { self, state }: Around): boolean {
  return [...state().runs, ...state().orders()].some(
    (item) => item.instance === instance && item.node === self,
  );
}
