import { dirname, join } from 'node:path';
import type { AgentMetadata } from '../../model/agents/agent-metadata.ts';
import type { AgentSpec } from '../../model/agents/agent-spec.ts';
import type { InstanceId } from '../../model/ids.ts';
import { gateOf } from '../../model/lease/gate-number.ts';
import type { Outside } from '../../model/lease/outside.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import { Descendants, startsNothing, type Trace } from '../gate/descendants.ts';
import type { Gate } from '../gate/gate.ts';
import type { Origins } from '../gate/origins.ts';
import { withDescendants } from '../gate/process-tree.ts';
import { moveProcesses, ReleasedGroup } from '../gate/released-group.ts';
import { foreignRoots, type Roots } from './foreign-processes.ts';
import { gateShut, ocf, result } from './result.ts';

export interface HandOverOptions {
  readonly gate: Gate;
  readonly runDirectory: string;
  readonly origins: Origins;
  readonly metadata: (agent: AgentSpec) => Promise<AgentMetadata | OperationResult>;
  /** These units, which an agent has started, depend on no gate any more. */
  readonly abandon: (units: readonly string[]) => void;
}

const hasUnits = 'its agent has started systemd units, which only a start ties to the lease';
const noGroups = 'this host has no control groups, so its processes cannot be moved';

/** Moves the processes of a running instance into the gate, and out of it. They keep their ids. */
export class HandOver {
  readonly #options: HandOverOptions;

  constructor(options: HandOverOptions) {
    this.#options = options;
  }

  /** Whether a running instance could be adopted. Changes nothing. */
  async examine(operation: Operation): Promise<Outside> {
    const roots = await this.#roots(operation);
    return 'obstacle' in roots ? roots : {};
  }

  async adopt(operation: Operation): Promise<OperationResult> {
    const { gate, origins } = this.#options;
    const { instance, id } = operation;
    const roots = await this.#roots(operation);
    if ('obstacle' in roots) return result('done', ocf.error, roots.obstacle);
    if (roots.length > 0) {
      const cell = gate.makeCell(gateOf(operation), instance, `start-${id}`);
      if (cell?.eventsFile === undefined) return gateShut();
      const list = (): readonly number[] => withDescendants([...roots, ...this.#known(instance)]);
      const trouble = moveProcesses(list, dirname(cell.eventsFile));
      if (trouble !== undefined) return result('done', ocf.error, trouble);
    }
    ReleasedGroup.of(gate, instance)?.tidy();
    origins.set(instance, 'own');
    return result('done', ocf.ok, 'it is under the lease');
  }

  async release({ instance, isForMaintenance }: Operation): Promise<OperationResult> {
    const { gate, origins, runDirectory, abandon } = this.#options;
    const bond = isForMaintenance && this.#whyBound(instance);
    if (bond) return result('done', ocf.error, bond);
    const descendants = new Descendants(join(runDirectory, 'operations'));
    const isMeant = (trace: Trace): boolean => trace.instance === instance;
    const units = descendants.forget('units', isMeant);
    abandon(units);
    if (units.length > 0) origins.set(instance, 'units');
    const group = ReleasedGroup.of(gate, instance);
    if (this.#inGate(instance).length > 0) {
      const trouble =
        group === undefined ? noGroups : await group.take(() => this.#inGate(instance));
      if (trouble !== undefined) return result('done', ocf.error, trouble);
    }
    descendants.forget('processes', isMeant);
    for (const cell of gate.cellsOf(instance)) if (!startsNothing.test(cell.name)) cell.remove();
    const isBare = this.#known(instance).length === 0;
    if (origins.of(instance) === 'own') origins.set(instance, isBare ? 'bare' : undefined);
    return result('done', ocf.ok, 'it is released');
  }

  /** The processes of an instance that the cluster has released. */
  released(instance: InstanceId): readonly number[] {
    return ReleasedGroup.of(this.#options.gate, instance)?.processes() ?? [];
  }

  /** Why an instance that is under the lease could not return there after a release, except by a restart. */
  #whyBound(instance: InstanceId): string | undefined {
    const { gate, origins } = this.#options;
    if (origins.of(instance) !== 'own') return undefined;
    if (gate.hasUnits(instance)) return hasUnits;
    return gate.kind !== 'control-groups' && this.#inGate(instance).length > 0
      ? noGroups
      : undefined;
  }

  /** Without probes that are under way. */
  #inGate(instance: InstanceId): readonly number[] {
    const { gate } = this.#options;
    const cells = gate.cellsOf(instance).filter(({ name }) => !startsNothing.test(name));
    return [...cells, ...[gate.escaped(instance) ?? []].flat()].flatMap((cell) => cell.processes());
  }

  #known(instance: InstanceId): readonly number[] {
    return [...this.#inGate(instance), ...this.released(instance)];
  }

  async #roots(operation: Operation): Promise<Roots> {
    const { gate, origins, metadata } = this.#options;
    const { instance, agent } = operation;
    const origin = origins.of(instance);
    if (this.#whyBound(instance) !== undefined) return [];
    if (origin === 'units' || gate.hasUnits(instance)) return { obstacle: hasUnits };
    let roots: Roots = this.#known(instance);
    if (roots.length === 0 && origin === undefined) {
      const described = await metadata(agent);
      const parameters = 'status' in described ? [] : described.parameters;
      const defaults = parameters.flatMap((it) => (it.default ? [[it.name, it.default]] : []));
      roots = await foreignRoots(operation, Object.fromEntries(defaults));
    }
    const hasProcesses = !('obstacle' in roots) && roots.length > 0;
    return hasProcesses && gate.kind !== 'control-groups' ? { obstacle: noGroups } : roots;
  }
}
