import { unreachable } from '../base/assert.ts';
import { Prng } from '../base/prng.ts';
import { Heart } from '../core/membership/heart.ts';
import type { HeartEffect, HeartInput } from '../core/membership/heart-machine.ts';
import type { AgentToHeart } from '../core/membership/heart-protocol.ts';
import { Driver } from '../driver/driver.ts';
import { watchdogIn, watchdogVariable } from '../model/fencing/watchdog.ts';
import { linkNumber } from '../model/network/member-links.ts';
import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import type { MemberAddress } from '../model/status.ts';
import { ControlGroupGate } from '../runtime/gate/control-group-gate.ts';
import { MacAddresses } from '../runtime/gate/mac-addresses.ts';
import { openGates } from '../runtime/gate/open-gates.ts';
import type { NodeFile } from '../runtime/identity/node-file.ts';
import { journal } from '../runtime/journal.ts';
import { Network } from '../runtime/kernel/network.ts';
import type { LocalLink } from '../runtime/net/datagram-link.ts';
import type { DatagramKey } from '../runtime/net/datagram-seal.ts';
import { Datagrams } from '../runtime/net/datagrams.ts';
import { datagramConfiguration, type HeartNetwork } from '../runtime/net/heart-network.ts';
import { RouteFiles } from '../runtime/routes/route-files.ts';
import { AlarmClock } from '../runtime/time/alarm-clock.ts';
import { AgentProcess } from './agent-process.ts';
import type { ChannelFromAgent } from './channel-messages.ts';
import { waitAfterCopy } from './copied-node.ts';
import { DeferredWrites } from './deferred-writes.ts';
import type { DiskLink } from './disk-link.ts';
import { exitConfig } from './exit-config.ts';
import { FormerAgent } from './former-agent.ts';
import { GateStops } from './gate-stops.ts';
import { Guard } from './guard/guard.ts';
import { HeartMemoryFile } from './heart-memory.ts';
import { heartNoteText } from './heart-note-text.ts';
import { LateStops } from './late-stops.ts';
import { NetworkMemory } from './network-memory.ts';
import type { NodeWatchdog } from './node-watchdog.ts';
import { OutageNotices } from './outage-notices.ts';
import { PacketBatches } from './packet-batches.ts';
import type { ResetRecord } from './reset-record.ts';
import { takeRestartMark } from './restart-mark.ts';
import { endRun, raiseRun } from './run-number.ts';
import type { WatchdogMeasure } from './watchdog-measure.ts';

/** EX_TEMPFAIL of sysexits: the unit starts again. */
const exitAgain = 75;
const noteMs = 2000;
const copyNoticeMs = 10_000;
/** An agent that was asked to end is killed after this. */
const agentEndMaxMs = 3000;
/** In a restart the lease stands only for a few seconds, and the next heart starts when this process has ended. */
const restartEndMaxMs = 1000;

export interface HeartProcessOptions {
  readonly directories: NodeDirectories;
  readonly node: NodeFile;
  /** Number of this run (R1). */
  readonly run: number;
  /** The command that runs the agent. */
  readonly agentCommand: readonly string[];
  /** The agent works, and this node acks heartbeats if it is a voter (R8): another node may restart now. */
  readonly onServing: () => void;
  /** The agent is still loading, and makes progress. */
  readonly onLoading: () => void;
  /** The agent cannot run until the reported problem is fixed, and nothing is left that needs a heart. */
  readonly onUseless: () => void;
  /** All resources are stopped, and this process is about to end. Not called in a restart. */
  readonly onStopped: () => void;
  /** Resets this host unless it is fed while the lease stands. */
  readonly watchdog: NodeWatchdog;
  readonly measure: WatchdogMeasure;
  /** Fencing over a shared disk. */
  readonly disk: DiskLink;
  /** Resets this host immediately if not everything could be stopped. */
  readonly resetHost: (reason: string) => void;
  /** Explains a reset to the next boot. */
  readonly resets: ResetRecord;
}

/** The heart's machine with its real ports. */
export class HeartProcess {
  readonly #options: HeartProcessOptions;
  readonly #clock = new AlarmClock();
  readonly #memory: HeartMemoryFile;
  readonly #network: NetworkMemory;
  readonly #formerAgent: FormerAgent;
  readonly #deferredWrites = new DeferredWrites();
  readonly #outages: OutageNotices;
  readonly #stops: LateStops;
  readonly #gate;
  readonly #gateStops: GateStops;
  readonly #guard: Guard | undefined;
  readonly #addresses: MacAddresses;
  readonly #datagrams: Datagrams;
  readonly #batches = new PacketBatches();
  readonly #keys = new Map<string, DatagramKey>();
  readonly #agent: AgentProcess;
  readonly #heart: Heart;
  readonly #driver: Driver<HeartInput, HeartEffect>;
  /** All exclusive resources are being stopped; then the agent is ended. */
  #isStopping = false;
  /** The agent ends as soon as the lease is long enough for a restart. */
  #isRestarting = false;
  #isEnding = false;
  /** Something could not be stopped in time. */
  #resets = false;
  #agentTimer: NodeJS.Timeout | undefined;
  #copyTimer: NodeJS.Timeout | undefined;
  #copyNotice: NodeJS.Timeout | undefined;
  /** An agent of this run has said a word: this node is needed, as a voter at least. */
  #agentSpoke = false;
  /** The agent's log must be applied up to here before this node acks. */
  #floor = Number.POSITIVE_INFINITY;
  /** The last agent ended with `exitConfig`. */
  #agentRefused = false;
  #gateOpen = false;

  constructor(options: HeartProcessOptions) {
    const { directories, node, run, agentCommand } = options;
    this.#options = options;
    // The thread pool has the heart's priority. The heart gives it no work on a disk, which could fill it.
    this.#addresses = new MacAddresses(new Network(), new RouteFiles(directories.run));
    this.#memory = new HeartMemoryFile(directories.run);
    this.#network = new NetworkMemory(directories.run, node.clusterId);
    this.#formerAgent = new FormerAgent(directories.run);
    this.#stops = new LateStops(options.resets);
    this.#gate = openGates(directories.run);
    this.#gateStops = new GateStops(
      this.#gate,
      this.#addresses,
      (gate, progress) => {
        this.#stops.progress(gate, progress.isHarmless ? [] : progress.left);
        this.#driver.feed({ kind: 'put-down-progress', gate, ...progress });
      },
      () => this.#guard?.duringPass(),
    );
    this.#guard = this.#newGuard();
    this.#outages = new OutageNotices(directories.run, () =>
      this.#driver.feed({ kind: 'outage-ahead' }),
    );
    this.#datagrams = new Datagrams({
      self: node.node,
      number: node.number,
      clusterUuid: node.clusterId,
      run,
      links: numbered(node.links),
      onPacket: (from, link, packet) => {
        this.#batches.arrived();
        this.#driver.feed({ kind: 'packet', from, link, packet });
      },
      onCopy: (peer) => this.#agent.send({ kind: 'copied', node: peer }),
    });
    this.#agent = new AgentProcess(
      agentCommand,
      // The log needs a thread also while lookups of names take half of them.
      { UV_THREADPOOL_SIZE: '24' },
      {
        onStart: (pid) =>
          this.#deferredWrites.write('agent', () => this.#formerAgent.remember(pid)),
        onWaited: (forMs) => this.#driver.feed({ kind: 'agent-waited', forMs }),
        onBusy: () => this.#driver.feed({ kind: 'agent-busy' }),
        onLoading: () => {
          this.#driver.feed({ kind: 'agent-loading' });
          options.onLoading();
        },
        onUp: () => this.#driver.feed({ kind: 'agent-up' }),
        onMessage: (message) => this.#fromAgent(message),
        onDown: (exitCode) => this.#agentDown(exitCode),
      },
    );
    const heart = new Heart({
      self: node.node,
      run,
      memory: this.#memory.load(),
      note: this.#memory.loadNote(),
      now: this.#clock.now(),
      prng: new Prng(run),
      cannotPause: !this.#gateStops.canPause,
    });
    this.#heart = heart;
    options.disk.attach({
      leaseUntil: () => heart.leaseUntil,
      send: (message) => this.#agent.send(message),
    });
    this.#driver = new Driver<HeartInput, HeartEffect>(
      heart,
      { kind: 'wake' },
      (effect) => this.#perform(effect),
      this.#clock,
    );
  }

  #newGuard(): Guard | undefined {
    if (!(this.#gate instanceof ControlGroupGate)) return undefined;
    return new Guard({
      directories: this.#options.directories,
      gates: this.#gate,
      writes: this.#deferredWrites,
      now: () => this.#clock.now(),
      onOvertaken: () => process.exit(exitAgain),
    });
  }

  /** Throws a `PortError` where a port is taken. */
  async start(): Promise<void> {
    await this.#datagrams.start();
    // Only now: the ports are ours, so no other heart is there whose agent it could be.
    if (this.#formerAgent.end()) journal('notice', 'heart: stopped the agent of the previous run');
    this.#addresses.start();
    // After a boot the heart waits for its agent: the key in node.json may have been replaced since the join.
    const network = this.#network.load();
    if (network !== undefined) this.#configureNetwork(network);
    this.#guard?.start();
    this.#driver.feed({ kind: 'wake' });
    this.#outages.open();
  }

  /**
   * Ends the agent, then this process. In a restart what runs on the node goes on, and the next heart takes it over;
   * otherwise no process would watch the lease, so exclusive resources are stopped first (R10).
   */
  stop(): void {
    if (this.#isEnding || this.#isStopping) return;
    if (takeRestartMark(this.#options.directories.run)) {
      this.#isRestarting = true;
      this.#driver.feed({ kind: 'hand-over' });
      return;
    }
    this.#isStopping = true;
    this.#stops.because('holdfast was being stopped');
    this.#driver.feed({ kind: 'stop' });
  }

  /** `leaseMs`: what is left of the lease for the next heart. */
  #mayEnd(leaseMs: number): void {
    if (this.#isRestarting && !this.#isEnding) {
      // Only under a long lease: on a busy host this process can be held up for a second while the agent ends.
      this.#endAgent();
      return;
    }
    if (!this.#isStopping) {
      if (leaseMs > 0) {
        journal(
          'notice',
          `heart: stopping for a restart; the lease is valid for another ${seconds(leaseMs)} s`,
        );
      }
      this.#close(leaseMs);
      setTimeout(endByForce, restartEndMaxMs).unref();
      return;
    }
    this.#endUnknownGates();
    this.#endAgent();
  }

  /** Gates of which this heart knows nothing, with what may be in them: no other process will look after them. */
  #endUnknownGates(): void {
    for (const gate of this.#gate.gates()) {
      const left = this.#gate.putDown(gate, 'kill', []);
      if (left.length > 0)
        journal('warning', `heart: killing orphans of an earlier run: ${left.join(', ')}`);
    }
  }

  #endAgent(): void {
    if (this.#isEnding) return;
    this.#isEnding = true;
    if (!this.#agent.isRunning) return this.#end();
    this.#agent.terminate();
    // Its disk may hang, or a client: the end of this process does not wait for that.
    this.#agentTimer = setTimeout(() => this.#agent.kill(), agentEndMaxMs);
  }

  /** Before a restart the voters grant a longer lease: the next run has to begin within it. */
  #end(): void {
    if (this.#isStopping) {
      this.#close();
      this.#options.onStopped();
      return;
    }
    this.#driver.feed({ kind: 'hand-over' });
  }

  #close(leaseMs = 0): void {
    clearTimeout(this.#agentTimer);
    clearTimeout(this.#copyTimer);
    clearInterval(this.#copyNotice);
    this.#deferredWrites.close();
    this.#outages.close();
    this.#options.measure.close();
    this.#options.disk.close(this.#isStopping);
    this.#driver.stop();
    endRun(this.#options.directories.run);
    this.#addresses.close();
    void this.#datagrams.close();
    if (!this.#resets) this.#leaveWatchdog(leaseMs); // What could not be stopped stays under the watchdog.
  }

  /** A copy of this node has a higher run number. The next run of this heart takes an even higher one. */
  #outrun(run: number): void {
    const { directories, node } = this.#options;
    const waitMs = waitAfterCopy(directories.run, Number(this.#clock.now()));
    journal(
      'error',
      `heart: another machine sends as ${node.node}: a copy of its disk? Switch the copy off. Retrying to join in ${seconds(waitMs)} s`,
    );
    const notify = (): void => this.#agent.send({ kind: 'copied', node: node.node });
    notify();
    this.#copyNotice = setInterval(notify, copyNoticeMs);
    this.#copyTimer = setTimeout(() => {
      if (this.#isEnding || this.#isStopping) return;
      raiseRun(directories.run, run);
      process.exitCode = exitAgain;
      this.#endAgent();
    }, waitMs);
  }

  /** The disk needs a moment for the note that explains the reset. */
  #resetSoon(reason: string): void {
    this.#options.resets.expect('agent', reason);
    setTimeout(() => this.#options.resetHost(reason), noteMs);
  }

  #leaveWatchdog(leaseMs: number): void {
    const { watchdog } = this.#options;
    try {
      if (leaseMs > 0) watchdog.leave(leaseMs, watchdogIn(process.env)?.resetMs);
      else watchdog.disarm();
    } catch (error) {
      const words = error instanceof Error ? error.message : String(error);
      journal('warning', `heart: the watchdog does not protect this restart: ${words}`);
    }
  }

  #agentDown(exitCode: number | undefined): void {
    if (this.#isEnding) return this.#end();
    this.#agentRefused = exitCode === exitConfig;
    this.#driver.feed({ kind: 'agent-down', hasFailed: (exitCode ?? 0) !== 0 });
    this.#endIfUseless();
  }

  get #isUseless(): boolean {
    return this.#agentRefused && !this.#agentSpoke && !this.#gateOpen;
  }

  /** Restarting the same agent does not help; systemd shows a failed unit. */
  #endIfUseless(): void {
    if (!this.#isUseless || this.#isEnding) return;
    this.#isEnding = true;
    journal(
      'error',
      'heart: stopping, because the agent cannot run here: fix the problem reported above',
    );
    this.#end();
    this.#options.onUseless();
  }

  #fromAgent(message: ChannelFromAgent): void {
    if (message.kind === 'network') {
      const { peers, secrets, links } = message;
      this.#datagrams.relink(numbered(links));
      this.#configureNetwork({ peers, secrets });
      this.#deferredWrites.write('network', () => this.#network.store({ peers, secrets }));
    } else if (message.kind === 'measure-watchdog') {
      this.#measureWatchdog(message.by);
    } else if (message.kind !== 'machine') {
      this.#options.disk.take(message);
    } else {
      this.#driver.feed({ kind: 'agent', message: message.message });
      this.#noteFloor(message.message);
    }
    this.#agentSpoke = true;
  }

  #measureWatchdog(by: string): void {
    const { measure, watchdog, resets } = this.#options;
    measure.begin({
      by,
      watchdog,
      resets,
      hasLease: () => this.#clock.now() < this.#heart.leaseUntil,
      report: (state) => this.#agent.send({ kind: 'watchdog-trial', state }),
    });
  }

  #noteFloor(message: AgentToHeart): void {
    if (message.kind === 'hello') this.#floor = message.floor;
    if (message.kind === 'applied' && message.index >= this.#floor) this.#options.onServing();
  }

  #configureNetwork(network: HeartNetwork): void {
    const { clusterId } = this.#options.node;
    this.#datagrams.configure(datagramConfiguration(clusterId, network, this.#keys));
  }

  #perform(effect: HeartEffect): void {
    this.#options.disk.observe(effect);
    switch (effect.kind) {
      case 'send':
        this.#datagrams.send(effect.to, effect.link, effect.packet);
        return this.#agent.lookAtLoad();
      case 'agent':
        if (effect.message.kind === 'view')
          this.#batches.configure(effect.message.view.peers.length);
        return this.#agent.send(effect.message);
      case 'start-agent':
        if (!this.#isEnding && !this.#isStopping) this.#agent.start();
        return;
      case 'kill-agent':
        return this.#agent.kill();
      case 'open-gate':
        this.#gateOpen = true;
        return this.#gate.open(effect.gate);
      case 'put-down':
        this.#guard?.beforePass();
        this.#gateOpen ||= effect.pause !== undefined;
        this.#stops.signalled(effect.gate, effect.signal);
        return this.#gateStops.putDown(effect);
      case 'thaw-gate':
        return this.#gateStops.thaw(effect.gate, effect.controlGroups, effect.permits);
      case 'set-address': {
        const { request, held } = effect;
        this.#gateStops.expectAddress();
        return this.#addresses.set(held, (error) =>
          this.#driver.feed({ kind: 'address-done', request, error }),
        );
      }
      case 'remove-address': {
        const { request, held } = effect;
        return this.#addresses.remove(held, (error) =>
          this.#driver.feed({ kind: 'address-done', request, error }),
        );
      }
      case 'release-addresses':
        return this.#addresses.release(effect.held, (error) =>
          this.#driver.feed({ kind: 'addresses-released', error }),
        );
      case 'use-watchdog':
        if (effect.on) return this.#options.watchdog.resume(process.env[watchdogVariable]);
        return this.#options.watchdog.pause();
      case 'renew-addresses':
        return this.#addresses.renew(effect.held, effect.forMs);
      case 'remember':
        this.#guard?.remember(effect.memory);
        return this.#deferredWrites.write('memory', () => this.#memory.store(effect.memory));
      case 'remember-voter':
        return this.#memory.storeNote(effect.note);
      case 'remember-lease':
        this.#guard?.rememberLease(effect.incarnation, effect.until);
        return this.#memory.storeLease(effect.incarnation, effect.until);
      case 'feed-watchdog':
        this.#options.watchdog.feed();
        return;
      case 'outrun':
        return this.#outrun(effect.run);
      case 'may-end':
        return this.#mayEnd(effect.leaseMs);
      case 'outage-announced':
        return this.#outages.answer();
      case 'reset-host':
        if (effect.isAsked) return this.#resetSoon(effect.reason);
        this.#resets = true;
        return this.#options.resetHost(this.#stops.reason(effect.reason));
      case 'note': {
        this.#stops.noted(effect.note);
        const line = heartNoteText(effect.note, this.#gateOpen);
        if (effect.note.kind === 'agent-down' && this.#isUseless) return; // It ends, and says so.
        if (line !== undefined) journal(line.urgency, `heart: ${line.text}`);
        if (effect.note.kind === 'put-down') {
          this.#gateOpen = false;
          this.#endIfUseless();
        }
        return;
      }
      default:
        return unreachable(effect);
    }
  }
}

/** Only where something keeps this process alive that should have ended. */
function endByForce(): void {
  const open = process.getActiveResourcesInfo().join(', ');
  journal('warning', `heart: stopping although these are still open: ${open}`);
  process.exit();
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(1);
}

/** The links with the number by which datagrams name each path. */
function numbered(links: readonly MemberAddress[]): readonly LocalLink[] {
  return links.map((link, at) => ({ ...link, number: linkNumber(links, at) }));
}
