import type { NodeDirectories } from '../../../model/nodes/node-directories.ts';
import type { AccessRole } from '../../../model/security/access.ts';

/** The user of the coordination service; packages create it. */
export const COORDINATION_USER = 'holdfast-coordination';

/** Where the coordination service of a node has its files. */
export interface CoordinationPlace {
  /** The settings that the agent writes. The service runs while this file exists. */
  readonly file: string;
  /** This is outside the directory of the agent, where the user of the service must not write. */
  readonly adminSocket: string;
  /** Unless the configuration names another one. */
  readonly dataDirectory: string;
}

export function coordinationPlace({ run, state }: NodeDirectories): CoordinationPlace {
  return {
    file: `${run}/coordination/service.json`,
    adminSocket: `${run}-coordination/admin.sock`,
    dataDirectory: `${state}-coordination`,
  };
}

/** A backup of the tree that is to be restored, in the data directory of the node that begins with it. */
export function restoredSnapshot(dataDirectory: string): string {
  return `${dataDirectory}/restore.snapshot`;
}

/** The file with the `accessKey` for the users of a role, which only their group can read. */
export function accessKeyFile({ run }: Pick<NodeDirectories, 'run'>, role: AccessRole): string {
  return `${run}/coordination/${role}.key`;
}
