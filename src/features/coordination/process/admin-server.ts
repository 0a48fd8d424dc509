import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { isLoopback } from '../../../model/network/ip-address.ts';
import { httpRefusal, type OwnNames } from '../../../model/security/http-guard.ts';
import { adminCommands, answerCommand } from './admin-commands.ts';
import type { ServerView } from './server-view.ts';

const prefix = '/commands';

export interface AdminSource {
  readonly view: () => ServerView;
  /** Writes a snapshot of one zxid to the answer; undefined where this is not offered. */
  readonly sendSnapshot?: (response: ServerResponse) => void;
  /** Whether a request with this unknown host name gets an answer. */
  readonly mayPass?: ((name: string) => boolean) | undefined;
  /** What the agent finds in `monitor` in addition. */
  readonly forAgent?: () => Readonly<Record<string, unknown>>;
}

/**
 * `/commands/NAME` as ZooKeeper's admin server answers it.
 * @param names those of a port. Without them it serves a socket, where each caller is root or the agent
 */
export function adminServer(source: AdminSource, names?: () => Omit<OwnNames, 'read'>): Server {
  const isTrusted = names === undefined;
  const read = (path: string): string => readFileSync(path, 'utf8');
  return createServer((request, response) => {
    const [pathname = '/'] = (request.url ?? '/').split('?');
    const refusal = names && httpRefusal(request.headers, { ...names(), read }, source.mayPass);
    if (refusal !== undefined) {
      answer(response, 403, { error: refusal });
    } else if (request.method !== 'GET') {
      answer(response, 405, { error: 'only GET is supported' });
    } else if (pathname === prefix || pathname === `${prefix}/`) {
      answer(response, 200, { commands: adminCommands });
    } else if (pathname === `${prefix}/snapshot` && source.sendSnapshot !== undefined) {
      source.sendSnapshot(response);
    } else {
      const name = pathname.startsWith(`${prefix}/`) ? pathname.slice(prefix.length + 1) : '';
      const found = answerCommand(name, source.view(), isTrusted || isLocal(request));
      if (found === undefined)
        answer(response, 404, { error: `no command ${name}; see ${prefix}` });
      else answer(response, 200, { ...found, ...source.forAgent?.() });
    }
  });
}

function isLocal({ socket }: IncomingMessage): boolean {
  return isLoopback(socket.remoteAddress);
}

function answer(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(`${JSON.stringify(body, undefined, 2)}\n`);
}
