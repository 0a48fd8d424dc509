import type { AgentSpecs } from '../agents/agent-spec.ts';
import type { BeyondLease } from '../agents/beyond-lease.ts';
import { knownAgent, knownType } from '../agents/known-agents.ts';
import { plainParts, type ResourceKind } from './kind.ts';
import type { Texts } from './parameters.ts';

type Ocf = AgentSpecs['ocf'];

export const ocf: ResourceKind<Ocf> = {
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
  needs: (parameters, agent) => [
    { kind: 'agent', what: nameOf(agent) },
    ...(knownAgent(nameOf(agent))?.needs?.(parameters) ?? []),
  ],
  installed: (agent) => ({
    what: nameOf(agent),
    files: [`/usr/lib/ocf/resource.d/${agent.provider}/${agent.type}`],
  }),
  beyondLease,
  staysInGate: (parameters, { type }) => knownType(type)?.isOwnProcess?.(parameters) === true,
  writesSharedData(parameters, agent) {
    if (knownType(agent.type)?.isDatabase) return true;
    // Storage and machines that the kernel or another daemon keeps; an address does no harm.
    const isAddress = knownAgent(nameOf(agent))?.address !== undefined;
    return !isAddress && beyondLease(parameters, agent) !== undefined;
  },
  hasRoles: true,
  takesOcfSettings: true,
  callsStandIns: true,
  setsAttributesAtStart: true,
  word: ({ type }) => type,
  mountPoint(parameters, { type }) {
    const directory = knownType(type)?.mountPoint?.(parameters);
    return directory ? directory.replace(/\/*$/, '/') : undefined;
  },
  writesOnHost: true,
  inPacemaker: ({ provider, type }) => ({ class: 'ocf', provider, type }),
};

function nameOf({ provider, type }: Ocf): string {
  return `ocf:${provider}:${type}`;
}

function beyondLease(parameters: Texts, agent: Ocf): BeyondLease | undefined {
  const known = knownAgent(nameOf(agent));
  const isHarmless = known?.isShareable?.(parameters) || known?.isOwnProcess?.(parameters);
  return isHarmless ? undefined : known?.beyondLease;
}
