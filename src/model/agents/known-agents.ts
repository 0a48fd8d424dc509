import * as registry from '../../features/agents.ts';
import type { KnownAgent } from './known-agent.ts';
import { resourceAgents } from './resource-agents.ts';

export const knownAgents: readonly KnownAgent[] = [
  ...resourceAgents,
  ...Object.values(registry).flat(),
];

const byName = new Map(knownAgents.map((known) => [known.name, known]));
const byType = new Map(knownAgents.map((known) => [known.name.replace(/.*:/, ''), known]));

export function knownAgent(name: string): KnownAgent | undefined {
  return byName.get(name);
}

/** For the facts that also hold for a copy of the agent under another provider. */
export function knownType(type: string): KnownAgent | undefined {
  return byType.get(type);
}

/**
 * A message of an agent, with safe advice instead of advice that can lose data. Also for messages in the replicated state,
 * which nodes with an older version may have written.
 */
export function withSafeAdvice(text: string): string {
  return knownAgents.reduce((safe, known) => known.withSafeAdvice?.(safe) ?? safe, text);
}

/** The command that repairs a failure with this message; undefined: none is known. */
export function repairCommand(text: string, resource: string, node: string): string | undefined {
  return knownAgents.flatMap((known) => known.repairCommand?.(text, resource, node) ?? [])[0];
}

export function endsByItself(text: string): boolean {
  return knownAgents.some((known) => known.endsByItself?.(text));
}
