import { canonicalJson } from '../../../base/canonical-json.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { NodePart } from '../../../core/node/node-part.ts';
import { mayHaveVolumes, withVolumes } from '../model/parts.ts';

/** On the leader: puts the resources and rules that follow from the volumes into the configuration. Its text stays as it is. */
export class PartsWriter implements NodePart {
  #basis: readonly unknown[] = [];

  advance(context: NodeContext): void {
    const { config, configSource: source, configVersion: ifVersion } = context.state;
    if (!context.isLeading || config === undefined || !mayHaveVolumes(config)) {
      this.#basis = [];
      return;
    }
    const status = context.state.facts();
    const basis = [config, status.volumes];
    if (basis.every((it, at) => it === this.#basis[at])) return;
    const next = withVolumes(config, status);
    const about = { by: 'holdfast', what: 'follow the replicated directories' };
    const isDone =
      next === config ||
      canonicalJson(next) === canonicalJson(config) ||
      context.append({ kind: 'configure', config: next, source, ifVersion, ...about }) !==
        undefined;
    if (isDone) this.#basis = basis;
  }
}
