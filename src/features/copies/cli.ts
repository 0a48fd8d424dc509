import type { StatusReport } from '../../api/requests.ts';
import type { FeatureCommands } from '../../cli/feature-commands.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { NodeId } from '../../model/ids.ts';

declare module '../../cli/feature-commands.ts' {
  interface FeatureCommands {
    /** Continues with a copy of the data that may be old. Undefined: the feature keeps no copies of that resource. */
    forcePromote?(
      client: ControlClient,
      status: StatusReport,
      wish: ForceWish,
    ): Promise<ForcedCopy | undefined>;
  }
}

export interface ForceWish {
  readonly resource: string;
  readonly node: string | undefined;
  readonly yes: boolean;
  log(line: string): void;
}

export interface ForcedCopy {
  readonly resource: string;
  readonly node: NodeId;
}

export const featureCommands: FeatureCommands = {
  noun: 'resource',
  commands: { 'resource force-promote': () => import('./cli/force-promote.ts') },
  before: 'resource manage',
  subject: 'resources',
};
