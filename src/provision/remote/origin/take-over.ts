import type { ClusterConfig } from '../../../model/config.ts';
import type { RemoteCluster } from '../cluster-side.ts';
import type { HostWork, Progress } from '../host-work.ts';
import { applicationOf, takeoverText } from './application.ts';
import type { Origin } from './origin.ts';
import { followerMark } from './server-facts.ts';

/** Puts the running units of the origin under the cluster, and gives its files to the other nodes. Nothing restarts. */
export async function takeOver(
  origin: Origin,
  side: RemoteCluster,
  work: readonly HostWork[],
  { text, parsed }: { readonly text: string; readonly parsed: ClusterConfig },
  say: (progress: Progress) => void,
): Promise<void> {
  if (work.some(({ failure }) => failure !== undefined))
    throw new Error(`it was not applied, and the services on ${origin.node} run as before`);
  const { host } = side;
  const before = await side.config();
  // A repeated command may bring a corrected file, and the push below must use its `files`. But this text would end a replication.
  if (before !== undefined && applicationOf(before).owners.length === 0) {
    say({ host, state: 'doing', text: `taking over the services of ${origin.node}` });
    await side.apply(takeoverText(text, parsed), (line) =>
      say({ host, state: 'doing', text: line }),
    );
    say({ host, state: 'done', text: `took over the services of ${origin.node}` });
  }
  const present = await side.config();
  for (const resource of present === undefined ? [] : applicationOf(present).pushed) {
    say({ host, state: 'doing', text: `copying the files of ${resource} from ${origin.node}` });
    await side.pushFiles(resource, origin.node);
    say({ host, state: 'done', text: `copied the files of ${resource} from ${origin.node}` });
  }
  for (const { remote } of work.filter((it) => origin.followers.has(it.remote.host)))
    await remote.shOrThrow('the end of the set-up', `rm -f ${followerMark}`);
}
