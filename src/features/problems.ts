// The parts of features in the status report, with their problems: one `FeatureStatus` each.

export { featureStatus as adopt } from './adopt/problems.ts';
export { featureStatus as alerts } from './alerts/problems.ts';
export { featureStatus as bgp } from './bgp/problems.ts';
export { featureStatus as coordination } from './coordination/problems.ts';
export { featureStatus as costs } from './costs/problems.ts';
export { featureStatus as drbd } from './drbd/problems.ts';
export { featureStatus as emergency } from './emergency/problems.ts';
export { featureStatus as exposed } from './exposed/problems.ts';
export { featureStatus as farms } from './farms/problems.ts';
export { featureStatus as files } from './files/problems.ts';
export { featureStatus as gateways } from './gateways/problems.ts';
export { featureStatus as handover } from './handover/problems.ts';
export { featureStatus as health } from './health/problems.ts';
export { featureStatus as legacy } from './legacy/problems.ts';
export { featureStatus as mirrors } from './mirrors/problems.ts';
export { featureStatus as needs } from './needs/problems.ts';
export { featureStatus as patch } from './patch/problems.ts';
export { featureStatus as pgsql } from './pgsql/problems.ts';
export { featureStatus as pings } from './pings/problems.ts';
export { featureStatus as postgresql } from './postgresql/problems.ts';
export { featureStatus as providers } from './providers/problems.ts';
export { featureStatus as rebalance } from './rebalance/problems.ts';
export { featureStatus as secrets } from './secrets/problems.ts';
export { featureStatus as services } from './services/problems.ts';
export { featureStatus as sites } from './sites/problems.ts';
export { featureStatus as tasks } from './tasks/problems.ts';
