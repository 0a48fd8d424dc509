/* Files keep the numbers of their owners, so both nodes of a volume must have the same names for those numbers. */

import type { NodeId } from '../../../model/ids.ts';
import { shellWord } from '../../../model/text/shell-words.ts';
import { allowStale } from './storage.ts';

type AccountKind = 'user' | 'group';

/** The user or group of a replicated directory, as one host knows it. */
export interface Owner {
  readonly path: string;
  readonly kind: AccountKind;
  readonly id: number;
  /** Undefined: the host has no account with that id. */
  readonly name?: string | undefined;
  /** The id that this host has for the name which the other host gives to `id`. */
  readonly ownId?: number | undefined;
}

/** The ids of the accounts of a host by their names, in the order of its files. */
export type Accounts = Readonly<Record<AccountKind, ReadonlyMap<string, number>>>;

export interface KnownOwners {
  readonly node: NodeId;
  readonly owners?: readonly Owner[] | undefined;
}

export interface OwnerFault {
  readonly text: string;
  readonly hint: string;
}

/** The owners with the accounts of this host. `theirs`: what the other host has reported. */
export function namedBy(
  accounts: Accounts,
  owners: readonly Owner[],
  theirs: readonly Owner[],
): readonly Owner[] {
  return owners.map((owner) => {
    const { path, kind, id } = owner;
    const theirName = counterpartOf(owner, theirs)?.name;
    const ownId = theirName === undefined ? undefined : accounts[kind].get(theirName);
    // Several names can share an id.
    const name = ownId === id ? theirName : [...accounts[kind]].find(([, it]) => it === id)?.[0];
    return { path, kind, id, name, ownId: ownId === id ? undefined : ownId };
  });
}

/** The first owner for which the two hosts have different names. */
export function ownerFault(one: KnownOwners, other: KnownOwners): OwnerFault | undefined {
  for (const own of one.owners ?? []) {
    const theirs = counterpartOf(own, other.owners ?? []);
    if (theirs === undefined || theirs.name === own.name) continue;
    const { path, kind, id } = own;
    const text = `${path} belongs to the ${kind} with the id ${id}, which is ${own.name ?? 'unknown'} on ${one.node} but ${theirs.name ?? 'unknown'} on ${other.node}`;
    const hint =
      repairOf(one.node, own, theirs) ??
      repairOf(other.node, theirs, own) ??
      `on the node where ${id} is not the ${kind} of the service, give that account another id, and then give ${id} to the ${kind} of the service`;
    return { text, hint };
  }
  return undefined;
}

/** Undefined: the node has an account with that id, and only a person knows which of the two is the right one. */
function repairOf(node: NodeId, own: Owner, { name }: Owner): string | undefined {
  return own.name === undefined && name !== undefined
    ? accountRepair(node, `${own.kind} ${name}`, own.id, own.ownId)
    : undefined;
}

/** How to give an id to `user NAME` or `group NAME` on a node. `former`: the id that it has there. */
export function accountRepair(
  node: NodeId,
  account: string,
  id: number | undefined,
  former: number | undefined,
): string {
  const [kind, ...words] = account.split(' ');
  const name = shellWord(words.join(' '));
  const [flag, test, change] = kind === 'user' ? ['-u', '-uid', 'chown'] : ['-g', '-gid', 'chgrp'];
  const head = `on ${node}, while none of its processes runs: ${kind}`;
  if (former === undefined) return `${head}add ${flag} ${id} ${name}`;
  return `${head}mod ${flag} ${id} ${name}; then give it its other files again: ${allowStale} find / -xdev ${test} ${former} -exec ${change} -h ${name} {} +`;
}

function counterpartOf({ path, kind, id }: Owner, all: readonly Owner[]): Owner | undefined {
  return all.find((it) => it.path === path && it.kind === kind && it.id === id);
}
