import { setTimeout as after } from 'node:timers/promises';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import type { Operation } from '../../model/operation.ts';
import { primitiveById } from '../../model/resources/resources.ts';
import { journal } from '../../runtime/journal.ts';
import { UserPaths } from '../../runtime/user-paths/user-paths.ts';
import { hasDefinedMemory, memoryAttribute, memoryIn } from './model/defined-memory.ts';

export const featurePort: FeaturePort = { open: (around) => new DefinitionPort(around) };

/** An operation waits this long for a file server that does not answer. */
const READ_MS = 3000;

/**
 * Reports the memory of a virtual machine (`auto-memory`) before each probe and start. No start is planned before the
 * probes are answered, so the first placement already knows it.
 */
class DefinitionPort implements Port {
  readonly #around: PortAround;

  constructor(around: PortAround) {
    this.#around = around;
  }

  prepare({ action, instance, meta, parameters }: Operation): Promise<void> | undefined {
    const isProbe = action === 'monitor' && meta.interval === '0';
    if ((!isProbe && action !== 'start') || parameters.config === undefined) return undefined;
    const { config } = this.#around.state();
    const primitive = primitiveById(config, primitiveOf(instance));
    if (config === undefined || primitive === undefined) return undefined;
    if (!hasDefinedMemory(config, primitive)) return undefined;
    // The agent itself reports a file that is missing: it may be on a file system that is not mounted yet.
    const reported = this.#report(primitive.id, parameters.config).catch(() => {});
    return Promise.race([reported, after(READ_MS, undefined, { ref: false })]);
  }

  async #report(resource: ResourceId, file: string): Promise<void> {
    const memory = memoryIn(String(await new UserPaths().read(file)));
    if (memory === undefined) {
      const remedy = 'add the element <memory>, or set `uses: { memory }`';
      journal('warning', `agent: ${resource}: ${file} names no amount of memory; ${remedy}`);
      return;
    }
    const { ask, self } = this.#around;
    await ask({
      kind: 'set-attribute',
      scope: 'kept',
      node: undefined,
      name: memoryAttribute(resource),
      value: String(memory),
      by: `holdfast on ${self}`,
    });
  }
}
