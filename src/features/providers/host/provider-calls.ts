import { networkInterfaces } from 'node:os';
import { canonicalJson } from '../../../base/canonical-json.ts';
import type { ResourceId } from '../../../model/ids.ts';
import type { Texts } from '../../../model/kinds/parameters.ts';
import { secretOfParameter } from '../../../model/security/secret-names.ts';
import { missingSecretText, storedSecret } from '../../../runtime/stored-secrets.ts';
import { addressOf } from '../model/assigned-addresses.ts';
import { type ApiAnswer, type ApiCall, CALL_MAX_MS, type Target } from '../model/protocol.ts';
import { isProvider, type ProviderName } from '../model.ts';
import { secretKeys } from '../way.ts';
import { DigitalOcean } from './digital-ocean.ts';
import { HetznerCloud } from './hetzner-cloud.ts';
import { StatusError } from './json-api.ts';
import { Ovh } from './ovh.ts';
import { OwnProgram } from './own-program.ts';
import { isIn, type Provider, type ProviderAround, ProviderError } from './provider.ts';

const clients: Readonly<Record<ProviderName, new (around: ProviderAround) => Provider>> = {
  'hetzner-cloud': HetznerCloud,
  digitalocean: DigitalOcean,
  ovh: Ovh,
  program: OwnProgram,
};

const TEXT_MAX = 300;

export interface CallsAround {
  readonly secretOf: (name: string) => string | undefined;
  /** Whether this host has the address. */
  readonly isSet: (address: string) => boolean;
  /** The time limit of a call to an API, and of a test. */
  readonly apiMs: number;
}

const onThisHost: CallsAround = {
  secretOf: storedSecret,
  isSet: (address) =>
    Object.values(networkInterfaces()).some((all) => all?.some((it) => isIn(address, it.address))),
  apiMs: 10_000,
};

class NotHeld extends Error {}

interface Fault {
  readonly text: string;
  readonly fix: string;
}

/**
 * Carries out the calls to providers. An assignment is sent only while this host has the address. The heart removes that when the
 * lease ends, so a node that is cut off sends none, whatever its agent believes.
 */
export class ProviderCalls {
  readonly #around: CallsAround;
  readonly #closing = new AbortController();
  /** A client remembers the numbers of its address and server, until the API refuses a call. */
  readonly #clients = new Map<ResourceId, { readonly key: string; readonly client: Provider }>();

  constructor(around: CallsAround = onThisHost) {
    this.#around = around;
  }

  /** Never rejects. */
  async perform(target: Target, call: ApiCall): Promise<ApiAnswer> {
    const limitMs = target.parameters.via === 'program' ? CALL_MAX_MS : this.#around.apiMs;
    try {
      if (call.kind === 'assign') this.#beforeAssign(target);
      const answer = await answerOf(this.#clientOf(target), call, this.#signal(limitMs));
      if (answer.kind !== 'read' || answer.destination.kind !== 'elsewhere') return answer;
      const server = answer.destination.server && this.#textOf(answer.destination.server, target);
      return { kind: 'read', destination: { kind: 'elsewhere', server } };
    } catch (error) {
      if (error instanceof NotHeld) return { kind: 'not-held' };
      const { isLasting, retryAfterMs } = error instanceof ProviderError ? error.details : {};
      if (isOutdated(error)) this.#clients.delete(target.resource);
      return { kind: 'failed', text: this.#textOf(error, target), isLasting, retryAfterMs };
    }
  }

  /** With a new client, which finds the address and the server again. Never rejects. */
  async test(target: Target): Promise<{ readonly resource: ResourceId; readonly fault?: Fault }> {
    const { resource, parameters } = target;
    try {
      await this.#newClient(target, this.#withSecrets(target)).test(
        this.#signal(this.#around.apiMs),
      );
      return { resource };
    } catch (error) {
      const { fix = 'check that this node reaches the API, and the status page of the provider' } =
        error instanceof ProviderError ? error.details : {};
      const name = secretOfParameter(parameters.token ?? '');
      const replace = `create a token that may change the address, then: holdfast secret set ${name}`;
      return {
        resource,
        fault: { text: this.#textOf(error, target), fix: fix === 'token' ? replace : fix },
      };
    }
  }

  close(): void {
    this.#closing.abort();
  }

  #signal(limitMs: number): AbortSignal {
    return AbortSignal.any([this.#closing.signal, AbortSignal.timeout(limitMs)]);
  }

  #beforeAssign({ parameters }: Target): void {
    if (!this.#around.isSet(addressOf(parameters))) throw new NotHeld();
  }

  #clientOf(target: Target): Provider {
    const parameters = this.#withSecrets(target);
    const key = canonicalJson([parameters, target.server]);
    const known = this.#clients.get(target.resource);
    const client = known?.key === key ? known.client : this.#newClient(target, parameters);
    this.#clients.set(target.resource, { key, client });
    return client;
  }

  #newClient(target: Target, parameters: Texts): Provider {
    const { via } = parameters;
    if (!isProvider(via)) throw new ProviderError(`${via} is no provider`);
    const beforeAssign = (): void => this.#beforeAssign(target);
    const { server } = target;
    return new clients[via]({ address: addressOf(parameters), server, parameters, beforeAssign });
  }

  /** Read for each call, so that a new token counts without a restart. */
  #withSecrets({ parameters }: Target): Texts {
    const values = secretKeys.flatMap((key) => {
      const name = secretOfParameter(parameters[key] ?? '');
      if (name === undefined) return [];
      const value = this.#around.secretOf(name)?.trim();
      if (value !== undefined) return [[key, value]];
      throw new ProviderError(missingSecretText(name), { fix: `holdfast secret set ${name}` });
    });
    return { ...parameters, ...Object.fromEntries(values) };
  }

  /** The text goes into the log, and an API or a program may have repeated a secret in it. */
  #textOf(said: unknown, { parameters }: Target): string {
    let text = said instanceof Error ? said.message : String(said);
    for (const key of secretKeys) {
      const name = secretOfParameter(parameters[key] ?? '');
      const value = name && this.#around.secretOf(name)?.trim();
      if (value) text = text.replaceAll(value, '***');
    }
    return text.replaceAll(/\p{Cc}+/gu, ' ').slice(0, TEXT_MAX);
  }
}

async function answerOf(client: Provider, call: ApiCall, signal: AbortSignal): Promise<ApiAnswer> {
  if (call.kind === 'progress') {
    const { action } = call;
    return (await client.isDone(action, signal)) ? { kind: 'done' } : { kind: 'running', action };
  }
  if (call.kind === 'read') return { kind: 'read', destination: await client.read(signal) };
  const action = await client.assign(signal);
  return action === undefined ? { kind: 'done' } : { kind: 'running', action };
}

/** An address or server may have been created again, with another number. A signature of OVH may have a wrong time. */
function isOutdated(error: unknown): boolean {
  return error instanceof StatusError && [400, 401, 403, 404].includes(error.status);
}
