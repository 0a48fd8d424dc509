/** The anonymous volumes of a container that runs. */

import { mkdirSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readText } from '../../../runtime/gate/proc.ts';
import { journal } from '../../../runtime/journal.ts';
import { anonymousName, type MountSpec, unmounted } from '../model/mounts.ts';
import type { ContainerRecord } from './container-files.ts';
import { podman, podmanError } from './podman.ts';

interface VolumeMount {
  readonly name: string;
  /** The directory with its data. */
  readonly source: string;
  readonly destination: string;
}

/** The name that podman gives an anonymous volume. */
const randomName = /^[\da-f]{64}$/;

/** Its value is the path of a volume that stands for a directory of the container itself, and so ends with it. */
export const scratchAnnotation = 'holdfast.scratch';

/** The paths at which it has a volume only because its image says so. */
export function imagePathsIn(
  record: ContainerRecord,
  owner: string,
  spec: MountSpec,
): readonly string[] {
  const own = volumesIn(record).filter(
    ({ name, destination }) => randomName.test(name) || name === anonymousName(owner, destination),
  );
  return unmounted(
    spec,
    own.map(({ destination }) => destination),
  );
}

export function hasUnnamedVolumes(record: ContainerRecord): boolean {
  return volumesIn(record).some(({ name }) => randomName.test(name));
}

/**
 * For a container that an earlier release has started: podman would remove its anonymous volumes with it. The directory of
 * each is renamed into the volume of the next start. The container notices nothing, because its mount follows the directory.
 */
export async function keepVolumes(record: ContainerRecord, owner: string): Promise<void> {
  for (const mount of volumesIn(record).filter(({ name }) => randomName.test(name))) {
    await keepVolume(record, mount, anonymousName(owner, mount.destination)).catch((error) => {
      const text = `the data in ${mount.destination} ends with the container: ${error.message}`;
      journal('warning', `${owner}: ${text}; copy it from ${mount.source}`);
    });
  }
}

async function keepVolume(
  { main }: ContainerRecord,
  { name, source, destination }: VolumeMount,
  lasting: string,
): Promise<void> {
  const inside = statSync(join(`/proc/${main.pid}/root`, destination), { throwIfNoEntry: false });
  // It was renamed already, or the container has ended.
  if (inside === undefined || inside.ino !== statSync(source, { throwIfNoEntry: false })?.ino)
    return;
  if ((await volume(['inspect', '--format={{.Anonymous}}', name])) !== 'true') return;
  if ((await podman(['volume', 'exists', lasting])).exitCode !== 0)
    await volume(['create', lasting]);
  // This fails if that volume has data already.
  renameSync(source, await volume(['inspect', '--format={{.Mountpoint}}', lasting]));
  mkdirSync(source);
}

async function volume(words: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await podman(['volume', ...words]);
  if (exitCode !== 0) throw new Error(podmanError(stderr) ?? 'podman has failed');
  return stdout.trim();
}

/** From the configuration of the OCI runtime. */
function volumesIn({ bundle }: ContainerRecord): readonly VolumeMount[] {
  const config: {
    readonly mounts?: readonly Omit<VolumeMount, 'name'>[];
    readonly annotations?: Readonly<Record<string, string>>;
  } = JSON.parse(readText(join(bundle, 'config.json')) ?? '{}');
  return (config.mounts ?? []).flatMap(({ source = '', destination }) => {
    const name = /([^/]+)\/_data$/.exec(source)?.[1];
    const isScratch = destination === config.annotations?.[scratchAnnotation];
    return name === undefined || isScratch ? [] : [{ name, source, destination }];
  });
}
