import { pullPolicies } from '../../features/containers/model/container.ts';
import type {
  AgentActionAdvice,
  AgentMetadata,
  AgentParameter,
} from '../../model/agent-metadata.ts';
import type { AgentSpec } from '../../model/agent-spec.ts';

function parameter(
  name: string,
  summary: string,
  more: Partial<AgentParameter> = {},
): AgentParameter {
  return {
    name,
    summary,
    required: false,
    reloadable: false,
    uniqueGroup: undefined,
    type: 'string',
    values: [],
    default: undefined,
    ...more,
  };
}

function action(name: string, timeoutMs: number, intervalMs?: number): AgentActionAdvice {
  return { name, timeoutMs, intervalMs, depth: undefined, role: undefined };
}

const actions: readonly AgentActionAdvice[] = [
  action('start', 60_000),
  action('stop', 60_000),
  action('monitor', 20_000, 10_000),
  action('validate-all', 20_000),
];

const address: AgentMetadata = {
  name: 'address',
  version: '1',
  summary: 'Floating IP address, IPv4 or IPv6',
  parameters: [
    parameter(
      'ip',
      'Address, also as ADDRESS/PREFIX; several with commas; ranges as FIRST-LAST/PREFIX',
      { required: true, uniqueGroup: 'ip' },
    ),
    parameter('prefix', 'Length of the network prefix; found from the network', {
      type: 'integer',
    }),
    parameter('device', 'Network device; found from the network'),
    parameter(
      'announce',
      'Time between repeated announcements (gratuitous ARP), in addition to those at each change',
    ),
  ],
  actions,
};

const process_: AgentMetadata = {
  name: 'process',
  version: '1',
  summary: 'Starts and supervises a command',
  parameters: [
    parameter('command', 'Command line; must stay in the foreground', { required: true }),
    parameter('shell', 'Run the command by sh -c', {
      type: 'select',
      values: ['yes', 'no'],
      default: 'no',
    }),
    parameter('user', 'User of the command', { default: 'root' }),
    parameter('directory', 'Working directory of the command', { default: '/' }),
    parameter('environment', 'NAME=VALUE, separated by blanks'),
    parameter(
      'ready',
      'Port, HOST:PORT, URL, unix:SOCKET (HTTP) or command that shows when it is ready',
    ),
    parameter('stop-signal', 'Signal that stops it', { default: 'SIGTERM' }),
    parameter('limits', 'Limits such as nofile=65536 core=unlimited memlock=64M'),
  ],
  actions,
};

const container: AgentMetadata = {
  name: 'container',
  version: '1',
  summary: 'Runs the image of a container with podman',
  parameters: [
    parameter('image', 'Image, such as docker.io/library/nginx:1.27', { required: true }),
    parameter('pull', 'When a start downloads the image', {
      type: 'select',
      values: pullPolicies,
      default: 'missing',
    }),
    parameter('command', 'Command line, instead of that of the image'),
    parameter('entrypoint', 'Program and first arguments, instead of those of the image'),
    parameter('user', 'User in the container, also as USER:GROUP'),
    parameter('workdir', 'Working directory in the container'),
    parameter('ports', 'Published ports such as 80 8080:80 192.0.2.10:53:53/udp'),
    parameter('volumes', 'Volumes such as /srv/www:/var/www:ro NAME:/data'),
    parameter('env.NAME', 'Value of the variable NAME, or secret://SECRET'),
    parameter('secret.NAME', 'Content of the file /run/secrets/NAME, usually secret://SECRET'),
    parameter('network', 'host, none, or the name of a network of podman on this node'),
    parameter('aliases', 'More names of the container in that network'),
    parameter(
      'health',
      'Port or URL on the host, command in the container, or `image` for the check of the image',
    ),
    parameter('fall', 'Number of consecutive failed health checks that count as a failure', {
      type: 'integer',
      default: '3',
    }),
    parameter('stop-signal', 'Signal that stops it, instead of that of the image'),
    parameter('options', 'More options of podman run'),
  ],
  actions,
};

/** What the agent `check` and monitoring plugins have in common. */
const verdictParameters: readonly AgentParameter[] = [
  parameter('fall', 'Number of consecutive bad results that count as a failure', {
    type: 'integer',
    default: '3',
  }),
  parameter('rise', 'Number of consecutive good results that end a failure', {
    type: 'integer',
    default: '1',
  }),
  parameter(
    'attribute',
    'Attribute of the node that gets the result, ok or failed, for rules; the resource itself does not fail then',
  ),
];

const plugin: AgentMetadata = {
  name: 'check',
  version: '',
  summary: 'Monitoring plugin: running while the plugin reports no problem',
  parameters: [parameter('arguments', 'Arguments of the plugin'), ...verdictParameters],
  actions,
};

const check: AgentMetadata = {
  name: 'check',
  version: '1',
  summary: 'Runs a command regularly; any exit code but 0 means failed',
  parameters: [
    parameter('command', 'Command line of the check', { required: true }),
    parameter('shell', 'Run the command by sh -c', {
      type: 'select',
      values: ['yes', 'no'],
      default: 'no',
    }),
    parameter('user', 'User of the command', { default: 'root' }),
    ...verdictParameters,
  ],
  actions,
};

/** The descriptions of agents that do not describe themselves; undefined for OCF agents, which do. */
export function builtInMetadata(agent: AgentSpec): AgentMetadata | undefined {
  switch (agent.kind) {
    case 'address':
      return address;
    case 'process':
      return process_;
    case 'container':
      return container;
    case 'systemd':
      return { name: agent.unit, version: '', summary: 'systemd unit', parameters: [], actions };
    case 'lsb':
      return { name: agent.script, version: '', summary: 'init script', parameters: [], actions };
    case 'check':
      return agent.program === '' ? check : { ...plugin, name: agent.program };
    case 'ocf':
      return undefined;
  }
}
