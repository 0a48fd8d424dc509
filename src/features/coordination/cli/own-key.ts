import { readFileSync } from 'node:fs';
import { nodeDirectories } from '../../../model/nodes/node-directories.ts';
import { accessRoles } from '../../../model/security/access.ts';
import { accessKeyFile } from '../model/coordination-place.ts';

/** The access key of the highest role that this user has on this node; undefined: it can read none. */
export function ownKey(): string | undefined {
  for (const role of accessRoles.toReversed()) {
    try {
      return readFileSync(accessKeyFile(nodeDirectories(process.env), role), 'utf8');
    } catch {
      // The user lacks this role, or the host is no node.
    }
  }
  return undefined;
}
