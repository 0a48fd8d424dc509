import type { PrimitiveConfig } from '../../../model/config.ts';
import { REDHAT_DATA } from './pgsql-agent.ts';

/** Parameters with which agents get their data directory: PostgreSQL, MariaDB, file systems, Redis, exports. */
const parameterNames: readonly string[] = ['pgdata', 'datadir', 'directory', 'rundir'];

type Program = Pick<PrimitiveConfig, 'agent' | 'parameters'>;

/** The directory with the data of a resource, from its agent and parameters; undefined: they do not say it. */
export function dataDirectory(program: Program): string | undefined {
  const { parameters } = program;
  const name = parameterNames.find((item) => parameters[item]?.startsWith('/'));
  return name === undefined ? postgresqlDirectory(program) : parameters[name];
}

function postgresqlDirectory({ agent, parameters }: Program): string | undefined {
  switch (agent.kind) {
    case 'ocf':
      return agent.type.startsWith('pgsql') ? REDHAT_DATA : undefined;
    case 'systemd': {
      // Debian: postgresql@15-main. Red Hat: postgresql, postgresql-15.
      const [, version, name] = /^postgresql@(\d+)-([\w-]+?)(?:\.service)?$/.exec(agent.unit) ?? [];
      if (version !== undefined) return `/var/lib/postgresql/${version}/${name}`;
      const [unit, other] = /^postgresql(?:-(\d+))?(?:\.service)?$/.exec(agent.unit) ?? [];
      if (unit === undefined) return undefined;
      return other === undefined ? REDHAT_DATA : `/var/lib/pgsql/${other}/data`;
    }
    case 'process':
      return /\b(?:postgres|postmaster)\b.*\s-D\s*(\/\S+)/.exec(parameters.command ?? '')?.[1];
    default:
      return undefined;
  }
}
