// The replicated state of features: one `Section` each.

export { adopt } from './adopt/state.ts';
export { alerts } from './alerts/state.ts';
export { coordination } from './coordination/state.ts';
export { exposed } from './exposed/state.ts';
export { farms } from './farms/state.ts';
export { files } from './files/state.ts';
export { handovers } from './handover/state.ts';
export { legacy } from './legacy/state.ts';
export { mirrors } from './mirrors/state.ts';
export { patch } from './patch/state.ts';
export { positions } from './positions/state.ts';
export { providers } from './providers/state.ts';
export { secrets } from './secrets/state.ts';
export { services } from './services/state.ts';
export { sites } from './sites/state.ts';
export { tasks } from './tasks/state.ts';
