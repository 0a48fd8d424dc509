import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestCluster } from '../../e2e/cluster.ts';
import { script } from '../../kernels/script.ts';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import type { DebianRelease } from '../../lab/machine-image.ts';
import { saveLogs, saveOutput } from '../kept-logs.ts';
import { formCluster, holdfast, install, until } from '../machine-cluster.ts';
import { HostView } from './host-view.ts';
import type { LedgerLine, Problem } from './judge.ts';
import type { Row } from './row.ts';
import { addressOf, configOf } from './table.ts';

/** Two nodes that run services, their witness, and the machine of the clients. */
export const hostNames: readonly string[] = ['alpha', 'beta', 'gamma', 'pc'];

/** Gives a machine what a real host has after its boot: FUSE, writable network settings, and a route through a gateway. */
const bootUnit = `[Unit]
Before=docker.service holdfast.service ssh.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=sh -c '[ -e /dev/fuse ] || mknod -m 666 /dev/fuse c 10 229'
ExecStart=mount --bind /proc/sys/net /proc/sys/net
ExecStart=mount -o remount,bind,rw /proc/sys/net
ExecStart=ip route add 10.78.0.0/24 via 10.77.0.4
[Install]
WantedBy=multi-user.target
`;

/** The machines on which rows of the catalogue run together. */
export class CatalogueCluster {
  readonly lab: Lab;
  readonly rows: readonly Row[];
  readonly release: DebianRelease;
  /** The nodes that run services. */
  readonly nodes: readonly [Host, Host];
  /** No event takes the witness away, so commands are typed there. */
  readonly witness: Host;
  readonly members: readonly Host[];
  readonly pc: Host;
  readonly #routes = new Map<Host, readonly string[]>();

  constructor(lab: Lab, rows: readonly Row[], release: DebianRelease) {
    this.lab = lab;
    this.rows = rows;
    this.release = release;
    this.nodes = [lab.host('alpha'), lab.host('beta')];
    this.witness = lab.host('gamma');
    this.members = [...this.nodes, this.witness];
    this.pc = lab.host('pc');
  }

  /** Sets up the servers and clients, and forms a cluster without resources. */
  async setUp(deb: string): Promise<void> {
    mkdirSync(join(this.lab.directory, 'shared/ledgers'));
    for (const row of this.rows) writeFileSync(this.#ledgerPath(row), '');
    await addProgram(this.pc, 'caller');
    for (const row of this.rows) await runFor(row, this.pc, row.clientSetUp);
    await Promise.all(this.nodes.map((node) => this.#setUpNode(node)));
    await Promise.all(this.members.map((host) => install(host, deb)));
    for (const host of this.members) this.#routes.set(host, await routesOf(host));
    await formCluster({ hosts: [...this.members] });
    await until('the cluster has formed', async () => (await this.unrest()) === undefined);
    await this.apply([]);
  }

  async #setUpNode(node: Host): Promise<void> {
    await addProgram(node, 'writer');
    await node.writeFile('/etc/systemd/system/lab-boot.service', bootUnit);
    await script(node, 'systemctl enable --now lab-boot');
    for (const row of this.rows) {
      for (const [name, text] of Object.entries(row.units ?? {})) {
        await node.writeFile(`/etc/systemd/system/${name}`, `${text.replaceAll(' | ', '\n')}\n`);
      }
      await runFor(row, node, row.setUp);
    }
    await script(node, 'systemctl daemon-reload');
  }

  async apply(rows: readonly Row[], isDisposable = true): Promise<void> {
    const [first] = this.nodes;
    await first.writeFile('/srv/cluster.yaml', configOf(rows, this.release, isDisposable));
    await holdfast(first, 'apply', '-f', '/srv/cluster.yaml', '--yes');
  }

  command(...argv: readonly string[]): Promise<string> {
    return this.witness.execOrThrow(['holdfast', ...argv], { timeoutMs: 120_000 });
  }

  /** What `status` reports; undefined if it fails. */
  async problems(): Promise<readonly Problem[] | undefined> {
    const { stdout } = await this.witness.exec(['holdfast', 'status', '--json']);
    return (JSON.parse(stdout || '{}') as { readonly problems?: readonly Problem[] }).problems;
  }

  async isDown({ name }: Host): Promise<boolean> {
    const { facts } = JSON.parse(await this.command('status', '--json')).status;
    const isDown = facts.members.some((it) => it.node === name && it.presence === 'down');
    return isDown && facts.orders.length === 0;
  }

  /** Why the cluster is not at rest with all its nodes. It only decides how long the test waits. */
  async unrest(): Promise<string | undefined> {
    for (const host of this.members) {
      const status = await TestCluster.on(this.lab).status(host);
      if (status === undefined) return `${host.name} does not answer`;
      if (!status.lease.standing) return `${host.name} has no lease`;
      const joined = status.facts.members.filter(({ presence }) => presence === 'joined');
      const count = Math.min(joined.length, status.raft.voters.length);
      if (count < this.members.length) return `${host.name} misses a node`;
      if (!status.settled) return `${host.name} has operations in progress`;
    }
    return undefined;
  }

  views(): readonly HostView[] {
    return this.nodes.map((node) => new HostView(node));
  }

  ledger(row: Row): readonly LedgerLine[] {
    const lines = readFileSync(this.#ledgerPath(row), 'utf8').matchAll(/^(\S+) (\S+)\n/gm);
    return [...lines].map(([, host = '', writer = '']) => ({ host, writer }));
  }

  #ledgerPath({ name }: Row): string {
    return join(this.lab.directory, 'shared/ledgers', name);
  }

  async missingRoutes(host: Host): Promise<readonly string[]> {
    const routes = await routesOf(host);
    return (this.#routes.get(host) ?? []).filter((route) => !routes.includes(route));
  }

  /** Saves the journals, the events, the status and the ledgers. */
  async saveLogs(directory: string): Promise<void> {
    await saveLogs(directory, this.members);
    const ledgers = 'cd /run/lab/shared/ledgers; grep -H . * | uniq -c';
    await saveOutput(join(directory, 'ledgers.txt'), this.pc, ledgers);
  }
}

async function runFor(row: Row, host: Host, lines: string | undefined): Promise<void> {
  if (lines !== undefined)
    await script(host, `# ${row.name}\nIP=${addressOf(row) ?? ''}\n${lines}`);
}

async function addProgram(host: Host, name: string): Promise<void> {
  await host.copyIn(join(import.meta.dirname, `${name}.pl`), `/usr/local/bin/${name}`);
  await host.execOrThrow(['chmod', '+x', `/usr/local/bin/${name}`]);
}

async function routesOf(host: Host): Promise<readonly string[]> {
  const text = await script(host, 'ip -4 route; ip -6 route');
  return text.split('\n').filter((line) => / dev net\d/.test(line));
}
