// What the configuration of a feature means for the rest: one `FeatureModel` each. Most features need none.

export { featureModel as alerts } from './alerts/model.ts';
export { featureModel as bgp } from './bgp/model.ts';
export { featureModel as coordination } from './coordination/model.ts';
export { featureModel as drbd } from './drbd/model.ts';
export { featureModel as exposed } from './exposed/model.ts';
export { featureModel as farms } from './farms/model.ts';
export { featureModel as files } from './files/model.ts';
export { featureModel as gateways } from './gateways/model.ts';
export { featureModel as handover } from './handover/model.ts';
export { featureModel as libvirt } from './libvirt/model.ts';
export { featureModel as mirrors } from './mirrors/model.ts';
export { featureModel as needs } from './needs/model.ts';
export { featureModel as pgsql } from './pgsql/model.ts';
export { featureModel as pings } from './pings/model.ts';
export { featureModel as postgresql } from './postgresql/model.ts';
export { featureModel as providers } from './providers/model.ts';
export { featureModel as services } from './services/model.ts';
export { featureModel as tasks } from './tasks/model.ts';
export { featureModel as volumes } from './volumes/model.ts';
