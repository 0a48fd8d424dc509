import { apiError } from '../../../api/api-error.ts';
import type { ApiRequest, ApiResponse, LocalReport } from '../../../api/requests.ts';
import { sortedEntries } from '../../../base/order.ts';
import { defaultNode, defaultOptions } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';

type SetAttribute = Extract<ApiRequest, { kind: 'set-attribute' }>;
type Scope = SetAttribute['scope'];

/** A value that this node has accepted and that is on its way into the log. */
interface Taken {
  readonly request: SetAttribute;
  /** Incarnation of the node to which the attribute belongs, when the value was accepted. */
  readonly incarnation: number;
}

type OnOwn = (request: SetAttribute, context: NodeContext) => void;

/** Longest value that an agent may set: a faulty program must not fill the log. */
const VALUE_MAX_CHARS = 4096;

/**
 * Attributes that resource agents set. This node accepts them immediately, whichever node leads, and proposes them
 * until the log shows them. Accepted values are read here from then on, so that an agent that writes and reads sees
 * its own value, and never waits.
 */
export class Attributes {
  readonly #proposals: PendingProposals;
  readonly #taken = new Map<string, Taken>();
  readonly #onOwn: OnOwn | undefined;

  constructor(proposals: PendingProposals, onOwn?: OnOwn) {
    this.#proposals = proposals;
    this.#onOwn = onOwn;
  }

  set(request: SetAttribute, context: NodeContext): ApiResponse {
    const { node, name, value, scope } = request;
    const { state } = context;
    const member = node === undefined ? undefined : state.member(node);
    if (node !== undefined && member === undefined) {
      return apiError('not-found', `there is no node ${node}`);
    }
    if ((value?.length ?? 0) > VALUE_MAX_CHARS) {
      return apiError(
        'bad-request',
        `the value of ${name} has more than ${VALUE_MAX_CHARS} characters`,
      );
    }
    if (scope === 'incarnation' && member?.presence !== 'joined') {
      return apiError('unsafe', `${node ?? 'the cluster'} is no working member now`);
    }
    const changed = this.#take(request, member?.incarnation ?? 0, context);
    return { kind: 'done', changed, index: state.index, plan: undefined };
  }

  /** Something that this node reports about itself, until its incarnation ends. Repeated only if the log says otherwise. */
  setOwn(name: string, value: string | undefined, context: NodeContext): void {
    const { self: node, incarnation, state } = context;
    const by = `holdfast on ${node}`;
    const request = { kind: 'set-attribute', scope: 'incarnation', node, name, value, by } as const;
    const taken = this.#taken.get(keyOf(request));
    const isKnown = taken?.incarnation === incarnation;
    const known = isKnown ? taken.request.value : valueIn(state, request);
    if (known !== value) this.#take(request, incarnation, context);
    this.#onOwn?.(request, context);
  }

  /** @returns whether the value is new */
  #take(request: SetAttribute, incarnation: number, context: NodeContext): boolean {
    const key = keyOf(request);
    const isNews = valueIn(context.state, request) !== request.value || this.#taken.has(key);
    if (isNews) this.#propose(key, { request, incarnation }, context);
    return isNews;
  }

  #propose(key: string, taken: Taken, context: NodeContext): void {
    const { node, name, value, scope, by } = taken.request;
    const { incarnation } = taken;
    this.#taken.set(key, taken);
    this.#proposals.drop(key);
    const isSettled = (state: ClusterState): boolean => {
      const isOver =
        (node !== undefined && state.member(node) === undefined) ||
        (scope === 'incarnation' && !isCurrent(state, node, incarnation));
      if (!isOver && valueIn(state, taken.request) !== value) return false;
      if (this.#taken.get(key) === taken) this.#taken.delete(key);
      return true;
    };
    const common = { name, value, by, atMs: context.wallMs };
    if (scope === 'kept') {
      this.#proposals.add(key, { kind: 'keep-attribute', node, ...common }, isSettled, context.now);
    } else if (node !== undefined) {
      this.#proposals.add(
        key,
        { kind: 'attribute', node, incarnation, ...common },
        isSettled,
        context.now,
      );
    }
  }

  /** Everything that a resource agent may ask for, from this node's own applied state. */
  report(context: NodeContext): LocalReport {
    const { state, self } = context;
    const facts = state.facts();
    const { options = defaultOptions, nodes = {}, name = '', resources = [] } = state.config ?? {};
    return {
      self,
      cluster: name,
      clusterId: state.clusterId,
      quorate: context.raft.leader !== undefined,
      leader: context.raft.leader,
      options,
      resources,
      facts,
      shared: this.#values(state, 'kept', undefined, {}),
      nodes: facts.members.map(({ node }) => ({
        node,
        standby: (nodes[node] ?? defaultNode).standby,
        maintenance: (nodes[node] ?? defaultNode).maintenance,
        configured: (nodes[node] ?? defaultNode).attributes,
        kept: this.#values(state, 'kept', node, {}),
        transient: this.#values(state, 'incarnation', node, {}),
      })),
    };
  }

  #values(
    state: ClusterState,
    scope: Scope,
    node: NodeId | undefined,
    none: Readonly<Record<string, string>>,
  ): Readonly<Record<string, string>> {
    const values: Record<string, string> = { ...(allIn(state, scope, node) ?? none) };
    for (const { request, incarnation } of this.#taken.values()) {
      if (request.scope !== scope || request.node !== node) continue;
      if (scope === 'incarnation' && !isCurrent(state, node, incarnation)) continue;
      if (request.value === undefined) delete values[request.name];
      else values[request.name] = request.value;
    }
    return Object.fromEntries(sortedEntries(new Map(Object.entries(values))));
  }
}

function keyOf({ scope, node, name }: SetAttribute): string {
  return `attribute ${scope} ${node ?? ''} ${name}`;
}

function isCurrent(state: ClusterState, node: NodeId | undefined, incarnation: number): boolean {
  const member = node === undefined ? undefined : state.member(node);
  return member?.presence === 'joined' && member.incarnation === incarnation;
}

function allIn(
  state: ClusterState,
  scope: Scope,
  node: NodeId | undefined,
): Readonly<Record<string, string>> | undefined {
  if (scope === 'kept') return state.kept(node);
  return node === undefined ? undefined : state.member(node)?.attributes;
}

function valueIn(state: ClusterState, { scope, node, name }: SetAttribute): string | undefined {
  return allIn(state, scope, node)?.[name];
}
