/** A unit of `podman generate systemd` holds only conmon, the monitor of its container. The container has a cgroup elsewhere. */

import { basename, join } from 'node:path';
import { findUnifiedMount, isPopulated } from '../gate/control-group.ts';
import { readText } from '../gate/proc.ts';
import type { CommandLine } from '../hazards/handed-work.ts';

const mount = findUnifiedMount();

export class PodmanGroups {
  /** By the name of the family. A container stays its own after conmon has been killed. */
  readonly #known = new Map<string, readonly string[]>();

  /** The cgroups of the containers of a family that have processes. `lines`: the commands that run in its units. */
  of(name: string, lines: readonly CommandLine[]): readonly string[] {
    const all = new Set([...(this.#known.get(name) ?? []), ...lines.flatMap(containerGroup)]);
    const groups = [...all].filter(isPopulated);
    if (groups.length > 0) this.#known.set(name, groups);
    else this.forget(name);
    return groups;
  }

  forget(name: string): void {
    this.#known.delete(name);
  }
}

/** The id in the name of the cgroup proves that the PID file is not stale. With `--cgroups=split` the container is inside the unit. */
function containerGroup({ argv }: CommandLine): readonly string[] {
  if (mount === undefined || basename(argv[0] ?? '') !== 'conmon') return [];
  const [id, pidFile] = ['-c', '-p'].map((option) => argv[argv.indexOf(option) + 1]);
  const pid = Number(readText(pidFile ?? ''));
  const parts = /^0::(.*)$/m.exec(readText(`/proc/${pid}/cgroup`) ?? '')?.[1]?.split('/') ?? [];
  const at = parts.findIndex((part) => part === `libpod-${id}.scope` || part === `libpod-${id}`);
  return at < 0 ? [] : [join(mount, ...parts.slice(0, at + 1))];
}
