import type { Reader, Values } from '../../model/arguments/argument.ts';
import { readers } from '../../model/arguments/read-arguments.ts';
import { LOWEST_LEVEL } from '../../model/former-levels.ts';
import type { NodeId } from '../../model/ids.ts';

/** Requests about nodes and about the cluster as a whole. */
export const nodeRequests = {
  /** Stops everything on all nodes in good order, or starts it again; the configuration stays as it is. */
  halt: {
    route: 'POST /v1/halt',
    role: 'operate',
    args: {
      on: { type: 'flag', means: 'true stops the cluster, false starts it' },
      until: { choice: ['boot', 'start'], default: 'boot' },
    },
    text: ({ on }: Values): string =>
      on === true ? 'stop the whole cluster' : 'start the cluster',
  },
  disruption: {
    route: 'POST /v1/disruption',
    role: 'operate',
    args: {
      id: { type: 'change', means: 'chosen by the caller' },
      what: { type: 'change', optional: true, means: 'without it, the hold ends' },
    },
    text: ({ what }: Values): string =>
      what === undefined ? 'free the guard' : `hold the guard for ${what}`,
    means:
      '`done`: for 60 s no other [voluntary stop](../reference/special-cases-placement.md#the-guard) begins',
  },
  /** Moves everything away from the asked node, then ends its membership. */
  leave: {
    route: 'POST /v1/leave',
    role: 'admin',
    args: {
      keepReleased: {
        type: 'flag',
        optional: true,
        means: 'leave the resources running that are in maintenance',
      },
    },
    text: (): string => 'shut this node down',
    means: '`done`; only root can start the node again',
  },
  'remove-node': {
    route: 'DELETE /v1/nodes/{node}',
    role: 'admin',
    args: { node: { type: 'node' } },
    text: ({ node }: Values): string => `remove ${node}`,
    request: ({ node }: Pick<RemoveNode, 'node'>, by: string): RemoveNode => ({
      kind: 'remove-node',
      node,
      newDatagramSecret: undefined,
      by,
    }),
  },
  recover: {
    route: 'POST /v1/recovery',
    role: 'admin',
    args: {
      lost: { listOf: readers.node as Reader<NodeId>, max: 1000 },
      dryRun: { type: 'flag', default: false },
    },
    text: ({ lost, dryRun }: Values): string | undefined =>
      dryRun === true ? undefined : `continue without ${lost}, confirming the loss`,
    request: (args: Pick<Recover, 'lost' | 'dryRun'>, by: string): Recover => ({
      kind: 'recover',
      ...args,
      newDatagramSecret: undefined,
      by,
    }),
    means:
      '`done`: these nodes are removed, also without a quorum. If one still runs, its resources run twice',
  },
  'transfer-leadership': {
    route: 'POST /v1/leadership',
    role: 'operate',
    args: { to: { type: 'node', optional: true, means: 'without it, the leader chooses' } },
    text: ({ to }: Values): string => `transfer leadership${to === undefined ? '' : ` to ${to}`}`,
  },
  /** Applied by the asked node immediately; the log follows. */
  'set-attribute': {
    route: 'POST /v1/attributes',
    role: 'configure',
    args: {
      node: { type: 'node', optional: true, means: 'without it, the whole cluster' },
      name: { type: 'attribute' },
      value: { type: 'text', optional: true, means: 'without it, the attribute is deleted' },
      scope: { choice: ['incarnation', 'kept'], default: 'incarnation' },
    },
    check: ({ node, scope }: Values): string | undefined =>
      node === undefined && scope !== 'kept'
        ? "an attribute of the whole cluster needs the scope 'kept'"
        : undefined,
    text: ({ name, node = 'the cluster', value }: Values): string =>
      `${value === undefined ? 'delete' : 'set'} attribute ${name} of ${node}`,
    means:
      '`done`: the asked node has the value. It is stored only when the `facts` of `GET /v1/local` show it',
  },
  /** For resource agents: answered from the applied state of the asked node, without the leader. */
  local: {
    route: 'GET /v1/local',
    role: 'view',
    answer: 'local',
    means: '`local`: what resource agents ask, from the state of this node alone',
  },
  /** How far the packages are that the asked node sends, and how its own last installation ended. */
  upgrades: {
    route: 'GET /v1/upgrades',
    role: 'view',
    answer: 'upgrades',
    means: '`transfers` of packages from this node, `installed`: result of its last installation',
  },
  'upgrade-node': {
    route: 'POST /v1/upgrades',
    role: 'admin',
    args: {
      node: { type: 'node' },
      file: { type: 'path', optional: true, means: 'a package on the asked node' },
      version: {
        type: 'text',
        optional: true,
        means: 'instead of a file: from the repository of the node, such as `0.2.1300-1`',
      },
    },
    check: ({ file, version }: Values): string | undefined =>
      (file === undefined) === (version === undefined)
        ? 'either file or version is required, not both'
        : undefined,
    text: ({ node }: Values): string => `upgrade ${node}`,
    means: '`done`: the transfer has begun',
  },
  'replace-ca': {
    route: 'POST /v1/authority',
    role: 'admin',
    text: (): string => 'replace the CA',
    means:
      '`done`: the cluster has [a new CA](security.md#the-key-of-the-ca); `authority` in the status names the nodes with its key',
  },
  'raise-level': {
    route: 'POST /v1/level',
    role: 'admin',
    args: { listed: { type: 'flag', default: false } },
    text: (): string => 'raise the feature level',
    means:
      '`done`: the feature level is the highest that all nodes support. If resources would behave differently, the refusal lists them, and `listed` accepts that',
  },
  'lower-level': {
    route: 'POST /v1/level/lower',
    role: 'admin',
    args: {
      level: { whole: [LOWEST_LEVEL as number, 1000] },
      dryRun: { type: 'flag', default: false },
    },
    text: ({ level, dryRun }: Values): string | undefined =>
      dryRun === true ? undefined : `lower the feature level to ${level}`,
    request: (args: Pick<LowerLevel, 'level' | 'dryRun'>, by: string): LowerLevel => ({
      kind: 'lower-level',
      ...args,
      by,
    }),
    means:
      '`done`: the cluster has [that level](../guides/upgrade.md#going-back), and no past events',
  },
} as const;

interface LowerLevel {
  readonly kind: 'lower-level';
  readonly level: number;
  readonly dryRun: boolean;
  /** The version of the configuration that the agent has checked. */
  readonly ifVersion?: number;
  readonly by: string;
}

interface RemoveNode {
  readonly kind: 'remove-node';
  readonly node: NodeId;
  /**
   * A new datagram key (base64), so that the key of the removed node is useless immediately. The agent adds it: a client
   * must not choose it.
   */
  readonly newDatagramSecret: string | undefined;
  readonly by: string;
}

interface Recover extends Pick<RemoveNode, 'newDatagramSecret' | 'by'> {
  readonly kind: 'recover';
  readonly lost: readonly NodeId[];
  readonly dryRun: boolean;
}
