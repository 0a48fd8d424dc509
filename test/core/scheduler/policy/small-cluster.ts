import type {
  ConstraintInput,
  InstanceInput,
  LocationInput,
  MetaInput,
  NodeStateInput,
  PolicyInput,
  PolicyOptions,
  ResourceInput,
} from '../../../../src/core/scheduler/policy/input.ts';

const agent = {
  standard: 'ocf',
  provider: 'heartbeat',
  type: 'Dummy',
  isFenceDevice: false,
  isConnection: false,
};

const options: PolicyOptions = {
  isSymmetric: true,
  isMaintenance: false,
  stopsAll: false,
  stopsRemoved: true,
  fencing: 'off',
  fenceAction: 'reboot',
  fencesUnseen: true,
  fencesTogether: false,
  hasWatchdogFencing: false,
  withoutQuorum: 'stop',
  startFailureIsFatal: true,
  placement: 'default',
  probes: true,
  health: { strategy: 'none', base: 0, red: -1_000_000, yellow: 0, green: 0 },
  locksOnShutdown: false,
  lockLimitS: 0,
};

export function primitive(id: string, meta: MetaInput = {}): ResourceInput {
  return {
    id,
    kind: 'primitive',
    agent,
    meta,
    defaults: {},
    parameters: {},
    operations: [],
    utilization: {},
    children: [],
    bundle: undefined,
  };
}

export function group(id: string, children: readonly ResourceInput[]): ResourceInput {
  return { ...primitive(id), kind: 'group', children };
}

export function clone(id: string, child: ResourceInput, meta: MetaInput = {}): ResourceInput {
  return { ...primitive(id, meta), kind: 'clone', children: [child] };
}

/** An instance that is `started`, `promoted`, known not to run, or started and then failed. */
export function instance(
  resource: string,
  state: 'started' | 'promoted' | 'stopped' | 'failed',
): InstanceInput {
  if (state !== 'failed') return { resource, role: state };
  return { resource, role: 'started', failed: { task: 'monitor', intervalMs: 10_000 } };
}

export interface SmallNode {
  readonly name: string;
  readonly isUp?: boolean;
  readonly attributes?: Readonly<Record<string, string>>;
  readonly instances?: readonly InstanceInput[];
}

export function prefer(id: string, resource: string, node: string, score: number): LocationInput {
  return {
    kind: 'location',
    id,
    resources: [resource],
    role: undefined,
    discovery: 'always',
    node: { name: node, score },
    rules: [],
  };
}

export function together(
  id: string,
  dependent: string,
  primary: string,
  score = 1_000_000,
): ConstraintInput {
  return {
    kind: 'colocation',
    id,
    score,
    attribute: undefined,
    influence: undefined,
    dependent: { resource: dependent, role: undefined },
    primary: { resource: primary, role: undefined },
    sets: [],
  };
}

export function startAfter(id: string, first: string, then: string): ConstraintInput {
  return {
    kind: 'order',
    id,
    strength: 'mandatory',
    symmetrical: undefined,
    requiresAll: undefined,
    first: { resource: first, action: undefined },
    then: { resource: then, action: undefined },
    sets: [],
  };
}

export interface SmallCluster {
  readonly options?: Partial<PolicyOptions>;
  readonly isQuorate?: boolean;
  readonly nodes: readonly SmallNode[];
  readonly resources: readonly ResourceInput[];
  readonly constraints?: readonly ConstraintInput[];
}

/** A policy input of few words. */
export function smallCluster(given: SmallCluster): PolicyInput {
  return {
    nowS: 1_000_000,
    options: { ...options, ...given.options },
    isQuorate: given.isQuorate ?? true,
    nodes: given.nodes.map(({ name }) => ({
      id: name,
      name,
      kind: 'member',
      attributes: {},
      utilization: {},
    })),
    resources: given.resources,
    constraints: given.constraints ?? [],
    tickets: [],
    states: given.nodes.map((node) => stateOf(node)),
    leader: undefined,
  };
}

function stateOf({
  name,
  isUp = true,
  attributes = {},
  instances = [],
}: SmallNode): NodeStateInput {
  return {
    id: name,
    name,
    isMember: isUp,
    isOnline: isUp,
    join: isUp ? 'member' : 'down',
    expected: 'member',
    wasFenced: false,
    isMaintenance: false,
    attributes,
    instances,
  };
}
