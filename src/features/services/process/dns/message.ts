/** Types of records, by their numbers in questions and answers. */
export const recordType = {
  a: 1,
  ns: 2,
  cname: 5,
  soa: 6,
  ptr: 12,
  txt: 16,
  aaaa: 28,
  srv: 33,
  opt: 41,
  /** A transfer of the whole zone, or of its changes. */
  ixfr: 251,
  axfr: 252,
  any: 255,
} as const;

/** Results of a question (RFC 1035; `badVersion`: RFC 6891). */
export const resultCode = {
  ok: 0,
  unreadable: 1,
  serverFailed: 2,
  noSuchName: 3,
  notImplemented: 4,
  refused: 5,
  badVersion: 16,
} as const;

export type ResultCode = (typeof resultCode)[keyof typeof resultCode];

/** One question, as `readQuery` finds it in a packet. */
export interface DnsQuery {
  readonly id: number;
  /** The parts of the name in lower case, the domain last. A part may contain any character. */
  readonly labels: readonly string[];
  readonly type: number;
  /** The client asked the server to ask others, too. The answer repeats that. */
  readonly wantsRecursion: boolean;
  /** The question as it came: the answer has the name in the same spelling. */
  readonly question: Uint8Array;
  /** The largest answer by UDP that the client accepts; undefined: it does not use EDNS. */
  readonly answerBytesMax: number | undefined;
}

/** A record whose name is the one of the question (`name` undefined), or another one with dots. */
export type DnsRecord = { readonly name?: string | undefined } & RecordData;

export type RecordData =
  /** 4 or 16 bytes. */
  | { readonly kind: 'address'; readonly bytes: Uint8Array }
  | { readonly kind: 'alias' | 'name-server' | 'pointer'; readonly target: string }
  | {
      readonly kind: 'service';
      /** The instance's share of the clients. */
      readonly share: number;
      readonly port: number;
      readonly target: string;
    }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'authority'; readonly server: string; readonly serial: number };

export interface DnsAnswer {
  readonly code: ResultCode;
  readonly answers: readonly DnsRecord[];
  /** What is responsible for the domain: with answers that are empty. */
  readonly authority: readonly DnsRecord[];
  /** What the client would ask next. Left out where there is no room. */
  readonly additional: readonly DnsRecord[];
}
