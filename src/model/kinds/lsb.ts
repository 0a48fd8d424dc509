import type { AgentSpecs } from '../agents/agent-spec.ts';
import { databaseServices } from './database-services.ts';
import { plainParts, type ResourceKind } from './kind.ts';
import { builtInMetadata } from './parameters.ts';

export const lsb: ResourceKind<AgentSpecs['lsb']> = {
  name: 'lsb',
  naming: {
    read(parts) {
      // An init script may be in any directory if its absolute path is given.
      const isPath = /^(?:\/[\w-][\w.-]*)+$/.test(parts.join(':'));
      const [script] = isPath ? parts : plainParts(parts, 1);
      return script === undefined ? undefined : { kind: 'lsb', script };
    },
    parts: ({ script }) => [script],
  },
  metadata: ({ script }) => builtInMetadata({ name: script, version: '', summary: 'init script' }),
  needs: (_, { script }) => [{ kind: 'agent', what: `lsb:${script}` }],
  installed: ({ script }) => ({ what: `lsb:${script}`, files: [`/etc/init.d/${script}`] }),
  writesSharedData: (_, { script }) => databaseServices.includes(script),
  service: ({ script }) => script,
  writesOnHost: true,
  inPacemaker: ({ script }) => ({ class: 'lsb', type: script }),
};
