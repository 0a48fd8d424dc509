import type { AccessRole } from '../model/security/access.ts';
import { apiError, type ErrorResponse } from './api-error.ts';
import type { Topic } from './declared/declaration.ts';
import type { ApiRequest, ServerRequest } from './requests.ts';

/** An HTTP request, as far as the contract looks at it. */
export interface HttpRequest {
  readonly method: string;
  /** Path and query. */
  readonly url: string;
  /** `If-Match`, without its quotes. */
  readonly ifMatch: string | undefined;
  /** The user, as reported by the client. This is for the events and proves nothing. */
  readonly by: string | undefined;
  readonly body: string;
}

interface Change {
  /** A description of the change for the audit; undefined: it changes nothing. */
  readonly change: string | undefined;
}

/** The result of matching an HTTP request. */
export type Route =
  | ({ readonly kind: 'request'; readonly request: ApiRequest } & Change)
  | (ServerRequest & Change)
  /** Asked again after each change of `topic` until the answer has news, at the latest after `waitMs`. */
  | {
      readonly kind: 'watch';
      readonly topic: Topic;
      readonly request: ApiRequest;
      readonly waitMs: number;
    }
  | { readonly kind: 'error'; readonly error: ErrorResponse };

export type Refusal = Route & { readonly kind: 'error' };

/** One request by a route, taken apart as the route has it. */
export interface Call {
  readonly params: readonly string[];
  readonly query: ReadonlyMap<string, string>;
  readonly body: Readonly<Record<string, unknown>>;
  readonly by: string;
  readonly http: HttpRequest;
}

/** A route of the control API, and how a call by it is read. */
export interface RouteSpec {
  readonly method: string;
  /** `*` matches one part, which becomes an argument. */
  readonly path: string;
  readonly role: AccessRole;
  readonly query: readonly string[];
  /** Keys of the JSON body; `text`: the body is taken as it is. */
  readonly body: readonly string[] | 'text';
  /** Largest body, if not the usual one. */
  readonly bodyMaxBytes: number | undefined;
  readonly route: (call: Call) => Route;
}

/** The request is malformed; `message` describes the problem. */
export const refuse = (message: string): Refusal => ({
  kind: 'error',
  error: apiError('bad-request', message),
});
