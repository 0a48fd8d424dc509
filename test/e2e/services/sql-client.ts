import type { Lab } from '../../lab/lab.ts';
import { StatementClient } from './statement-client.ts';

export interface SqlPlace {
  readonly host: string;
  readonly user: string;
  readonly password: string;
}

/** A connection to PostgreSQL from outside the cluster: one psql(1). */
export class SqlClient extends StatementClient {
  constructor(lab: Lab, { host, user, password }: SqlPlace) {
    const { slow } = lab;
    const place = `host=${host} user=${user} dbname=postgres connect_timeout=${2 * slow}`;
    // What becomes of a host that lost its power shall be known before long.
    const timing = `keepalives_idle=${slow} keepalives_interval=${slow} keepalives_count=2 tcp_user_timeout=${2000 * slow}`;
    const psql = ['psql', '-XqAt', '-v', 'ON_ERROR_STOP=1', `${place} ${timing}`];
    super(lab, psql, { PGPASSWORD: password });
  }
}
