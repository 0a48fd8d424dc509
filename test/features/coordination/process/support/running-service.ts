import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import {
  type CoordinationFile,
  type CoordinationMember,
  coordinationFileText,
} from '../../../../../src/features/coordination/model.ts';
import { type NodeId, nodeId } from '../../../../../src/model/ids.ts';
import {
  createAuthority,
  createRequest,
  fingerprint,
  signRequest,
} from '../../../../../src/runtime/pki/authority.ts';
import { storeCredentials } from '../../../../../src/runtime/pki/node-credentials.ts';
import { freePorts } from '../../../../free-ports.ts';
import { removeScratch } from '../../../../remove-scratch.ts';
import { ask } from './bare-connection.ts';

export const testLimits: CoordinationFile['limits'] = {
  connections: 100,
  sessions: 100,
  memoryBytes: 1 << 28,
  requestBytes: 1 << 20,
  sessionMinMs: 2000,
  sessionMaxMs: 40_000,
};

const program = join(
  import.meta.dirname,
  '../../../../../src/features/coordination/process/main.ts',
);
const compileCache = join(import.meta.dirname, '../../../../../.cache/compiled');
const names: readonly NodeId[] = ['alpha', 'bravo', 'charlie'].map(nodeId);

export interface ServerProcess {
  readonly node: NodeId;
  readonly port: number;
  readonly adminPort: number;
  /** The file that it follows. */
  readonly path: string;
  readonly file: Omit<CoordinationFile, 'format'>;
  /** Its journal so far. */
  readonly lines: string[];
}

/** Real processes of the service on addresses of the loopback device, each with its own ports for clients. */
export class RunningService {
  readonly servers: readonly ServerProcess[];
  readonly #directory: string;
  readonly #processes = new Map<NodeId, ChildProcess>();

  private constructor(directory: string, servers: readonly ServerProcess[]) {
    this.#directory = directory;
    this.servers = servers;
  }

  static async prepare(
    count: number,
    changes: Partial<CoordinationFile> = {},
  ): Promise<RunningService> {
    const directory = mkdtempSync(join(tmpdir(), 'coordination-'));
    const clusterId = randomUUID();
    const authority = await createAuthority(clusterId);
    const [peerPort = 0, ...ports] = await freePorts(1 + 2 * count);
    const members: CoordinationMember[] = [];
    for (const [at, node] of names.slice(0, count).entries()) {
      const { keyPem, requestPem } = await createRequest(node);
      const about = { authority, clusterUuid: clusterId, node, requestPem };
      const certificatePem = await signRequest(about);
      const credentials = { authorityPem: authority.certificatePem, keyPem, certificatePem };
      storeCredentials(join(directory, node, 'etc'), credentials);
      mkdirSync(join(directory, node, 'data'), { mode: 0o700 });
      const hosts = [`127.0.0.${at + 1}`];
      members.push({
        node,
        number: at + 1,
        hosts,
        fingerprint: fingerprint(certificatePem),
        votes: true,
      });
    }
    const servers = members.map(({ node }, at): ServerProcess => {
      const [port = 0, adminPort = 0] = ports.slice(2 * at);
      const file: Omit<CoordinationFile, 'format'> = {
        clusterId,
        cluster: 'test',
        node,
        group: { id: 1, founders: members.map((member) => member.node) },
        members,
        peerPort,
        clients: { listen: [], port, adminPort, legacyHttp: false },
        limits: testLimits,
        dataDirectory: join(directory, node, 'data'),
        credentialsDirectory: join(directory, node, 'etc'),
        adminSocket: join(directory, node, 'admin.sock'),
        ...changes,
      };
      const path = join(directory, node, 'coordination.json');
      writeFileSync(path, coordinationFileText(file));
      return { node, port, adminPort, path, file, lines: [] };
    });
    return new RunningService(directory, servers);
  }

  start(server: ServerProcess): ChildProcess {
    const child = spawn(process.execPath, [program, server.path], {
      stdio: ['ignore', 'ignore', 'pipe'],
      // The second process that loads the program does it in a third of the time.
      env: { PATH: process.env.PATH, NODE_COMPILE_CACHE: compileCache },
    });
    let rest = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      const lines = (rest + text).split('\n');
      rest = lines.pop() ?? '';
      server.lines.push(...lines);
    });
    this.#processes.set(server.node, child);
    return child;
  }

  startAll(): void {
    for (const server of this.servers) this.start(server);
  }

  /** Resolves when a server knows a leader and answers clients. */
  async untilServing({ port }: ServerProcess): Promise<void> {
    while (!(await ask(port, 'srvr')).includes('Mode: ')) await pause(50);
  }

  /** What the agent saves for a backup. */
  backup({ file }: ServerProcess): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      get({ socketPath: file.adminSocket, path: '/commands/snapshot' }, (response) => {
        const pieces: Buffer[] = [];
        response.on('data', (piece: Buffer) => pieces.push(piece));
        response.on('end', () => resolve(Buffer.concat(pieces)));
      }).on('error', reject);
    });
  }

  /** Ends a server with a signal; resolves with its exit code. */
  end(server: ServerProcess, signal: NodeJS.Signals): Promise<number | null> {
    const ended = this.ended(server);
    this.#processes.get(server.node)?.kill(signal);
    return ended;
  }

  /** Resolves with the exit code when the process ends; null if a signal killed it. */
  ended(server: ServerProcess): Promise<number | null> {
    const child = this.#processes.get(server.node);
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) {
      return Promise.resolve(child?.exitCode ?? null);
    }
    return new Promise((resolve) => child.once('exit', (code) => resolve(code)));
  }

  async remove(): Promise<void> {
    await Promise.all(this.servers.map((server) => this.end(server, 'SIGKILL')));
    removeScratch(this.#directory);
  }
}
