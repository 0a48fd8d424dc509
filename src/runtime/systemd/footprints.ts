import { unitName } from '../../model/agents/unit-name.ts';
import { claimedContainers, type DockerContainer } from '../docker/claimed-containers.ts';
import { DockerDaemon } from '../docker/docker-daemon.ts';
import { isPopulated, processesBelow } from '../gate/control-group.ts';
import { type CommandLine, type HandedWork, handedWork } from '../hazards/handed-work.ts';
import { clientsAmong } from '../hazards/process-hazards.ts';
import { PodmanGroups } from './podman-groups.ts';
import { isWorking, type Unit } from './unit.ts';
import { type Family, unitsOf } from './unit-family.ts';
import { groupsByName, groupsOfUnit, locatedGroups, unitOfGroup } from './unit-groups.ts';

/** All that a family of units has on the host at one moment. */
export interface Footprint {
  readonly family: Family;
  /** Every cgroup in which its work runs or will run. */
  readonly groups: readonly string[];
  /** The members that have a process. */
  readonly populated: ReadonlySet<string>;
  /** Running units that are no members: those that its commands have started, and instances of its templates. */
  readonly strays: readonly string[];
  readonly containers: readonly DockerContainer[];
  /** What its commands and processes have asked other daemons to run. `isLost`: it should be running, and was not found. */
  readonly handed: readonly (HandedWork & { readonly unit: string; readonly isLost: boolean })[];
}

export interface FootprintsOptions {
  /** Whether a unit is a resource of its own. */
  readonly isResource: (id: string) => boolean;
  /** The containers of this family may have changed. */
  readonly onChange: (name: string) => void;
}

/** Joins a family with what the kernel and Docker show of it. */
export class Footprints {
  readonly #options: FootprintsOptions;
  /** For each family that uses Docker: the ids of its containers, which stay its own after their client has exited. */
  readonly #claimed = new Map<string, ReadonlySet<string>>();
  readonly #podman = new PodmanGroups();
  #docker: DockerDaemon | undefined;

  constructor(options: FootprintsOptions) {
    this.#options = options;
  }

  of(family: Family): Footprint {
    const units = unitsOf(family);
    const known = this.#claimed.get(family.name);
    const containers = new Set(this.#docker?.containers.filter(({ id }) => known?.has(id)));
    const populated = new Set<string>();
    const clients: CommandLine[] = [];
    const handed = units.flatMap((unit) => {
      const pids = groupsOfUnit(unit).flatMap(processesBelow);
      if (pids.length > 0) populated.add(unit.id);
      const running = clientsAmong(pids);
      clients.push(...running);
      return workOf(unit, running).map((work) => {
        const found =
          work.containers && claimedContainers(work.containers, this.#daemon.containers);
        for (const container of found ?? []) containers.add(container);
        const own = work.containers?.by === 'image' ? [...containers] : found;
        const isFound = own ? isLocated(own) : work.units !== undefined;
        return { ...work, unit: unit.id, isLost: isWorking(unit) && !isFound };
      });
    });
    if (handed.some((work) => work.containers))
      this.#claimed.set(family.name, new Set([...containers].map(({ id }) => id)));
    const started = handed
      .flatMap((it) => it.units ?? [])
      .filter((id) => !this.#options.isResource(id));
    const named = [...started, ...family.templates].flatMap(groupsByName);
    const inDocker = [...containers].flatMap(({ group }) => group ?? []);
    const inPodman = this.#podman.of(family.name, clients);
    return {
      family,
      groups: [...new Set([...units.flatMap(groupsOfUnit), ...named, ...inDocker, ...inPodman])],
      populated,
      strays: locatedGroups(named).filter(isPopulated).map(unitOfGroup),
      containers: [...containers],
      handed,
    };
  }

  /** The same after a question to Docker, if the family uses it. */
  async fresh(family: Family): Promise<Footprint> {
    const footprint = this.of(family);
    if (!this.#claimed.has(family.name)) return footprint;
    await this.#daemon.refresh();
    return this.of(family);
  }

  /** `timeoutMs`: as in `DockerDaemon.stop`. */
  async stopContainers({ containers }: Footprint, timeoutMs: number): Promise<void> {
    const left = containers.filter((it) => it.isRunning || it.isRemovedAtExit);
    await Promise.all(left.map((it) => this.#daemon.stop(it, timeoutMs)));
  }

  forget(name: string): void {
    this.#podman.forget(name);
    this.#claimed.delete(name);
    if (this.#claimed.size === 0) this.close();
  }

  close(): void {
    this.#docker?.close();
    this.#docker = undefined;
  }

  get #daemon(): DockerDaemon {
    this.#docker ??= new DockerDaemon(() => {
      for (const name of this.#claimed.keys()) this.#options.onChange(name);
    });
    return this.#docker;
  }
}

/**
 * A running client has its variables replaced, so it says more than the unit's file. A unit that `systemctl` starts belongs to the
 * resource only if `ExecStop=` stops it again.
 */
function workOf(unit: Unit, clients: readonly CommandLine[]): readonly HandedWork[] {
  const written = unit.execStart.map((argv) => ({ argv, directory: unit.workingDirectory }));
  const stopped = unit.execStop.flat().map(unitName);
  const [running = [], configured = []] = [clients, written].map((lines) =>
    lines
      .flatMap((line) => handedWork(line) ?? [])
      .filter((it) => it.program !== 'systemctl' || it.units?.every((id) => stopped.includes(id))),
  );
  return running.length > 0 && written.length === 1 ? running : [...running, ...configured];
}

function isLocated(containers: readonly DockerContainer[]): boolean {
  return containers.length > 0 && containers.every((it) => !it.isRunning || it.group !== undefined);
}

/** Whether anything of a family is running, by the kernel's own count. */
export function hasProcesses({ populated, strays, containers }: Footprint): boolean {
  const isAlive = ({ group }: DockerContainer): boolean =>
    group !== undefined && isPopulated(group);
  return populated.size > 0 || strays.length > 0 || containers.some(isAlive);
}
