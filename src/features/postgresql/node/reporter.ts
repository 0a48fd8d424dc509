import { canonicalJson } from '../../../base/canonical-json.ts';
import { type Instant, msBetween } from '../../../base/instant.ts';
import { LAG_MAX_BYTES } from '../model/replicas/fitness.ts';
import { tipOf } from '../model/replicas/lineage.ts';
import type { Look } from '../model/replicas/protocol.ts';
import type { CopyReport, CopyState } from '../model/replicas/replica-set.ts';
import type { Move } from './move.ts';
import { counts, lineageIn, type View } from './view.ts';

/** Figures change all the time, and each report makes a new plan. */
const FIGURES_MS = 2000;
/** A lag is reported in these steps, so that a replica which keeps up causes no entries. */
const LAG_STEP = 64 << 10;
/** A replica that connects again within this time, as after a switchover, keeps its readers. */
const RECONNECT_MS = 3000;

/** Decides what this node puts into the log about its copy, and when. */
export class Reporter {
  #streamedAt: Instant | undefined;
  #reportedAt: Instant | undefined;

  /** Undefined: the log is current enough. */
  news(
    view: View,
    look: Look,
    { obstacle, lackOfRoom }: Move,
    now: Instant,
  ): CopyReport | undefined {
    const known = view.set.copies[view.self];
    const { data, identity, isOrigin, percent, goal, followers, position } = look;
    const lineage = lineageIn(view, look);
    const lags = followers?.map(({ node, lag }) => [node, lag - (lag % LAG_STEP)]);
    const lagging = followers?.flatMap((it) =>
      it.lag > LAG_MAX_BYTES || it.isStalled ? it.node : [],
    );
    const report: CopyReport = {
      data,
      identity,
      isOrigin,
      percent,
      goal,
      counts: counts(view, look),
      term: lineage && position !== undefined ? tipOf(lineage, position).term : known?.term,
      sealsStopped: (look.server === 'stopped' && look.isSealed) || undefined,
      hasUnreplicated: look.hasUnreplicated || undefined,
      state: obstacle === undefined ? this.#state(view, look, now) : 'blocked',
      trouble: obstacle ?? lackOfRoom ?? look.trouble,
      lacksRoom: lackOfRoom !== undefined || undefined,
      isReplaying: look.end !== undefined || undefined,
      isPreparing: look.isPreparing || undefined,
      commitsHang: look.commitsHang || undefined,
      lags: lags && Object.fromEntries(lags),
      lagging: lagging?.length ? lagging : undefined,
      server: look.facts ?? known?.server,
    };
    const isRecent =
      this.#reportedAt !== undefined && msBetween(this.#reportedAt, now) < FIGURES_MS;
    const figures = { percent: known?.percent, lags: known?.lags, lagging: known?.lagging };
    const compared = isRecent ? { ...report, ...figures } : report;
    if (known !== undefined && canonicalJson(compared) === canonicalJson(known)) return undefined;
    this.#reportedAt = now;
    return report;
  }

  #state({ primary }: View, { work, server, isStreaming }: Look, now: Instant): CopyState {
    if (work === 'rewinding' || work === 'copying') return work;
    if (server !== 'replica') this.#streamedAt = undefined;
    if (server !== 'replica') return server;
    if (isStreaming && primary !== undefined) this.#streamedAt = now;
    const isNear =
      this.#streamedAt !== undefined && msBetween(this.#streamedAt, now) < RECONNECT_MS;
    return isNear ? 'streaming' : 'waiting';
  }
}
