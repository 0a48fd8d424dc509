import { agentName } from '../../model/agents/agent-spec.ts';
import { idleKeys, type KeyUse } from '../../model/config-file/checks/idle-keys.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { DOMAIN_AGENT } from './agent.ts';

const autoMemory: KeyUse = {
  key: 'auto-memory',
  isWritten: ({ meta }) => meta.autoMemory === true,
  affects: ({ agent }) => agentName(agent) === DOMAIN_AGENT,
  purpose: DOMAIN_AGENT,
};

export const featureConfig: FeatureConfig = {
  keys: [],
  hazards: (config) => idleKeys(config, [autoMemory]),
};
