/** What a check asks, and what it finds. `ask` in `runtime/checks` is the one function that asks. */
export type Question = PortQuestion | HttpQuestion | DnsQuestion | CommandQuestion;

interface Timed {
  readonly timeoutMs: number;
}

/** An IP address, or a name for the resolver of the host, with a port. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

interface Connected extends Timed {
  /** It is repeated so often that its connections must not remain in TIME_WAIT. The host is an IP address then. */
  readonly isFrequent?: boolean | undefined;
}

export interface PortQuestion extends Connected {
  readonly kind: 'port';
  readonly to: Endpoint;
  /**
   * The kernel completes connections for a server that hangs. With this the server itself must react: it sends something,
   * or closes the connection after the check has closed its side.
   */
  readonly needsReaction?: boolean | undefined;
}

export interface HttpQuestion extends Connected {
  readonly kind: 'http';
  readonly to: Endpoint | { readonly socket: string };
  /** With its query; percent-encoded. */
  readonly path: string;
  /** Undefined: GET. */
  readonly method?: string | undefined;
  /** They replace the usual ones of the same name: `host`, `user-agent`. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** `USER:PASSWORD` for basic authentication. */
  readonly login?: string | undefined;
  /** Undefined: plain HTTP. */
  readonly tls?: TlsDemands | undefined;
  /** Undefined: 200 to 399. A redirect is never followed, so that a service cannot send the check elsewhere. */
  readonly statuses?: readonly StatusRange[] | undefined;
  /** The beginning of the body must contain it. */
  readonly text?: string | undefined;
}

export type StatusRange = readonly [first: number, last: number];

export interface TlsDemands {
  /** The name of the server, for SNI. The certificate must have it, if its issuer is verified. */
  readonly name?: string | undefined;
  /**
   * `anything`; `dates`: each certificate that is valid at present; otherwise the issuer is verified, with the CAs of the host
   * and of Node.js (`system`), or of a file.
   */
  readonly trusts: 'anything' | 'dates' | 'system' | { readonly file: string };
}

export interface DnsQuestion extends Timed {
  readonly kind: 'dns';
  /** The host is an IP address. */
  readonly to: Endpoint;
  readonly name: string;
  readonly type: DnsType;
  /** `reply`: any. `verdict`: also that the name does not exist. `record`: at least one record. */
  readonly needs: 'reply' | 'verdict' | 'record';
}

export const dnsTypes = {
  A: 1,
  NS: 2,
  CNAME: 5,
  SOA: 6,
  PTR: 12,
  MX: 15,
  TXT: 16,
  AAAA: 28,
  SRV: 33,
} as const;
export type DnsType = keyof typeof dnsTypes;

export interface CommandQuestion extends Timed {
  readonly kind: 'command';
  /** For `/bin/sh`. */
  readonly line: string;
  readonly environment?: Readonly<Record<string, string>> | undefined;
}

/**
 * `failed` is a fact about the service or the way to it. `unasked` is one about the node that asks, and says nothing about the
 * service. The text is a fragment for people, and never contains the body of an answer. `error`: the message of the system.
 */
export type Finding =
  | { readonly kind: 'passed'; readonly text: string; readonly status?: HttpStatus | undefined }
  | {
      readonly kind: 'failed';
      readonly cause: FailureCause;
      readonly text: string;
      readonly status?: HttpStatus | undefined;
      readonly error?: string | undefined;
    }
  | {
      readonly kind: 'unasked';
      readonly cause: UnaskedCause;
      readonly text: string;
      readonly error?: string | undefined;
    };

export interface HttpStatus {
  readonly code: number;
  /** The words after the code. */
  readonly phrase: string;
}

export type FailureCause =
  /** Nothing listens, or a firewall rejects. */
  | 'refused'
  /** No host has the address, or a router rejects. */
  | 'unreachable'
  /** Packets are dropped, or the accept queue is full. */
  | 'no-connection'
  /** The connection stands, or the question is sent, and the server is silent. */
  | 'no-answer'
  /** The server has closed or reset the connection without an answer. */
  | 'closed'
  /** The answer is not in the protocol that was asked. */
  | 'protocol'
  /** The status of HTTP or DNS, or the exit code of a command. */
  | 'status'
  | 'text'
  | 'certificate';

export type UnaskedCause =
  | 'no-route'
  /** No file descriptor, port or memory. */
  | 'exhausted'
  /** This process did not run for much of the time. */
  | 'stalled'
  /** The question cannot be put on this node: a CA file or a program is missing, a name is unknown. */
  | 'unusable'
  | 'cancelled';
