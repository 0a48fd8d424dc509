import { randomBytes } from 'node:crypto';
import { readTogether, type TreeNodeData } from '../../../coordination/client/transaction.ts';
import { missing, unless } from '../../../coordination/client/tree-copy.ts';
import type { Call, CallAnswer } from './call.ts';
import { EtcdError, leaseNotFound } from './etcd-error.ts';
import { toBase64 } from './message.ts';
import type { Replica } from './replica.ts';
import { leasePath, place, readStored } from './stored.ts';

/** A shorter lease gets this time, as in etcd with its defaults. */
const SECONDS_MIN = 2;
/** Within the longest time to live of the tree. */
const SECONDS_MAX = 1_000_000_000;

export async function grantLease({ request, store, header }: Call): Promise<CallAnswer> {
  const seconds = Math.max(SECONDS_MIN, Number(request.integer('TTL')));
  if (seconds > SECONDS_MAX) throw new EtcdError('range', 'etcdserver: too large lease TTL');
  const id = request.integer('ID') || (randomBytes(8).readBigUInt64BE() >> 1n) | 1n;
  return await store.once(async (replica, signal) => {
    await replica.grant(id, seconds, signal);
    return { header: header(replica.keys.revision), ID: id, TTL: seconds };
  });
}

/** Does not wait for changes of keys. An answer without `TTL` says that the lease has ended. */
export function renewLease({ request, store, header }: Call): Promise<CallAnswer> {
  const id = request.integer('ID');
  return store.repeatable(async (replica) => {
    const { tree, keys } = replica;
    // The data is written as it is, so it must be that of the present lease with this id.
    await tree.sync(place.leases);
    const node = await leaseNode(replica, id);
    const stat = node && (await unless(missing, tree.set(leasePath(id), node.data)));
    const seconds = node && stat && secondsOf(id, node);
    return { result: { header: header(keys.revision), ID: id, TTL: seconds } };
  });
}

export function revokeLease({ request, store, header }: Call): Promise<CallAnswer> {
  const id = request.integer('ID');
  return store.once(async (replica) => {
    const deleted = replica.tree.delete(leasePath(id)).then(() => true);
    if ((await unless(missing, deleted)) === undefined) throw leaseNotFound();
    await replica.refresh();
    return { header: header(replica.keys.revision) };
  });
}

/** The time that is left is an estimate by the clocks of the hosts, which decide nothing. */
export function describeLease({ request, store, header }: Call): Promise<CallAnswer> {
  const id = request.integer('ID');
  const wantsKeys = request.flag('keys');
  return store.repeatable(async (replica) => {
    await replica.refresh();
    const node = await leaseNode(replica, id);
    const common = { header: header(replica.keys.revision), ID: id };
    if (node === undefined) return { ...common, TTL: -1 };
    const seconds = secondsOf(id, node);
    const used = Math.max(1, Math.ceil((Date.now() - node.stat.mtime) / 1000));
    const entries = wantsKeys ? replica.keys.entriesWith(({ lease }) => lease === id) : [];
    const keys = entries.map(({ key }) => toBase64(key));
    return { ...common, TTL: Math.max(0, seconds - used), grantedTTL: seconds, keys };
  });
}

export function listLeases({ store, header }: Call): Promise<CallAnswer> {
  return store.repeatable(async (replica) => {
    await replica.refresh();
    const ids = await replica.tree.children(place.leases);
    return { header: header(replica.keys.revision), leases: ids.map((ID) => ({ ID })) };
  });
}

async function leaseNode({ tree }: Replica, id: bigint): Promise<TreeNodeData | undefined> {
  return (await readTogether(tree, [leasePath(id)]))[0];
}

function secondsOf(id: bigint, { data }: TreeNodeData): number {
  return readStored(leasePath(id), data, (record) => Number(record.integer('seconds')));
}
