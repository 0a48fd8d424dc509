// The commands of the log that features apply to the state of the core: one `FeatureStore` each. Most have a section instead.

export { featureStore as drbd } from './drbd/store.ts';
export { featureStore as postgresql } from './postgresql/store.ts';
export { featureStore as volumes } from './volumes/store.ts';
