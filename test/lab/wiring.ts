import { join } from 'node:path';
import { run, runOrThrow } from './command.ts';
import { type Delay, delayDevices } from './delay.ts';
import { type Faults, portIsDown, rulesetFor } from './faults.ts';
import { LabError } from './lab-error.ts';
import { entering, type LabContext, startPart } from './namespaces.ts';
import { isAlive, labProcesses, signalQuietly } from './processes.ts';
import { labFile } from './project.ts';
import {
  bridgeName,
  clientName,
  type LabPlan,
  linkNumbers,
  portName,
  stationAddress,
  stationAddress6,
  stationMac,
  watchName,
} from './topology.ts';

/**
 * The network of one lab: a switch (a network namespace with one bridge per path) and a cable per station and
 * path, from the switch's port to the station's `net0`, `net1`, …. All faults are made on the switch's side.
 */
export class Wiring {
  readonly #context: LabContext;
  readonly #plan: LabPlan;
  readonly #switchPid: number;

  constructor(context: LabContext, plan: LabPlan, switchPid: number) {
    this.#context = context;
    this.#plan = plan;
    this.#switchPid = switchPid;
  }

  async createBridges(): Promise<void> {
    const lines: string[] = [];
    for (const link of linkNumbers(this.#plan)) {
      const bridge = bridgeName(link);
      // Without spanning tree and its delays a port forwards immediately; snooping would hold back announcements.
      lines.push(
        `link add ${bridge} mtu ${this.#plan.mtu} type bridge stp_state 0 forward_delay 0 mcast_snooping 0`,
        `link set ${bridge} addrgenmode none up`,
      );
    }
    await this.#ip(this.#switchPid, lines);
  }

  /** Lays a cable between the bridges of two paths. */
  async joinBridges(one: number, other: number): Promise<void> {
    const there = `trunk${one}${other}`;
    const back = `trunk${other}${one}`;
    const { mtu } = this.#plan;
    await this.#ip(this.#switchPid, [
      `link add ${there} mtu ${mtu} type veth peer name ${back} mtu ${mtu}`,
      `link set ${there} master ${bridgeName(one)} up`,
      `link set ${back} master ${bridgeName(other)} up`,
    ]);
  }

  /** Lays the cables of stations and gives them their addresses, which exist when this resolves. */
  async connect(stations: ReadonlyMap<string, number>): Promise<void> {
    const lines: string[] = [];
    for (const [station, pid] of stations) {
      for (const link of linkNumbers(this.#plan)) {
        const port = portName(station, link);
        const mac = stationMac(this.#plan, station, link);
        lines.push(
          `link add ${port} mtu ${this.#plan.mtu} type veth ` +
            `peer name net${link} mtu ${this.#plan.mtu} address ${mac} netns ${pid}`,
          `link set ${port} master ${bridgeName(link)} up`,
        );
      }
    }
    await this.#ip(this.#switchPid, lines);
    await Promise.all([...stations].map(([station, pid]) => this.#address(station, pid)));
  }

  /** Takes the switch's ends of all cables of a station down, so that nothing of it is heard any more. */
  async silence(station: string): Promise<void> {
    const ports = linkNumbers(this.#plan).map((link) => `link set ${portName(station, link)} down`);
    await this.#ip(this.#switchPid, ports);
  }

  /** Removes the cables of a station. The kernel would do so too, some time after its last process. */
  async disconnect(station: string): Promise<void> {
    const lines = linkNumbers(this.#plan).map((link) => `link del ${portName(station, link)}`);
    const argv = this.#inSwitch(['ip', '-force', '-batch', '-']);
    await run(argv, { input: `${lines.join('\n')}\n` });
  }

  /** Replaces the process that holds frames between sites. Its devices end with it. */
  async replaceDelayLine(delay: Delay | undefined): Promise<void> {
    const { directory, cgroup } = this.#context;
    for (const { pid } of labProcesses(directory).filter(({ part }) => part === 'lines')) {
      signalQuietly(pid, 'SIGKILL');
      while (isAlive(pid)) await new Promise((resolve) => setTimeout(resolve, 5));
    }
    if (delay === undefined) return;
    const devices = delayDevices(this.#plan, delay);
    const line = ['perl', labFile('delay-line.pl'), String(delay.roundTripMs / 2), ...devices];
    const started = startPart(this.#context, 'lines', {
      kinds: [],
      argv: this.#inSwitch(line),
      console: join(directory, 'console.log'),
      cgroup,
    });
    await started.nextLine();
    started.release();
    // On a busy machine the delay is exact only with this priority, which the machine may refuse.
    await run(['chrt', '--fifo', '--pid', '20', String(started.pid)]);
    const { mtu } = this.#plan;
    await this.#ip(
      this.#switchPid,
      devices.map((device) => `link set ${device} mtu ${mtu} txqueuelen 10000 up`),
    );
  }

  /** Makes the network as broken as `faults` says, for the hosts that are on. */
  async apply(faults: Faults, hostsOn: readonly string[]): Promise<void> {
    const ports = new Set<string>();
    const lines: string[] = [];
    for (const host of hostsOn) {
      for (const link of linkNumbers(this.#plan)) {
        ports.add(portName(host, link));
        const state = portIsDown(faults, host, link) ? 'down' : 'up';
        lines.push(`link set ${portName(host, link)} ${state}`);
      }
    }
    const ruleset = rulesetFor(this.#plan, faults, ports);
    await Promise.all([
      this.#setPorts(lines),
      runOrThrow(this.#inSwitch(['nft', '-f', '-']), { input: ruleset }),
    ]);
  }

  /** A port goes with the power of its host, in any moment: the others are set all the same. */
  async #setPorts(lines: readonly string[]): Promise<void> {
    const argv = this.#inSwitch(['ip', '-force', '-batch', '-']);
    const { stderr } = await run(argv, { input: `${lines.join('\n')}\n` });
    const wrong = stderr
      .split('\n')
      .filter((line) => line !== '' && !/^(Cannot find device|Command failed)/.test(line));
    if (wrong.length > 0) throw new LabError(`the cables cannot be set: ${wrong.join('; ')}`);
  }

  async #address(station: string, pid: number): Promise<void> {
    const { network = 'lab', kernels } = this.#plan;
    const isManagedInside = network !== 'lab' || kernels !== undefined;
    if (isManagedInside && !outsiders.includes(station)) return;
    const lines = ['link set lo up'];
    for (const link of linkNumbers(this.#plan)) {
      const device = `net${link}`;
      lines.push(`link set ${device} addrgenmode none up`);
      if (station === watchName) continue; // It must not answer anybody.
      lines.push(`addr add ${stationAddress(this.#plan, station, link)}/24 dev ${device}`);
      const address6 = stationAddress6(this.#plan, station, link);
      lines.push(`addr add ${address6}/64 dev ${device} nodad`);
      // By hand, since the kernel's own would not be usable before its duplicate check has passed. fe80::1 is left to gateways.
      lines.push(`addr add fe80::77:${address6.split('::')[1]}/64 dev ${device} nodad`);
    }
    await this.#ip(pid, lines);
  }

  #inSwitch(argv: readonly string[]): string[] {
    return entering(this.#context, this.#switchPid, ['net'], argv);
  }

  async #ip(pid: number, lines: readonly string[]): Promise<void> {
    if (lines.length === 0) return;
    const argv = entering(this.#context, pid, ['net'], ['ip', '-batch', '-']);
    await runOrThrow(argv, { input: `${lines.join('\n')}\n` });
  }
}

/** The stations that are always on: where the observer polls from, and where it watches ARP from. */
export const outsiders: readonly string[] = [clientName, watchName];
