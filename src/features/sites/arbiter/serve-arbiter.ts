import { once } from 'node:events';
import { mkdirSync, realpathSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, request, type Server } from 'node:http';
import { createServer as createSocketServer } from 'node:net';
import { join } from 'node:path';
import { journal } from '../../../runtime/journal.ts';
import { RareJournal } from '../../../runtime/service/rare-journal.ts';
import { Clock } from '../../../runtime/time/clock.ts';
import { SiteServer } from '../host/site-server.ts';
import { QUESTION_BYTES_MAX, readJson, reasonOf, SiteRefusal } from '../host/site-wire.ts';
import { BALLOT_TOPIC, readBallot } from '../model/messages.ts';
import { Arbiter, type ArbiterReport } from './arbiter.ts';

export interface ArbiterPlace {
  readonly directory: string;
  readonly port: number;
  /** Undefined: all addresses. */
  readonly address?: string | undefined;
}

export type ArbiterRequest =
  | { readonly kind: 'status' }
  | { readonly kind: 'token' | 'remove'; readonly site: string };

export interface ArbiterAnswer {
  readonly report: ArbiterReport;
  readonly token?: string | undefined;
  readonly refusal?: string | undefined;
}

export interface RunningArbiter {
  readonly port: number;
  close(): void;
}

const ANSWER_MS = 10_000;

/** Answers the sites on a TCP port, and root and its own user on a socket in its directory. */
export async function serveArbiter(place: ArbiterPlace): Promise<RunningArbiter> {
  mkdirSync(place.directory, { recursive: true, mode: 0o700 });
  // systemd links the directory of a service with a dynamic user.
  const directory = realpathSync(place.directory);
  // Two processes with one file would have two votes. The kernel forgets an abstract name with its process.
  const sole = createSocketServer((socket) => socket.destroy()).unref();
  await once(sole.listen(`\0holdfast-arbiter ${directory}`.slice(0, 107)), 'listening').catch(
    () => {
      throw new Error(`another arbiter uses ${directory} already`);
    },
  );
  try {
    const clock = new Clock();
    const arbiter = await Arbiter.open(directory, () => clock.now());
    const server = siteServer(arbiter);
    const port = await server.listen(place.port, place.address);
    const control = await controlServer(arbiter, directory);
    journal('info', `arbiter: listening on port ${port}`);
    const close = (): void => {
      for (const open of [server, control, sole]) open.close();
    };
    return { port, close };
  } catch (error) {
    sole.close();
    throw error;
  }
}

function siteServer(arbiter: Arbiter): SiteServer {
  const rare = new RareJournal();
  return new SiteServer({
    identity: arbiter.identity,
    siteOf: (fingerprint) => arbiter.siteOf(fingerprint),
    isKnownAddress: () => false,
    async answer(from, topic, question) {
      if (topic !== BALLOT_TOPIC) throw new SiteRefusal('an arbiter only votes');
      try {
        return arbiter.vote(from, readBallot(question));
      } catch (error) {
        rare.warn('vote', `arbiter: no vote for ${from}: ${reasonOf(error)}`);
        throw error;
      }
    },
    async join(joining) {
      arbiter.admit(joining);
      journal('info', `arbiter: site ${joining.site} has joined`);
    },
  });
}

async function controlServer(arbiter: Arbiter, directory: string): Promise<Server> {
  const server = createServer((incoming, response) => {
    void readJson(incoming, QUESTION_BYTES_MAX)
      .then((body) => perform(arbiter, body as ArbiterRequest))
      .catch((error: unknown) => ({ refusal: reasonOf(error) }))
      .then((answer) => response.end(JSON.stringify({ ...answer, report: arbiter.report() })));
  });
  const path = socketIn(directory);
  rmSync(path, { force: true });
  const before = process.umask(0o177);
  server.listen(path);
  process.umask(before); // The socket is created before `listen` returns.
  await once(server, 'listening');
  return server;
}

function perform(arbiter: Arbiter, asked: ArbiterRequest): Pick<ArbiterAnswer, 'token'> {
  if (asked.kind === 'remove') arbiter.remove(asked.site);
  return asked.kind === 'token' ? { token: arbiter.invite(asked.site) } : {};
}

function socketIn(directory: string): string {
  return join(directory, 'control.sock');
}

/** Asks the arbiter that runs on this machine. Rejects with the error of its socket. */
export async function askArbiter(directory: string, asked: ArbiterRequest): Promise<ArbiterAnswer> {
  const signal = AbortSignal.timeout(ANSWER_MS);
  const sent = request({ socketPath: socketIn(directory), method: 'POST', agent: false, signal });
  sent.end(JSON.stringify(asked));
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return (await readJson(response, QUESTION_BYTES_MAX)) as ArbiterAnswer;
}
