import { basename, resolve } from 'node:path';
import { agentName } from '../../model/agents/agent-spec.ts';
import { isOwnProcess } from '../../model/agents/beyond-lease.ts';
import { knownType } from '../../model/agents/known-agents.ts';
import { primitiveOf } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import type { Texts } from '../../model/kinds/parameters.ts';
import type { Operation } from '../../model/operation.ts';
import { serviceOf, startedAs, withDescendants } from '../gate/process-tree.ts';
import { UserPaths } from '../user-paths/user-paths.ts';
import { agentPlaces } from './find-agents.ts';

/** The processes from which all of a service descend, or why it cannot be taken over. */
export type Roots = readonly number[] | { readonly obstacle: string };

/** Agents that leave no process, beside those whose resources are known to outlast the lease. */
const withoutProcess: ReadonlySet<string> = new Set(
  `attribute ClusterMon Delay Dummy ethmonitor HealthCPU HealthIOWait HealthSMART iface-bridge iface-macvlan iface-vlan
  IPsrcaddr MailTo NodeUtilization ping portblock Route SAPHanaTopology SendArp Stateful symlink SysInfo`.split(
    /\s+/,
  ),
);

const pidParameter = /^(?:pid|pid_?file)$/;
const filesMs = 2000;

type Read = (path: string) => Promise<string>;

/** The PID files of agents that have no parameter for them. */
const pidFilesOf: Readonly<Record<string, (parameters: Texts, read: Read) => Promise<string[]>>> = {
  apache: async () => ['/run/apache2/apache2.pid', '/run/httpd/httpd.pid'],
  nginx: async ({ configfile = '/etc/nginx/nginx.conf' }, read) => [
    /(?:^|;)\s*pid\s+"?([^\s";]+)/m.exec(await read(configfile))?.[1] ?? '/run/nginx.pid',
  ],
  pgsql: async ({ pgdata }) => [`${pgdata}/postmaster.pid`],
  pgsqlms: async ({ pgdata, datadir = pgdata }) => [`${datadir}/postmaster.pid`],
  redis: async ({ rundir, pidfile_name: name }) => [`${rundir}/${name}`],
};

/**
 * Finds the processes of a running service that something else has started.
 * @param defaults those of the parameters of its agent
 */
export async function foreignRoots(operation: Operation, defaults: Texts): Promise<Roots> {
  const { agent, instance } = operation;
  const kind = kindOf(agent);
  const type = kind.word?.(agent) ?? '';
  if (kind.onlyChecks || withoutProcess.has(type) || !isOwnProcess(operation)) return [];
  if (knownType(type)?.beyondLease !== undefined) return [];
  const paths = new UserPaths(filesMs);
  const read: Read = (path) => paths.beginning(path, 1 << 16).then(String, () => '');
  const script = kind.service?.(agent);
  const parameters = { ...defaults, ...operation.parameters };
  const files =
    script === undefined ? await ofAgent(type, parameters, read) : await ofScript(script, read);
  const named = await Promise.all(files.filter((file) => file.startsWith('/')).map(read));
  const pids = named.map((text) => Number(text.trim().split('\n')[0])).filter((pid) => pid > 1);
  const roots = [...pids, ...startedAs(primitiveOf(instance))];
  const all = withDescendants(roots);
  if (all.length === 0 || all.includes(process.pid)) {
    return { obstacle: `${agentName(agent)} has no PID file that names its process` };
  }
  const unit = serviceOf(all);
  if (unit === undefined || (await isLeftBy(unit, paths))) return roots;
  const name = unit.replace(/\.service$/, '');
  return {
    obstacle: `systemd runs it, and may start it again; the agent systemd:${name} can take it over`,
  };
}

async function ofAgent(type: string, parameters: Texts, read: Read): Promise<readonly string[]> {
  const given = Object.entries(parameters).filter(([name]) => pidParameter.test(name));
  const known = Object.hasOwn(pidFilesOf, type) ? await pidFilesOf[type]?.(parameters, read) : [];
  return [...given.map(([, path]) => path), ...(known ?? [])];
}

/** A path that the init script has in plain words; otherwise the usual places. */
async function ofScript(script: string, read: Read): Promise<readonly string[]> {
  const name = basename(script);
  const text = await read(resolve(agentPlaces.lsbDirectory, script));
  const [, path] =
    /^\s*(?:#\s*pidfile:\s*|pid_?(?:file)?=["']?)(\/[^\s"'$`;]+)(?=["'\s;])/im.exec(text) ?? [];
  return path === undefined ? [`/run/${name}.pid`, `/run/${name}/${name}.pid`] : [path];
}

/** Whether a unit has only started the service, and does not mind its end: a cluster manager, or one made for an init script. */
async function isLeftBy(unit: string, paths: UserPaths): Promise<boolean> {
  if (/^(?:pacemaker|keepalived|holdfast|rc-local)\b/.test(unit)) return true;
  return (await paths.stat(`/run/systemd/generator.late/${unit}`)) !== undefined;
}
