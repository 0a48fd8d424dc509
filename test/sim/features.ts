// What features add to the simulator: one `SimulatedFeature` each.

export { simulatedFeature as alerts } from './features/alerts.ts';
export { simulatedFeature as fit } from './features/fit.ts';
export { simulatedFeature as tasks } from './features/tasks.ts';
