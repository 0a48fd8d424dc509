// What features add to the agent's machine: one `FeatureNode` each.

export { featureNode as adopt } from './adopt/node.ts';
export { featureNode as alerts } from './alerts/node.ts';
export { featureNode as bgp } from './bgp/node.ts';
export { featureNode as coordination } from './coordination/node.ts';
export { featureNode as costs } from './costs/node.ts';
export { featureNode as drbd } from './drbd/node.ts';
export { featureNode as exposed } from './exposed/node.ts';
export { featureNode as farms } from './farms/node.ts';
export { featureNode as files } from './files/node.ts';
export { featureNode as fit } from './fit/node.ts';
export { featureNode as gateways } from './gateways/node.ts';
export { featureNode as handover } from './handover/node.ts';
export { featureNode as health } from './health/node.ts';
export { featureNode as legacy } from './legacy/node.ts';
export { featureNode as mirrors } from './mirrors/node.ts';
export { featureNode as needs } from './needs/node.ts';
export { featureNode as patch } from './patch/node.ts';
export { featureNode as pauses } from './pauses/node.ts';
export { featureNode as pings } from './pings/node.ts';
export { featureNode as providers } from './providers/node.ts';
export { featureNode as rebalance } from './rebalance/node.ts';
export { featureNode as secrets } from './secrets/node.ts';
export { featureNode as services } from './services/node.ts';
export { featureNode as sites } from './sites/node.ts';
export { featureNode as starts } from './starts/node.ts';
export { featureNode as tasks } from './tasks/node.ts';
