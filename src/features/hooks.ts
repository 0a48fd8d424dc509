// The work on the host for the OCF agents that features know: one `AgentHooks` each.

export { agentHooks as drbd } from './drbd/hooks.ts';
export { agentHooks as pgsql } from './pgsql/hooks.ts';
