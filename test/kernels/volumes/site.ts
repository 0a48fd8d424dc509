import { ok } from 'node:assert';
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Volume } from '../../../src/features/volumes/model/volume.ts';
import type { Host } from '../../lab/host.ts';
import type { DebianRelease } from '../../lab/machine-image.ts';
import { clientName } from '../../lab/topology.ts';
import { KernelCluster, type KernelClusterOptions, slowOptions } from '../kernel-cluster.ts';
import { script } from '../script.ts';
import { installMariadb, installRecords, storedRecords, storedRows } from './services.ts';

export interface Confirmed {
  readonly id: number;
  readonly node: string;
  readonly pid: string;
  readonly sentMs: number;
  readonly doneMs: number;
}

export interface Roles {
  readonly primary: Host;
  readonly secondary: Host;
}

export interface SiteOptions extends Pick<KernelClusterOptions, 'kernels' | 'hosts'> {
  readonly hasMariadb?: boolean;
}

export const siteAddress = '10.77.0.120';
export const volumeRelease: DebianRelease =
  process.env.HOLDFAST_VOLUME_RELEASE === 'trixie' ? 'trixie' : 'bookworm';
const withWitness = `options:\n${slowOptions}nodes: { gamma: { role: witness } }`;
/** In the time of the guests: a boot, the start of holdfast and a resync. */
const RECOVERY_MS = 300_000;

/** The group `site` on alpha and bravo, with the witness gamma, and clients that write to it. */
export class Site {
  readonly cluster: KernelCluster;
  readonly records: Confirmed[] = [];
  /** Undefined: the group has no MariaDB. */
  readonly rows: Confirmed[] | undefined;
  readonly #clients: ChildProcess[] = [];

  constructor(cluster: KernelCluster, hasMariadb: boolean) {
    this.cluster = cluster;
    this.rows = hasMariadb ? [] : undefined;
  }

  static async up(options: SiteOptions): Promise<Site> {
    const { hasMariadb = false, ...rest } = options;
    const cluster = await KernelCluster.up({
      name: `vol-${process.pid % 100_000}`,
      release: volumeRelease,
      hosts: ['alpha', 'bravo', 'gamma'],
      ...rest,
      async prepare(host) {
        if (hasMariadb) await installMariadb(host);
        await installRecords(host);
      },
    });
    return new Site(cluster, hasMariadb);
  }

  async down(): Promise<void> {
    for (const client of this.#clients) client.stdin?.end();
    await this.cluster.down();
  }

  get pair(): readonly Host[] {
    return this.cluster.nodes.slice(0, 2);
  }

  /** Cuts a node off from the others. The clients still reach it. */
  isolate(host: Host): Promise<void> {
    const { lab, nodes } = this.cluster;
    return lab.partition([[host.name], nodes.filter((it) => it !== host).map(({ name }) => name)]);
  }

  /** Applies the group without `replicate`, and starts the clients. `head`: the options and nodes. `more`: further resources. */
  async open({ head = withWitness, more = '' } = {}): Promise<void> {
    await this.cluster.apply(`cluster: kernels
${head}
resources:
  ip: { agent: address, with: { ip: ${siteAddress}/24 }, drain: 0s }
  records: { agent: 'systemd:records', restarts: unlimited }
${this.rows ? "  db: { agent: 'systemd:mariadb', restarts: unlimited }\n" : ''}${more}groups:
  site: { members: [ip, records${this.rows ? ', db' : ''}] }
`);
    this.startClients();
    await this.serving();
  }

  startClients(): void {
    this.#startClient('records', this.records);
    if (this.rows) this.#startClient('mariadb', this.rows);
  }

  #startClient(kind: string, confirmed: Confirmed[]): void {
    const { lab } = this.cluster;
    const program = [
      process.execPath,
      join(import.meta.dirname, 'client.ts'),
      kind,
      siteAddress,
      String(lab.slow),
    ];
    const { argv, env } = lab.outsideCommand(clientName, program, 'exec:client');
    const child = spawn(argv[0] ?? '', argv.slice(1), { env, stdio: ['pipe', 'pipe', 'inherit'] });
    createInterface(child.stdout).on('line', (line) => confirmed.push(JSON.parse(line)));
    this.#clients.push(child);
  }

  /** Runs a command of holdfast, which must succeed. */
  type(words: string): Promise<string> {
    return this.cluster.holdfast(this.#asked, ...words.split(' '));
  }

  /** The witness has the log too, and no fault hits it alone. */
  get #asked(): Host {
    return this.cluster.nodes.findLast(({ state }) => state === 'on') ?? this.cluster.running;
  }

  async volume(owner: string = 'site'): Promise<Volume> {
    const volume = (await this.cluster.status(this.#asked)).facts.volumes?.find(
      (it) => it.owner === owner,
    );
    ok(volume, `${owner} has no volume`);
    return volume;
  }

  /** Waits for new writes, and returns the host that confirms them. Throws if that lacks a confirmed one. */
  async serving(): Promise<Host> {
    const sinceMs = Date.now();
    const lists = [this.records, ...(this.rows ? [this.rows] : [])];
    const isNew = (list: readonly Confirmed[]): boolean => (list.at(-2)?.sentMs ?? 0) > sinceMs;
    await this.cluster.until('writes are confirmed', () => lists.every(isNew), RECOVERY_MS);
    const [records = [], rows] = lists.map((list) => [...list]);
    const host = this.cluster.lab.host(records.at(-1)?.node ?? '');
    checkStored(host, records, await storedRecords(host, records.at(-1)?.id ?? 0));
    if (rows) checkStored(host, rows, await storedRows(host));
    return host;
  }

  /** Waits until both copies are current, by the log and by DRBD, and nothing is left to do. */
  async whole(): Promise<Roles> {
    await this.cluster.until(
      'both copies are current',
      async () => {
        const { facts, settled } = await this.cluster.status(this.#asked);
        const isJoined = facts.members.every(({ presence }) => presence === 'joined');
        const isPaired = facts.volumes?.every(
          ({ current, pin }) => current.length === 2 && pin === undefined,
        );
        if (!settled || !isJoined || !isPaired) return false;
        const states = await Promise.all(this.pair.map((host) => script(host, 'cat /proc/drbd')));
        return states.every(
          (it) =>
            it.match(/cs:Connected .* ds:UpToDate\/UpToDate C r/g)?.length ===
            facts.volumes?.length,
        );
      },
      RECOVERY_MS,
    );
    const primary = await this.serving();
    const secondary = this.pair.find((host) => host !== primary);
    ok(secondary);
    return { primary, secondary };
  }

  /** The longest time without a confirmed record, in ms of the guests, from before an event until writes have resumed after it. */
  async gapMs(event: () => Promise<unknown>): Promise<number> {
    const first = this.records.length - 1;
    await event();
    await this.serving();
    const times = this.records.slice(first).map(({ doneMs }) => doneMs);
    return Math.round(
      Math.max(...times.map((ms, at) => ms - (times[at - 1] ?? ms))) / this.cluster.lab.slow,
    );
  }

  /** The state and the logs, for the report of a failure. */
  async account(): Promise<string> {
    const logs =
      'cat /proc/drbd; journalctl -q -n 25 -u holdfast --no-hostname; dmesg | grep drbd | tail -n 25';
    const parts = await Promise.all([
      ...['status', 'events --lines 40'].map((words) => this.type(words).catch(String)),
      this.volume().then(JSON.stringify, String),
      ...this.pair.map(
        async (host) =>
          `--- ${host.name}\n${await host.execOrThrow(['sh', '-c', logs], { timeoutMs: 60_000 }).catch(String)}`,
      ),
    ]);
    return parts.join('\n');
  }
}

function checkStored(
  host: Host,
  confirmed: readonly Confirmed[],
  stored: ReadonlySet<number>,
): void {
  const lost = confirmed.filter(({ id }) => !stored.has(id));
  ok(
    lost.length === 0,
    `${host.name} lacks ${lost.length} confirmed writes, the first: ${JSON.stringify(lost[0])}`,
  );
}
