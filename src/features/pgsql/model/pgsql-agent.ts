/**
 * What holdfast knows of the agent `pgsql` of resource-agents (ADR 63). The agent creates a lock file when it promotes a
 * copy, and refuses to start that copy again, because it cannot see whether its data fits that of the next primary.
 */

import { type AgentSpec, agentName } from '../../../model/agents/agent-spec.ts';

/** Where a replicating copy has its files, and how it reaches its primary. */
export interface PgsqlCopy {
  readonly dataDirectory: string;
  readonly lockFile: string;
  /** The directory of pg_ctl, which has the other programs of the same version. */
  readonly programDirectory: string;
  readonly psql: string;
  /** The system user that owns the data. */
  readonly owner: string;
  readonly primaryHost: string;
  /** A connection string of libpq, without the password. */
  readonly connection: string;
  /** The variables for programs that use `connection`: a password must not be in the list of processes. */
  readonly environment: Readonly<Record<string, string>>;
  /** The variables with which psql reaches the server on this host in the same way as the agent. */
  readonly localEnvironment: Readonly<Record<string, string>>;
}

/** Where the agent looks without `pgdata`. */
export const REDHAT_DATA = '/var/lib/pgsql/data';

const passwordOption = /(?:^|\s)password\s*=\s*(?:'([^']*)'|(\S+))/;

export function isPgsql(agent: AgentSpec): boolean {
  return /^ocf:[^:]*:pgsql$/.test(agentName(agent));
}

/** The copy with the defaults of the agent; undefined: another agent, or no replication with promotion. */
export function pgsqlCopy(
  agent: AgentSpec,
  parameters: Readonly<Record<string, string>>,
): PgsqlCopy | undefined {
  const { rep_mode: mode, master_ip: primaryHost } = parameters;
  if (!isPgsql(agent) || (mode !== 'sync' && mode !== 'async') || !primaryHost) return undefined;
  const { pgctl = '/usr/bin/pg_ctl', pgport = '5432', repuser = 'postgres' } = parameters;
  // The agent writes the options into a quoted setting, so quotes in them are doubled.
  const options = (parameters.primary_conninfo_opt ?? '').replaceAll("''", "'");
  const [, quoted, password = quoted] = passwordOption.exec(options) ?? [];
  const place = `host=${primaryHost} port=${pgport} user=${repuser}`;
  const { pgdba: owner = 'postgres', pglibs, monitor_password: localPassword } = parameters;
  const localHost = parameters.pghost || parameters.socketdir;
  return {
    dataDirectory: parameters.pgdata ?? REDHAT_DATA,
    lockFile: `${parameters.tmpdir ?? '/var/lib/pgsql/tmp'}/PGSQL.lock`,
    programDirectory: pgctl.replace(/\/?[^/]*$/, ''),
    psql: parameters.psql ?? '/usr/bin/psql',
    owner,
    primaryHost,
    // With the name of a node the primary would count this connection as its synchronous replica.
    connection: `${place} ${options.replace(passwordOption, '')} application_name=holdfast connect_timeout=2`,
    environment: password === undefined ? {} : { PGPASSWORD: password },
    localEnvironment: {
      PGPORT: pgport,
      PGUSER: owner,
      PGDATABASE: parameters.pgdb ?? 'template1',
      ...(localHost && { PGHOST: localHost }),
      ...(localPassword && { PGPASSWORD: localPassword }),
      ...(pglibs && { LD_LIBRARY_PATH: pglibs }),
    },
  };
}
