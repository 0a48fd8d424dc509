// What features take from the configuration of Pacemaker: one `FeatureImport` each. Most features need none.

export { featureImport as alerts } from './alerts/import.ts';
export { featureImport as containers } from './containers/import.ts';
export { featureImport as data } from './data/import.ts';
