import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { apiError } from '../../../src/api/api-error.ts';
import type { ApiRequest, ApiResponse, StatusReport } from '../../../src/api/requests.ts';
import { ControlServer } from '../../../src/daemon/control-server.ts';
import type { HostWish } from '../../../src/features/volumes/model/host-facts.ts';
import type { PresentCluster } from '../../../src/model/config-file/read-for-cluster.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import { knownLevelOf } from '../../../src/model/nodes/known-level.ts';
import { sharedWitnessesIn } from '../../../src/model/quorum/shared-witness.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { Cluster, type ClusterShape } from '../../sim/support/cluster.ts';
import { type CommandEnd, runCommand } from './run-command.ts';

/** An answer that takes longer, in simulated time, does not come. */
const ANSWER_MAX_MS = 20_000;
/** So much happens between two questions of a command that waits. */
const BETWEEN_MS = 100;

/**
 * A whole cluster in simulated time behind a real control socket for each node: what commands are told, refused and
 * made to wait for is what the machines of the product say.
 */
export class ServedCluster {
  readonly cluster: Cluster;
  readonly directory: string = mkdtempSync(join(tmpdir(), 'holdfast-served-'));
  /** The revision of the configuration with which a test began. */
  revision = 0;
  /** The simulator has no disks, so each host says that it is fit for a volume, unless a test replaces this. */
  volumeCheck = (node: NodeId, _wish: HostWish): ApiResponse => {
    const facts = { missing: [], module: '8.4.11', room: 100_000, directories: [], accounts: {} };
    return { kind: 'host', node, answer: { kind: 'volume-check', facts }, clock: undefined };
  };
  /** For the same reason, no host has data of a unit. */
  dataCheck = (node: NodeId): ApiResponse => {
    return { kind: 'host', node, answer: { kind: 'data-check', copies: [] }, clock: undefined };
  };
  readonly #servers: readonly ControlServer[];

  private constructor(shape: ClusterShape) {
    this.cluster = new Cluster(shape).start();
    this.#servers = this.cluster.simulation.hosts.map(
      (_, host) =>
        new ControlServer({
          socket: this.socket(host),
          group: 'no-such-group',
          sockets: [{ role: 'view', socket: this.viewSocket(host), group: 'no-such-group' }],
          present: () => this.#present(host),
          handle: (request, respond) => respond(this.#answer(host, request)),
        }),
    );
  }

  static async start(shape: ClusterShape = {}): Promise<ServedCluster> {
    const served = new ServedCluster({ nodes: 3, ...shape });
    for (const server of served.#servers) await server.listen();
    return served;
  }

  async stop(): Promise<void> {
    for (const server of this.#servers) await server.close();
    removeScratch(this.directory);
  }

  socket(host = 0): string {
    return join(this.directory, `${host}.sock`);
  }

  /** For those who may only look. */
  viewSocket(host = 0): string {
    return join(this.directory, `${host}-view.sock`);
  }

  /** Runs a command on the first node. */
  run(...argv: readonly string[]): Promise<CommandEnd> {
    return runCommand(this.socket(), ...argv);
  }

  /** What the first node says, when it has heard what the leader has committed. */
  get status(): StatusReport {
    this.cluster.simulation.runFor(BETWEEN_MS);
    const status = this.cluster.status(0);
    if (status === undefined) throw new Error('the first node does not answer');
    return status;
  }

  #present(host: number): PresentCluster & { readonly version: number } {
    const read = this.cluster.askAndWait(host, { kind: 'config' }, ANSWER_MAX_MS);
    const facts = this.cluster.status(host)?.facts;
    if (read?.kind !== 'config' || facts === undefined) return { version: 0 };
    const { config, source, version } = read;
    const { level, members } = facts;
    const sharedWitnesses = sharedWitnessesIn(members);
    const knownLevel = knownLevelOf(members);
    return { config, source, version, level, knownLevel, size: members.length, sharedWitnesses };
  }

  #answer(host: number, request: ApiRequest): ApiResponse {
    if (request.kind === 'ask-host' && request.question.kind === 'volume-check')
      return this.volumeCheck(request.node, request.question);
    if (request.kind === 'ask-host' && request.question.kind === 'data-check')
      return this.dataCheck(request.node);
    const isRepeated = ['status', 'read-section', 'local'].includes(request.kind);
    if (isRepeated) this.cluster.simulation.runFor(BETWEEN_MS);
    const answer = this.cluster.askAndWait(host, request, ANSWER_MAX_MS);
    return answer ?? apiError('unavailable', `no answer to ${request.kind}`);
  }
}
