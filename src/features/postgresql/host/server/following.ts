import { isSameData } from '../../../../base/same-data.ts';
import { lastTerm } from '../../model/replicas/lineage.ts';
import type { Label, Look, Offer, Source } from '../../model/replicas/protocol.ts';
import { sourceIn } from './config-texts.ts';
import { segmentName } from './disk-state.ts';
import type { Examiner } from './examiner.ts';
import { output } from './installation.ts';
import { type Live, walHashQuery } from './queries.ts';
import type { Server } from './server.ts';
import { psql } from './session.ts';
import { comesTrue } from './waiting.ts';

/** A longer replay continues, and the keeper asks again. */
const SEAL_MS = 1000;
/** A replica that gets nothing asks its source why after the first time, and is restarted after the second. */
const DOUBT_MS = 3000;
const STUCK_MS = 20_000;

/** Removes the timelines that begin at or after the position `$1`. The replica has no record of them, and their numbers may be used again. */
const pruneScript = `cd "$PGDATA/pg_wal"
for file in *.history; do
  [ -f "$file" ] || continue
  at=$(awk 'NF { at = $2 } END { print at }' "$file")
  [ "$(((0x\${at%/*} << 32) + 0x\${at#*/}))" -lt "$1" ] || { rm -f "\${file%.history}"????????????????; rm -v "$file"; }
done`;

/** One attempt to get the WAL of a source. */
interface Attempt {
  readonly source: Source;
  /** When it began, or last worked. */
  goodAtMs: number;
  askedAtMs: number;
  /** Since when the source has been ready although nothing arrives. */
  stuckSinceMs?: number | undefined;
  last?: Live;
  /** D8: the position that proves this copy. */
  mark?: number;
  wasRestarted?: boolean;
  /** The WAL of a copy without a label has been found on the source. */
  isCompared?: boolean;
  findings: Pick<Look, 'isLost' | 'trouble'>;
}

/** The steps of a replica. */
export class Following {
  readonly #server: Server;
  readonly #examiner: Examiner;
  #attempt: Attempt | undefined;

  constructor(server: Server, examiner: Examiner) {
    this.#server = server;
    this.#examiner = examiner;
  }

  get findings(): Attempt['findings'] {
    return this.#attempt?.findings ?? {};
  }

  forget(): void {
    this.#attempt = undefined;
  }

  async seal(live: Live | undefined, offer: Offer | undefined): Promise<void> {
    const server = this.#server;
    if (live ? live.timeline !== null : !(await server.disk()).isStandby) return;
    this.forget();
    await server.takeRole({ kind: 'sealed' }, live);
    if (live === undefined) return;
    await server.offer(live, offer);
    if (live.wait === 'RecoveryPause') return await this.#restart();
    if (await this.#examiner.isSealed(live)) return;
    await comesTrue(async () => {
      const now = await server.live();
      if (now === undefined || (await this.#examiner.isSealed(now))) return true;
      if (now.wait === 'RecoveryRetrieveRetryInterval') await server.reload(now);
      return false;
    }, SEAL_MS);
  }

  async follow(live: Live | undefined, source: Source, label: Label): Promise<void> {
    const server = this.#server;
    if (live?.timeline) return;
    const atMs = performance.now();
    const attempt: Attempt =
      this.#attempt && isSameData(this.#attempt.source, source)
        ? this.#attempt
        : { source, goodAtMs: atMs, askedAtMs: 0, findings: {} };
    this.#attempt = attempt;
    const known = server.noteFor(live?.identity ?? (await server.disk()).identity);
    const isOfSet = known.label?.set === label.set;
    if (isOfSet && lastTerm(known.label.lineage) !== lastTerm(label.lineage)) {
      if (live === undefined) return;
      const isAbandoned = known.label.lineage
        .slice(-1)
        .some(({ term }) => !label.lineage.some((it) => it.term === term));
      if (isAbandoned && (await this.#prune(live))) return await this.#restart();
    }
    if (!isOfSet && !(live && (await this.#isPrefix(attempt, live)))) return;
    if (live !== undefined) await server.offer(live, undefined);
    if (isOfSet) await server.amend({ label, leads: undefined });
    else if (!live?.role) await server.writeBase();
    const isProven =
      (isOfSet && known.isProven) ||
      (live !== undefined && (await this.#proves(attempt, live, label)));
    if (live !== undefined && works(live, attempt.last))
      Object.assign(attempt, { goodAtMs: atMs, stuckSinceMs: undefined, findings: {} });
    const isSlow = atMs - attempt.goodAtMs > DOUBT_MS;
    const place = await server.placeOf(source, isProven);
    await server.takeRole(
      { kind: 'replica', source, place, slot: server.slotOf(source.key), isSlow },
      live,
    );
    await server.allowAccess(live);
    if (live === undefined) return;
    attempt.last = live;
    if (isSlow && atMs - attempt.askedAtMs > DOUBT_MS) this.#inquire(attempt, live);
    if (atMs - (attempt.stuckSinceMs ?? atMs) > STUCK_MS && !server.around.isLeftAlone())
      await this.#unstick(attempt, live);
  }

  /** A primary that was restored from a backup writes other WAL on the same timeline, which PostgreSQL would stream over ours. */
  async #isPrefix(attempt: Attempt, { position, segmentBytes }: Live): Promise<boolean> {
    if (attempt.isCompared) return true;
    const server = this.#server;
    const query = walHashQuery(position, segmentBytes);
    await server.askSource(attempt.source);
    const theirs = await psql(server.installation, await server.placeOf(attempt.source), query);
    attempt.isCompared = theirs !== null && theirs === (await server.session.ask(query));
    attempt.findings = { isLost: !attempt.isCompared };
    return attempt.isCompared;
  }

  async #proves(attempt: Attempt, live: Live, label: Label): Promise<boolean> {
    const server = this.#server;
    if (!live.receiver?.isStreaming || !isSameData(sourceIn(live.role), attempt.source))
      return false;
    if (attempt.mark === undefined) {
      const { position } = await server.askSource(attempt.source);
      if (live.position > position) throw new Error(`it is ahead of ${attempt.source.node}`);
      attempt.mark = position;
    }
    if (live.position < attempt.mark) return false;
    await server.amend({
      identity: live.identity,
      label,
      isProven: true,
      leads: undefined,
      strayedAt: undefined,
    });
    server.session.close();
    return true;
  }

  /** Runs beside the steps, because a dead source must not delay a seal. */
  #inquire(attempt: Attempt, { position, received, segmentBytes, wait }: Live): void {
    attempt.askedAtMs = Infinity;
    const { goodAtMs } = attempt;
    void this.#server
      .askSource(attempt.source)
      .then(({ oldestSegment }) => {
        if (attempt.goodAtMs !== goodAtMs || wait !== 'RecoveryRetrieveRetryInterval') return;
        attempt.stuckSinceMs ??= performance.now();
        const isLost = segmentName(Math.max(position, received ?? 0), segmentBytes) < oldestSegment;
        const trouble = `it gets no WAL from ${attempt.source.node}; see ${this.#server.installation.logFile}`;
        attempt.findings = { isLost: isLost || attempt.findings.isLost, trouble };
      })
      .catch((error: Error) => {
        attempt.stuckSinceMs = undefined;
        attempt.findings = { trouble: error.message };
      })
      .finally(() => {
        attempt.askedAtMs = performance.now();
      });
  }

  /** The server may be waiting for an abandoned timeline. If a restart without that does not help, its WAL does not fit. */
  async #unstick(attempt: Attempt, live: Live): Promise<void> {
    if (attempt.wasRestarted) {
      attempt.findings = { ...attempt.findings, isLost: true };
      return;
    }
    await this.seal(live, undefined);
    this.#attempt = { ...attempt, wasRestarted: true, stuckSinceMs: undefined, askedAtMs: 0 };
    const sealed = await this.#server.live();
    if (sealed && (await this.#examiner.isSealed(sealed))) await this.#prune(sealed);
    await this.#restart();
  }

  async #prune({ position }: Live): Promise<boolean> {
    return (await this.#server.installation.sh(pruneScript, [String(position)])) !== '';
  }

  /** Also ends a pause of the replay, whose cause may be a limit below that of the primary. */
  async #restart(): Promise<void> {
    await this.#server.writeBase();
    await output(['systemctl', 'try-restart', this.#server.installation.unit]);
  }
}

/** A receiver that its source refuses is also `streaming` for a moment. */
function works({ receiver, position }: Live, last: Live | undefined): boolean {
  return (
    (receiver?.isStreaming === true && receiver.pid === last?.receiver?.pid) ||
    position > (last?.position ?? Infinity)
  );
}
