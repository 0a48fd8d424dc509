import { idleKeys, type KeyUse } from '../../model/config-file/checks/idle-keys.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { earlyAddressStops } from './config/early-address-stop.ts';
import { pgsqlCopy } from './model/pgsql-agent.ts';

const reinit: KeyUse = {
  key: 'reinit',
  isWritten: ({ meta }) => meta.reinit !== undefined,
  affects: ({ agent, parameters }) => pgsqlCopy(agent, parameters) !== undefined,
  purpose: 'ocf:heartbeat:pgsql with rep_mode',
};

export const featureConfig: FeatureConfig = {
  keys: [],
  hazards: (config) => [...earlyAddressStops(config), ...idleKeys(config, [reinit])],
};
