import type { AgentSpecs } from '../agents/agent-spec.ts';
import { unitName } from '../agents/unit-name.ts';
import { databaseServices } from './database-services.ts';
import { plainParts, type ResourceKind } from './kind.ts';
import { builtInMetadata } from './parameters.ts';

export const systemd: ResourceKind<AgentSpecs['systemd']> = {
  name: 'systemd',
  naming: {
    read(parts) {
      const [unit] = plainParts(parts, 1);
      return unit === undefined ? undefined : { kind: 'systemd', unit };
    },
    parts: ({ unit }) => [unit],
  },
  metadata: ({ unit }) => builtInMetadata({ name: unit, version: '', summary: 'systemd unit' }),
  needs: (_, { unit }) => [{ kind: 'unit', what: unitName(unit) }],
  installed: ({ unit }) => ({ what: `systemd:${unit}`, unit: unitName(unit) }),
  // `postgresql@15-main.service` is an instance of the unit `postgresql`.
  writesSharedData: (_, { unit }) => databaseServices.includes(shortName(unit).replace(/@.*$/, '')),
  unit: ({ unit }) => unit,
  service: ({ unit }) => unitName(unit),
  word: ({ unit }) => shortName(unit),
  mountPoint: (_, { unit }) =>
    unit.endsWith('.mount')
      ? `/${unit.slice(0, -'.mount'.length).replaceAll('-', '/').replaceAll('\\x2d', '-')}/`
      : undefined,
  writesOnHost: true,
  startsUnproven: true,
  inPacemaker: ({ unit }) => ({ class: 'systemd', type: unit }),
};

function shortName(unit: string): string {
  return unit.replace(/\.service$/, '');
}
