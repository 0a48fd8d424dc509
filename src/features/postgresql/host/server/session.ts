import { connect } from 'node:net';
import { Client, escapeLiteral } from 'pg';
import { WorkQueue } from '../../../../runtime/work-queue.ts';
import type { Installation } from './installation.ts';

/** The superuser as which root logs in over the local socket, and the role of replication. */
export const AGENT_ROLE = 'holdfast_agent';
export const REPLICA_ROLE = 'holdfast_replica';

const NO_PRIVILEGE = '42501';
const TOO_MANY_CONNECTIONS = '53300';
const ANSWER_MS = 10_000;
/** Each refused login is a line in the log of the server. */
const LOGIN_PAUSE_MS = 60_000;
/** Settings of the server or of the role must neither end our statements, nor let a user's function stand in for a built-in one. */
const options = [
  'search_path=pg_catalog',
  'statement_timeout=0',
  'lock_timeout=0',
  'idle_session_timeout=0',
  'log_statement=none',
  'default_transaction_read_only=off',
  'default_transaction_isolation=read\\ committed',
]
  .map((it) => `-c ${it}`)
  .join(' ');

/** The kept connection to the server on this host. A server that does not have our role yet is asked through psql, as its owner. */
export class Session {
  readonly #installation: Installation;
  #client: Client | undefined;
  #refusedAtMs = -Infinity;
  readonly #turns = new WorkQueue();

  constructor(installation: Installation) {
    this.#installation = installation;
  }

  /** The JSON value that a statement selects. */
  ask<Value = unknown>(sql: string): Promise<Value> {
    return this.#turns.run(async () => {
      this.#client ??= await this.#connect(ANSWER_MS);
      try {
        return await this.#query<Value>(this.#client, sql, ANSWER_MS);
      } catch (error) {
        const isDemoted = Object(error).code === NO_PRIVILEGE;
        if (isDemoted || Object(error).severity !== 'ERROR') this.close();
        if (!isDemoted) throw error;
        // An administrator has taken the rights of our role away.
        this.#refusedAtMs = performance.now();
        return await this.#query<Value>(undefined, sql, ANSWER_MS);
      }
    });
  }

  /** Uses a connection of its own, so that other statements need not wait. */
  async checkpoint(timeoutMs: number): Promise<void> {
    const client = await this.#connect(timeoutMs);
    await this.#query(client, 'checkpoint', timeoutMs).finally(() => void client?.end());
  }

  /** Whether the postmaster leaves a new connection without any answer. A refusal is an answer. */
  async hangs(timeoutMs: number): Promise<boolean> {
    const { socketDirectory, port } = this.#installation;
    const socket = connect(`${socketDirectory}/.s.PGSQL.${port}`);
    socket.write(sslRequest);
    const hangs = await new Promise<boolean>((resolve) => {
      socket.setTimeout(timeoutMs, () => resolve(true));
      // The queue of the socket fills up while the postmaster hangs.
      socket.on('error', (error) => resolve(Object(error).code === 'EAGAIN'));
      socket.on('data', () => resolve(false)).on('close', () => resolve(false));
    });
    socket.destroy();
    return hangs;
  }

  /** The next statement logs in again. */
  close(): void {
    void this.#client?.end();
    this.#client = undefined;
    this.#refusedAtMs = -Infinity;
  }

  /** Undefined: the server refuses our role. A connection of replication can run SQL too, and `max_connections` does not limit it. */
  async #connect(timeoutMs: number, isSender = false): Promise<Client | undefined> {
    if (performance.now() - this.#refusedAtMs < LOGIN_PAUSE_MS) return undefined;
    const { socketDirectory: host, port } = this.#installation;
    const client = new Client({
      host,
      port,
      options,
      user: AGENT_ROLE,
      password: 'none',
      database: 'postgres',
      ...(isSender && { replication: 'database' }),
      application_name: 'holdfast agent',
      connectionTimeoutMillis: ANSWER_MS,
      query_timeout: timeoutMs,
    });
    client.on('error', () => {
      if (this.#client === client) this.close();
    });
    try {
      await client.connect();
      return client;
    } catch (error) {
      const code = String(Object(error).code);
      if (code === TOO_MANY_CONNECTIONS && !isSender) return await this.#connect(timeoutMs, true);
      if (!code.startsWith('28') && code !== NO_PRIVILEGE) throw error;
      this.#refusedAtMs = performance.now();
      return undefined;
    }
  }

  async #query<Value>(client: Client | undefined, text: string, timeoutMs: number): Promise<Value> {
    if (client !== undefined) return (await client.query({ text, rowMode: 'array' })).rows[0]?.[0];
    const { socketDirectory, port } = this.#installation;
    return await psql(this.#installation, `host='${socketDirectory}' port=${port}`, text, {
      timeoutMs,
      options,
    });
  }
}

/** The first message of a client that asks for TLS, which needs no login. */
const sslRequest = Buffer.from('0000000804d2162f', 'hex');

export interface PsqlLimits {
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

export async function psql<Value>(
  installation: Installation,
  place: string,
  input: string,
  { options: settings = '', ...limits }: PsqlLimits & { readonly options?: string } = {},
): Promise<Value> {
  const script = 'PGOPTIONS=$2 exec psql -XqAtw -v ON_ERROR_STOP=1 -d "$1 dbname=postgres"';
  const text = await installation.sh(script, [place, settings], {
    input,
    timeoutMs: ANSWER_MS,
    ...limits,
  });
  return JSON.parse(text.trim() || 'null');
}

export function sqlList(texts: readonly string[]): string {
  return `array[${texts.map(escapeLiteral).join()}]::text[]`;
}
