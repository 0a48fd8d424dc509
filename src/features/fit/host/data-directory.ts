import type { PrimitiveConfig } from '../../../model/config.ts';
import { postgresqlDirectory } from '../../pgsql/model/data-directory.ts';

/** Parameters with which agents get their data directory: PostgreSQL, MariaDB, file systems, Redis, exports. */
const parameterNames: readonly string[] = ['pgdata', 'datadir', 'directory', 'rundir'];

type Program = Pick<PrimitiveConfig, 'agent' | 'parameters'>;

/** The directory with the data of a resource, from its agent and parameters; undefined: they do not say it. */
export function dataDirectory(program: Program): string | undefined {
  const { parameters } = program;
  const name = parameterNames.find((item) => parameters[item]?.startsWith('/'));
  return name === undefined ? postgresqlDirectory(program) : parameters[name];
}
