import { unreachable } from '../../base/assert.ts';
import { readContainer } from '../../features/containers/model/container.ts';
import { agentName } from '../agent-spec.ts';
import type { PrimitiveConfig } from '../config.ts';
import type { ResourceId } from '../ids.ts';
import { unitName } from '../unit-name.ts';
import { splitWords } from '../words.ts';

export const needKinds = [
  /** `ocf:heartbeat:pgsql`, `lsb:exim4`, `check:check_http` */
  'agent',
  'unit',
  /** A name, or an absolute path. */
  'program',
  'directory',
  'file',
  /** The path of a block device. */
  'disk',
  /** The name of a network device. */
  'device',
  /** Floating addresses, as the parameter `ip` has them: the host needs a network for them. */
  'address',
  /** `192.0.2.1:80`, `[::]:80`; `*:80` for all addresses of both families. */
  'port',
  /** The name of a resource of DRBD. It can start without them, so only `apply` asks for this. */
  'drbd-handlers',
  /** The name of the image of a container. */
  'image',
  /** The package with the DNS server by which containers find each other. */
  'container-dns',
] as const;

/** Something that a host must have, or must have free, so that a resource can start there. */
export interface Need {
  readonly resource: ResourceId;
  readonly kind: (typeof needKinds)[number];
  readonly what: string;
  /** For a port: resources and units whose hold on it is no obstacle. */
  readonly sharedWith?: readonly string[];
  /** For an address: the parameters of these names. */
  readonly device?: string | undefined;
  readonly prefix?: string | undefined;
  /** For DRBD: its configuration, if that is not in the usual place. */
  readonly file?: string | undefined;
  /** For an image: a start downloads it if it is missing. */
  readonly mayPull?: boolean;
}

type Parameters = PrimitiveConfig['parameters'];
type Wanted = readonly [kind: Need['kind'], what: string | undefined];

/**
 * What the agents of `ocf:heartbeat` need, by their parameters. A default is only here if the agent has no other place to
 * look.
 */
const heartbeatAgents: Readonly<Record<string, (given: Parameters) => readonly Wanted[]>> = {
  anything: ({ binfile }) => [['program', binfile]],
  apache: ({ configfile }) => [['file', configfile]],
  docker: () => [['program', 'docker']],
  Filesystem: ({ device }) => [['disk', device?.startsWith('/dev/') ? device : undefined]],
  IPaddr2: ({ nic }) => [['device', nic?.replace(/:.*/, '')]],
  mysql: ({ binary = 'mysqld_safe', config, datadir }) => [
    ['program', binary],
    ['file', config],
    ['file', datadir],
  ],
  nginx: ({ httpd = 'nginx', configfile }) => [
    ['program', httpd],
    ['file', configfile],
  ],
  pgsql: ({ pgctl = '/usr/bin/pg_ctl', pgdata }) => [
    ['program', pgctl],
    ['file', pgdata],
  ],
  podman: () => [['program', 'podman']],
  redis: ({ bin = '/usr/bin/redis-server', config }) => [
    ['program', bin],
    ['file', config],
  ],
  VirtualDomain: ({ config }) => [
    ['program', 'virsh'],
    ['file', config],
  ],
};

/** What the definition of a resource says about its host, the most basic need first. */
export function needsOf({
  id: resource,
  agent,
  parameters,
}: Pick<PrimitiveConfig, 'id' | 'agent' | 'parameters'>): readonly Need[] {
  if (agent.kind === 'address') {
    const { ip = '', device, prefix } = parameters;
    return [{ resource, kind: 'address', what: ip, device, prefix }];
  }
  if (agent.kind === 'container') return containerNeeds(resource, parameters);
  return wantedBy(agent, parameters).flatMap(([kind, what]) =>
    what === undefined || what === '' ? [] : [{ resource, kind, what }],
  );
}

function containerNeeds(resource: ResourceId, parameters: Parameters): readonly Need[] {
  const { image, pull, aliases, volumes, ports } = readContainer(parameters).spec;
  const need = (kind: Need['kind'], what: string): Need => ({ resource, kind, what });
  return [
    need('program', 'podman'),
    { ...need('image', image), mayPull: pull !== 'never' },
    ...(aliases.length === 0 ? [] : [need('container-dns', 'aardvark-dns')]),
    ...volumes
      .flatMap((volume) => /^\/[^:]*(?=:)/.exec(volume) ?? [])
      .map((path) => need('file', path)),
    ...ports
      .filter(({ protocol, hostPort }) => protocol === 'tcp' && !hostPort.includes('-'))
      .map(({ address = '0.0.0.0', hostPort }) => need('port', `${address}:${hostPort}`)),
  ];
}

function wantedBy(
  agent: Exclude<PrimitiveConfig['agent'], { readonly kind: 'address' | 'container' }>,
  parameters: Parameters,
): readonly Wanted[] {
  switch (agent.kind) {
    case 'ocf': {
      const isKnown = agent.provider === 'heartbeat' && Object.hasOwn(heartbeatAgents, agent.type);
      const more = isKnown ? heartbeatAgents[agent.type]?.(parameters) : undefined;
      return [['agent', agentName(agent)], ...(more ?? [])];
    }
    case 'systemd':
      return [['unit', unitName(agent.unit)]];
    case 'lsb':
      return [['agent', agentName(agent)]];
    case 'check':
      return [
        agent.program === '' ? ['program', programOf(parameters)] : ['agent', agentName(agent)],
      ];
    case 'process':
      return [
        ['program', programOf(parameters)],
        ['directory', parameters.directory],
        [
          'port',
          /^\d+$/.test(parameters.ready ?? '') ? `127.0.0.1:${parameters.ready}` : undefined,
        ],
      ];
    case 'fence':
      return [];
    default:
      return unreachable(agent);
  }
}

/** The program of a command; undefined if only a shell, or a `PATH` of its own, could find it. */
function programOf({
  command = '',
  shell,
  directory = '/',
  environment = '',
}: Parameters): string | undefined {
  const [program] = shell === 'yes' ? [] : (splitWords(command) ?? []);
  if (program === undefined || program.startsWith('/')) return program;
  if (program.includes('/'))
    return `${directory.replace(/\/$/, '')}/${program.replace(/^\.\//, '')}`;
  return /\bPATH=/.test(environment) ? undefined : program;
}

/** Whether a value from outside is a list of needs. */
export function isNeeds(value: unknown): value is readonly Need[] {
  const isText = (item: unknown): boolean => typeof item === 'string';
  return (
    Array.isArray(value) &&
    value.every((item) => {
      const {
        resource,
        kind,
        what,
        sharedWith = [],
        device = '',
        prefix = '',
        file = '',
      } = Object(item);
      const isList = Array.isArray(sharedWith) && sharedWith.every(isText);
      return (
        needKinds.includes(kind) && isList && [resource, what, device, prefix, file].every(isText)
      );
    })
  );
}
