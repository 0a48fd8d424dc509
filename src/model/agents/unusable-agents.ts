import type { PrimitiveConfig } from '../config.ts';
import { agentName } from './agent-spec.ts';

/** Why a resource cannot work without Pacemaker or corosync, and what replaces it. */
export interface Unusable {
  readonly why: string;
  readonly instead: string;
  /** It does nothing but grant tickets, so no service depends on it. */
  readonly isBooth?: true | undefined;
}

type Subject = Pick<PrimitiveConfig, 'agent' | 'parameters'>;

const oneNode = 'mount the file system on one node at a time (examples/moving-disk), or use NFS';

const locks: Unusable = {
  why: 'it needs corosync and its lock manager (DLM)',
  instead: oneNode,
};
const booth: Unusable = {
  why: 'booth grants its tickets through Pacemaker, so no ticket would move between the sites',
  instead: 'write `sites:` and `tickets:` (docs/guides/tickets.md)',
  isBooth: true,
};
const stack: Unusable = {
  why: 'it is a part of the former cluster manager',
  instead: 'remove the resource',
};
const azure: Unusable = {
  why: "it needs Pacemaker's crm_simulate",
  instead: 'run `holdfast node standby` before a planned event',
};

/** By the type of an OCF agent of any provider, or the name of a unit or script. */
const byName: ReadonlyMap<string, Unusable> = new Map([
  ...'controld dlm o2cb clvm clvmd lvm2-clvmd cmirrord lvmlockd lvmlocks'
    .split(' ')
    .map((name) => [name, locks] as const),
  ['CTDB', { why: 'it needs a cluster file system, and that needs corosync', instead: oneNode }],
  ['booth-site', booth],
  ['booth', booth],
  ['corosync', stack],
  ['pacemaker', stack],
  [
    'ClusterMon',
    { why: "it runs Pacemaker's crm_mon", instead: 'use `alerts:` (docs/guides/alerts.md)' },
  ],
  ['azure-events', azure],
  ['azure-events-az', azure],
]);

const agentPattern = /^(?:ocf:([^:]+)|systemd|lsb):([^@]*?)(?:@.*|\.service)?$/;

/** Undefined: nothing is known against the resource. */
export function unusable({ agent, parameters }: Subject): Unusable | undefined {
  const [, provider, name = ''] = agentPattern.exec(agentName(agent)) ?? [];
  const { fstype, options = '', vg_access_mode: access = '' } = parameters;
  const isLocked =
    (name === 'Filesystem' && fstype === 'gfs2' && !options.includes('lock_nolock')) ||
    (name === 'LVM-activate' && /^(?:lvmlockd|clvmd)$/.test(access));
  if (isLocked) return locks;
  // The script of this name starts the cluster stack of OCFS2, and these daemons also work with sanlock.
  const mayBeOwn = provider === undefined && /^(?:o2cb|lvmlock)/.test(name);
  return mayBeOwn ? undefined : byName.get(name);
}
