// The OCF agents for which features have code: a list of `KnownAgent` each. The others are in model/agents.

export { knownAgents as drbd } from './drbd/agent.ts';
export { knownAgents as libvirt } from './libvirt/agent.ts';
export { knownAgents as pgsql } from './pgsql/agent.ts';
