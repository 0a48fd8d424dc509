import { PortProtocol } from '../../model/port-protocol.ts';
import type { Complete } from '../../model/settings/setting.ts';
import { FEATURE_LEVEL } from '../../model/version.ts';

declare module '../../model/config.ts' {
  interface ClusterConfig {
    /** Files that every node must have. */
    readonly files?: readonly FileConfig[];
  }
}

/** A real feature writes the number here: it stays when FEATURE_LEVEL grows. */
export const FILES_LEVEL: number = FEATURE_LEVEL;

export const fileSettings = {
  path: { type: 'text', required: true, means: 'absolute path of the file on every node' },
} as const;

/** One entry of `files:`. */
export interface FileConfig extends Complete<typeof fileSettings> {
  readonly id: string;
}

/** The node names the files; the port answers once with the names of those that are missing. */
export const fileProtocol: PortProtocol<readonly FileConfig[], readonly string[]> =
  new PortProtocol('files');
