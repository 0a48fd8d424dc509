import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import type { Operation } from '../../model/operation.ts';
import type { LocalCopy } from './host/local-copy.ts';
import { type PgsqlCopy, pgsqlCopy } from './model/pgsql-agent.ts';
import { type Standing, standingOf } from './model/standing.ts';
import type { CommitRecorder } from './port/commit-recorder.ts';

export const featurePort: FeaturePort = { open: (around) => new PgsqlPort(around) };

/** Each copy of ocf:heartbeat:pgsql gets its operations before that agent, and the facts of the cluster. */
class PgsqlPort implements Port {
  readonly #around: PortAround;
  readonly #copies = new Map<ResourceId, LocalCopy>();
  readonly #recorders = new Map<ResourceId, CommitRecorder>();

  constructor(around: PortAround) {
    this.#around = around;
  }

  prepare(operation: Operation): Promise<unknown> | undefined {
    const copy = pgsqlCopy(operation.agent, operation.parameters);
    return copy && this.#prepare(operation, copy);
  }

  async #prepare(operation: Operation, copy: PgsqlCopy): Promise<unknown> {
    const { LocalCopy } = await import('./host/local-copy.ts');
    const { CommitRecorder } = await import('./port/commit-recorder.ts');
    const resource = primitiveOf(operation.instance);
    const recorder = this.#recorders.get(resource) ?? new CommitRecorder(this.#around, resource);
    this.#recorders.set(resource, recorder);
    const instead = await recorder.prepare(operation, copy);
    if (instead !== undefined) return instead;
    const local = this.#copies.get(resource) ?? new LocalCopy(resource);
    this.#copies.set(resource, local);
    const standing = this.#standing(resource);
    return standing && local.prepare(operation, copy, standing);
  }

  look(): void {
    for (const recorder of this.#recorders.values()) void recorder.look();
    this.#retryStarts();
  }

  /** A refused start is repeated as soon as its answer may be another, so `status` has no outdated advice. */
  #retryStarts(): void {
    const { ask, self: node, state } = this.#around;
    for (const [resource, local] of this.#copies) {
      if (!local.isRefused) continue;
      const { orders } = state().facts();
      if (orders.some(({ instance }) => primitiveOf(instance) === resource)) continue;
      const standing = this.#standing(resource);
      if (standing === undefined || !local.takeRetry(standing)) continue;
      void ask({ kind: 'cleanup', resource, node, by: `holdfast on ${node}` });
    }
  }

  close(): void {
    for (const local of this.#copies.values()) local.close();
  }

  #standing(resource: ResourceId): Standing | undefined {
    const state = this.#around.state();
    return state.config && standingOf(state.config, state.facts(), resource, this.#around.self);
  }
}
