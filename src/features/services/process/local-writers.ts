import type { Socket } from 'node:net';
import { includesRole } from '../../../model/security/access.ts';
import { LocalUsers, roleOfGroups } from '../../../runtime/service/local-users.ts';

const users = new LocalUsers();

/** Whether the user of a program on this host may write without a token or a password. */
export async function isLocalWriter(socket: Socket): Promise<boolean> {
  return includesRole(roleOfGroups(await users.groupsOf(socket)), 'register');
}

/** What a user for whom that is false can do about it. */
export const localWriterAdvice =
  'On a node, the user needs the group holdfast-register (usermod -aG holdfast-register USER), or the cluster `local-writes: true` in `discovery:`';
