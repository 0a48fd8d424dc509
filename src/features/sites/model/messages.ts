import { isName } from '../../../model/ids.ts';
import { SITES_MAX, TICKETS_MAX } from '../model.ts';
import type { Electorate, Readiness, Tenure } from './records.ts';

export const BALLOT_TOPIC = 'ballot';

/** What the leader of a site sends to every other site in each round. */
export interface Ballot {
  readonly tickets: readonly TicketBallot[];
}

export interface TicketBallot {
  readonly ticket: string;
  readonly serial: number;
  /** For this time after its answer a voter votes for no other site, in ms. */
  readonly holdMs: number;
  /** asks: for the vote. keeps: it needs no renewal, and its resources may still run. none: nothing of it runs there. */
  readonly stand: 'asks' | 'keeps' | 'none';
  /** The epoch of its claim. */
  readonly epoch: number;
  readonly off: readonly string[];
  readonly last?: Tenure | undefined;
  /** The sender may not know of a tenure that began while it was off (K10). */
  readonly isUninformed?: boolean | undefined;
}

export interface BallotAnswer {
  readonly tickets: readonly TicketAnswer[];
  /** Its `sites:`; undefined for an arbiter. */
  readonly electorate?: Electorate | undefined;
  /** It still needs the votes of an earlier `sites:` too. */
  readonly isChanging?: boolean | undefined;
}

export interface TicketAnswer {
  readonly ticket: string;
  readonly isGranted: boolean;
  /** The site because of which it would not vote for the asking one, which may be itself; undefined: it would. */
  readonly boundTo?: string | undefined;
  /** The highest epoch that it knows. */
  readonly epoch: number;
  readonly last?: Tenure | undefined;
  /** The serial of its vote for the asking site, if the ballot had a lower one (K12). */
  readonly serial?: number | undefined;
  /** For how long the voter has run, in ms (K9). */
  readonly upMs?: number | undefined;
  /** As in a ballot. */
  readonly isUninformed?: boolean | undefined;
  readonly readiness?: Readiness | undefined;
  /** A person there wants the holder of this epoch to give the ticket away. */
  readonly move?: RemoteMove | undefined;
}

export interface RemoteMove {
  readonly epoch: number;
  readonly to: string;
  readonly isForced: boolean;
}

/** Reads a value of another site. Throws a `RangeError` if it has another form; fields of newer versions are dropped. */
type Reader<T> = (value: unknown) => T;

function checked<T>(holds: (value: unknown) => boolean): Reader<T> {
  return (value) => {
    if (!holds(value)) throw new RangeError('the message is malformed');
    return value as T;
  };
}

function optional<T>(read: Reader<T>): Reader<T | undefined> {
  return (value) => (value === undefined ? undefined : read(value));
}

function listOf<T>(read: Reader<T>, max: number): Reader<readonly T[]> {
  const list = checked<readonly unknown[]>((value) => Array.isArray(value) && value.length <= max);
  return (value) => list(value).map(read);
}

function mapOf<T>(fields: { readonly [Key in keyof T]-?: Reader<T[Key]> }): Reader<T> {
  const map = checked<Record<string, unknown>>((value) => Object(value) === value);
  return (value) =>
    Object.fromEntries(
      Object.entries<Reader<unknown>>(fields)
        .map(([key, read]) => [key, read(map(value)[key])])
        .filter(([, item]) => item !== undefined),
    ) as T;
}

export const TEXT_MAX = 300;

const name = checked<string>((value) => typeof value === 'string' && isName(value));
const names = listOf(name, SITES_MAX);
const whole = checked<number>((value) => Number.isSafeInteger(value) && Number(value) >= 0);
const flag = checked<boolean>((value) => typeof value === 'boolean');
const text = checked<string>((value) => typeof value === 'string' && value.length <= TEXT_MAX);

const tenure = mapOf<Tenure>({
  epoch: whole,
  site: name,
  sinceMs: whole,
  basis: optional(checked((value) => value === 'confirmation' || value === 'majority')),
  end: optional(
    mapOf({ next: optional(name), isRevoked: optional(flag), isForgotten: optional(flag) }),
  ),
});

export const readBallot: Reader<Ballot> = mapOf<Ballot>({
  tickets: listOf(
    mapOf<TicketBallot>({
      ticket: name,
      serial: whole,
      holdMs: whole,
      stand: checked((value) => value === 'asks' || value === 'keeps' || value === 'none'),
      epoch: whole,
      off: names,
      last: optional(tenure),
      isUninformed: optional(flag),
    }),
    2 * TICKETS_MAX,
  ),
});

export const readBallotAnswer: Reader<BallotAnswer> = mapOf<BallotAnswer>({
  tickets: listOf(
    mapOf<TicketAnswer>({
      ticket: name,
      isGranted: flag,
      boundTo: optional(text),
      epoch: whole,
      last: optional(tenure),
      serial: optional(whole),
      upMs: optional(whole),
      isUninformed: optional(flag),
      readiness: optional(
        mapOf<Readiness>({
          ticket: name,
          isManual: flag,
          unfit: optional(text),
          lag: optional(text),
          holdMs: optional(whole),
          isRunning: flag,
        }),
      ),
      move: optional(mapOf<RemoteMove>({ epoch: whole, to: name, isForced: flag })),
    }),
    2 * TICKETS_MAX,
  ),
  electorate: optional(mapOf<Electorate>({ voters: names, clusters: names })),
  isChanging: optional(flag),
});
