import { agentName } from './agent-spec.ts';
import type { PrimitiveConfig } from './config.ts';

/** Why the end of the lease cannot stop what an agent starts. */
export interface BeyondLease {
  /** `libvirt runs the virtual machine`. */
  readonly why: string;
  /** An agent or setting that does the same and can be stopped. */
  readonly instead?: string;
}

const docker: BeyondLease = {
  why: 'the Docker daemon runs the container',
  instead: 'the agent container',
};
const podman: BeyondLease = {
  why: 'podman runs the container in a control group of its own',
  instead: 'run_opts: --cgroups=split',
};
const address: BeyondLease = { why: 'the kernel keeps the address', instead: 'the agent address' };
const volume: BeyondLease = { why: 'the kernel keeps the volume active' };
const hana: BeyondLease = { why: 'sapstartsrv runs the database' };
const served: BeyondLease = { why: 'the kernel keeps serving it' };

/** Agents of ClusterLabs/resource-agents and DRBD that start no process of their own for what must run once only. */
export const agentsBeyondLease: Readonly<Record<string, BeyondLease>> = {
  'ocf:heartbeat:docker': docker,
  'ocf:heartbeat:docker-compose': docker,
  'ocf:heartbeat:podman': podman,
  'ocf:heartbeat:VirtualDomain': { why: 'libvirt runs the virtual machine' },
  'ocf:heartbeat:Xen': { why: 'the hypervisor runs the virtual machine' },
  'ocf:heartbeat:IPaddr': address,
  'ocf:heartbeat:IPaddr2': address,
  'ocf:heartbeat:IPv6addr': address,
  'ocf:heartbeat:Filesystem': { why: 'the kernel keeps the file system mounted' },
  'ocf:heartbeat:LVM': volume,
  'ocf:heartbeat:LVM-activate': volume,
  'ocf:heartbeat:Raid1': volume,
  'ocf:heartbeat:mdraid': volume,
  'ocf:heartbeat:ZFS': volume,
  'ocf:heartbeat:crypt': volume,
  'ocf:heartbeat:vdo-vol': volume,
  'ocf:heartbeat:iSCSITarget': served,
  'ocf:heartbeat:iSCSILogicalUnit': served,
  'ocf:heartbeat:nvmet-subsystem': served,
  'ocf:heartbeat:nvmet-namespace': served,
  'ocf:heartbeat:nvmet-port': served,
  'ocf:heartbeat:exportfs': served,
  'ocf:heartbeat:nfsserver': served,
  'ocf:suse:SAPHana': hana,
  'ocf:suse:SAPHanaController': hana,
  'ocf:heartbeat:SAPHana': hana,
  'ocf:heartbeat:SAPHanaController': hana,
  'ocf:heartbeat:Xinetd': { why: 'xinetd goes on serving it' },
  'ocf:heartbeat:smb-share': { why: 'Samba goes on serving it' },
  'ocf:heartbeat:ipsec': { why: 'the IPsec daemon keeps the tunnel' },
  'ocf:linbit:drbd': { why: 'the kernel keeps the device writable' },
};

/** File systems that several hosts may mount, and those that hold no data. */
const sharedTypes = /^(?:nfs4?|cifs|smb3?|ceph|glusterfs|lustre|gfs2|ocfs2|none|bind|tmpfs)$/;

/** Undefined where the processes that the agent starts are all there is, as far as this is known of agents. */
export function beyondLease({
  agent,
  parameters,
}: Pick<PrimitiveConfig, 'agent' | 'parameters'>): BeyondLease | undefined {
  const name = agentName(agent);
  const isShared =
    sharedTypes.test(parameters.fstype ?? '') || /\bbind\b/.test(parameters.options ?? '');
  if (name === 'ocf:heartbeat:Filesystem' && isShared) return undefined;
  if (isSplitContainer({ agent, parameters })) return undefined;
  return Object.hasOwn(agentsBeyondLease, name) ? agentsBeyondLease[name] : undefined;
}

/** Whether a resource is nothing but processes of its agent, as far as this is known of agents. */
export function isOwnProcess(primitive: Pick<PrimitiveConfig, 'agent' | 'parameters'>): boolean {
  return (
    isSplitContainer(primitive) || !Object.hasOwn(agentsBeyondLease, agentName(primitive.agent))
  );
}

/** Whether podman runs a container in the control group of the command that starts it. */
function isSplitContainer({
  agent,
  parameters,
}: Pick<PrimitiveConfig, 'agent' | 'parameters'>): boolean {
  return (
    agentName(agent) === 'ocf:heartbeat:podman' &&
    /--cgroups[= ]split\b/.test(parameters.run_opts ?? '')
  );
}
