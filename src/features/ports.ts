// The I/O of features in the agent: one `FeaturePort` each.

export { featurePort as adopt } from './adopt/port.ts';
export { featurePort as alerts } from './alerts/port.ts';
export { featurePort as announce } from './announce/port.ts';
export { featurePort as bgp } from './bgp/port.ts';
export { featurePort as coordination } from './coordination/port.ts';
export { featurePort as costs } from './costs/port.ts';
export { featurePort as exposed } from './exposed/port.ts';
export { featurePort as farms } from './farms/port.ts';
export { featurePort as files } from './files/port.ts';
export { featurePort as fit } from './fit/port.ts';
export { featurePort as gateways } from './gateways/port.ts';
export { featurePort as handover } from './handover/port.ts';
export { featurePort as health } from './health/port.ts';
export { featurePort as libvirt } from './libvirt/port.ts';
export { featurePort as mirrors } from './mirrors/port.ts';
export { featurePort as needs } from './needs/port.ts';
export { featurePort as notify } from './notify/port.ts';
export { featurePort as patch } from './patch/port.ts';
export { featurePort as pings } from './pings/port.ts';
export { featurePort as postgresql } from './postgresql/port.ts';
export { featurePort as providers } from './providers/port.ts';
export { featurePort as secrets } from './secrets/port.ts';
export { featurePort as services } from './services/port.ts';
export { featurePort as sites } from './sites/port.ts';
export { featurePort as tasks } from './tasks/port.ts';
export { featurePort as wake } from './wake/port.ts';
