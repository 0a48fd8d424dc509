import type { AgentSpecs } from '../../model/agents/agent-spec.ts';
import type { ResourceKind } from '../../model/kinds/kind.ts';
import { databaseParameters } from './model/parameters.ts';

declare module '../../model/agents/agent-spec.ts' {
  interface AgentSpecs {
    /** One copy of a replicated PostgreSQL. `instance`: that of its unit, such as `15-main`. */
    readonly postgresql: { readonly kind: 'postgresql'; readonly instance?: string };
  }
}

function unit({ instance }: AgentSpecs['postgresql']): string {
  return instance === undefined ? 'postgresql.service' : `postgresql@${instance}.service`;
}

export const resourceKind: ResourceKind<AgentSpecs['postgresql']> = {
  name: 'postgresql',
  naming: {
    read([instance, ...more]) {
      if (instance === undefined) return { kind: 'postgresql' };
      const isValid = more.length === 0 && /^\d+-\w+$/.test(instance);
      return isValid ? { kind: 'postgresql', instance } : undefined;
    },
    parts: ({ instance }) => (instance === undefined ? [] : [instance]),
  },
  summary: 'Runs PostgreSQL with one primary, and a replica on each other node',
  needs: () => [{ kind: 'unit', what: 'postgresql.service' }],
  installed: () => ({ what: 'systemd:postgresql', unit: 'postgresql.service' }),
  writesSharedData: () => true,
  watchesCopies: true,
  needsCluster: "is a replicated database, and only the cluster's log knows which copy is current",
  parameters: databaseParameters,
  unit,
  service: unit,
  word: () => 'postgresql',
};
