import { wanted } from '../kinds/wanted.ts';
import type { BeyondLease } from './beyond-lease.ts';
import { type KnownAgent, whole } from './known-agent.ts';

type Facts = Omit<KnownAgent, 'name'>;

/** File systems that several hosts may mount, and those that hold no data. */
const sharedTypes = /^(?:nfs4?|cifs|smb3?|ceph|glusterfs|lustre|gfs2|ocfs2|none|bind|tmpfs)$/;
const bindOption = /\bbind\b/;
/** With this option podman runs a container in the control group of the command that starts it. */
const splitOption = /--cgroups[= ]split\b/;

const docker: BeyondLease = {
  why: 'the Docker daemon runs the container',
  instead: 'the agent container',
};
const address: Facts = {
  publicParameters: whole('ipv6addr ip cidr_netmask nic iflabel broadcast'),
  beyondLease: { why: 'the kernel keeps the address', instead: 'the agent address' },
  address: ['ip', 'nic'],
};
const volume: Facts = { beyondLease: { why: 'the kernel keeps the volume active' } };
const served: Facts = { beyondLease: { why: 'the kernel keeps serving it' } };
const probed: Facts = { unpausable: 'its open port makes a load balancer send clients here' };
const database: Facts = { isDatabase: true };
const mysql: Facts = {
  ...database,
  publicParameters: whole(
    'binary config datadir socket pid log user group node_list replication_port',
  ),
};
const hana: Facts = { beyondLease: { why: 'sapstartsrv runs the database' } };
const suseHana: Facts = {
  publicParameters: whole('SID InstanceNumber PREFER_SITE_TAKEOVER AUTOMATED_REGISTER'),
};

const heartbeat: Readonly<Record<string, Facts>> = {
  anything: {
    publicParameters: whole('binfile user workdir pidfile'),
    needs: ({ binfile }) => wanted('program', binfile),
  },
  apache: {
    publicParameters: whole('configfile httpd port'),
    needs: ({ configfile }) => wanted('file', configfile),
  },
  'azure-lb': probed,
  crypt: volume,
  db2: database,
  docker: {
    publicParameters: whole('image name'),
    needs: () => wanted('program', 'docker'),
    beyondLease: docker,
  },
  'docker-compose': { beyondLease: docker },
  Dummy: { publicParameters: whole('state') },
  exportfs: { ...served, publicParameters: whole('directory clientspec fsid') },
  Filesystem: {
    publicParameters: { ...whole('device directory fstype'), options: bindOption },
    needs: ({ device }) => wanted('disk', device?.startsWith('/dev/') ? device : undefined),
    beyondLease: { why: 'the kernel keeps the file system mounted' },
    isShareable: ({ fstype = '', options = '' }) =>
      sharedTypes.test(fstype) || bindOption.test(options),
    mountPoint: ({ directory }) => directory,
  },
  galera: mysql,
  'gcp-ilb': probed,
  IPaddr: address,
  IPaddr2: { ...address, needs: ({ nic }) => wanted('device', nic?.replace(/:.*/, '')) },
  ipsec: { beyondLease: { why: 'the IPsec daemon keeps the tunnel' } },
  IPv6addr: { ...address, address: ['ipv6addr', 'nic'] },
  iSCSILogicalUnit: served,
  iSCSITarget: served,
  LVM: volume,
  'LVM-activate': {
    ...volume,
    publicParameters: whole('vgname lvname vg_access_mode activation_mode'),
  },
  mariadb: mysql,
  mdraid: volume,
  mysql: {
    ...mysql,
    needs: ({ binary = 'mysqld_safe', config, datadir }) => [
      ...wanted('program', binary),
      ...wanted('file', config),
      ...wanted('file', datadir),
    ],
  },
  nfsserver: served,
  nginx: {
    publicParameters: whole('configfile httpd port'),
    needs: ({ httpd = 'nginx', configfile }) => [
      ...wanted('program', httpd),
      ...wanted('file', configfile),
    ],
  },
  'nvmet-namespace': served,
  'nvmet-port': served,
  'nvmet-subsystem': served,
  oracle: database,
  podman: {
    publicParameters: { ...whole('image name'), run_opts: splitOption },
    needs: () => wanted('program', 'podman'),
    beyondLease: {
      why: 'podman runs the container in a control group of its own',
      instead: 'run_opts: --cgroups=split',
    },
    isOwnProcess: ({ run_opts: options = '' }) => splitOption.test(options),
  },
  'rabbitmq-cluster': database,
  Raid1: volume,
  redis: {
    ...database,
    publicParameters: whole('bin config rundir port user'),
    needs: ({ bin = '/usr/bin/redis-server', config }) => [
      ...wanted('program', bin),
      ...wanted('file', config),
    ],
  },
  SAPDatabase: database,
  SAPHana: { ...hana, ...database },
  SAPHanaController: hana,
  slapd: database,
  'smb-share': { beyondLease: { why: 'Samba goes on serving it' } },
  sybaseASE: database,
  'vdo-vol': volume,
  Xen: { beyondLease: { why: 'the hypervisor runs the virtual machine' } },
  Xinetd: { beyondLease: { why: 'xinetd goes on serving it' } },
  ZFS: volume,
};

/** The agents of ClusterLabs and SUSE that need no code of their own. */
export const resourceAgents: readonly KnownAgent[] = [
  ...Object.entries(heartbeat).map(([type, facts]) => ({
    name: `ocf:heartbeat:${type}`,
    ...facts,
  })),
  { name: 'ocf:pacemaker:remote', publicParameters: whole('server port reconnect_interval') },
  { name: 'ocf:suse:SAPHana', ...suseHana, ...hana, ...database },
  { name: 'ocf:suse:SAPHanaController', ...suseHana, ...hana },
  { name: 'ocf:suse:SAPHanaTopology', ...suseHana },
];
