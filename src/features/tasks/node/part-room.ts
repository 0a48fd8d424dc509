import type { NodeContext } from '../../../core/node/context.ts';
import { withMeasuredUses } from '../../../model/feature-model.ts';
import { primitiveOf } from '../../../model/ids.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { primitiveById } from '../../../model/resources/resources.ts';
import {
  type Amounts,
  countsCapacity,
  timesFitting,
  withoutUse,
} from '../../../model/rules/capacity.ts';
import type { InstanceStatus } from '../../../model/status.ts';
import { type TaskConfig, tasksById } from '../model.ts';
import { tasks } from '../state.ts';

/** A resource that is being restarted returns to its node: its share is kept for this time. */
const RETURN_MS = 60_000;

const starts: ReadonlySet<string> = new Set(['start', 'migrate-from']);
/** Reasons of a stop after which a resource starts again. */
const returning: ReadonlySet<string> = new Set(['failed', 'restart-asked', 'config-changed']);

/** What is free on this node for further parts. Each task takes its share, so that the next one sees the rest. */
export class PartRoom {
  #free: Amounts;

  /** `running`: the parts that run here, by task. */
  constructor(
    running: readonly { readonly config: TaskConfig; readonly parts: number }[],
    context: Around,
  ) {
    this.#free = freeBesideResources(context);
    for (const { config, parts } of running) {
      this.#free = withoutUse(this.#free, config.uses, parts);
    }
  }

  /** How many more parts of a task fit, at most `wanted`. From now on they count as used. */
  take({ uses = {} }: TaskConfig, wanted: number): number {
    const parts = Math.min(wanted, timesFitting(uses, this.#free));
    this.#free = withoutUse(this.#free, uses, parts);
    return parts;
  }
}

type Around = Pick<NodeContext, 'state' | 'self' | 'incarnation' | 'wallMs'>;

/** Whether the parts of a task are limited by the capacity of their node. */
export function isLimited(
  config: TaskConfig | undefined,
  { state }: Pick<NodeContext, 'state'>,
): config is TaskConfig {
  return config?.uses !== undefined && state.config !== undefined && countsCapacity(state.config);
}

/** The capacity that resources and whole runs of tasks leave. */
function freeBesideResources({ state, self, incarnation, wallMs }: Around): Amounts {
  const { config } = state;
  let free: Amounts = config?.nodes[self]?.capacity ?? {};
  if (config === undefined) return free;
  const { instances } = state.facts();
  const starting = new Set(
    [...state.orders()]
      .filter(({ node, action }) => node === self && starts.has(action))
      .map(({ instance }) => instance),
  );
  const returns = ({ instance, node, lastStop, sinceMs }: InstanceStatus): boolean =>
    returning.has(lastStop?.reason.rule ?? '') &&
    wallMs - sinceMs < RETURN_MS &&
    settingsOf(config, primitiveOf(instance)).targetRole !== 'stopped' &&
    !instances.some((it) => it.instance === instance && it.node !== node && it.role !== 'stopped');
  const sized = withMeasuredUses(config, state.facts());
  for (const status of instances) {
    const { instance, node, role } = status;
    if (node !== self) continue;
    const uses = primitiveById(sized, primitiveOf(instance))?.uses;
    if (uses === undefined) continue;
    if (role === 'stopped' && !starting.has(instance) && !returns(status)) continue;
    free = withoutUse(free, uses);
  }
  for (const { run } of state.sections.of(tasks).active()) {
    if (run?.node !== self || run.incarnation !== incarnation) continue;
    free = withoutUse(free, tasksById(config).get(run.task)?.uses);
  }
  return free;
}
