/** A server that takes over the copy of a volume needs the ids that own its files, before a package chooses others. */

import type { StatusReport } from '../../api/requests.ts';
import type { ClusterSide } from './cluster-side.ts';
import type { Fault } from './fault.ts';
import { accountFaults, accountsOf, isAmong } from './origin/accounts.ts';
import {
  type Account,
  accountsIn,
  accountsScript,
  quotedWords,
  valuesOf,
} from './origin/server-facts.ts';
import type { RemoteHost } from './remote-host.ts';

export interface VolumeAccounts {
  /** The node that has them. */
  readonly origin: string;
  /** Those that the new server lacks. */
  readonly accounts: readonly Account[];
  readonly faults: readonly Fault[];
}

/** `former`: the node whose place the server takes, or its own name. Undefined: it gets no copy. */
export async function volumeAccounts(
  remote: Pick<RemoteHost, 'host' | 'read'>,
  cluster: Pick<ClusterSide, 'read'>,
  { facts, nodes, self }: StatusReport,
  former: string,
): Promise<VolumeAccounts | undefined> {
  const isStaying = (node: string): boolean =>
    node !== former && facts.members.some((it) => it.node === node);
  const volumes = (facts.volumes ?? []).filter(
    (it) => it.paths.length > 0 && it.nodes.filter(isStaying).length === 1,
  );
  const origin = volumes[0]?.nodes.find(isStaying);
  if (origin === undefined || nodes[former]?.role === 'witness') return undefined;
  const text = await cluster.read(`${accountsScript}
for path in ${quotedWords(volumes.flatMap(({ paths }) => paths))}; do
  ! mountpoint -q "$path" || timeout 20 find "$path" -xdev -printf 'owner user %U\\nowner group %G\\n' 2>/dev/null
done | sort -u`);
  const reported = volumes.flatMap((volume) =>
    volume.nodes.filter(isStaying).flatMap((node) => volume.copies[node]?.owners ?? []),
  );
  // The asked node knows homes and shells, and the owners of all files. A witness has only the reports of the others.
  const hasCopy = volumes.some((it) => it.nodes.includes(self));
  const owners = [...valuesOf(text, 'owner'), ...reported.map(({ kind, id }) => `${kind} ${id}`)];
  const known = hasCopy ? accountsOf({ owners, hasLogins: false }, accountsIn(text)) : [];
  const guessed = reported.flatMap(({ kind, name, id, path }): readonly Account[] => {
    const group = reported.find((it) => it.path === path && it.kind === 'group')?.id ?? id;
    const login = { group, home: path, shell: '/usr/sbin/nologin' };
    return name === undefined ? [] : [{ kind, name, id, ...(kind === 'user' && { login }) }];
  });
  const wanted = [...known, ...guessed]
    .filter((it, at, all) => !isAmong(all.slice(0, at), it))
    .toSorted((a, b) => Number(a.kind === 'user') - Number(b.kind === 'user'));
  const present = accountsIn((await remote.read(accountsScript)).stdout);
  return {
    origin,
    accounts: wanted.filter((it) => !isAmong(present, it)),
    faults: accountFaults(wanted, present, remote.host, origin),
  };
}
