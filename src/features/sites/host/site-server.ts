import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { isName } from '../../../model/ids.ts';
import { Admission } from '../../../runtime/service/admission.ts';
import { RareJournal } from '../../../runtime/service/rare-journal.ts';
import { isFingerprint, type JoinRequest, type SiteIdentity } from '../model/trust.ts';
import {
  JOIN_TOPIC,
  peerFingerprint,
  QUESTION_BYTES_MAX,
  readJson,
  reasonOf,
  SiteRefusal,
} from './site-wire.ts';

export interface SiteServerOptions {
  readonly identity: SiteIdentity;
  /** The joined site with this certificate. Asked for each question, so a removed site is refused immediately. */
  readonly siteOf: (fingerprint: string) => string | undefined;
  /** Whether an address is in `sites:`. Places are kept free for those. */
  readonly isKnownAddress: (address: string) => boolean;
  /** Both reject with a `SiteRefusal` to refuse, and with any other error if another node might answer. */
  readonly answer: (from: string, topic: string, question: unknown) => Promise<unknown>;
  readonly join: (request: JoinRequest) => Promise<void>;
}

const places = { all: 512, address: 32 } as const;
const JOIN_BYTES_MAX = 1024;
/** A connection that has not shown the certificate of a joined site by then is closed. */
const STRANGER_MS = 10_000;
const IDLE_MS = 120_000;

/** The port on which a node or an arbiter answers other sites. */
export class SiteServer {
  readonly #options: SiteServerOptions;
  readonly #server: Server;
  readonly #admission: Admission;

  constructor(options: SiteServerOptions) {
    this.#options = options;
    const { identity, isKnownAddress: isMember, siteOf } = options;
    const journal = new RareJournal();
    this.#admission = new Admission({ name: 'sites', places: () => places, journal, isMember });
    this.#server = createServer(
      {
        cert: identity.certificatePem,
        key: identity.keyPem,
        minVersion: 'TLSv1.3',
        requestCert: true,
        rejectUnauthorized: false, // The fingerprint decides.
        handshakeTimeout: STRANGER_MS,
        keepAliveTimeout: IDLE_MS,
      },
      (request, response) => void this.#serve(request, response),
    );
    this.#server.setTimeout(IDLE_MS);
    this.#server.on('connection', (socket: Socket) => {
      if (typeof this.#admission.admit(socket) === 'string') socket.destroy();
    });
    this.#server.on('secureConnection', (socket) => {
      if (siteOf(peerFingerprint(socket) ?? '') !== undefined) return;
      setTimeout(() => socket.destroy(), STRANGER_MS).unref();
    });
  }

  /** Without an address it listens on all of them. Resolves with the port. */
  listen(port: number, address?: string): Promise<number> {
    const { promise, resolve, reject } = Promise.withResolvers<number>();
    this.#server.on('error', reject);
    this.#server.listen(port, address, () => resolve(Object(this.#server.address()).port));
    return promise;
  }

  close(): void {
    this.#server.close();
    this.#admission.closeAll();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const send = (status: number, body: unknown): void => {
      response.writeHead(status, { 'content-type': 'application/json' });
      response.end(JSON.stringify(body ?? {}));
    };
    try {
      send(200, await this.#answer(request));
    } catch (error) {
      send(error instanceof SiteRefusal ? 403 : 503, reasonOf(error));
    }
  }

  async #answer(request: IncomingMessage): Promise<unknown> {
    const { siteOf, answer, join } = this.#options;
    const topic = request.url?.slice(1) ?? '';
    if (request.method !== 'POST' || !isName(topic)) throw new SiteRefusal('malformed question');
    if (topic === JOIN_TOPIC) return await join(joinIn(await readJson(request, JOIN_BYTES_MAX)));
    const from = siteOf(peerFingerprint(request.socket as TLSSocket) ?? '');
    if (from === undefined) throw new SiteRefusal('it does not know the certificate of this site');
    return await answer(from, topic, await readJson(request, QUESTION_BYTES_MAX));
  }
}

function joinIn(body: unknown): JoinRequest {
  const { site, fingerprint, secret } = Object(body) as Record<string, unknown>;
  const isNamed = typeof site === 'string' && isName(site);
  if (isNamed && isFingerprint(fingerprint) && typeof secret === 'string') {
    return { site, fingerprint, secret };
  }
  throw new SiteRefusal('malformed join request');
}
