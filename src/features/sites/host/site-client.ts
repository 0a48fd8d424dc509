import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, type RequestOptions, request } from 'node:https';
import type { Duplex } from 'node:stream';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import { type AddressPort, addressText } from '../../../model/network/address-port.ts';
import type { SiteIdentity } from '../model/trust.ts';
import { ANSWER_BYTES_MAX, peerFingerprint, readJson, reasonOf, SiteRefusal } from './site-wire.ts';

export interface SiteClientOptions {
  readonly addresses: readonly AddressPort[];
  /** The only certificate that the other site may show. */
  readonly fingerprint: string;
  /** Undefined for a site that is joining. */
  readonly identity: SiteIdentity | undefined;
}

/** Two round trips, also on a very long line. */
const CONNECT_MS = 1500;

/** Asks one other site, at the address that answered last. */
export class SiteClient {
  readonly #addresses: readonly AddressPort[];
  readonly #agent: Agent;
  #at = 0;

  constructor(options: SiteClientOptions) {
    this.#addresses = options.addresses;
    this.#agent = new PinnedAgent(options);
  }

  /**
   * Tries one address after the other until the time is over, so a question may arrive twice. Rejects with a
   * `SiteRefusal`, or with the reason why no address has answered.
   */
  async ask(topic: string, question: unknown, timeoutMs: number): Promise<unknown> {
    const signal = AbortSignal.timeout(timeoutMs);
    const body = JSON.stringify(question ?? {});
    const first = this.#at;
    let reason = 'it has no address';
    for (let tries = 0; tries < this.#addresses.length && !signal.aborted; tries += 1) {
      const at = (first + tries) % this.#addresses.length;
      const address = this.#addresses[at] as AddressPort;
      try {
        const answer = await this.#post(address, topic, body, signal);
        this.#at = at;
        return answer;
      } catch (error) {
        if (error instanceof SiteRefusal) throw error;
        if (this.#at === at) this.#at = (at + 1) % this.#addresses.length;
        reason = `${addressText(address)}: ${signal.aborted ? 'no answer' : troubleText(error)}`;
      }
    }
    throw new Error(reason);
  }

  close(): void {
    this.#agent.destroy();
  }

  async #post(to: AddressPort, topic: string, body: string, signal: AbortSignal): Promise<unknown> {
    const where = { host: to.address, port: to.port, path: `/${topic}` };
    const sent = request({ ...where, method: 'POST', agent: this.#agent, signal });
    sent.on('error', () => undefined); // After the response has begun, reading it fails too.
    sent.end(body);
    const [response] = (await once(sent, 'response', { signal })) as [IncomingMessage];
    const answer = await readJson(response, ANSWER_BYTES_MAX);
    if (response.statusCode === 200) return answer;
    const reason = String(answer).slice(0, 200);
    throw response.statusCode === 403 ? new SiteRefusal(reason) : new Error(reason);
  }
}

const troubles: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'nothing listens there',
  ECONNRESET: 'the connection was closed',
  EHOSTUNREACH: 'no answer',
  ENETUNREACH: 'no route',
};

function troubleText(error: unknown): string {
  return troubles[String(Object(error).code)] ?? reasonOf(error);
}

/** Keeps connections open, and sends nothing over one before it has seen the right certificate. */
class PinnedAgent extends Agent {
  readonly #fingerprint: string;
  readonly #context: SecureContext;

  constructor({ fingerprint, identity }: SiteClientOptions) {
    super({ keepAlive: true, maxFreeSockets: 4 });
    this.#fingerprint = fingerprint;
    const own = identity && { cert: identity.certificatePem, key: identity.keyPem };
    this.#context = createSecureContext({ ...own, minVersion: 'TLSv1.3' });
  }

  override createConnection(
    { host, port }: RequestOptions,
    done?: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    const where = { host: String(host), port: Number(port) };
    const socket = connect({ ...where, secureContext: this.#context, rejectUnauthorized: false });
    const timer = setTimeout(() => socket.destroy(new Error('no answer')), CONNECT_MS);
    const fail = (error: Error): void => {
      clearTimeout(timer);
      done?.(error, socket);
    };
    socket.setNoDelay(true);
    socket.once('error', fail);
    socket.once('secureConnect', () => {
      if (peerFingerprint(socket) !== this.#fingerprint) {
        socket.destroy(new Error('it has another certificate'));
        return;
      }
      clearTimeout(timer);
      socket.off('error', fail);
      done?.(null, socket);
    });
    return undefined;
  }
}
