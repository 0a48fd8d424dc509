export const login = { user: 'shop', password: 'not-so-secret', database: 'postgres' } as const;

/** What the clients need in the database. */
export const schema: string = `create role ${login.user} login password '${login.password}';
create table entries (id integer primary key);
grant all on entries to ${login.user};
create function host_name() returns text security definer return rtrim(pg_read_file('/etc/hostname'), chr(10));`;

/** An answer of a writable server. */
export interface Answer {
  /** The row, if this is a confirmed commit. */
  readonly id?: number;
  readonly node: string;
  /** Identifies one promotion of one server. Timelines alone can repeat. */
  readonly reign: string;
  /** The value of `synchronous_standby_names`. */
  readonly standbys: string;
  readonly sentMs: number;
  readonly doneMs: number;
}

/** A monotonic clock that all processes share. */
export function nowMs(): number {
  return Number(process.hrtime.bigint() / 1000n) / 1000;
}

/** The pairs of servers of which each was still writable after the other had become so. */
export function twoPrimaries(answers: readonly Answer[]): readonly string[] {
  const spans = [...Map.groupBy(answers, ({ reign }) => reign)].map(([reign, own]) => ({
    reign,
    from: own.reduce((least, { doneMs }) => Math.min(least, doneMs), Infinity),
    to: own.reduce((most, { sentMs }) => Math.max(most, sentMs), 0),
  }));
  return spans.flatMap((one, index) =>
    spans
      .slice(index + 1)
      .filter((other) => one.from < other.to && other.from < one.to)
      .map((other) => `${one.reign} and ${other.reign}`),
  );
}
