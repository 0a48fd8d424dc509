import type { AgentSpecs } from '../agents/agent-spec.ts';
import type { ResourceKind } from './kind.ts';

export const fence: ResourceKind<AgentSpecs['fence']> = {
  name: 'fence',
  naming: {
    // Fence agents of cluster-glue have a family before their name: `external/ipmi`.
    read: ([type = '', ...rest]) =>
      rest.length === 0 && /^[\w.-]+(?:\/[\w.-]+)?$/.test(type)
        ? { kind: 'fence', type }
        : undefined,
    parts: ({ type }) => [type],
  },
  publicNames: [
    'ip',
    'ipaddr',
    'ipport',
    'port',
    'plug',
    'lanplus',
    'method',
    'ssl',
    'devices',
    'aptpl',
    'logfile',
  ],
  installed: ({ type }) => ({ what: type, program: type }),
  fenceAgent: ({ type }) => type,
};
