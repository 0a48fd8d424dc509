import type { NodeId } from '../model/ids.ts';
import type { PortAround } from './port.ts';

/** A link that is down explains why a question to that node has failed, and is a problem of its own. */
export async function hasAllLinks(
  { ask }: Pick<PortAround, 'ask'>,
  node: NodeId,
): Promise<boolean> {
  const answer = await ask({ kind: 'links', of: 'this-node' });
  const links = answer.kind === 'links' ? answer.nodes.flatMap((it) => it.links) : [];
  return links.every(({ peer, up }) => peer !== node || up);
}
