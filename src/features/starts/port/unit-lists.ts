import { join } from 'node:path';
import { Basis } from '../../../base/basis.ts';
import type { PortAround } from '../../../daemon/port.ts';
import { unitRefusal } from '../../../model/agents/refused-units.ts';
import { unitName } from '../../../model/agents/unit-name.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { instanceId, type ResourceId } from '../../../model/ids.ts';
import { fullUnitOf } from '../../../model/kinds/kinds.ts';
import { isInMaintenance } from '../../../model/lease/outside.ts';
import { BY_HAND_LEVEL } from '../../../model/levels.ts';
import { cloneShapeOf, isBound } from '../../../model/resources/clone-shape.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { warmGroupOf } from '../../../model/resources/warm-standby.ts';
import { influencesOf } from '../../../model/runs/neighbours.ts';
import { ListFile } from '../../../runtime/list-file.ts';

/** Keeps what the host must know about the units even while no agent runs: which wait at boot, and which may run anywhere. */
export class UnitLists {
  readonly #around: PortAround;
  readonly #basis = new Basis();
  /** Read by packaging/holdfast-generator, and by packaging/ask-start. */
  readonly #bootFile: ListFile;
  readonly #overlapFile: ListFile;
  /** Undefined until the configuration is known. */
  #units:
    | { readonly waiting: readonly string[]; readonly overlapping: readonly string[] }
    | undefined;

  constructor(around: PortAround) {
    this.#around = around;
    this.#bootFile = new ListFile(join(around.directories.etc, 'units'));
    this.#overlapFile = new ListFile(join(around.directories.etc, 'units-overlapping'));
  }

  get trouble(): readonly string[] {
    const { error } = this.#bootFile;
    return error
      ? [`enabled units may start at the next boot although another node runs them: ${error}`]
      : [];
  }

  followConfig(): void {
    const { self, state, resources } = this.#around;
    const { actingConfig: config, level, disarmed } = state();
    if (config === undefined || !this.#basis.isNew(config, level, disarmed?.manager)) return;
    const unitsWhere = (holds: (id: ResourceId) => boolean): readonly string[] =>
      allPrimitives(config).flatMap(({ id, agent }) => {
        const unit = fullUnitOf(agent);
        return unit !== undefined && !unitRefusal(unit) && holds(id) ? unit : [];
      });
    // An earlier release would not keep the list current, and another manager starts its units itself.
    const isInCharge = level >= BY_HAND_LEVEL && disarmed?.manager === undefined;
    // The end of a maintenance starts what was stopped in it.
    const mayHold = (id: ResourceId): boolean =>
      settingsOf(config, id).onManualStop !== 'restart' &&
      settingsOf(config, id).managed &&
      !isInMaintenance(config, instanceId(id), self);
    resources.units.allowHolds(unitsWhere((id) => isInCharge && mayHold(id)));
    this.#units = {
      waiting: unitsWhere((id) => isInCharge && !runsEverywhere(config, id)),
      overlapping: unitsWhere(
        (id) => settingsOf(config, id).overlap === 'allowed' || runsEverywhere(config, id),
      ),
    };
    this.#write();
  }

  /** A family can change without a change of the configuration. */
  follow(): void {
    this.followConfig();
    this.#write();
  }

  #write(): void {
    if (this.#units === undefined) return;
    const { units } = this.#around.resources;
    const linesOf = (main: string): readonly string[] =>
      units.namesAtBoot(main)?.map((name) => `${name} ${main}`) ?? [
        `${main} ${main}`,
        ...this.#bootFile.lines.filter((it) => isLineOf(main, it)),
      ];
    this.#bootFile.set(this.#units.waiting.flatMap(linesOf));
    this.#overlapFile.set(this.#units.overlapping);
  }
}

/** An earlier release may have written lines for a name with a space in it. */
function isLineOf(main: string, line: string): boolean {
  const [unit = '', ...rest] = line.split(' ');
  const isUnit = unit === unitName(unit) && !unitRefusal(unit.replace('@.', '@any.'));
  return isUnit && rest.join(' ') === main;
}

/** Whether each node has a copy that needs no other resource first, such as a file system. */
function runsEverywhere(config: ClusterConfig, id: ResourceId): boolean {
  const shape = cloneShapeOf(config, id);
  if (shape === undefined || isBound(instanceId(`${id}:0`), shape)) return false;
  const needed = influencesOf(config).prerequisites.get(id) ?? [];
  return warmGroupOf(config, id) !== undefined || needed.every((it) => it === id);
}
