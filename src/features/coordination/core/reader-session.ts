import type { ReplicatedTree, Session } from '../tree/contract.ts';
import type { Client, ConnectRequest } from './client.ts';

/** No zxid, and so no session of the tree, gets this far. */
const firstReaderId = 2 ** 52;

/**
 * The session of a client that connects while there is no leader, and reads until there is one. It is not in the tree and
 * ends with the connection. A client that has a session keeps its id here, and continues with it once there is a leader.
 *
 * `expired`: only a new session helps the client. Undefined: another server may know more than this one.
 */
export function readerSession(
  client: Client,
  { lastZxid, session, password, readOnly }: ConnectRequest,
  timeoutMs: number,
  tree: ReplicatedTree,
): Session | 'expired' | undefined {
  if (readOnly !== true || lastZxid > tree.zxid) return undefined;
  if (session >= firstReaderId) return 'expired';
  const known = tree.session(session);
  if (session !== 0 && known === undefined) return undefined;
  if (known !== undefined && known.password !== password) return 'expired';
  return {
    id: known?.id ?? firstReaderId + client.connection,
    password: known?.password ?? client.password,
    timeoutMs: known?.timeoutMs ?? timeoutMs,
    server: '',
    run: 0,
    attachment: 0,
    // Those that the client proves later count as well.
    get identities() {
      return client.identities;
    },
  };
}
