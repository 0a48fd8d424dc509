/** The nodes on which a database may have its first start. Its package has usually created an empty database on every node. */

import { instanceId, type ResourceId } from '../ids.ts';
import { type ClusterStatus, works } from '../status.ts';
import type { DataConfig, DataFacts } from './data-facts.ts';
import type { DataCopy, DataSize } from './data-status.ts';
import { type DataTie, dataTieOf } from './data-ties.ts';
import { dataUsers } from './data-users.ts';

type Facts = DataFacts & Pick<ClusterStatus, 'instances' | 'orders'>;

/** Two empty databases differ by less than this, even if only one of them runs. */
const CLEARLY_MORE = { files: 3, bytes: 8 << 10, share: 0.25 } as const;

/** Ties for the resources that have no place yet, from what their probes have found. A tie may allow several nodes. */
export function firstTies(config: DataConfig, facts: Facts): readonly DataTie[] {
  const all = (facts.data?.copies ?? []).filter(
    ({ node }) => config.nodes?.[node]?.role !== 'witness',
  );
  return [...Map.groupBy(all, ({ resource }) => resource)].flatMap(([id, copies]) => {
    const user = dataUsers(config, facts).get(id);
    const owner = instanceId(id);
    if (!user?.tied.length || dataTieOf(config, facts, owner) !== undefined) return [];
    // The first answer says nothing about the other nodes, and a ban would stop the rest of its group.
    if (facts.orders.some((it) => it.action === 'probe' && it.instance === owner)) return [];
    const places = bestOf(id, copies, facts).map(({ node }) => ({
      owner,
      node,
      names: user.written,
    }));
    return [{ user, owner, places }];
  });
}

function bestOf(
  id: ResourceId,
  copies: readonly DataCopy[],
  { instances }: Facts,
): readonly Pick<DataCopy, 'node'>[] {
  const working = instances.filter((it) => it.instance === instanceId(id) && works(it));
  return working.length === 1 ? working : likeliestOf(copies);
}

/** The only one that has run; otherwise those that have the most data. */
function likeliestOf(copies: readonly DataCopy[]): readonly DataCopy[] {
  const running = copies.filter(({ wasRunning }) => wasRunning);
  if (running.length === 1) return running;
  const large = copies.filter((copy) => !copies.some((it) => hasMoreBytes(it, copy)));
  return large.filter((copy) => !large.some((it) => hasMoreFiles(it, copy)));
}

/** The copy that would be used, and another one that has clearly more in some respect. Only a person knows which one is right. */
export function doubtAbout(
  copies: readonly DataCopy[],
): { readonly chosen: DataCopy; readonly larger: DataCopy } | undefined {
  return likeliestOf(copies).flatMap((chosen) =>
    copies
      .filter((it) => hasMoreBytes(it, chosen) || hasMoreFiles(it, chosen))
      .map((larger) => ({ chosen, larger })),
  )[0];
}

function hasMoreBytes(one: DataSize, { bytes }: DataSize): boolean {
  return one.bytes - bytes >= Math.max(CLEARLY_MORE.bytes, CLEARLY_MORE.share * bytes);
}

function hasMoreFiles(one: DataSize, { files }: DataSize): boolean {
  return one.files - files >= CLEARLY_MORE.files;
}
