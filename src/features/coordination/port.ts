import type { ClusterState } from '../../core/store/cluster-state.ts';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { ServiceFile } from '../../daemon/service-file.ts';
import { featureModels } from '../../model/feature-model.ts';
import type { NodeId } from '../../model/ids.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../model/levels.ts';
import type { NodeDirectories } from '../../model/nodes/node-directories.ts';
import type { LegacyUse } from '../../model/security/legacy-http.ts';
import { hasSystemd } from '../../runtime/has-systemd.ts';
import { runProgram } from '../../runtime/run-program.ts';
import { RecentUses } from '../../runtime/service/recent-uses.ts';
import { UserFiles } from '../../runtime/user-paths/user-files.ts';
import { UserPaths } from '../../runtime/user-paths/user-paths.ts';
import { legacy, legacyHttpOf } from '../legacy/state.ts';
import type { AccessRules } from './model/access.ts';
import {
  COORDINATION_USER,
  type CoordinationPlace,
  coordinationPlace,
  restoredSnapshot,
} from './model/coordination-place.ts';
import { type CoordinationMembers, isListed, serves } from './model/coordination-status.ts';
import {
  type CoordinationConfig,
  type CoordinationFile,
  type CoordinationMember,
  coordinationFileText,
  hostsOf,
} from './model.ts';
import { type CoordinationPlan, changesList, coordinationPlan } from './node.ts';
import { AccessKeys } from './port/access-keys.ts';
import { agentUserIn } from './port/agent-access.ts';
import { ClientPortWatch } from './port/client-port-watch.ts';
import { DataDirectory } from './port/coordination-directory.ts';
import { type CoordinationHealth, coordinationHealth } from './port/coordination-health.ts';
import { type CoordinationSecrets, readCoordinationSecrets } from './port/coordination-secrets.ts';
import { isRestartTurn } from './port/restart-turn.ts';
import { ServerCredentials } from './port/server-credentials.ts';

export interface CoordinationKeeperOptions {
  readonly directories: NodeDirectories;
  readonly self: NodeId;
  readonly clusterId: string;
  readonly state: () => ClusterState;
  /** The voters of the cluster; none while they are being changed. */
  readonly voters: () => readonly NodeId[];
  /** Puts the state of this node's server into the log, or the members of the group that it leads. `what`: for people. */
  readonly report: (
    request: 'report' | 'members',
    body: Readonly<Record<string, unknown>>,
    what: string,
  ) => void;
  /** The value of `ACCESS_SECRET`, if this node has it. */
  readonly accessSecret?: (() => string | undefined) | undefined;
  /** Reports a host name that only `legacy-http` allows on the `admin-port`. */
  readonly reportUse?: ((use: LegacyUse) => void) | undefined;
}

/** Files on the disk may change without a change of the configuration. */
const SECRETS_EVERY = 10;
/** A server that restarts or elects a leader is no failure: only this number of bad answers in a row is reported. */
const BAD_ANSWERS = 8;
/** The server of a node that was removed from the cluster may take part for this number of looks, to hand over its vote. */
const REMOVED_LOOKS = 60;

export const featurePort: FeaturePort = { open: coordinationPort };

function coordinationPort(around: PortAround): Port {
  const keys = new AccessKeys(around);
  const keeper = keeperOf(around, keys);
  const watch = new ClientPortWatch(around);
  return {
    get trouble() {
      return [...keeper.trouble, ...keys.trouble];
    },
    look(): void {
      keys.look();
      keeper.look();
      watch.look();
    },
  };
}

function keeperOf(around: PortAround, keys: AccessKeys): CoordinationKeeper {
  return new CoordinationKeeper({
    ...around,
    accessSecret: () => keys.secret,
    report: (request, body, what) => {
      const change = { kind: 'change-section', section: 'coordination', request } as const;
      void around.ask({ ...change, body, what, by: around.self });
    },
    reportUse: (use) => {
      const change = { kind: 'change-section', section: 'legacy', request: 'seen' } as const;
      void around.ask({
        ...change,
        body: { ...use },
        what: `the host name ${use.name}`,
        by: around.self,
      });
    },
  });
}

/**
 * Writes what the cluster has decided for the coordination service of this node into a file, which systemd and the process
 * watch, and reports the state of the process to the cluster. Both work without each other.
 */
export class CoordinationKeeper implements Port {
  readonly #options: CoordinationKeeperOptions;
  readonly #place: CoordinationPlace;
  readonly #file: ServiceFile;
  readonly #credentials: ServerCredentials;
  readonly #reportedUses = new RecentUses();
  readonly #userFiles = new UserFiles();
  readonly #directory = new DataDirectory();
  #secrets: CoordinationSecrets | undefined;
  #looks = 0;
  /** This agent has written the file, and has not restarted the process since. */
  #mayRestart = false;
  #isAsking = false;
  #badAnswers = 0;
  /** The backup with which this server begins. */
  #snapshot: string | undefined;
  /** The servers as the cluster's state has last had them, and the look that found them there. */
  readonly #seen = new Map<
    NodeId,
    { readonly member: CoordinationMember; readonly look: number }
  >();

  constructor(options: CoordinationKeeperOptions) {
    this.#options = options;
    this.#place = coordinationPlace(options.directories);
    this.#credentials = new ServerCredentials(options.directories.etc);
    this.#file = new ServiceFile({
      path: this.#place.file,
      service: 'the coordination service',
      user: COORDINATION_USER,
    });
  }

  /** Problems of this node, for its status. */
  get trouble(): readonly string[] {
    const { exists, failure } = this.#file;
    const failures = failure === undefined ? [] : [failure];
    return exists ? [...failures, ...(this.#secrets?.trouble ?? [])] : failures;
  }

  /** Call it every second. */
  look(): void {
    const isConfigured = this.#options.state().config?.coordination !== undefined;
    if (!isConfigured && !this.#file.exists) return;
    const voters = this.#options.voters();
    // They are being changed.
    if (voters.length === 0) return;
    this.#looks += 1;
    const plan = coordinationPlan(this.#options.state(), voters);
    const wanted = plan && this.#wantedFile(plan);
    const credentials = wanted && this.#credentials.at(this.#options.state().level);
    const isWaiting = wanted !== undefined && this.#userFiles.isWaiting;
    if (credentials !== 'awaited' && !isWaiting) this.#write(wanted && { ...wanted, credentials });
    if (wanted !== undefined && !this.#isAsking) void this.#ask(wanted.group.id);
  }

  /** Undefined: this node does not run the service. */
  #wantedFile(plan: CoordinationPlan): Omit<CoordinationFile, 'format'> | undefined {
    const { config, group, list, servers } = plan;
    const { directories, self, clusterId, state } = this.#options;
    if (group === undefined || !servers.some(({ node }) => node === self)) return undefined;
    const isDue = this.#userFiles.takeNews() || this.#looks % SECRETS_EVERY === 0;
    if (this.#secrets === undefined || isDue) {
      this.#secrets = readCoordinationSecrets(config, this.#userFiles);
    }
    const dataDirectory = config.directory ?? this.#place.dataDirectory;
    const isFounder = group.founders.includes(self) && !group.begun.includes(self);
    return {
      clusterId,
      cluster: state().config?.name ?? clusterId,
      node: self,
      group: {
        id: group.id,
        ...(group.begun.includes(self) ? { hasBegun: true } : {}),
        ...(isFounder ? { founders: group.founders, firstZxid: group.firstZxid } : {}),
        ...(isFounder && group.restoredOn === self
          ? { snapshot: restoredSnapshot(dataDirectory) }
          : {}),
      },
      members: this.#members(plan),
      membersVersion: list?.version,
      peerPort: config.peerPort,
      clients: {
        listen: config.listen,
        port: config.port,
        tls: this.#secrets.tls,
        adminPort: config.adminPort,
        httpNames: state().config?.options.httpNames,
        domain: state().config?.discovery?.domain,
        legacyHttp: legacyHttpOf(state().sections.of(legacy), state()).includes('host'),
      },
      limits: {
        connections: config.connections,
        connectionsPerAddress: config.connectionsPerAddress,
        sessions: config.sessions,
        memoryBytes: config.memoryMb * 2 ** 20,
        requestBytes: config.requestKb * 1024,
        sessionMinMs: config.sessionMinMs,
        sessionMaxMs: config.sessionMaxMs,
        connectionTimeoutMs: config.connectionTimeoutMs,
      },
      superDigest: this.#secrets.superDigest,
      saslUsers: this.#secrets.saslUsers,
      agentUser: state().config?.mirrors && agentUserIn(this.#place.file),
      readOnlyParts: featureModels.map((it) => it.readOnlyParts?.(state().config)).find(Boolean),
      readOnly: config.readOnly,
      access: this.#access(config),
      dataDirectory,
      credentialsDirectory: directories.etc,
      adminSocket: this.#place.adminSocket,
    };
  }

  #access(config: CoordinationConfig): AccessRules | undefined {
    const { state, accessSecret } = this.#options;
    if (state().level < SAFE_DEFAULTS_LEVEL) return undefined;
    const { remoteWrites = false, localWrites = false, clearTextPasswords = false } = config;
    return { remoteWrites, localWrites, clearTextPasswords, secret: accessSecret?.() };
  }

  #members({ list, servers }: CoordinationPlan): readonly CoordinationMember[] {
    const look = this.#looks;
    for (const { node, number, addresses, fingerprint, votes, leaves } of servers) {
      const member = { node, number, hosts: hostsOf(addresses), fingerprint, votes, leaves };
      this.#seen.set(node, { member, look });
    }
    const members: CoordinationMember[] = [];
    for (const [node, seen] of this.#seen) {
      const isInGroup = list !== undefined && isListed(list, node);
      if (seen.look === look) members.push(seen.member);
      else if (isInGroup && look - seen.look <= REMOVED_LOOKS) {
        members.push({ ...seen.member, votes: false, leaves: true });
      } else this.#seen.delete(node);
    }
    return members.toSorted((a, b) => a.number - b.number);
  }

  #write(wanted: Omit<CoordinationFile, 'format'> | undefined): void {
    const text = wanted && coordinationFileText(wanted);
    const isWritten = this.#file.follow(
      text,
      (owner) => wanted === undefined || this.#directory.prepare(wanted.dataDirectory, owner),
    );
    if (!isWritten || wanted === undefined) return;
    this.#mayRestart = true;
    const { snapshot } = wanted.group;
    if (snapshot === undefined && this.#snapshot !== undefined) {
      const path = this.#snapshot;
      void new UserPaths().run(path, ['rm', '-f', '--', path]).catch(() => {});
    }
    this.#snapshot = snapshot;
  }

  async #ask(group: number): Promise<void> {
    this.#isAsking = true;
    const health = await coordinationHealth(this.#place.adminSocket);
    this.#isAsking = false;
    for (const name of health.legacyHosts ?? []) {
      const use = { kind: 'host', name } as const;
      if (this.#reportedUses.add(use)) this.#options.reportUse?.(use);
    }
    if (health.isOutdated === true) this.#restart(health);
    this.#badAnswers = serves(health) ? 0 : this.#badAnswers + 1;
    // A process that has not read the file again yet speaks of the former group.
    const isCurrent = health.group === group || health.state === 'silent';
    if (!isCurrent || (this.#badAnswers > 0 && this.#badAnswers < BAD_ANSWERS)) return;
    this.#report(health, group);
    if (health.members !== undefined) this.#reportMembers(health.members, group);
  }

  /** An upgrade from a tarball leaves the former process running, and that would refuse the other servers. */
  #restart(health: CoordinationHealth): void {
    if (!this.#mayRestart || !hasSystemd()) return;
    const { self, state, voters } = this.#options;
    const servers = coordinationPlan(state(), voters())?.servers ?? [];
    if (servers.length === 0) return;
    if (serves(health) && !isRestartTurn(self, servers, state().level, Date.now())) return;
    this.#mayRestart = false;
    void runProgram(['systemctl', '--no-block', 'try-restart', 'holdfast-coordination.service']);
  }

  #report({ state, reason }: CoordinationHealth, group: number): void {
    const { self, report, voters } = this.#options;
    const plan = coordinationPlan(this.#options.state(), voters());
    const known = plan?.servers.find(({ node }) => node === self)?.server;
    if (known?.state === state && known.reason === reason) return;
    const body = { node: self, group, state, ...(reason === undefined ? {} : { reason }) };
    report('report', body, `the coordination server of ${self}: ${state}`);
  }

  #reportMembers(members: CoordinationMembers, group: number): void {
    const { state, report } = this.#options;
    if (!changesList(state(), members)) return;
    report('members', { ...members, group }, 'the members of the coordination service');
  }
}
