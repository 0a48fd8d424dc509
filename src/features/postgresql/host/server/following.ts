import { isSameData } from '../../../../base/same-data.ts';
import { lastTerm } from '../../model/replicas/lineage.ts';
import type { Label, Look, Offer, Source } from '../../model/replicas/protocol.ts';
import { guardedRestore } from './archive-fetch.ts';
import { sourceIn } from './config-texts.ts';
import { segmentName } from './disk-state.ts';
import { type Examiner, isCut } from './examiner.ts';
import { output } from './installation.ts';
import { endProcess } from './processes.ts';
import { type Live, walHashQuery } from './queries.ts';
import type { Server } from './server.ts';
import { whileReleasing } from './shutdown.ts';
import { comesTrue } from './waiting.ts';
import { endOfWal } from './wal-end.ts';

/** A longer replay continues, and the replica votes with the end of its WAL. */
const SEAL_MS = 400;
/** A replica that gets nothing asks its source why after the first time, and is restarted once after the second. */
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
  /** It fetches from the archive what its source no longer has, and was at this position when it last asked. */
  restore?: { readonly command: string; readonly position: number } | undefined;
  isWorking?: boolean;
  findings: Pick<Look, 'isLost' | 'trouble'>;
}

/** The steps of a replica. */
export class Following {
  readonly #server: Server;
  readonly #examiner: Examiner;
  #attempt: Attempt | undefined;
  #end: { readonly of: string; readonly position: number | undefined } | undefined;

  constructor(server: Server, examiner: Examiner) {
    this.#server = server;
    this.#examiner = examiner;
  }

  get findings(): Attempt['findings'] {
    return this.#attempt?.findings ?? {};
  }

  get isWorking(): boolean {
    return this.#attempt?.isWorking === true;
  }

  /** As in a look. */
  endOf(live: Live): number | undefined {
    return isCut(live) && this.#end?.of === receivedText(live) ? this.#end.position : undefined;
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
    if (this.endOf(live) !== undefined && live.wait !== 'RecoveryRetrieveRetryInterval') return;
    const isSealed = await comesTrue(async () => {
      const now = await server.live();
      if (now === undefined || (await this.#examiner.isSealed(now))) return true;
      if (now.wait === 'RecoveryRetrieveRetryInterval') await server.reload(now);
      return false;
    }, SEAL_MS);
    if (!isSealed) await this.#findEnd();
  }

  /** Only the replay ends the receiver, and it may be slow or hang. It may even start one more with the previous source. */
  async #findEnd(): Promise<void> {
    const server = this.#server;
    await server.forgetPassword();
    let live: Live | undefined;
    await comesTrue(async () => {
      live = await server.live();
      if (live?.receiver) endProcess(server.installation, live.receiver.pid);
      return !live?.receiver;
    }, SEAL_MS);
    if (live !== undefined && isCut(live))
      this.#end = { of: receivedText(live), position: await endOfWal(server.installation, live) };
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
    const isRestoring = attempt.restore !== undefined && attempt.mark === undefined;
    if (isOfSet && lastTerm(known.label.lineage) !== lastTerm(label.lineage)) {
      if (live === undefined) return;
      const isAbandoned = known.label.lineage
        .slice(-1)
        .some(({ term }) => !label.lineage.some((it) => it.term === term));
      if (isAbandoned && (await this.#prune(live))) return await this.#restart();
    }
    if (!isOfSet && !(live && (await this.#isPrefix(attempt, live)))) return;
    if (live !== undefined) await server.offer(live, undefined);
    if (isOfSet)
      await server.amend({
        label,
        leads: undefined,
        lapsedIn: undefined,
        ...(isRestoring && { isProven: undefined }),
      });
    else if (!live?.role) await server.writeBase();
    const isProven =
      (isOfSet && server.note.isProven) ||
      (live !== undefined && (await this.#proves(attempt, live, label)));
    attempt.isWorking = live !== undefined && works(live, attempt.last);
    if (attempt.isWorking)
      Object.assign(attempt, { goodAtMs: atMs, stuckSinceMs: undefined, findings: {} });
    if (isProven) attempt.restore = undefined;
    const isSlow = atMs - attempt.goodAtMs > DOUBT_MS;
    const place = await server.placeOf(source, isProven);
    const hasConsumers = server.around.set()?.copies[source.node]?.server?.slots?.length;
    await server.takeRole(
      {
        kind: 'replica',
        source,
        place,
        slot: server.slotOf(source.key),
        isSlow,
        ...(hasConsumers && { syncsSlots: true }),
        ...(attempt.restore && { restoreCommand: attempt.restore.command }),
      },
      live,
    );
    await server.allowAccess(live);
    if (isSlow && atMs - attempt.askedAtMs > DOUBT_MS) this.#inquire(attempt, live);
    if (live === undefined) return;
    attempt.last = live;
    if (atMs - (attempt.stuckSinceMs ?? atMs) > STUCK_MS && !server.around.isLeftAlone())
      await this.#unstick(attempt, live);
  }

  /** A primary that was restored from a backup writes other WAL on the same timeline, which PostgreSQL would stream over ours. */
  async #isPrefix(attempt: Attempt, live: Live): Promise<boolean> {
    if (attempt.isCompared) return true;
    await this.#server.askSource(attempt.source);
    attempt.isCompared = (await this.#hasSameWal(attempt.source, live)) === true;
    attempt.findings = { isLost: !attempt.isCompared };
    return attempt.isCompared;
  }

  /** Undefined: one of the two lacks the file. */
  async #hasSameWal(
    source: Source,
    { position, segmentBytes }: Live,
  ): Promise<boolean | undefined> {
    const server = this.#server;
    const query = walHashQuery(position, segmentBytes);
    const theirs = await server.askOf(source, query);
    const own = await server.session.ask(query);
    return theirs === null || own === null ? undefined : theirs === own;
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
  #inquire(attempt: Attempt, live: Live | undefined): void {
    attempt.askedAtMs = Infinity;
    const { goodAtMs } = attempt;
    void (live ? this.#diagnose(attempt, live) : this.#diagnoseStart(attempt))
      .catch((error: Error): Attempt['findings'] => {
        attempt.stuckSinceMs = undefined;
        return { trouble: error.message };
      })
      .then((findings) => {
        if (findings && attempt.goodAtMs === goodAtMs) attempt.findings = findings;
        attempt.askedAtMs = performance.now();
      });
  }

  /** D9: only an answer of the source makes this copy lost, however long nothing arrives. */
  async #diagnose(attempt: Attempt, live: Live): Promise<Attempt['findings'] | undefined> {
    const { around, installation } = this.#server;
    const { source, goodAtMs } = attempt;
    const { position, received, segmentBytes, wait } = live;
    const state = await this.#server.askSource(source);
    if (attempt.goodAtMs !== goodAtMs || wait !== 'RecoveryRetrieveRetryInterval') return undefined;
    attempt.stuckSinceMs ??= performance.now();
    const trouble = `it gets no WAL from ${source.node}; see ${installation.logFile}`;
    if (segmentName(Math.max(position, received ?? 0), segmentBytes) >= state.oldestSegment)
      return {
        trouble,
        isLost: attempt.wasRestarted && (await this.#hasSameWal(source, live)) === false,
      };
    const fetch = around.database()?.settings.restore_command;
    const { archive } = around.set() ?? {};
    const isKnown = archive?.isDescribed && archive.term === source.key;
    const command =
      fetch && isKnown ? guardedRestore(fetch, archive, position, state.oldestSegment) : undefined;
    // The archive has had its chance if the command has brought nothing since the last question.
    if (command === undefined || attempt.restore?.position === position)
      return { isLost: true, trouble: `${source.node} no longer has the WAL that it needs` };
    Object.assign(attempt, {
      restore: { command, position },
      mark: undefined,
      goodAtMs: performance.now(),
      findings: {},
    });
    return undefined;
  }

  /** A rewound server takes no connection before it has more WAL, so only its log shows that the source has refused that. */
  async #diagnoseStart({ source }: Attempt): Promise<Attempt['findings'] | undefined> {
    const { installation, note } = this.#server;
    if (note.isProven || note.label === undefined) return undefined;
    const log = await installation.sh('tail -n 20 "$1" || true', [installation.logFile]);
    const missing = /WAL segment [\dA-F]{8}([\dA-F]{16}) has already been removed/.exec(log)?.[1];
    if (missing === undefined) return undefined;
    return { isLost: missing < (await this.#server.askSource(source)).oldestSegment };
  }

  /** The server may be waiting for an abandoned timeline. */
  async #unstick(attempt: Attempt, live: Live): Promise<void> {
    if (attempt.wasRestarted || attempt.findings.isLost) return;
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
    const { installation } = this.#server;
    await this.#server.writeBase();
    await whileReleasing(installation, (await this.#server.disk()).pid, () =>
      output(['systemctl', 'try-restart', installation.unit]),
    );
  }
}

function receivedText({ startedAt, received }: Live): string {
  return `${startedAt} ${received}`;
}

/** A receiver that its source refuses is also `streaming` for a moment. */
function works({ receiver, position }: Live, last: Live | undefined): boolean {
  return (
    (receiver?.isStreaming === true && receiver.pid === last?.receiver?.pid) ||
    position > (last?.position ?? Infinity)
  );
}
