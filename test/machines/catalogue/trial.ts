import { setTimeout as pause } from 'node:timers/promises';
import type { Host } from '../../lab/host.ts';
import { until } from '../machine-cluster.ts';
import type { CatalogueCluster } from './catalogue-cluster.ts';
import { unserved, waitMaxMs } from './clients.ts';
import { HostView } from './host-view.ts';
import type { Evidence, HostEvidence, Outage, Problem, RowEvidence } from './judge.ts';
import { inRelease, type Row } from './row.ts';
import { ScreenWatch } from './screen-watch.ts';

const lookEveryMs = 250;
const readScreenEveryMs = 1000;
const askSystemdEveryMs = 2000;
const systemdAnswerMaxMs = 15_000;
const tidyMaxMs = 15_000;

type Notes = Pick<RowEvidence, 'reportedClass' | 'processes' | 'ownAddress'>;

/** One event on a cluster whose rows are all on one node. It watches the hosts meanwhile, and collects the evidence. */
export class Trial {
  readonly cluster: CatalogueCluster;
  readonly owner: Host;
  readonly successor: Host;
  readonly #beganMs = performance.now();
  readonly #notes = new Map<Row, Notes>();
  readonly #outages: (Outage & { readonly row: Row })[] = [];
  readonly #overlaps: { readonly row: Row; readonly atMs: number }[] = [];
  readonly #unanswered: { readonly host: Host; readonly atMs: number }[] = [];
  readonly #failedSteps: string[] = [];
  /** The first process of each host that should be on. */
  readonly #inits: Map<Host, number | undefined>;
  readonly #resets = new Set<Host>();
  readonly #screen: ScreenWatch;
  #warnings: readonly Problem[] = [];
  #isOver = false;

  constructor(cluster: CatalogueCluster, owner: Host, successor: Host) {
    this.cluster = cluster;
    this.owner = owner;
    this.successor = successor;
    this.#screen = new ScreenWatch(cluster);
    this.#inits = new Map(cluster.members.map((host) => [host, host.pid]));
  }

  async run(event: (trial: Trial) => Promise<void>): Promise<Evidence> {
    const { cluster } = this;
    // The owner's last line is included, so that the ledger shows which host came first.
    const marks = cluster.rows.map((row) => Math.max(0, cluster.ledger(row).length - 1));
    await this.readWarnings();
    const watches = [
      this.#watchOwners(),
      this.#watchScreen(),
      ...cluster.nodes.map((it) => this.#watchSystemd(it)),
    ];
    try {
      await event(this).catch((error) => this.#failedSteps.push(String(error)));
      await this.#settle();
    } finally {
      this.#isOver = true;
      await Promise.all(watches);
    }
    const views = cluster.views();
    return {
      warnings: this.#warnings,
      failedSteps: this.#failedSteps,
      hosts: await Promise.all(cluster.members.map((host) => this.#evidenceOf(host))),
      rows: cluster.rows.map((row, at) => ({
        name: row.name,
        expectedClass: inRelease(row.leaseClass, cluster.release),
        ledger: cluster.ledger(row).slice(marks[at]),
        overlapsMs: this.#overlaps.filter((it) => it.row === row).map(({ atMs }) => atMs),
        outages: this.#outages.filter((it) => it.row === row),
        lapses: this.#screen.lapsesOf(row),
        holders: views.filter((view) => view.holds(row)).map(({ host }) => host.name),
        ...this.#notes.get(row),
      })),
    };
  }

  async readWarnings(): Promise<void> {
    this.#warnings = (await this.cluster.problems()) ?? [];
  }

  note(row: Row, notes: Notes): void {
    this.#notes.set(row, { ...this.#notes.get(row), ...notes });
  }

  /** Each client must get an answer, from `node` if one is given. A row that has failed to answer is not waited for again. */
  async served(when: string, node?: Host, asked = this.cluster.rows): Promise<void> {
    const rows = asked.filter((row) => !this.#outages.some((it) => it.row === row));
    const errors = await unserved(this.cluster, rows, node);
    if (errors.size === 0) return;
    const problems = await this.cluster.problems();
    for (const [row, error] of errors) this.#outages.push({ row, when, error, problems });
  }

  /** The owner is cut off or has no power. The rows that it cannot stop must wait, until a person confirms that it is off. */
  async takenOver(when: string, asked = this.cluster.rows): Promise<void> {
    const { cluster, owner, successor } = this;
    const waiting = asked.filter(
      (it) =>
        inRelease(it.leaseClass, cluster.release) === 'unstoppable' ||
        it.base?.includes('ocf:heartbeat:Filesystem'),
    );
    await this.served(
      when,
      successor,
      asked.filter((it) => !waiting.includes(it)),
    );
    await until('the cluster has given up the owner', () => cluster.isDown(owner), waitMaxMs);
    if (waiting.length === 0) return;
    const advice = (await cluster.command('status')).includes(`fence confirm ${owner.name}`);
    if (!advice) throw new Error('status does not advise fence confirm');
    const { instances } = JSON.parse(await cluster.command('status', '--json')).status.facts;
    const early = waiting.find(({ name }) =>
      instances.some(
        (it) => it.instance === name && it.node === successor.name && it.role !== 'stopped',
      ),
    );
    if (early !== undefined) throw new Error(`${early.name} has started without a confirmation`);
    if (owner.state !== 'off') return;
    await cluster.command('fence', 'confirm', owner.name, `--typed=${owner.name}`);
    await this.served('after the confirmation', successor, waiting);
  }

  /** A power-off that does not count as a reset. The host boots again at the end of the event. */
  async powerOff(host: Host): Promise<void> {
    this.#noteResets();
    this.#inits.delete(host);
    await host.powerOff();
  }

  /** Ends all faults, and gives the cluster time to recover without a command. */
  async recover(): Promise<void> {
    const { cluster } = this;
    await cluster.lab.heal();
    let unrest: string | undefined;
    const isAtRest = async (): Promise<boolean> => {
      await this.#bootHosts();
      unrest = await cluster.unrest();
      if (unrest !== undefined) await pause(500);
      return unrest === undefined;
    };
    await until('the cluster is at rest', isAtRest, waitMaxMs).catch(() =>
      this.#failedSteps.push(`the cluster does not come to rest: ${unrest}`),
    );
  }

  async #settle(): Promise<void> {
    const { cluster } = this;
    await this.recover();
    const isTidy = async (): Promise<boolean> => {
      const views = cluster.views();
      const isTwice = cluster.rows.some((row) => views.every((view) => view.holds(row)));
      return !isTwice && views.every((view) => view.frozenGroups().length === 0);
    };
    // The judge reports what is left after this wait.
    await until('nothing is left over', isTidy, tidyMaxMs).catch(() => {});
    await this.served('at the end');
    await this.#bootHosts();
  }

  #noteResets(): void {
    for (const [host, pid] of this.#inits) if (host.pid !== pid) this.#resets.add(host);
  }

  async #bootHosts(): Promise<void> {
    this.#noteResets();
    for (const host of this.cluster.members.filter(({ state }) => state === 'off')) {
      await host.powerOn();
      this.#inits.set(host, host.pid);
    }
  }

  async #watchOwners(): Promise<void> {
    for (; !this.#isOver; await pause(lookEveryMs)) {
      if (!this.cluster.nodes.every((node) => this.#inits.has(node))) continue;
      const one = new HostView(this.owner);
      const other = new HostView(this.successor);
      for (const row of this.cluster.rows.filter((it) => one.holds(it) && other.holds(it))) {
        // The first host is read twice, so a move between two readings is not taken for an overlap.
        if (one.runs(row) && other.runs(row) && one.runs(row)) {
          this.#overlaps.push({ row, atMs: performance.now() - this.#beganMs });
        }
      }
    }
  }

  async #watchScreen(): Promise<void> {
    for (; !this.#isOver; await pause(readScreenEveryMs)) {
      // A witness that is off is reported as reset.
      await this.#screen.look(performance.now() - this.#beganMs).catch(() => {});
    }
  }

  async #watchSystemd(host: Host): Promise<void> {
    for (; !this.#isOver; await pause(askSystemdEveryMs)) {
      if (!this.#inits.has(host)) continue;
      const atMs = performance.now() - this.#beganMs;
      const result = await host
        .exec(['systemctl', 'is-active', 'multi-user.target'], { timeoutMs: systemdAnswerMaxMs })
        .catch(() => undefined); // A host that is off is reported as reset.
      if (result?.timedOut) this.#unanswered.push({ host, atMs });
    }
  }

  async #evidenceOf(host: Host): Promise<HostEvidence> {
    return {
      name: host.name,
      wasReset: this.#resets.has(host),
      unansweredMs: this.#unanswered.filter((it) => it.host === host).map(({ atMs }) => atMs),
      frozenGroups: new HostView(host).frozenGroups(),
      missingRoutes: await this.cluster.missingRoutes(host),
    };
  }
}
