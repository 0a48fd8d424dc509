import { chmodSync, chownSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { type AccessRole, accessRoles, groupOf, socketNameOf } from '../model/security/access.ts';

/** A socket of the control API, and the role of its users. */
export interface RoleSocketOptions {
  readonly role: AccessRole;
  /** Path of the socket; its directory is made if it is not there. */
  readonly socket: string;
  /** Group that may use it; where there is no such group, root alone may. */
  readonly group: string;
}

/** Clients that may be connected to one socket at a time: who may only look cannot take the place of others. */
const CONNECTIONS_MAX = 128;
/** A client that asks again and again without hearing an answer would fill the memory of the agent. */
const UNANSWERED_MAX = 8;

/**
 * One socket on which the control API is served. The kernel decides who gets through, by owner, group and mode of the
 * socket, so the socket determines the role of the client (docs/dev/adr/0027).
 */
export class RoleSocket {
  readonly role: AccessRole;
  readonly #options: RoleSocketOptions;
  readonly #server: Server;
  #queue: (() => void)[] = [];
  /** Time that was taken after the end of a turn. */
  #owedMs = 0;
  /** Requests of each connection that wait for their answer. */
  readonly #unanswered = new WeakMap<Socket, number>();
  #isBusy = false;

  constructor(
    options: RoleSocketOptions,
    receive: (request: IncomingMessage, response: ServerResponse) => void,
  ) {
    this.role = options.role;
    this.#options = options;
    // An `import` would load the fetch implementation with it: memory that the agent never uses.
    const http = process.getBuiltinModule('node:http');
    this.#server = http.createServer({ requestTimeout: 20_000, headersTimeout: 5000 });
    this.#server.maxConnections = CONNECTIONS_MAX;
    this.#server.keepAliveTimeout = 5000;
    this.#server.on('request', (request, response) => {
      if (this.#isOneOfFew(request.socket, response)) receive(request, response);
      else request.socket.destroy();
    });
    this.#server.on('clientError', (_error, socket) => socket.destroy());
  }

  get isOpen(): boolean {
    return this.#server.listening;
  }

  /** Starts to listen. Rejects where another agent listens already, or the path cannot be used. */
  async open(): Promise<void> {
    const { socket, group } = this.#options;
    mkdirSync(dirname(socket), { recursive: true, mode: 0o755 });
    if (await isAnswering(socket)) throw new Error(`another agent is listening on ${socket}`);
    rmSync(socket, { force: true });
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      // The socket is created during this call; connections are possible only after its rights are set.
      const mask = process.umask(0o177);
      this.#server.listen(socket, () => resolve());
      process.umask(mask);
    });
    const gid = groupId(group);
    if (gid !== undefined && process.geteuid?.() === 0) chownSync(socket, 0, gid);
    chmodSync(socket, 0o660);
  }

  /**
   * Does the work of a request when it is its turn. Users who are not administrators get at most half of the agent's time,
   * one request after the other: the agent has a cluster to run, and answers its heart in between.
   */
  enter(work: () => void): void {
    if (this.role === 'admin') {
      work();
      return;
    }
    this.#queue.push(work);
    this.#next();
  }

  /** Work that a request caused after its turn counts as well. */
  charge(ms: number): void {
    if (this.role !== 'admin') this.#owedMs += ms;
  }

  #isOneOfFew(connection: Socket, response: ServerResponse): boolean {
    const count = (this.#unanswered.get(connection) ?? 0) + 1;
    this.#unanswered.set(connection, count);
    response.once('close', () => {
      this.#unanswered.set(connection, (this.#unanswered.get(connection) ?? 1) - 1);
    });
    return count <= UNANSWERED_MAX;
  }

  close(): Promise<void> {
    this.#queue = [];
    return new Promise((resolve) => {
      this.#server.close(() => resolve());
      this.#server.closeAllConnections();
    });
  }

  #next(): void {
    if (this.#isBusy) return;
    const work = this.#queue.shift();
    if (work === undefined) return;
    this.#isBusy = true;
    const begin = performance.now();
    work();
    const pauseMs = performance.now() - begin + this.#owedMs;
    this.#owedMs = 0;
    setTimeout(() => {
      this.#isBusy = false;
      this.#next();
    }, pauseMs);
  }
}

function isAnswering(socket: string): Promise<boolean> {
  const net = process.getBuiltinModule('node:net');
  return new Promise((resolve) => {
    const probe = net.connect(socket);
    const end = (answering: boolean): void => {
      probe.destroy();
      resolve(answering);
    };
    probe.on('connect', () => end(true));
    probe.on('error', () => end(false));
  });
}

/** The sockets for roles with fewer permissions than admin: one for each role whose group exists on this host. */
export function lesserSockets(socket: string): readonly RoleSocketOptions[] {
  return accessRoles
    .filter((role) => role !== 'admin' && groupId(groupOf(role)) !== undefined)
    .map((role) => ({
      role,
      socket: join(dirname(socket), socketNameOf(role)),
      group: groupOf(role),
    }));
}

export function groupId(name: string): number | undefined {
  try {
    const line = readFileSync('/etc/group', 'utf8')
      .split('\n')
      .find((entry) => entry.startsWith(`${name}:`));
    const gid = Number(line?.split(':')[2]);
    return line !== undefined && Number.isInteger(gid) ? gid : undefined;
  } catch {
    return undefined; // A system without that file has no such group either.
  }
}
