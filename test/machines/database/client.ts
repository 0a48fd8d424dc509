/*
 * `client.ts write HOST...` commits every 20 ms on whichever host is writable. `client.ts watch HOST...` keeps asking each host
 * whether it is writable. Both print one `Answer` a line. `client.ts fill HOST...` takes and keeps each connection that
 * it can get. All exit when their input is closed.
 */
import { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import pg from 'pg';
import { type Answer, login, nowMs } from './answers.ts';

const facts = `host_name() as node, current_setting('synchronous_standby_names') as standbys,
  concat_ws(' ', host_name(), left(pg_walfile_name(pg_current_wal_lsn()), 8), pg_postmaster_start_time()) as reign`;
const ifWritable = `select ${facts} where not pg_is_in_recovery()`;

class Connection {
  readonly #socket = new Socket();
  readonly #client: pg.Client;
  readonly #ready: Promise<unknown>;

  constructor(host: string) {
    const stream = () => this.#socket;
    const ssl = { rejectUnauthorized: false };
    this.#client = new pg.Client({ ...login, host, stream, ssl, connectionTimeoutMillis: 2000 });
    this.#client.on('error', () => this.close());
    this.#ready = this.#client.connect();
    // The kernel would repeat a lost SYN only after a second.
    setTimeout(() => this.#socket.connecting && this.close(), 50);
  }

  get isClosed(): boolean {
    return this.#socket.destroyed;
  }

  close(): void {
    this.#socket.destroy(new Error('closed'));
  }

  /** Any failure closes the connection. */
  async ask(statement: string, timeoutMs: number): Promise<Answer | undefined> {
    const timer = setTimeout(() => this.close(), timeoutMs);
    try {
      await this.#ready;
      const sentMs = nowMs();
      const [row] = (await this.#client.query(statement)).rows;
      return row && { ...row, sentMs, doneMs: nowMs() };
    } catch {
      this.close();
      return undefined;
    } finally {
      clearTimeout(timer);
    }
  }
}

async function write(hosts: readonly string[]): Promise<void> {
  let present: { readonly connection: Connection; readonly reign: string } | undefined;
  let id = 0;
  let lastMs = 0;
  const commitOn = async (connection: Connection): Promise<void> => {
    for (; !connection.isClosed; await pause(20)) {
      id += 1;
      const insert = `insert into entries values (${id}) returning id, ${facts}`;
      const answer = await connection.ask(insert, 20_000);
      if (answer === undefined) return;
      lastMs = answer.doneMs;
      console.log(JSON.stringify(answer));
    }
  };
  // A server without power never closes its connection, so the search for another one begins as soon as a commit is late.
  for (let turn = 0; ; turn += 1) {
    await pause(20);
    if (present?.connection.isClosed === false && nowMs() - lastMs < 250) continue;
    const connection = new Connection(hosts[turn % hosts.length] ?? '');
    const reign = (await connection.ask(ifWritable, 2000))?.reign;
    if (reign !== undefined) lastMs = nowMs();
    if (reign === undefined || (reign === present?.reign && !present.connection.isClosed)) {
      connection.close();
    } else {
      present?.connection.close();
      present = { connection, reign };
      void commitOn(connection);
    }
  }
}

async function watch(host: string): Promise<void> {
  for (; ; await pause(300)) {
    for (const connection = new Connection(host); !connection.isClosed; await pause(100)) {
      const answer = await connection.ask(ifWritable, 2000);
      if (answer !== undefined) console.log(JSON.stringify(answer));
    }
  }
}

async function fill(host: string): Promise<void> {
  for (;;) {
    const connection = new Connection(host);
    await connection.ask('select where false', 2000);
    if (connection.isClosed) await pause(200);
  }
}

const [mode, ...hosts] = process.argv.slice(2);
process.stdin.on('end', () => process.exit()).resume();
await (mode === 'write' ? write(hosts) : Promise.all(hosts.map(mode === 'fill' ? fill : watch)));
