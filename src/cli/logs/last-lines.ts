import type { StatusReport } from '../../api/requests.ts';
import { isUnwatched } from '../../api/unwatched-nodes.ts';
import { resourceViews } from '../../api/view/resource-view.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import { resourceId } from '../../model/ids.ts';
import type { NodeLine } from './line-source.ts';
import { type JournalClient, NodeJournal } from './node-journal.ts';

const LINES_MAX = 5;
/** The lines are at least as urgent as ordinary messages. */
const PRIORITY = 6;
/** The status must not wait for a busy host. */
const ANSWER_MS = 1500;

/** The newest lines about a resource, of the nodes where it runs or failed. */
export async function lastLogLines(
  client: JournalClient,
  status: StatusReport,
  resource: string,
): Promise<readonly NodeLine[]> {
  const { nodes = [] } = resourceViews(status).find(({ name }) => name === resource) ?? {};
  const heard = status.peers.filter((peer) => peer.heard && peer.agent).map(({ node }) => node);
  const unwatched = status.facts.members.flatMap(({ node, presence }) =>
    presence === 'joined' && isUnwatched(status, node) ? [node] : [],
  );
  const there = new Set<string>([status.self, ...heard, ...unwatched]);
  const asked = nodes.filter((node) => there.has(node));
  const filter = { priority: PRIORITY, resource: resourceId(resource) };
  const pages = await Promise.all(
    asked.map(async (node) => {
      const late = new Promise<readonly NodeLine[]>((resolve) => {
        setTimeout(() => resolve([]), ANSWER_MS).unref();
      });
      const lines = new NodeJournal(client, node, filter).newest(LINES_MAX).catch(noLines);
      return await Promise.race([lines, late]);
    }),
  );
  return pages
    .flat()
    .toSorted((a, b) => a.atMs - b.atMs)
    .slice(-LINES_MAX);
}

function noLines(error: unknown): readonly NodeLine[] {
  if (error instanceof ClusterError) return [];
  throw error;
}
