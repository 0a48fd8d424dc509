// What runs those kinds on a host: one `FeatureRunner` each. The code of a runner is loaded when a node first needs it.

export { featureRunner as containers } from './containers/runner.ts';
export { featureRunner as notify } from './notify/runner.ts';
export { featureRunner as volumes } from './volumes/runner.ts';
