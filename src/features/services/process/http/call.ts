import type { AccessRole } from '../../../../model/security/access.ts';
import type { LegacyUse } from '../../../../model/security/legacy-http.ts';

/** A request of a client of the discovery service, whose body has arrived. */
export interface HttpCall {
  readonly method: string;
  /** Decoded, without the query: `/v1/kv/shop/config`. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly body: Buffer;
  /** What the client may do: from this host as a program of the node, from elsewhere by its token. */
  readonly role: AccessRole;
  /** The request cannot come from a web page, so it may change something with GET, as old clients do. */
  readonly mayWriteByGet?: boolean;
  /** Whether the client may rely on this behaviour of an older release. Ask only if it does: the cluster lists each use. */
  readonly acceptsLegacy?: ((use: LegacyUse) => boolean) | undefined;
  /** Aborted when the client is gone: its request need not be answered. */
  readonly signal: AbortSignal;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** An object becomes JSON. */
  readonly body?: string | Buffer | object;
}

/** Answers the requests of one part of the service; undefined: the path belongs to another part. */
export type HttpPart = (call: HttpCall) => Promise<HttpAnswer> | undefined;
