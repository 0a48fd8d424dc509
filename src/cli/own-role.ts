import { roleNeeded } from '../api/router.ts';
import { socketPath } from '../client/socket-file.ts';
import { includesRole, roleOfSocket } from '../model/security/access.ts';

/**
 * Whether the role of this user allows a request, judged by the name of the socket. For optional requests, because a
 * refusal would be recorded in the audit.
 */
export function mayAsk(method: string, path: string): boolean {
  const role = roleOfSocket(socketPath(process.env));
  const needed = roleNeeded(method, path);
  return role === undefined || needed === undefined || includesRole(role, needed);
}
