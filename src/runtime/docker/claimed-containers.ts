import { resolve } from 'node:path';
import type { ContainerClaim } from '../hazards/handed-work.ts';

export interface DockerContainer {
  readonly id: string;
  readonly name: string;
  /** As the client has named it. */
  readonly image: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly createdMs: number;
  /** Also while Docker waits to restart it. */
  readonly isRunning: boolean;
  readonly exitCode: number;
  /** Its restart policy; undefined: none. */
  readonly restarts: string | undefined;
  /** Docker removes it when it exits (`--rm`). */
  readonly isRemovedAtExit: boolean;
  /** The directory of its cgroup; undefined: it was never seen running. */
  readonly group: string | undefined;
}

/** The start of a process is known only to some ticks of the clock. */
const GRAIN_MS = 50;

/** The containers that a command has started. If they cannot be distinguished from others, there are none: a wrong one would be killed. */
export function claimedContainers(
  claim: ContainerClaim,
  all: readonly DockerContainer[],
): readonly DockerContainer[] {
  if (claim.by === 'name') return all.filter(({ name }) => claim.names.includes(name));
  if (claim.by === 'image') {
    const sinceMs = (claim.sinceMs ?? Infinity) - GRAIN_MS;
    const found = all.filter((it) => claim.words.includes(it.image) && it.createdMs >= sinceMs);
    return found.length === 1 ? found : [];
  }
  const label = ({ labels }: DockerContainer, name: string): string =>
    labels[`com.docker.compose.${name}`] ?? '';
  const found = all.filter((it) => {
    if (claim.services.length > 0 && !claim.services.includes(label(it, 'service'))) return false;
    if (claim.project !== undefined) return label(it, 'project') === claim.project;
    if (label(it, 'project.working_dir') !== claim.directory) return false;
    const files = label(it, 'project.config_files').split(',');
    return claim.files.every((file) => files.some((own) => resolve(claim.directory, own) === file));
  });
  return new Set(found.map((it) => label(it, 'project'))).size === 1 ? found : [];
}
