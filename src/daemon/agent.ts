import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { dirname, join } from 'node:path';
import type { ApiRequest, ApiResponse, DecisionRequest } from '../api/requests.ts';
import { unreachable } from '../base/assert.ts';
import type { AgentToHeart, HeartToAgent } from '../core/membership/heart-protocol.ts';
import type { NodeEffect, NodeInput, PeerAddress } from '../core/node/node-io.ts';
import { NodeMachine } from '../core/node/node-machine.ts';
import { delayedNodes } from '../core/node/overload.ts';
import type { PeerMessage } from '../core/node/peer-message.ts';
import { Driver } from '../driver/driver.ts';
import type { ClusterSecrets } from '../model/command.ts';
import type { NodeId } from '../model/ids.ts';
import { gateNameOf } from '../model/lease/gate-number.ts';
import { linkAddressText } from '../model/network/member-links.ts';
import { knownLevelOf } from '../model/nodes/known-level.ts';
import { readDisks } from '../model/nodes/load.ts';
import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import type { Operation, OperationResult } from '../model/operation.ts';
import { sharedWitnessesIn } from '../model/quorum/shared-witness.ts';
import { groupOf } from '../model/security/access.ts';
import type { MemberAddress } from '../model/status.ts';
import { DecisionKeeper } from '../runtime/decisions/decision-keeper.ts';
import { damageText } from '../runtime/disk/damaged-log.ts';
import { LevelFile } from '../runtime/disk/level-file.ts';
import type { LogStore } from '../runtime/disk/log-store.ts';
import { writeCheckPath } from '../runtime/disk/log-store.ts';
import { WriteCheck } from '../runtime/disk/write-check.ts';
import { HostTrials } from '../runtime/gate/host-trials.ts';
import { openGates } from '../runtime/gate/open-gates.ts';
import { hasSystemd } from '../runtime/has-systemd.ts';
import {
  decisionDirectory,
  failedSyncMark,
  logDirectory,
  type NodeFile,
} from '../runtime/identity/node-file.ts';
import { journal } from '../runtime/journal.ts';
import { LoadMeter } from '../runtime/load-meter.ts';
import { PairSecrets } from '../runtime/net/pair-secrets.ts';
import { Streams } from '../runtime/net/streams.ts';
import { LogKeyFile } from '../runtime/pki/log-key-file.ts';
import type { LoadedCredentials } from '../runtime/pki/node-credentials.ts';
import { Resources } from '../runtime/resources/resources.ts';
import { RareJournal } from '../runtime/service/rare-journal.ts';
import { AlarmClock } from '../runtime/time/alarm-clock.ts';
import { everySecond, shareWakeUp } from '../runtime/time/every-second.ts';
import { WallWatch } from '../runtime/time/wall-watch.ts';
import { Admission } from './admission.ts';
import { AskedNodes } from './asked-nodes.ts';
import { CalmCollector } from './calm-collector.ts';
import { clusterUnits } from './cluster-units.ts';
import { CommandServer } from './command-server.ts';
import { completeConfig } from './complete-config.ts';
import { ControlServer } from './control-server.ts';
import { CopiedNodes } from './copied-nodes.ts';
import { FeaturePorts } from './feature-ports.ts';
import { FenceDevices } from './fence-devices.ts';
import { FormerBoots } from './former-boots.ts';
import { GuardUnits } from './guard-units.ts';
import { clearHalt, markHalt } from './halt-mark.ts';
import { HeartPort } from './heart-port.ts';
import { lookUp } from './look-up.ts';
import { lowerLevel } from './lower-level.ts';
import { machineStart } from './machine-start.ts';
import { nodeNoteText } from './node-note-text.ts';
import { openLog } from './open-log.ts';
import { ownPathTrouble } from './own-addresses.ts';
import { OwnFile } from './own-file.ts';
import { PeerGate } from './peer-gate.ts';
import { PeerRequests } from './peer-requests.ts';
import { raiseLevel } from './raise-level.ts';
import { switchedText } from './read-config-text.ts';
import { ReadinessWatch } from './readiness-watch.ts';
import { Refusals } from './refusals.ts';
import { RemnantSweeper, resourceRemnants } from './remnants.ts';
import { resourceInputs } from './resource-inputs.ts';
import { lesserSockets } from './role-socket.ts';
import { linkStandIns } from './stand-ins.ts';
import { StoredLevel } from './stored-level.ts';
import { UpdatePreparer } from './update-preparer.ts';
import { WatchdogTrials } from './watchdog-trials.ts';

export interface AgentOptions {
  readonly directories: NodeDirectories;
  readonly node: NodeFile;
  readonly credentials: LoadedCredentials;
  readonly version: string;
  readonly socket: string;
  readonly onEnd: (code: number) => void;
}

/** EX_CONFIG: another version must be installed. */
const exitUnfit = 78;
/** EX_IOERR. */
const EXIT_IO = 74;

/** The agent's machine with its real ports. */
export class Agent {
  readonly #options: AgentOptions;
  readonly #clock = new AlarmClock();
  readonly #wall = new WallWatch(this.#clock.clock);
  readonly #file: OwnFile;
  readonly #log: LogStore;
  readonly #storedLevel: StoredLevel;
  readonly #streams: Streams;
  readonly #peerGate: PeerGate;
  readonly #pairs: PairSecrets;
  readonly #peerRequests: PeerRequests;
  readonly #heart: HeartPort;
  readonly #resources: Resources;
  readonly #control: ControlServer;
  readonly #commands: CommandServer;
  readonly #decisions: DecisionKeeper;
  readonly #guards: GuardUnits;
  readonly #remnants: RemnantSweeper;
  readonly #ports: FeaturePorts;
  readonly #fenceDevices: FenceDevices;
  readonly #trials = new WatchdogTrials({
    level: () => this.#machine.state.level,
    toHeart: (by) => this.#heart.measureWatchdog(by),
  });
  readonly #askedNodes: AskedNodes;
  readonly #refusals = new Refusals(() => this.#clock.now());
  readonly #copied: CopiedNodes;
  readonly #load: LoadMeter;
  readonly #readiness: ReadinessWatch;
  readonly #preparer: UpdatePreparer;
  readonly #writeCheck: WriteCheck;
  readonly #formerBoots: FormerBoots;
  readonly #machine: NodeMachine;
  readonly #driver: Driver<NodeInput, NodeEffect>;
  readonly #waiting = new Map<number, (response: ApiResponse) => void>();
  #nextRequest = 1;
  /** The incarnation in which the present pause began. */
  #pausedIn: number | undefined;
  /** The incarnation after which the open gates are named. */
  #openIncarnation: number | undefined;
  /** The version of the configuration whose systemd units are prepared. */
  #preparedVersion = 0;
  #membership: { readonly peers: readonly PeerAddress[]; readonly secrets: ClusterSecrets };
  #endLooks: (() => void) | undefined;
  #isEnding = false;

  private constructor(options: AgentOptions, log: LogStore, levelFile: LevelFile) {
    const { node, directories } = options;
    this.#options = options;
    this.#log = log;
    this.#storedLevel = new StoredLevel(levelFile, log.state.snapshot?.index ?? 0);
    this.#copied = new CopiedNodes(node.node, () => this.#clock.now());
    this.#file = new OwnFile(directories, node);
    this.#membership = { peers: node.seeds, secrets: node.secrets };
    this.#heart = new HeartPort(
      (message) => {
        if (message.kind === 'copied') return this.#copied.seen(message.node);
        if (message.kind === 'watchdog-trial') return this.#trials.heartSays(message.state);
        if (message.kind === 'no-grant') return this.#fenceDevices.heartSays(message);
        if (message.kind === 'view') {
          this.#streams.setDelayed(delayedNodes({ view: message.view, self: node.node }));
          for (const { node: peer, links } of message.view.peers) {
            for (const { link, up, rttMs, lossPercent } of links)
              this.#streams.linkState(peer, link, up, rttMs, lossPercent);
          }
        }
        this.#guards.fromHeart(message);
        this.#driver.feed({ kind: 'heart', message });
        this.#ports.fromHeart(message);
        if (message.kind === 'view') this.#ports.viewed(message.view);
        if (message.kind === 'ping') shareWakeUp();
        if (message.kind === 'hello' && message.shut)
          this.#gateChanged({ kind: 'gate', open: false, ...message.shut });
        if (message.kind === 'gate') this.#gateChanged(message);
      },
      () => this.#heartGone(),
    );
    const { socket } = options;
    const commandSocket = join(dirname(socket), 'commands.sock');
    const commandDirectory = linkStandIns(directories.state);
    const gate = openGates(directories.run);
    this.#guards = new GuardUnits({
      units: () => this.#resources.units,
      cells: (instance) => gate.sharedGroup(instance),
      isDisarmed: () => this.#machine.state.disarmed !== undefined,
      send: (guard) => this.#heart.send(guard),
    });
    this.#resources = new Resources({
      commandDirectory,
      gate,
      runDirectory: directories.run,
      node: node.node,
      heart: this.#heart,
      unitGuard: this.#guards,
      onEvent: (event) => {
        for (const input of resourceInputs(event, this.#machine.state.config))
          this.#driver.feed(input);
      },
      onVerdict: (instance, name, value) => {
        const common = { kind: 'set-attribute', node: node.node, scope: 'incarnation' } as const;
        this.#request({ ...common, name, value, by: instance }, () => {});
      },
    });
    this.#ports = new FeaturePorts(
      {
        self: node.node,
        clusterId: node.clusterId,
        directories,
        gate,
        trials: new HostTrials(gate, directories.run, commandDirectory),
        launcher: this.#resources.launcher,
        resources: this.#resources,
        commandDirectory,
        state: () => this.#machine.state,
        voters: () => this.#voters(),
        feed: (answer) => this.#driver.feed(answer),
        announceAddresses: (forMs) => this.#resources.announceAddresses(forMs),
        send: (to, message) => this.#peerGate.send(to, message),
        ask: (request) => this.#ask(request),
      },
      () => this.#machine.raft.condition !== 'whole',
    );
    this.#remnants = new RemnantSweeper([
      () =>
        resourceRemnants({
          self: node.node,
          directories,
          gate,
          state: () => this.#machine.state,
          onForgotten: (instance) => this.#resources.forget(instance),
        }),
      () => this.#ports.remnants(),
    ]);
    this.#pairs = new PairSecrets({
      node,
      keyPem: options.credentials.keyPem,
      stateDirectory: directories.state,
      onNetwork: (network) => this.#heart.sendNetwork(network, this.#file.links),
      onTrouble: (text) => journal('warning', `agent: ${text}`),
    });
    this.#streams = this.#makeStreams();
    this.#peerGate = this.#makePeerGate();
    this.#peerRequests = new PeerRequests({
      directories,
      self: node.node,
      version: options.version,
      resources: this.#resources,
      gate,
      takeQueue: (operation) => {
        this.#driver.feed({ kind: 'operation-asked', operation });
        if (!this.#machine.hasAdmitted(operation)) return undefined;
        return (result) =>
          this.#driver.feed({ kind: 'operation-done', operation: operation.id, result });
      },
      ports: this.#ports,
      links: () => this.#file.links,
      state: () => this.#machine.state,
      voters: () => this.#voters(),
      isRemoved: () => this.#machine.isRemoved,
      peers: () => this.#membership.peers,
      logKeys: {
        number: node.number,
        node: () => this.#machine,
        pairSecret: (number) => this.#pairs.secretWith(number),
        store: new LogKeyFile(directories.etc, options.credentials.certificatePem),
      },
      send: (to, message) => this.#peerGate.send(to, message),
      ask: (request) => this.#ask(request),
      trials: this.#trials,
      onAuthority: (authorityPem) =>
        this.#streams.setCredentials({ ...options.credentials, authorityPem }),
    });
    this.#fenceDevices = new FenceDevices({
      self: node.node,
      clusterId: node.clusterId,
      node: () => this.#machine,
      toHeart: (message) => this.#heart.sendDisk(message),
    });
    this.#askedNodes = new AskedNodes({
      self: node.node,
      agents: this.#fenceDevices.agents,
      configure: (request) => this.#request(request, () => {}),
    });
    this.#load = new LoadMeter({
      disks: () => {
        const configured = readDisks(this.#machine.state.config?.options.disks);
        return [directories.state, ...configured];
      },
      onLoad: (load) => this.#driver.feed({ kind: 'load', load }),
    });
    this.#readiness = new ReadinessWatch({
      self: node.node,
      state: () => this.#machine.state,
      devices: () => this.#resources.devices(),
      feed: (input) => this.#driver.feed(input),
    });
    this.#preparer = new UpdatePreparer({
      devices: () => this.#resources.devices(),
      ports: this.#ports,
      feed: (input) => this.#driver.feed(input),
    });
    this.#control = new ControlServer({
      socket: options.socket,
      group: groupOf('admin'),
      sockets: lesserSockets(options.socket),
      self: node.node,
      handle: (request, respond) => this.#clientRequest(request, respond),
      present: () => {
        const { state } = this.#machine;
        const { configVersion: version, config, configSource: source, level } = state;
        const sharedWitnesses = sharedWitnessesIn(state.members());
        const size = state.members().length;
        const knownLevel = knownLevelOf(state.members());
        return { version, config, source, level, knownLevel, size, sharedWitnesses };
      },
      audit: (attempt) => this.#peerRequests.audit.attempt(attempt),
      complete: (config) =>
        completeConfig(config, this.#machine.state, node.node, this.#fenceDevices.agents),
    });
    this.#commands = new CommandServer({
      socket: commandSocket,
      handle: (...asked) => this.#commandAsks(...asked),
    });
    this.#decisions = new DecisionKeeper({
      directory: decisionDirectory(directories),
      onTrouble: (reason) => journal('warning', `agent: decisions cannot be recorded: ${reason}`),
    });
    this.#writeCheck = new WriteCheck({ path: writeCheckPath(logDirectory(directories)) });
    this.#formerBoots = new FormerBoots(directories.state);
    this.#machine = new NodeMachine(
      machineStart({
        node,
        version: options.version,
        runDirectory: directories.run,
        disk: log.state,
        now: this.#clock.now(),
        wallOffsetMs: this.#wall.offsetMs,
        formerBoots: this.#formerBoots.all,
        gate,
      }),
    );
    this.#driver = new Driver<NodeInput, NodeEffect>(
      this.#machine,
      { kind: 'wake' },
      (effect) => this.#perform(effect),
      this.#clock,
    );
  }

  /** Throws `DiskError`, `PortError` or `CredentialError` where this node cannot work. */
  static async start(options: AgentOptions): Promise<Agent> {
    const { directories, node } = options;
    const early: (() => void)[] = [];
    let agent: Agent | undefined;
    const whenReady = (act: (ready: Agent) => void): void => {
      if (agent === undefined) early.push(() => agent !== undefined && act(agent));
      else act(agent);
    };
    const levelFile = new LevelFile(logDirectory(directories));
    levelFile.refuseNewer();
    const log = await openLog(node, {
      directory: logDirectory(directories),
      identity: { clusterUuid: node.clusterId, node: node.node },
      failedSyncMark: failedSyncMark(directories),
      onWritten: (ticket) =>
        whenReady((ready) => {
          ready.#storedLevel.written(ticket);
          ready.#driver.feed({ kind: 'persisted', ticket });
        }),
      onTrouble: (error, final) => whenReady((ready) => ready.#diskTrouble(error, final)),
      onRecovered: () =>
        whenReady((ready) => ready.#driver.feed({ kind: 'disk-trouble', reason: undefined })),
    });
    agent = new Agent(options, log, levelFile);
    for (const act of early) act();
    await agent.#begin();
    return agent;
  }

  async #begin(): Promise<void> {
    await this.#streams.start();
    await this.#control.listen();
    await this.#commands.open();
    const collector = new CalmCollector();
    this.#endLooks = everySecond(() => {
      collector.look(this.#machine.raft.leader && this.#machine.state.changed);
      const offsetMs = this.#wall.look();
      if (offsetMs !== undefined) this.#driver.feed({ kind: 'wall-clock', offsetMs });
      this.#peerGate.look();
      this.#load.look();
      // The state of a log that is not whole may be empty or old: secrets and services of this host must not follow it.
      if (this.#machine.raft.condition !== 'whole') return;
      this.#storedLevel.look(this.#machine, this.#options.node.node);
      this.#peerRequests.look();
      this.#ports.look();
      this.#fenceDevices.look();
      this.#readiness.look();
      if (!this.#machine.isOutdated) this.#remnants.look(this.#machine.state.configVersion);
    });
    this.#driver.feed({ kind: 'wake' });
  }

  /** Ends this process. The node stays a member for a while, and its resources keep running. */
  async stop(): Promise<void> {
    if (this.#isEnding) return;
    this.#isEnding = true;
    this.#endLooks?.();
    this.#heart.send({ kind: 'bye' });
    this.#driver.stop();
    await Promise.all([
      this.#control.close(),
      this.#commands.close(),
      this.#streams.close(),
      this.#pairs.close(),
      this.#log.close(),
      this.#decisions.settled(),
      this.#peerRequests.audit.settled(),
      this.#ports.close(),
    ]);
    this.#peerRequests.close();
    this.#writeCheck.close();
    this.#resources.close();
    this.#fenceDevices.close();
    this.#heart.close();
    this.#options.onEnd(0);
  }

  #makePeerGate(): PeerGate {
    const rare = new RareJournal();
    return new PeerGate({
      node: () => this.#machine,
      peers: () => this.#membership.peers,
      voters: () => this.#voters(),
      cipher: () => this.#peerRequests.logKeys.boxes,
      transmit: (to, message) => this.#streams.send(to, message),
      onRefused: (witness, kind) =>
        rare.warn(witness, `agent: refused "${kind}" from the shared witness ${witness}`),
      nowMs: () => this.#clock.now(),
    });
  }

  #makeStreams(): Streams {
    const { node, credentials, directories } = this.#options;
    const admission = new Admission({
      self: node.node,
      cluster: () => this.#machine.state.config?.name ?? node.clusterId,
      clusterId: node.clusterId,
      credentialDirectory: directories.etc,
      copies: () => this.#peerRequests.authority.status,
      ask: (request) => this.#ask(request),
      membership: () => this.#membership,
      audit: (attempt) => this.#peerRequests.audit.join(attempt),
    });
    return new Streams({
      self: node.node,
      clusterUuid: node.clusterId,
      links: node.links,
      credentials,
      onMessage: (from, value) => {
        const message = this.#peerGate.receive(from, value);
        if (message === undefined || this.#peerRequests.receive(from, message)) return;
        this.#driver.feed({ kind: 'message', from, message: message as PeerMessage });
      },
      onCertificate: (peer, certificate) => this.#pairs.meet(peer, certificate),
      onUp: (peer) => {
        this.#refusals.accepted(peer);
        this.#driver.feed({ kind: 'stream', peer, up: true });
        this.#ports.connected(peer);
        this.#peerRequests.authority.connected(peer);
      },
      onDown: (peer) => {
        this.#peerRequests.disconnected(peer);
        this.#driver.feed({ kind: 'stream', peer, up: false });
      },
      onRefused: (refused) => {
        const text = this.#refusals.refused(refused.claimed, refused.host, refused.refusal);
        logRefusal(text);
        if (text !== undefined) this.#peerRequests.turnedAway(refused);
      },
      joinIdentity: () => this.#peerRequests.authority.laterSigner,
      onRefusedByPeer: (peer, refusal) => {
        logRefusal(this.#refusals.refusedBy(peer, refusal));
        const isWitness = this.#machine.state.member(peer)?.isSharedWitness;
        if (refusal === 'removed' && !isWitness) this.#driver.feed({ kind: 'removed', by: peer });
      },
      removed: () => this.#machine.state.removed?.flatMap((it) => it.fingerprint ?? []) ?? [],
      onJoin: (request, host, answer) => {
        void admission.answer(request, host).then(answer);
      },
    });
  }

  /** The voters of the applied log: a set that is not committed may never come into force. */
  #voters(): readonly NodeId[] {
    const status = this.#machine.raft.configurationStatus();
    return status.configurationIndex > status.commit ? [] : status.configuration.voters;
  }

  #withCluster(operation: Operation): Operation {
    const { level, config } = this.#machine.state;
    return { ...operation, level, detectMinMs: config?.options.detectMinMs };
  }

  #perform(effect: NodeEffect): void {
    switch (effect.kind) {
      case 'send':
        this.#peerGate.send(effect.to, effect.message);
        return;
      case 'await-turn':
        return void setImmediate(() => this.#driver.feed({ kind: 'turn-ended' }));
      case 'check-disk':
        void this.#writeCheck
          .run()
          .then((error) => this.#driver.feed({ kind: 'disk-checked', error }));
        return;
      case 'persist':
        this.#storedLevel.writes(effect.ticket, effect.write.raft?.snapshot?.index);
        return this.#log.write(effect.ticket, effect.write);
      case 'heart':
        this.#prepareResume(effect.message);
        this.#fenceDevices.look();
        if (effect.message.kind === 'guard') return this.#guards.send(effect.message);
        return this.#heart.send(effect.message);
      case 'operate': {
        const { operation } = effect;
        const seeks = this.#ports.seeks(operation) ?? this.#machine.seekingOf(operation);
        const done = (result: OperationResult): void => {
          this.#driver.feed({ kind: 'operation-done', operation: operation.id, result });
          this.#ports.finished(operation, result);
        };
        return this.#ports.prepare(operation, (instead) => {
          if (instead !== undefined) return done(instead);
          const isServer = this.#ports.isServer(operation);
          const whole = { ...this.#withCluster(operation), seeks, isServer };
          this.#ports.carryOut(whole, (then) => this.#resources.perform(whole, then), done);
        });
      }
      case 'cancel':
        return this.#resources.cancel(effect.operation);
      case 'prepare':
        return this.#resources.prepare(this.#withCluster(effect.operation));
      case 'invite-units':
        return this.#resources.units.invite(effect.units);
      case 'watch':
        // It begins by itself with each start and monitor that goes well.
        if (!effect.on) this.#resources.unwatch(effect.instance);
        return;
      case 'connections':
        return this.#resources.followConnections(effect.needs);
      case 'prepare-update':
        return void this.#preparer.prepare(effect.attempt);
      case 'cancel-preparation':
        return this.#preparer.cancel(effect.id);
      case 'fence-run': {
        const { run } = effect;
        return this.#fenceDevices.run(run, (result) =>
          this.#driver.feed({ kind: 'fence-done', run: run.id, result }),
        );
      }
      case 'port-call':
        return this.#ports.perform(effect);
      case 'fence-cancel':
        return this.#fenceDevices.cancel(effect.run);
      case 'respond': {
        const respond = this.#waiting.get(effect.id);
        this.#waiting.delete(effect.id);
        if (respond !== undefined) void this.#withTrouble(effect.response).then(respond);
        return;
      }
      case 'peers':
        return this.#peersChanged(effect.peers, effect.secrets);
      case 'edit-text':
        return void switchedText(effect.text, effect.change).then((text) =>
          this.#driver.feed({ kind: 'text-edited', text }),
        );
      case 'links':
        return this.#linksChanged(effect.links, effect.since);
      case 'decided':
        return this.#decisions.keep(effect.decision);
      case 'look-up':
        void this.#lookUp(effect.id, effect.request);
        return;
      case 'changed': {
        this.#ports.changed(effect.topic);
        this.#control.changed(effect.topic);
        if (effect.topic !== 'events') return;
        this.#fenceDevices.look();
        void this.#askedNodes.look(this.#machine.state);
        const { configVersion, disarmed } = this.#machine.state;
        if (configVersion !== this.#preparedVersion || disarmed) this.#prepareUnits();
        return;
      }
      case 'unfit':
        journal('error', `agent: ends: ${effect.reason}`);
        return this.#options.onEnd(exitUnfit);
      case 'end':
        journal('notice', `agent: ${effect.reason}`);
        return;
      case 'note': {
        if (effect.note.kind === 'halted') markHalt(this.#options.directories.run);
        if (effect.note.kind === 'member') this.#joined();
        if (effect.note.kind === 'reset-logged') this.#formerBoots.forget(effect.note.report);
        const line = nodeNoteText(effect.note);
        if (line !== undefined) journal(line.urgency, `agent: ${line.text}`);
        return;
      }
      default:
        return unreachable(effect);
    }
  }

  async #lookUp(id: number, request: DecisionRequest): Promise<void> {
    const response = await lookUp(this.#decisions, this.#options.node.node, request);
    this.#driver.feed({ kind: 'looked-up', id, response });
  }

  #peersChanged(peers: readonly PeerAddress[], secrets: ClusterSecrets): void {
    this.#membership = { peers, secrets };
    this.#file.peersChanged(peers);
    this.#streams.configure(
      peers.map(({ node, addresses, fingerprint, isWorker = false, isSharedWitness = false }) => ({
        node,
        addresses,
        isWorker,
        isSharedWitness,
        ...(fingerprint === undefined ? {} : { fingerprints: [fingerprint] }),
      })),
    );
    this.#pairs.configure(peers, secrets);
  }

  #joined(): void {
    clearHalt(this.#options.directories.run);
    this.#file.joined();
  }

  /** The file first: whatever ends now begins with the new addresses. */
  #linksChanged(links: readonly MemberAddress[], linksAt: number): void {
    this.#file.linksChanged(links, linksAt);
    this.#streams.relink(links);
    this.#heart.sendLinks(links);
    const list = links.map((link) => `${link.link}=${linkAddressText(link)}`).join(', ');
    journal('notice', `agent: this node now listens on ${list}`);
  }

  /** An agent of a resource has called a command of Pacemaker. */
  #commandAsks(
    request: ApiRequest,
    by: string,
    connection: Socket,
    what: string | undefined,
  ): Promise<ApiResponse> {
    return new Promise((resolve) =>
      this.#request(request, (answer) => {
        if (what !== undefined) {
          const common = { connection, caller: undefined, command: undefined };
          this.#peerRequests.audit.attempt({ ...common, role: 'admin', by, what, answer });
        }
        resolve(answer);
      }),
    );
  }

  #ask(request: ApiRequest): Promise<ApiResponse> {
    return new Promise((resolve) => this.#request(request, resolve));
  }

  #clientRequest(request: ApiRequest, respond: (response: ApiResponse) => void): void {
    const ask = (asked: ApiRequest) => this.#ask(asked);
    if (request.kind === 'raise-level')
      void raiseLevel(request, this.#machine.state, ask).then(respond);
    else if (request.kind === 'lower-level') void lowerLevel(request, ask).then(respond);
    else this.#request(request, respond);
  }

  #request(request: ApiRequest, respond: (response: ApiResponse) => void): void {
    if (this.#peerRequests.request(request, respond)) return;
    const id = this.#nextRequest;
    this.#nextRequest += 1;
    this.#waiting.set(id, respond);
    this.#driver.feed({ kind: 'request', id, request: withFreshKey(request) });
  }

  #gateChanged({ incarnation, open, pause }: HeartToAgent & { readonly kind: 'gate' }): void {
    const gate = gateNameOf(this.#machine.state.member(this.#options.node.node), incarnation);
    this.#pausedIn = pause === 'begins' ? incarnation : undefined;
    this.#resources.followGate(gate, open ? 'open' : pause === 'begins' ? 'paused' : 'shut');
    this.#openIncarnation = open ? gate : undefined;
    this.#prepareUnits();
  }

  /** H7: before a gate opens for a later incarnation, no unit or address that has left it may return by itself. */
  #prepareResume(message: AgentToHeart): void {
    if (message.kind !== 'applied' || this.#pausedIn === undefined) return;
    const { resumes, incarnation } = message.members.find((fact) => fact.resumes) ?? {};
    if (resumes === undefined || incarnation === this.#pausedIn) return;
    const { config } = this.#machine.state;
    const isResumed = (id: string): boolean => resumes.instances.some((it) => it === id);
    const units = clusterUnits(config, resumes.gate, (id) => !isResumed(id));
    this.#resources.narrowGate(isResumed, units);
  }

  /** Prepares the units, so that no start has to wait until systemd has read its files again. */
  #prepareUnits(): void {
    const incarnation = this.#openIncarnation;
    if (incarnation === undefined) return;
    const { config, configVersion, disarmed } = this.#machine.state;
    this.#preparedVersion = disarmed === undefined ? configVersion : 0;
    if (!hasSystemd() || disarmed !== undefined) return;
    this.#resources.units.prepare(clusterUnits(config, incarnation)).catch((error: unknown) => {
      journal('warning', `agent: systemd units could not be prepared: ${error}`);
    });
  }

  /** Adds problems that the node's state machine cannot know. */
  async #withTrouble(response: ApiResponse): Promise<ApiResponse> {
    if (response.kind !== 'status') return response;
    const { node } = this.#options.node;
    // Where `ip` does not work, that is reported by the resources that need it.
    const devices = await this.#resources.devices().catch(() => undefined);
    const ofPaths = devices === undefined ? [] : ownPathTrouble(node, this.#file.links, devices);
    const { damage } = this.#log;
    const trouble = [
      ...(damage === undefined ? [] : [damageText(damage)]),
      ...response.status.trouble,
      ...ofPaths,
      ...this.#refusals.trouble,
      ...this.#peerRequests.trouble,
      ...this.#copied.trouble,
      ...this.#ports.trouble,
    ];
    const authority = this.#peerRequests.authority.status;
    const status = await this.#ports.report({ ...response.status, trouble, authority });
    return { ...response, status };
  }

  #diskTrouble(error: Error, final: boolean): void {
    this.#driver.feed({ kind: 'disk-trouble', reason: error.message });
    if (!final) return;
    journal('error', `agent: stopping, because its log cannot be written: ${error.message}`);
    this.#options.onEnd(EXIT_IO);
  }

  /** An agent cannot work without its heart: the next heart starts its own. */
  #heartGone(): void {
    if (this.#isEnding) return;
    journal('error', 'agent: stopping, because the heart process has ended');
    this.#options.onEnd(EXIT_IO);
  }
}

/** A removal needs a new datagram key. It is created here, because a key from a client may be known to others. */
function withFreshKey(request: ApiRequest): ApiRequest {
  if (request.kind !== 'remove-node' && request.kind !== 'recover') return request;
  return { ...request, newDatagramSecret: randomBytes(32).toString('base64') };
}

function logRefusal(text: string | undefined): void {
  if (text !== undefined) journal('warning', `agent: ${text}`);
}
