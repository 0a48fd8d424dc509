// The keys of the configuration file that features have: one `FeatureConfig` each. This file loads zod and yaml.

export { featureConfig as alerts } from './alerts/config.ts';
export { featureConfig as bgp } from './bgp/config.ts';
export { featureConfig as containers } from './containers/config.ts';
export { featureConfig as coordination } from './coordination/config.ts';
export { featureConfig as farms } from './farms/config.ts';
export { featureConfig as files } from './files/config.ts';
export { featureConfig as fit } from './fit/config.ts';
export { featureConfig as gateways } from './gateways/config.ts';
export { featureConfig as libvirt } from './libvirt/config.ts';
export { featureConfig as mirrors } from './mirrors/config.ts';
export { featureConfig as notify } from './notify/config.ts';
export { featureConfig as pgsql } from './pgsql/config.ts';
export { featureConfig as postgresql } from './postgresql/config.ts';
export { featureConfig as providers } from './providers/config.ts';
export { featureConfig as secrets } from './secrets/config.ts';
export { featureConfig as services } from './services/config.ts';
export { featureConfig as sites } from './sites/config.ts';
export { featureConfig as tasks } from './tasks/config.ts';
export { featureConfig as volumes } from './volumes/config.ts';
