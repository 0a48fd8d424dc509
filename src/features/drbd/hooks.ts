import type { AgentHooks } from '../../runtime/resources/agent-hooks.ts';

export const agentHooks: AgentHooks = {
  lacks: {
    'drbd-handlers': async ({ what, file }) =>
      await (await import('./host/drbd-trouble.ts')).drbdTrouble(what, file),
  },
};
