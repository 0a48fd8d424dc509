import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createConnection, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { coordinationFileText } from '../../../src/features/coordination/model.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { createAuthority, createRequest, signRequest } from '../../../src/runtime/pki/authority.ts';
import { storeCredentials } from '../../../src/runtime/pki/node-credentials.ts';
import { projectRoot } from '../../lab/project.ts';

const READY_MS = 60_000;
const COUNT = 3;

/** Three servers of a product on this machine. */
export interface Ensemble {
  readonly name: string;
  /** For clients, of each server. */
  readonly ports: readonly number[];
  /** Of each server, for its administrator. */
  readonly sockets?: readonly string[];
  /** Starts a server again that was killed. */
  readonly start: (server: number) => void;
  /** As a crash does it. */
  readonly kill: (server: number) => Promise<void>;
  readonly pid: (server: number) => number;
  /** Ends all servers and removes their data. */
  readonly end: () => Promise<void>;
}

export const host = '127.0.0.1';

/** The command of a server, and variables for it. */
interface Program {
  readonly argv: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

function ensemble(
  name: string,
  directory: string,
  ports: readonly number[],
  programs: readonly Program[],
): Ensemble {
  const processes: (ChildProcess | undefined)[] = [];
  const start = (server: number): void => {
    const { argv: [program = '', ...rest] = [], env = {} } = programs[server] ?? {};
    const output = openSync(join(directory, `${name}-${server}.log`), 'a');
    const stdio = ['ignore', output, output] as const;
    processes[server] = spawn(program, rest, {
      stdio: [...stdio],
      env: { ...process.env, ...env },
    });
  };
  const kill = async (server: number): Promise<void> => {
    const child = processes[server];
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = new Promise((resolve) => child.once('exit', resolve));
    child.kill('SIGKILL');
    await ended;
  };
  const remove = (): void => {
    for (const child of processes) child?.kill('SIGKILL');
    rmSync(directory, { recursive: true, force: true, maxRetries: 10 });
  };
  process.once('exit', remove); // A bench that is interrupted leaves nothing either.
  programs.forEach((_, server) => void start(server));
  return {
    name,
    ports,
    start,
    kill,
    pid: (server) => processes[server]?.pid ?? 0,
    end: async () => {
      await Promise.all(programs.map((_, server) => kill(server)));
      process.off('exit', remove);
      remove();
    },
  };
}

/** Free at this moment. */
async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, host));
  await Promise.all(servers.map((server) => new Promise((done) => server.once('listening', done))));
  const ports = servers.map((server) => (server.address() as { readonly port: number }).port);
  await Promise.all(servers.map((server) => new Promise((done) => server.close(done))));
  return ports;
}

function newDirectory(name: string): string {
  return mkdtempSync(join(tmpdir(), `bench-${name}-`));
}

/** Our service, with its TLS between the servers. */
export async function startHoldfast(): Promise<Ensemble> {
  const directory = newDirectory('holdfast');
  const clusterId = 'c1b8b6a2-0000-4000-8000-00000000be4c';
  const authority = await createAuthority(clusterId);
  const [peerPort = 0, ...ports] = await freePorts(1 + COUNT);
  const nodes = ['alpha', 'beta', 'gamma'].map(nodeId);
  const members = nodes.map((node, i) => ({
    node,
    number: i + 1,
    hosts: [`127.0.4.${i + 1}`],
    votes: true,
  }));
  const programs: Program[] = [];
  for (const [i, node] of nodes.entries()) {
    const own = join(directory, node);
    mkdirSync(own);
    const { requestPem, keyPem } = await createRequest(node);
    const asked = { authority, clusterUuid: clusterId, node, requestPem };
    const certificatePem = await signRequest(asked);
    const credentials = { authorityPem: authority.certificatePem, certificatePem, keyPem };
    storeCredentials(join(own, 'credentials'), credentials);
    const file = join(own, 'coordination.json');
    const text = coordinationFileText({
      clusterId,
      cluster: 'bench',
      node,
      members,
      peerPort,
      group: { id: 1, founders: nodes },
      clients: { listen: [host], port: ports[i] ?? 0 },
      limits: {
        connections: 20_000,
        sessions: 50_000,
        memoryBytes: 2 ** 30,
        requestBytes: 1_048_575,
        sessionMinMs: 4000,
        sessionMaxMs: 40_000,
      },
      dataDirectory: own,
      credentialsDirectory: join(own, 'credentials'),
      adminSocket: join(own, 'admin.sock'),
    });
    writeFileSync(file, text);
    programs.push({
      argv: [process.execPath, ...nodeFlags(), join(projectRoot, 'dist/coordination.js'), file],
    });
  }
  const sockets = nodes.map((node) => join(directory, node, 'admin.sock'));
  return { ...ensemble('holdfast', directory, ports, programs), sockets };
}

/** Those with which systemd starts the service. */
function nodeFlags(): readonly string[] {
  const unit = readFileSync(join(projectRoot, 'packaging/holdfast-coordination.service'), 'utf8');
  const [, flags = ''] = /^ExecStart=\S+\/node (.*) \S+\/coordination\.js/m.exec(unit) ?? [];
  return flags.split(' ').filter((flag) => flag !== '');
}

/** Debian's ZooKeeper as it comes, except for the number of connections. */
export async function startZooKeeper(): Promise<Ensemble> {
  const directory = newDirectory('zookeeper');
  const all = await freePorts(3 * COUNT);
  const ports = all.slice(0, COUNT);
  const servers = ports.map(
    (_, i) => `server.${i + 1}=${host}:${all[COUNT + i]}:${all[2 * COUNT + i]}`,
  );
  const programs = ports.map((port, i): Program => {
    const own = join(directory, String(i + 1));
    mkdirSync(own);
    writeFileSync(join(own, 'myid'), `${i + 1}\n`);
    const settings = [
      ...['tickTime=2000', 'initLimit=10', 'syncLimit=5', 'maxClientCnxns=0'],
      ...['admin.enableServer=false', '4lw.commands.whitelist=*'],
      ...[`dataDir=${own}`, `clientPort=${port}`, `clientPortAddress=${host}`, ...servers],
    ];
    const file = join(own, 'zoo.cfg');
    writeFileSync(file, `${settings.join('\n')}\n`);
    const jars = '/etc/zookeeper/conf:/usr/share/java/zookeeper.jar';
    const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
    return { argv: ['java', '-cp', jars, main, file] };
  });
  return ensemble('ZooKeeper', directory, ports, programs);
}

/** Debian's etcd as it comes. */
export async function startEtcd(): Promise<Ensemble> {
  const directory = newDirectory('etcd');
  const all = await freePorts(2 * COUNT);
  const ports = all.slice(0, COUNT);
  const url = (port: number | undefined): string => `http://${host}:${port}`;
  const cluster = ports.map((_, i) => `e${i}=${url(all[COUNT + i])}`).join(',');
  const programs = ports.map((port, i): Program => {
    const peer = url(all[COUNT + i]);
    return {
      argv: [
        ...['etcd', '--name', `e${i}`, '--data-dir', join(directory, `e${i}`)],
        ...['--listen-client-urls', url(port), '--advertise-client-urls', url(port)],
        ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
        ...['--initial-cluster', cluster, '--initial-cluster-state', 'new'],
        ...['--logger', 'zap', '--log-level', 'error'],
      ],
    };
  });
  return ensemble('etcd', directory, ports, programs);
}

/** The answer to a four-letter word; empty if there is none. */
export function fourLetterWord(port: number, word: string): Promise<string> {
  return new Promise((resolve) => {
    let text = '';
    const socket = createConnection(port, host, () => socket.write(word));
    socket.setTimeout(1000, () => socket.destroy());
    socket.on('data', (chunk) => {
      text += String(chunk);
    });
    socket.on('error', () => resolve(''));
    socket.on('close', () => resolve(text));
  });
}

/** Waits until a condition of the servers is met. */
export async function untilReady(what: string, look: () => Promise<boolean>): Promise<void> {
  const end = performance.now() + READY_MS;
  while (!(await look().catch(() => false))) {
    if (performance.now() > end) throw new Error(`${what}: not within ${READY_MS / 1000} s`);
    await pause(20);
  }
}
