import { randomBytes } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { Prng } from '../../../base/prng.ts';
import { noConfiguration } from '../../../core/raft/configuration.ts';
import { Refusals } from '../../../daemon/refusals.ts';
import { Driver } from '../../../driver/driver.ts';
import type { RecordLog } from '../../../runtime/disk/record-log.ts';
import { Damage, type StoredRecords } from '../../../runtime/disk/record-log-contract.ts';
import { journal } from '../../../runtime/journal.ts';
import { writeSecurely } from '../../../runtime/pki/secure-files.ts';
import type { Around } from '../../../runtime/service/file-program.ts';
import { Listeners, type Service } from '../../../runtime/service/listeners.ts';
import { limitMonitoringPort } from '../../../runtime/service/monitoring-port.ts';
import { RareJournal } from '../../../runtime/service/rare-journal.ts';
import { RecentUses } from '../../../runtime/service/recent-uses.ts';
import { AlarmClock } from '../../../runtime/time/alarm-clock.ts';
import type { CoordinationEffect, CoordinationInput, ServiceSettings } from '../core/contract.ts';
import { CoordinationMachine } from '../core/machine.ts';
import { coordinationRaftSettings } from '../core/raft-settings.ts';
import { type CoordinationMembers, ZXID_JUMP } from '../model/coordination-status.ts';
import type { CoordinationFile } from '../model.ts';
import { digestOf } from '../tree/identities.ts';
import { byteStringOf } from '../tree/wire.ts';
import { adminServer } from './admin-server.ts';
import { beginAgain } from './begin-again.ts';
import { Connections } from './connections.ts';
import { clientTls, ownCredentials } from './credentials.ts';
import { answerWord } from './four-letter-words.ts';
import { clientText, noteText } from './note-text.ts';
import { openLog } from './open-log.ts';
import { PeerStreams } from './peer-streams.ts';
import type { ServerView } from './server-view.ts';
import { readSnapshot, sendSnapshot, writeSnapshot } from './snapshots.ts';
import { StartWatch } from './start-watch.ts';

/** The part of the file that the machine needs. */
function serviceSettings(file: CoordinationFile): ServiceSettings {
  const members = file.members.filter(({ leaves }) => leaves !== true);
  const { membersVersion, limits, clients, peerPort, superDigest, saslUsers, readOnly } = file;
  const { requestBytes, memoryBytes, connectionTimeoutMs } = limits;
  const lines = members.map(({ number, hosts, votes }) => {
    const [host = ''] = hosts;
    const shown = host.includes(':') ? `[${host}]` : host;
    const role = votes ? 'participant' : 'observer';
    return `server.${number}=${shown}:${peerPort}:${peerPort}:${role};${shown}:${clients.port}`;
  });
  return {
    members: members.map(({ node, votes }) => ({ node, votes })),
    membersVersion,
    tree: {
      nodesMax: Math.floor(memoryBytes / nodeBytes),
      bytesMax: memoryBytes,
      nodeBytesMax: requestBytes,
      members: byteStringOf(lines.join('\n')),
    },
    sessionsMax: limits.sessions,
    sessionMinMs: limits.sessionMinMs,
    sessionMaxMs: limits.sessionMaxMs,
    connectionTimeoutMs,
    superDigest,
    agentDigest: file.agentUser && digestOf(file.agentUser),
    readOnlyParts: file.readOnlyParts,
    saslUsers: saslUsers && new Map(Object.entries(saslUsers)),
    readOnly,
    access: file.access,
  };
}

/** What a tree node takes in memory beside its data. */
const nodeBytes = 400;

/**
 * The number of this start, greater than that of all earlier ones: the tree takes each batch of one run once. The wall clock
 * gives a number where the directory was emptied, and the file where the clock was set back.
 */
function nextRun(dataDirectory: string): number {
  const run = Math.max(lastRun(runPath(dataDirectory)) + 1, Date.now());
  noteRun(dataDirectory, run);
  return run;
}

/** The next start takes a greater number than this one. */
export function noteRun(dataDirectory: string, run: number): void {
  writeSecurely(runPath(dataDirectory), `${run}\n`, 0o600);
}

const runPath = (dataDirectory: string): string => join(dataDirectory, 'run');

function lastRun(path: string): number {
  try {
    return Number.parseInt(readFileSync(path, 'utf8'), 10) || 0;
  } catch {
    return 0; // The first start.
  }
}

/** EX_IOERR: systemd starts it again. */
const EXIT_IO = 74;
/** EX_TEMPFAIL: systemd starts it again. */
const EXIT_AGAIN = 75;
const logBytesMin = 16 << 20;

type SendPiece = Extract<CoordinationEffect, { readonly kind: 'send-piece' }>;

/** One server of the coordination service: the machine with its disk, its peers and its clients. */
export class CoordinationServer {
  #file: CoordinationFile;
  readonly #callbacks: Around;
  readonly #log: RecordLog;
  readonly #run: number;
  readonly #machine: CoordinationMachine;
  readonly #driver: Driver<CoordinationInput, CoordinationEffect>;
  readonly #connections: Connections;
  readonly #peers: PeerStreams;
  readonly #listeners = new Listeners();
  readonly #journal = new RareJournal();
  readonly #clock = new AlarmClock();
  readonly #legacyUses = new RecentUses();
  readonly #admin: ReturnType<typeof adminServer>;
  readonly #beganAtMs = performance.now();
  /** Callers that wait for a snapshot. */
  #backups: ServerResponse[] = [];
  #onEnded: (() => void) | undefined;
  readonly #start: StartWatch;
  /** Why it cannot work at present. */
  #trouble: string | undefined;

  private constructor(
    file: CoordinationFile,
    callbacks: Around,
    log: RecordLog,
    stored: StoredRecords | undefined,
  ) {
    this.#file = file;
    this.#callbacks = callbacks;
    this.#log = log;
    const { node, group, dataDirectory } = file;
    this.#start = new StartWatch(callbacks.onReady, dataDirectory);
    const { founders } = group;
    const start = {
      raft: {
        self: node,
        ...(stored ?? { term: 0, entries: [] }),
        configuration:
          founders === undefined ? noConfiguration : { voters: founders, learners: [] },
        settings: coordinationRaftSettings,
      },
      prng: new Prng(randomBytes(6).readUIntBE(0, 6)),
      run: nextRun(dataDirectory),
      settings: serviceSettings(file),
      logBytesMin,
    };
    this.#run = start.run;
    this.#machine = new CoordinationMachine(start, this.#clock.now());
    this.#driver = new Driver<CoordinationInput, CoordinationEffect>(
      this.#machine,
      { kind: 'wake' },
      (effect) => this.#perform(effect),
      this.#clock,
      { atEnd: setImmediate, ended: () => ({ kind: 'turn-ended', wallClockMs: Date.now() }) },
    );
    this.#connections = new Connections({
      limits: () => this.#file.limits,
      journal: this.#journal,
      isMember: (address) => this.#file.members.some(({ hosts }) => hosts.includes(address)),
      feed: (input) => this.feed(input),
      answerWord: (word, isLocal) => answerWord(word, this.#view(), isLocal),
    });
    const refusals = new Refusals(() => performance.now());
    this.#peers = new PeerStreams({
      file,
      credentials: ownCredentials(file),
      onMessage: (from, message) => this.feed({ kind: 'peer-message', from, message }),
      onUp: (peer) => this.feed({ kind: 'peer-up', peer }),
      onDown: (peer) => this.feed({ kind: 'peer-down', peer }),
      onRefused: ({ claimed, host, refusal }) => {
        const text = refusals.refused(claimed, host, refusal);
        if (text !== undefined) journal('warning', text);
      },
    });
    this.#admin = adminServer({
      view: () => this.#view(),
      sendSnapshot: (to) => this.#backUp(to),
      forAgent: () => ({
        group: this.#file.group.id,
        trouble: this.#trouble ?? this.#start.trouble,
        members: this.#members(),
        readsCredentials: true,
        legacyHosts: this.#legacyUses.list().map(({ name }) => name),
      }),
    });
  }

  /** Rejects with a `DiskError` if the data directory cannot be used. */
  static async start(file: CoordinationFile, callbacks: Around): Promise<CoordinationServer> {
    const { clusterId, node, group, dataDirectory } = file;
    let server: CoordinationServer | undefined;
    const restored = Promise.withResolvers<void>();
    let [log, stored] = await openLog(group, {
      directory: join(dataDirectory, 'log'),
      identity: { clusterUuid: clusterId, node, group: group.id },
      onWritten: (ticket) => {
        if (ticket === 0) restored.resolve();
        else server?.feed({ kind: 'persisted', ticket });
      },
      onTrouble: ({ message }, isFinal) => {
        journal('error', message);
        if (isFinal) callbacks.onBroken(EXIT_IO);
        else server?.diskChanged(message);
      },
      onRecovered: () => {
        journal('notice', 'the disk is writable again');
        server?.diskChanged(undefined);
      },
    });
    const replacesGroup = group.snapshot !== undefined || group.firstZxid !== undefined;
    if (replacesGroup && (stored === undefined || stored.term === 0)) {
      stored = await beginAgain(log, group, node);
      log.write(0, stored);
      await restored.promise;
    }
    server = new CoordinationServer(file, callbacks, log, stored);
    await server.#peers.start();
    server.feed({ kind: 'wake' });
    server.#listenToAgent();
    server.#listen();
    return server;
  }

  get file(): CoordinationFile {
    return this.#file;
  }

  feed(input: CoordinationInput): void {
    this.#driver.feed(input);
  }

  /** To be called from time to time with the present file: addresses of this host come and go as well. */
  follow(written: CoordinationFile): void {
    // During an upgrade the former agent may write the file once more.
    const isComplete = written.credentials !== undefined;
    const file = isComplete ? written : { ...written, credentials: this.#file.credentials };
    if (JSON.stringify(file) !== JSON.stringify(this.#file)) {
      this.#file = file;
      this.feed({ kind: 'settings', settings: serviceSettings(file) });
      const { tls } = file.clients;
      if (tls !== undefined) this.#connections.renewTls(clientTls(tls, file));
      if (file.credentials !== undefined) this.#peers.setCredentials(file.credentials);
      this.#peers.follow(file);
    }
    this.#checkRun();
    this.#connections.look();
    this.#listen();
  }

  /**
   * With an empty directory the number of the run comes from the wall clock. If that is behind the clock of an earlier
   * run, the tree would ignore all writes of this server.
   */
  #checkRun(): void {
    const { node, dataDirectory } = this.#file;
    const last = this.#machine.state.tree.lastRun(node);
    if (last <= this.#run) return;
    journal(
      'notice',
      'the clock is behind that of an earlier start of this server: starting again',
    );
    noteRun(dataDirectory, last);
    this.#callbacks.onBroken(EXIT_AGAIN);
  }

  #listen(): void {
    const { listen, port, tls, adminPort } = this.#file.clients;
    const services: Service[] = [{ name: 'clients', port, make: () => this.#connections.server() }];
    if (tls !== undefined) {
      const make: Service['make'] = () => this.#connections.tlsServer(clientTls(tls, this.#file));
      services.push({ name: 'clients with TLS', port: tls.port, make });
    }
    if (adminPort !== undefined) {
      const names = () => ({
        nodes: this.#file.members.map(({ node }) => node),
        configured: this.#file.clients.httpNames,
        domain: this.#file.clients.domain,
      });
      const make: Service['make'] = () =>
        limitMonitoringPort(
          adminServer({ view: () => this.#view(), mayPass: (name) => this.#mayPass(name) }, names),
          'monitoring',
          this.#journal,
        );
      services.push({ name: 'monitoring', port: adminPort, make });
    }
    this.#listeners.follow(listen, services);
    this.#start.look(this.#machine.report(this.#clock.now()));
  }

  /** An older agent does not name the option. Of those, only that of 0.1.0 has no version of the members. */
  #mayPass(name: string): boolean {
    const { clients, membersVersion } = this.#file;
    const isLegacy = clients.legacyHttp ?? membersVersion === undefined;
    if (isLegacy) this.#legacyUses.add({ kind: 'host', name });
    return isLegacy;
  }

  #members(): CoordinationMembers | undefined {
    const { settledMembers, state } = this.#machine;
    const { membersVersion: version } = this.#file;
    if (settledMembers === undefined || version === undefined) return undefined;
    const { zxid } = state.tree;
    return { version, ...settledMembers, zxidBase: zxid - (zxid % ZXID_JUMP) };
  }

  /** Hands over, answers what was asked, and closes everything. */
  async end(): Promise<void> {
    this.#listeners.close();
    this.#admin.close();
    await new Promise<void>((resolve) => {
      this.#onEnded = resolve;
      this.feed({ kind: 'end' });
    });
    this.#driver.stop();
    this.#connections.destroyAll();
    await this.#peers.close();
    await this.#log.close();
  }

  /** `trouble`: why the disk accepts no writes; undefined when it does again. */
  diskChanged(trouble: string | undefined): void {
    this.#trouble = trouble;
    this.feed({ kind: 'disk', isFull: trouble !== undefined });
  }

  #view(): ServerView {
    return {
      report: this.#machine.report(this.#clock.now()),
      tree: this.#machine.state.tree,
      file: this.#file,
      uptimeMs: performance.now() - this.#beganAtMs,
    };
  }

  #perform(effect: CoordinationEffect): void {
    switch (effect.kind) {
      case 'persist':
        this.#log.write(effect.ticket, effect.write);
        return;
      case 'answer':
        this.#connections.get(effect.connection)?.send(effect.bytes);
        return;
      case 'close':
        this.#connections.get(effect.connection)?.end();
        return;
      case 'intake':
        this.#connections.get(effect.connection)?.setIntake(effect.isOpen);
        return;
      case 'send':
        this.#peers.send(effect.to, effect.message);
        return;
      case 'send-piece':
        void this.#sendPiece(effect);
        return;
      case 'release-file':
        this.#log.release(effect.file);
        return;
      case 'write-snapshot':
        void this.#writeSnapshot(effect.pieces);
        return;
      case 'read-snapshot':
        readSnapshot(this.#log, effect.file, (input) => this.feed(input)).catch((error: Error) => {
          journal('error', error.message);
          this.#callbacks.onBroken(EXIT_IO);
        });
        return;
      case 'note': {
        const { note } = effect;
        if (note.kind === 'client' || note.kind === 'large') {
          this.#journal.warn(note.what, clientText(note));
          return;
        }
        const line = noteText(note);
        if (line !== undefined) journal(line.urgency, line.text);
        return;
      }
      case 'ended':
        this.#onEnded?.();
    }
  }

  async #sendPiece({ to, message, file, length }: SendPiece): Promise<void> {
    try {
      const bytes = await this.#log.readPart(file, message.offset, length);
      this.#peers.send(to, { ...message, bytes });
    } catch (error) {
      journal('error', `cannot send the state to ${to}: ${(error as Error).message}`);
      if (error instanceof Damage) this.feed({ kind: 'make-snapshot' });
    }
  }

  async #writeSnapshot(pieces: IterableIterator<Uint8Array>): Promise<void> {
    const callers = this.#backups;
    this.#backups = [];
    const file = await writeSnapshot(this.#log, pieces);
    for (const caller of callers) void sendSnapshot(this.#log, file, caller);
    this.feed({ kind: 'snapshot-written', file });
  }

  #backUp(caller: ServerResponse): void {
    this.#backups.push(caller);
    this.feed({ kind: 'make-snapshot' });
  }

  /** The agent and root ask here; the directory of the socket lets no other user in. */
  #listenToAgent(): void {
    const { adminSocket } = this.#file;
    rmSync(adminSocket, { force: true });
    this.#admin.on('error', ({ message }) =>
      journal('error', `cannot listen on ${adminSocket}: ${message}`),
    );
    const mask = process.umask(0o177);
    this.#admin.listen(adminSocket);
    process.umask(mask);
  }
}
