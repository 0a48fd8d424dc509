import type { Values } from '../../model/arguments/argument.ts';
import { harmlessActions } from '../../model/operation.ts';

export const resourceRequests = {
  move: {
    route: 'POST /v1/resources/{resource}/move',
    role: 'operate',
    args: {
      resource: { type: 'resource' },
      to: { type: 'node', optional: true, means: 'without it, the best other node' },
    },
    text: ({ resource, to }: Values): string =>
      `move ${resource}${to === undefined ? '' : ` to ${to}`}`,
  },
  restart: {
    route: 'POST /v1/resources/{resource}/restart',
    role: 'operate',
    args: {
      resource: { type: 'resource' },
      together: { type: 'flag', optional: true, means: 'all copies at the same time' },
      stoppedOn: {
        type: 'node',
        optional: true,
        means: 'only start the unit that was stopped by hand on this node',
      },
    },
    text: ({ resource, together, stoppedOn }: Values): string =>
      stoppedOn !== undefined
        ? `start ${resource} on ${stoppedOn}`
        : `restart ${resource}${together === true ? ', all copies together' : ''}`,
  },
  switch: {
    route: 'POST /v1/resources/{resource}/switch',
    role: 'operate',
    args: {
      resource: { type: 'resource' },
      stopped: { type: 'flag' },
      dryRun: { type: 'flag', default: false },
    },
    text: ({ resource, stopped, dryRun }: Values): string | undefined =>
      dryRun === true ? undefined : `${stopped ? 'stop' : 'start'} ${resource}`,
    means:
      '`done`. Only for a node that [continues alone](../guides/two-nodes.md#while-one-node-is-away); otherwise change the configuration',
  },
  cleanup: {
    route: 'POST /v1/cleanup',
    role: 'operate',
    args: {
      resource: { type: 'resource', optional: true, means: 'without it, all resources' },
      node: { type: 'node', optional: true, means: 'without it, all nodes' },
    },
    text: (where: Values): string => `clear the failures of ${placeText(where)}`,
  },
  refresh: {
    route: 'POST /v1/refresh',
    role: 'operate',
    args: {
      resource: { type: 'resource', optional: true, means: 'without it, all resources' },
      node: { type: 'node', optional: true, means: 'without it, all nodes' },
    },
    text: (where: Values): string => `probe again ${placeText(where)}`,
  },
  /** Runs a harmless operation now, or shows the last one that the cluster ordered; on the asked node. */
  debug: {
    route: 'POST /v1/resources/{resource}/debug',
    role: 'operate',
    args: {
      resource: { type: 'resource' },
      action: { type: 'operation' },
      trace: { type: 'flag', default: false, means: 'needs `admin` if the resource uses secrets' },
    },
    text: ({ action, resource }: Values): string =>
      harmlessActions.includes(String(action))
        ? `run ${action} of ${resource} by hand`
        : `show the last ${action} of ${resource}`,
    answer: 'debug',
    means: 'the `environment` of the agent, its `result`, and its `steps`',
  },
  agents: {
    route: 'GET /v1/agents',
    role: 'view',
    answer: 'agents',
    means: '`agents`: those installed on the asked node',
  },
  agent: {
    route: 'GET /v1/agents/{agent}',
    role: 'operate',
    args: { agent: { type: 'agent' } },
    answer: 'agent',
    means: '`metadata`; runs the agent to get it',
  },
  'check-agent': {
    route: 'POST /v1/agents/{agent}/check',
    role: 'configure',
    args: {
      agent: { type: 'agent' },
      parameters: { type: 'texts', default: {} },
      meta: { type: 'texts', default: {}, means: 'meta attributes, such as those of its clone' },
    },
    answer: 'agent-check',
    means: '`doubts`; runs the agent as root with these parameters',
  },
  'check-health': {
    route: 'POST /v1/health-check',
    role: 'configure',
    args: {
      check: {
        type: 'text',
        means: 'as in [`health`](../concepts/health.md), like the optional arguments',
      },
      address: { type: 'text', means: 'the IP address to ask' },
      timeoutMs: { whole: [50, 20_000], default: 500 },
      status: { type: 'text', optional: true },
      text: { type: 'text', optional: true },
      host: { type: 'text', optional: true },
      ca: { type: 'text', optional: true },
      verify: { type: 'flag', optional: true },
      connectOnly: { type: 'flag', optional: true },
    },
    answer: 'agent-check',
    means: '`doubts`: why the check fails from this node; runs a command as root',
  },
} as const;

function placeText({ resource, node }: Values): string {
  return `${resource ?? 'all resources'}${node === undefined ? '' : ` on ${node}`}`;
}
