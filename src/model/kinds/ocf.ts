import type { AgentSpecs } from '../agent-spec.ts';
import type { Wanted } from '../readiness/needs.ts';
import { quoted } from '../shell-words.ts';
import { plainParts, type ResourceKind } from './kind.ts';
import type { Texts } from './parameters.ts';
import { wanted } from './wanted.ts';

type Pair = readonly [kind: Wanted['kind'], what: string | undefined];

/**
 * What the agents of `ocf:heartbeat` need, by their parameters. A default is only here if the agent has no other place to
 * look.
 */
const heartbeatAgents: Readonly<Record<string, (given: Texts) => readonly Pair[]>> = {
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

export const ocf: ResourceKind<AgentSpecs['ocf']> = {
  name: 'ocf',
  naming: {
    read(parts) {
      const [provider, type] = plainParts(parts, 2);
      return provider === undefined || type === undefined
        ? undefined
        : { kind: 'ocf', provider, type };
    },
    parts: ({ provider, type }) => [provider, type],
  },
  needs(parameters, { provider, type }) {
    const isKnown = provider === 'heartbeat' && Object.hasOwn(heartbeatAgents, type);
    const more = isKnown ? heartbeatAgents[type]?.(parameters) : undefined;
    return [
      { kind: 'agent', what: `ocf:${provider}:${type}` },
      ...(more ?? []).flatMap(([kind, what]) => wanted(kind, what)),
    ];
  },
  installed: ({ provider, type }) => ({
    test: `[ -x ${quoted(`/usr/lib/ocf/resource.d/${provider}/${type}`)} ]`,
    what: `ocf:${provider}:${type}`,
  }),
  hasRoles: true,
  setsAttributesAtStart: true,
  word: ({ type }) => type,
  mountPoint: ({ directory }, { type }) =>
    type === 'Filesystem' && directory ? directory.replace(/\/*$/, '/') : undefined,
  inPacemaker: ({ provider, type }) => ({ class: 'ocf', provider, type }),
};
