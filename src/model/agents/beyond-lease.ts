import type { PrimitiveConfig } from '../config.ts';
import { kindOf } from '../kinds/kinds.ts';
import { type HazardFacts, hazardsOf } from '../lease/hazards.ts';
import { agentName } from './agent-spec.ts';
import { knownAgent } from './known-agents.ts';

/** Why the end of the lease cannot stop what an agent starts. */
export interface BeyondLease {
  /** `libvirt runs the virtual machine`. */
  readonly why: string;
  /** An agent or setting that does the same and can be stopped. */
  readonly instead?: string;
}

type Program = Pick<PrimitiveConfig, 'agent' | 'parameters'>;

/** Undefined where the processes that the agent starts are all there is, as far as this is known of agents. */
export function beyondLease({ agent, parameters }: Program): BeyondLease | undefined {
  return kindOf(agent).beyondLease?.(parameters, agent);
}

/** The same, or what the owner of the resource has found on its host. */
export function beyondLeaseIn(
  facts: HazardFacts,
  primitive: PrimitiveConfig,
): BeyondLease | undefined {
  const why = hazardsOf(facts, primitive.id).outlives;
  return beyondLease(primitive) ?? (why === undefined ? undefined : { why });
}

/** Whether a resource is nothing but processes of its agent, as far as this is known of agents. */
export function isOwnProcess(program: Program): boolean {
  const isShareable = knownAgent(agentName(program.agent))?.isShareable?.(program.parameters);
  return isShareable !== true && beyondLease(program) === undefined;
}
