import type { ApiRequest, ApiResponse } from '../../../api/requests.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { NodeId } from '../../../model/ids.ts';
import { runErrand } from './run-errand.ts';

/** Time between two attempts, in ms: the leader may be changing. */
const AGAIN_MS = 2000;

type State = Pick<ClusterState, 'config' | 'configSource' | 'configVersion' | 'member'>;
type Configure = Extract<ApiRequest, { readonly kind: 'configure' }>;

/**
 * Gives the node of a shared witness the role `witness` in the configuration of its cluster: before it joins, and
 * again if a file has taken it away, which is possible below `SHARED_WITNESS_LEVEL`.
 */
export class OwnRole {
  readonly #node: NodeId;
  readonly #configure: (request: Configure) => Promise<ApiResponse>;
  #againAtMs = 0;
  /** The version of the configuration into whose text the role cannot be written. */
  #unreadable: number | undefined;

  constructor(node: NodeId, configure: (request: Configure) => Promise<ApiResponse>) {
    this.#node = node;
    this.#configure = configure;
  }

  /** Whether the role is set. If not, requests it. */
  check(state: State): boolean {
    const nodes = state.config?.nodes ?? {};
    const isSet = Object.hasOwn(nodes, this.#node) && nodes[this.#node]?.role === 'witness';
    if (isSet || state.member(this.#node) === undefined) return isSet;
    if (state.configVersion !== this.#unreadable && performance.now() >= this.#againAtMs)
      void this.#request(state).catch(() => {});
    return false;
  }

  async #request({ config, configSource, configVersion: ifVersion }: State): Promise<void> {
    if (config === undefined) return;
    this.#againAtMs = Number.POSITIVE_INFINITY;
    const node = this.#node;
    try {
      const edited = await runErrand({ kind: 'role', node, config, source: configSource });
      if (edited.kind === 'unreadable') {
        this.#unreadable = ifVersion;
        return;
      }
      const change = { config: edited.config, source: edited.source, ifVersion };
      const what = `node role ${node} witness`;
      await this.#configure({ kind: 'configure', ...change, by: node, what, dryRun: false });
    } finally {
      this.#againAtMs = performance.now() + AGAIN_MS;
    }
  }
}
