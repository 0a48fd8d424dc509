import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { labFile } from '../lab/project.ts';
import { installWeb, webConfiguration } from '../lab/web.ts';
import { floatingIp, webConfig } from './cluster.ts';

export const floatingIp6 = 'fd77::100';

/** The age from which a connection must be woken. */
const AGE_MS = 1000;

const patientConfiguration = '/etc/holdfast/patient-web.conf';

/** nginx behind an address of each version of IP. */
export function dualConfig(groupSettings = ''): string {
  return webConfig('default')
    .replace(`${floatingIp}/24`, `"${floatingIp}/24 ${floatingIp6}/64"`)
    .replace(webConfiguration, patientConfiguration)
    .replace('web] }', `web]${groupSettings} }`);
}

/** An nginx that keeps 10 000 silent connections. */
export async function installPatientWeb(host: Host): Promise<void> {
  await installWeb(host);
  const events = 'worker_rlimit_nofile 13000; events { worker_connections 12000; }';
  const text = (await host.readFile(webConfiguration))
    .replace('events {}', events)
    .replace('http {', 'http { client_header_timeout 1h;')
    .replaceAll(/listen \S*80/g, '$& backlog=4096');
  await host.writeFile(patientConfiguration, text);
}

/** A program in the network of the lab's client. It ends with the lab. */
export class OutsideProgram {
  readonly #child: ReturnType<typeof spawn>;
  readonly #lines: AsyncIterator<string>;
  hasEnded = false;

  constructor(lab: Lab, argv: readonly string[]) {
    const shell = ['sh', '-c', 'ulimit -n 13000; exec "$@" 2>&1', 'sh', ...argv];
    const { argv: entered, env } = lab.outsideCommand('client', shell, 'exec:client');
    const [file = '', ...args] = entered;
    const child = spawn(file, args, { env });
    child.on('exit', () => {
      this.hasEnded = true;
    });
    this.#child = child;
    this.#lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  }

  /** Waits for a line of its output. Throws with the other lines if it ends first. */
  async untilLine(pattern: RegExp): Promise<RegExpExecArray> {
    let others = '';
    for (let next = await this.#lines.next(); !next.done; next = await this.#lines.next()) {
      const found = pattern.exec(next.value);
      if (found !== null) return found;
      others += `${next.value}\n`;
    }
    throw new Error(`it has ended without ${pattern}:\n${others}`);
  }

  type(text: string): void {
    this.#child.stdin?.write(text);
  }

  kill(): void {
    this.#child.kill('SIGKILL');
  }
}

export interface Woken {
  /** Number of connections that were reset. */
  readonly reset: number;
  /** When the last one ended; wall clock. */
  readonly atMs: number;
}

/** Clients outside the cluster that wait on open connections and send nothing. */
export class WaitingClients extends OutsideProgram {
  /** Returns when the youngest connection is a second old. */
  static async open(
    lab: Lab,
    address: string,
    count: number,
    ports: { readonly port?: number; readonly own?: number } = {},
  ): Promise<WaitingClients> {
    const { port = 80, own = 0 } = ports;
    const numbers = [port, count, own].map(String);
    const clients = new WaitingClients(lab, [
      'perl',
      labFile('waiting-clients.pl'),
      address,
      ...numbers,
    ]);
    await clients.untilLine(/^open$/);
    await pause(AGE_MS);
    return clients;
  }

  async woken(): Promise<Woken> {
    const [, reset, atMs] = await this.untilLine(/^ended (\d+) (\d+)$/);
    return { reset: Number(reset), atMs: Number(atMs) };
  }
}

const postgres = '"$(ls -d /usr/lib/postgresql/*/bin | tail -1)"';

/** A PostgreSQL on a host, outside the cluster, that trusts the lab's network. */
export async function startPostgres(host: Host): Promise<void> {
  const script = `set -e; install -d -o postgres /tmp/data; cd /tmp
    runuser -u postgres -- ${postgres}/initdb --no-sync -A trust data
    echo 'host all all 10.77.0.0/16 trust' >>data/pg_hba.conf
    runuser -u postgres -- ${postgres}/pg_ctl -D data -l data/log -o '-h 0.0.0.0 -k /tmp' -w start`;
  await host.execOrThrow(['sh', '-c', script], { timeoutMs: 60_000 });
}

/** A psql that listens, and waits for the server. Idle, it would read its terminal only. */
export async function listeningPsql(lab: Lab): Promise<OutsideProgram> {
  const psql = new OutsideProgram(lab, ['psql', '-X', '-h', floatingIp, '-U', 'postgres']);
  psql.type('LISTEN news;\nSELECT pg_sleep(3600);\n');
  await psql.untilLine(/^LISTEN$/);
  await pause(AGE_MS);
  return psql;
}
