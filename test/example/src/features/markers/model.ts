import { PortProtocol } from '../../model/port-protocol.ts';
import type { Complete } from '../../model/settings/setting.ts';
import { FEATURE_LEVEL } from '../../model/version.ts';

declare module '../../model/config.ts' {
  interface ClusterConfig {
    /** Files that every node must have. */
    readonly markers?: readonly MarkerConfig[];
  }
}

/** A real feature writes the number here: it stays when FEATURE_LEVEL grows. */
export const MARKERS_LEVEL: number = FEATURE_LEVEL;

export const markerSettings = {
  path: { type: 'text', required: true, means: 'absolute path of the file on every node' },
} as const;

/** One entry of `markers:`. */
export interface MarkerConfig extends Complete<typeof markerSettings> {
  readonly id: string;
}

/** The node names the files; the port answers once with the names of those that are missing. */
export const markerProtocol: PortProtocol<readonly MarkerConfig[], readonly string[]> =
  new PortProtocol('markers');
