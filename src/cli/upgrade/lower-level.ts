import type { StatusReport } from '../../api/requests.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { LOWEST_LEVEL, levelOfVersion } from '../../model/former-levels.ts';
import type { NodeId } from '../../model/ids.ts';
import { UserError } from '../user-error.ts';
import { checkUpOf } from './installed-package.ts';

const POLL_MS = 300;
/** The time for a restart or a drain to end, and then again for the nodes to convert their data. */
const WAIT_MS = 60_000;

type Client = Pick<ControlClient, 'ask' | 'checkUp'>;

/** Throws if a version cannot read the data of the cluster. */
export function refuseFormerLevel(version: string, { facts }: StatusReport): void {
  const known = levelOfVersion(version);
  const level = facts.level ?? 1;
  if (known >= level) return;
  const message = `version ${version} knows feature level ${known}, and cannot read the data of this cluster, which has level ${level}`;
  const hint =
    known < LOWEST_LEVEL
      ? 'see "Going back" in /usr/share/doc/holdfast/guides/upgrade.md'
      : `first: holdfast cluster upgrade --level ${known}`;
  throw new UserError('unsafe', message, hint);
}

/** Asks until the cluster accepts. A refusal without a hint passes by itself. */
export async function askLowering(
  client: Client,
  request: { readonly level: number; readonly dryRun: boolean },
  say: (text: string) => void,
): Promise<void> {
  const endsAt = performance.now() + WAIT_MS;
  for (let isFirst = true; ; isFirst = false) {
    try {
      await client.ask('lower-level', request);
      return;
    } catch (error) {
      const passes = error instanceof ClusterError && error.code === 'unsafe' && !error.hint;
      if (!passes || performance.now() > endsAt) throw error;
      if (isFirst) say(`waits for up to ${WAIT_MS / 1000} s, because ${error.message}`);
    }
    await pause();
  }
}

/** Waits until a program of that level can open the data on each node. A shared witness keeps its version. */
export async function untilConverted(
  client: Client,
  { facts }: StatusReport,
  level: number,
): Promise<void> {
  const endsAt = performance.now() + WAIT_MS;
  const lags = async (node: NodeId): Promise<readonly NodeId[]> =>
    ((await checkUpOf(client, node))?.storedLevel ?? Number.POSITIVE_INFINITY) > level
      ? [node]
      : [];
  let left = facts.members.flatMap((it) =>
    it.isSharedWitness || (it.level ?? 1) <= level ? [] : [it.node],
  );
  while (left.length > 0) {
    if (performance.now() > endsAt) {
      const message = `${left.join(', ')} has not converted its data, so the former release cannot start there yet`;
      throw new UserError('timeout', message, 'holdfast status, then run the same command again');
    }
    await pause();
    left = (await Promise.all(left.map(lags))).flat();
  }
}

function pause(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, POLL_MS));
}
