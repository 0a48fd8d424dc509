import { type WebAnswer, webRequest } from '../../../runtime/net/web-request.ts';
import { ProviderError } from './provider.ts';

const RETRY_AFTER_MAX_MS = 300_000;

export interface JsonRequest {
  readonly method: 'GET' | 'POST' | 'PUT';
  readonly url: string;
  readonly body: string;
}

export interface JsonApiOptions {
  readonly endpoint: string;
  readonly headers: (request: JsonRequest) => Readonly<Record<string, string>>;
  /** The code and the message in the answer to a request that has failed. */
  readonly errorOf: (answer: Json) => readonly [code: Json, message: Json];
}

/** A part of an answer. What the provider has not sent as documented becomes an error with its place. */
export class Json {
  readonly value: unknown;
  readonly #place: string;

  constructor(value: unknown, place: string) {
    this.value = value ?? undefined;
    this.#place = place;
  }

  at(key: string): Json {
    return new Json(Object(this.value)[key], key);
  }

  /** The same object, if it has this key. Otherwise any other object would look like one whose fields are `null`. */
  having(key: string): Json {
    if (!(key in Object(this.value))) throw this.at(key).#unexpected();
    return this;
  }

  get items(): readonly Json[] {
    if (!Array.isArray(this.value)) throw this.#unexpected();
    return this.value.map((item) => new Json(item, this.#place));
  }

  /** A text, or a number as a text. */
  get text(): string {
    if (typeof this.value !== 'string' && typeof this.value !== 'number') throw this.#unexpected();
    return String(this.value);
  }

  #unexpected(): ProviderError {
    return new ProviderError(`the API has answered without a valid ${this.#place}`);
  }
}

/** The API has answered with an error. */
export class StatusError extends ProviderError {
  readonly status: number;

  constructor({ status, headers }: WebAnswer, said: string) {
    const isToken = status === 401 || status === 403;
    const waitMs = status === 429 || status === 503 ? 1000 * Number(headers['retry-after']) : 0;
    super(`HTTP status ${status}${said && `, ${said}`}`, {
      isLasting: isToken,
      fix: isToken ? 'token' : undefined,
      retryAfterMs: waitMs > 0 ? Math.min(waitMs, RETRY_AFTER_MAX_MS) : undefined,
    });
    this.status = status;
  }
}

/** Requests with JSON. None is repeated here, and no redirection is followed, because it would get the token. */
export class JsonApi {
  readonly #options: JsonApiOptions;

  constructor(options: JsonApiOptions) {
    this.#options = options;
  }

  get(path: string, signal: AbortSignal): Promise<Json> {
    return this.send('GET', path, undefined, signal);
  }

  async send(
    method: JsonRequest['method'],
    path: string,
    content: object | undefined,
    signal: AbortSignal,
  ): Promise<Json> {
    const { endpoint, headers, errorOf } = this.#options;
    const url = `${endpoint.replace(/\/+$/, '')}${path}`;
    const request = { method, url, body: content === undefined ? '' : JSON.stringify(content) };
    const response = await exchange(request, headers(request), signal);
    const answer = new Json(parsed(response.text), 'JSON text');
    if (response.status >= 300) {
      const words = errorOf(answer).flatMap(({ value }) =>
        typeof value === 'string' ? [value] : [],
      );
      throw new StatusError(response, words.join(': '));
    }
    if (answer.value === undefined) throw new ProviderError('the API has answered without JSON');
    return answer;
  }
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined; // Such as the page of a proxy.
  }
}

function exchange(
  request: JsonRequest,
  own: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<WebAnswer> {
  const { host } = new URL(request.url);
  const headers = { accept: 'application/json', ...own };
  // The message of a system error has an address that changes from call to call.
  return webRequest({ ...request, headers }, signal).catch(({ code, message }) => {
    throw new ProviderError(
      signal.aborted ? `${host} does not answer` : `${host}: ${code ?? message}`,
    );
  });
}

/** Replaces the error for a thing that does not exist. */
export function ifNotFound(error: ProviderError): (cause: unknown) => never {
  return (cause) => {
    throw cause instanceof StatusError && cause.status === 404 ? error : cause;
  };
}
