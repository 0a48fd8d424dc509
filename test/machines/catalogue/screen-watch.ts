import { headlineOf } from '../../../src/screen/headline.ts';
import type { CatalogueCluster } from './catalogue-cluster.ts';
import type { HostView } from './host-view.ts';
import { isStanding, type Lapse } from './judge.ts';
import type { Row } from './row.ts';
import { servers } from './servers.ts';
import { addressOf } from './table.ts';

/** Reads the first line of `status` while a server is dead or does not listen at its floating address. */
export class ScreenWatch {
  readonly #cluster: CatalogueCluster;
  readonly #lapses: (Lapse & { readonly row: Row })[] = [];
  /** The number of the last look at which each row was sound. */
  readonly #soundAt = new Map<Row, number>();
  #looks = 0;

  constructor(cluster: CatalogueCluster) {
    this.#cluster = cluster;
  }

  lapsesOf(row: Row): readonly Lapse[] {
    return this.#lapses.filter((it) => it.row === row);
  }

  async look(atMs: number): Promise<void> {
    const { rows, witness } = this.#cluster;
    if (this.#faults().size === 0) return;
    const { stdout } = await witness.exec(['holdfast', 'status']);
    // Rows that are not configured yet are not meant to run.
    const isShown = stdout.includes('RESOURCE');
    const isGreen = isShown && (await this.#isGreen(stdout));
    const faults = this.#faults();
    for (const row of rows) {
      const fault = faults.get(row);
      const episode = this.#soundAt.get(row) ?? 0;
      if (fault !== undefined) this.#lapses.push({ row, episode, atMs, fault, isGreen });
    }
  }

  /** The standing warning about the unstoppable rows must not hide a screen that would be green without it. */
  async #isGreen(screen: string): Promise<boolean> {
    if (!/^\S+: 1 (?:problem|warning)/.test(screen)) return /^\S+: no problems/.test(screen);
    const { stdout } = await this.#cluster.witness.exec(['holdfast', 'status', '--json']);
    const { status, problems = [] } = JSON.parse(stdout || '{}');
    const urgent = problems.filter((it) => it.severity !== 'note' && !isStanding(it));
    return status !== undefined && headlineOf(status, urgent.length).mood === 'good';
  }

  #faults(): ReadonlyMap<Row, string> {
    const views = this.#cluster.views();
    const faults = new Map<Row, string>();
    this.#looks += 1;
    for (const row of this.#cluster.rows) {
      const fault = faultOf(row, views);
      if (fault === undefined) this.#soundAt.set(row, this.#looks);
      else faults.set(row, fault);
    }
    return faults;
  }
}

function faultOf(row: Row, views: readonly HostView[]): string | undefined {
  if (row.server === undefined) return undefined;
  const hosts = views.filter((view) => view.pids(row).length > 0);
  if (hosts.length === 0) return 'the server was dead';
  const address = addressOf(row);
  const port = row.port ?? row.udpPort;
  // The published port of a container needs no socket on the host.
  if (address === undefined || port === undefined || !servers.includes(row)) return undefined;
  const protocol = row.port === undefined ? 'udp' : 'tcp';
  if (hosts.some((view) => view.listens(protocol, address, port))) return undefined;
  return `nothing listened at ${address}:${port}`;
}
