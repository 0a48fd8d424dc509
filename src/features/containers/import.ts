import type { FeatureImport } from '../../import/pacemaker/feature-import.ts';
import { atContainer, withContainers } from './import/bundles-to-containers.ts';

/** Pacemaker's bundles become containers. */
export const featureImport: FeatureImport = { convert: withContainers, placeNote: atContainer };
