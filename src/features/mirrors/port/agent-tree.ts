import { TreeClient } from '../../coordination/client/tree-client.ts';
import { TreeConnection } from '../../coordination/client/tree-connection.ts';
import type { AgentAccess } from '../../coordination/port/agent-access.ts';

const CONNECT_MS = 3000;
/** After the loss of a node another one takes over in this time. */
const SESSION_MS = 6000;

/** A session with all rights at the server of this node. Its password never crosses a network. */
export async function openAgentTree(access: AgentAccess | undefined): Promise<TreeClient> {
  if (access === undefined) throw new Error('this node does not run the coordination service');
  const server = { host: '127.0.0.1', port: access.port };
  const tree = new TreeClient(await TreeConnection.open(server, CONNECT_MS, SESSION_MS));
  await tree.authenticate(access.user);
  // Any password is accepted. Without the rights, ACLs would be read without their hashes.
  if ((await tree.schemes()).includes('super')) return tree;
  void tree.connection.close();
  throw new Error('the coordination service has not read its new settings yet');
}
