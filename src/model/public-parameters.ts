import type { ResourceKind } from './kinds/kind.ts';
import { resourceKinds } from './kinds/kinds.ts';
import { SECRET_MASK } from './mask-secrets.ts';
import { secretOfParameter } from './secret-names.ts';

/** The public parameters of an agent. `true`: the whole value. A pattern: the first part that matches it. */
type Declared = Readonly<Record<string, true | RegExp>>;

function whole(names: string): Declared {
  return Object.fromEntries(names.split(' ').map((name) => [name, true]));
}

function declaredBy({ parameters = [], publicNames = [] }: ResourceKind): Declared {
  return Object.fromEntries([
    ...publicNames.map((name) => [name, true]),
    ...parameters.flatMap((it) => (it.public === undefined ? [] : [[it.name, it.public]])),
  ]);
}

const ocfAddress = whole('ip ipv6addr cidr_netmask nic iflabel broadcast');
const mysql = whole('binary config datadir socket pid log user group node_list replication_port');
const sapHana = whole('SID InstanceNumber PREFER_SITE_TAKEOVER AUTOMATED_REGISTER');

/**
 * The parameters that the roles below `operate` may see. All others are private, also those of an agent that is not here:
 * the metadata of OCF agents does not say it. Commands compute warnings from the parameters that they get, so each one
 * that a warning depends on must be here.
 */
const declared: Readonly<Record<string, Declared>> = {
  ...Object.fromEntries(resourceKinds.map((kind) => [kind.name, declaredBy(kind)])),
  'ocf:heartbeat:anything': whole('binfile user workdir pidfile'),
  'ocf:heartbeat:apache': whole('configfile httpd port'),
  'ocf:heartbeat:docker': whole('image name'),
  'ocf:heartbeat:Dummy': whole('state'),
  'ocf:heartbeat:exportfs': whole('directory clientspec fsid'),
  'ocf:heartbeat:Filesystem': { ...whole('device directory fstype'), options: /\bbind\b/ },
  'ocf:heartbeat:galera': mysql,
  'ocf:heartbeat:IPaddr': ocfAddress,
  'ocf:heartbeat:IPaddr2': ocfAddress,
  'ocf:heartbeat:IPv6addr': ocfAddress,
  'ocf:heartbeat:LVM-activate': whole('vgname lvname vg_access_mode activation_mode'),
  'ocf:heartbeat:mariadb': mysql,
  'ocf:heartbeat:mysql': mysql,
  'ocf:heartbeat:nginx': whole('configfile httpd port'),
  'ocf:heartbeat:pgsql': whole(
    'pgctl psql pgdata pgdba pghost pgport config tmpdir rep_mode node_list repuser',
  ),
  'ocf:heartbeat:pgsqlms': whole('bindir pgdata datadir pghost pgport system_user'),
  'ocf:heartbeat:podman': { ...whole('image name'), run_opts: /--cgroups[= ]split\b/ },
  'ocf:heartbeat:redis': whole('bin config rundir port user'),
  'ocf:heartbeat:VirtualDomain': whole('config hypervisor migration_transport'),
  'ocf:linbit:drbd': whole('drbd_resource drbdconf'),
  'ocf:pacemaker:remote': whole('server port reconnect_interval'),
  'ocf:suse:SAPHana': sapHana,
  'ocf:suse:SAPHanaController': sapHana,
  'ocf:suse:SAPHanaTopology': sapHana,
};

/**
 * A value as the roles below `operate` see it. `agent`: the name of the agent; undefined: the parameter
 * belongs to none. The name of a secret is public, as in `holdfast secret list`.
 */
export function publicValue(agent: string | undefined, name: string, value: string): string {
  const part = ownField(ownField(declared, agent?.replace(/^(check|fence)[:_].*/, '$1')), name);
  if (part === true || secretOfParameter(value) !== undefined) return value;
  const shown = part?.exec(value)?.[0];
  if (shown === undefined) return SECRET_MASK;
  return shown === value ? value : `${shown} ${SECRET_MASK}`;
}

/** Whether a parameter of this name is public for some agent. For texts that do not name the agent. */
export function isPublicName(name: string): boolean {
  return Object.values(declared).some((own) => ownField(own, name) === true);
}

function ownField<T>(record: Readonly<Record<string, T>> = {}, name = ''): T | undefined {
  return Object.hasOwn(record, name) ? record[name] : undefined;
}
