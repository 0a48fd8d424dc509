import { inRankOrder, type Ranked } from '../../base/ranked.ts';
import * as registry from '../../features/imports.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { Note } from '../notes.ts';
import type { Element } from './element.ts';
import type { Source } from './source.ts';

/** The counterpart of a feature in Pacemaker. The feature exports it from its `import.ts`. */
export interface FeatureImport extends Ranked {
  /** The name of an element below `configuration` in the CIB. */
  readonly section?: string;
  /** Translates that element, which may be missing, into a part of the configuration. */
  read?(section: Element | undefined, source: Source): Partial<ClusterConfig>;
  /** Replaces what only a simulation can run, in a configuration that is meant for a cluster. */
  convert?(config: ClusterConfig, source: Source): ClusterConfig;
  /** Moves a note to the place that its subject has after `convert`. */
  placeNote?(note: Note, config: ClusterConfig): Note;
}

export const featureImports: readonly FeatureImport[] = inRankOrder<FeatureImport>(registry);
