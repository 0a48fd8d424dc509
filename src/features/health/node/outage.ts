/**
 * A node that is behind cannot put a verdict into the log. These rules say when its server has an outage all the same; the core
 * then ends the lease of that node (docs/dev/adr/0140).
 */

import { addMs, type Instant, latest } from '../../../base/instant.ts';
import type { Outage } from '../../../core/node/node-part.ts';
import {
  incidentOf,
  isFailing,
  type Sighting,
  standbyPortOf,
} from '../../../model/health/health-status.ts';
import type { NodeId } from '../../../model/ids.ts';
import { type CheckSeries, resultOf } from './check-series.ts';
import { type Case, configuredHold, seriesMs } from './judge.ts';
import { witnessAmong } from './verdict.ts';

/** What a node knows about `target`, the server that has the clients. */
export interface Sight
  extends Pick<
    Case,
    | 'self'
    | 'now'
    | 'wallMs'
    | 'config'
    | 'check'
    | 'status'
    | 'placement'
    | 'target'
    | 'observers'
    | 'doubtedAt'
    | 'patience'
  > {
  /** The reports of all members. */
  readonly sightings: readonly Sighting[];
  /** The checks of this node against its own server. */
  readonly own: CheckSeries | undefined;
  /** In a pair, whose log may stand still: its checks against the server of the other node. */
  readonly other: CheckSeries | undefined;
}

/** An outage counts from `dueAt` on. */
export type ComingOutage = Outage & { readonly dueAt: Instant };

export function outageOf(sight: Sight): ComingOutage | undefined {
  const { self, now, wallMs, config, check, status, target, sightings } = sight;
  const { node, sinceMs } = target.server;
  const found = node === self ? fromInside(sight) : fromOutside(sight);
  if (found === undefined || configuredHold(config, target.server, wallMs)) return undefined;
  const incident = incidentOf(status);
  const isBraked =
    incident?.isDown && incident.step === 'brake' && incident.hold !== 'fails-everywhere';
  if (isBraked || !hasRefuge(sight)) return undefined;
  const isStarting = sightings.some(({ by, result }) => by === node && result === 'starting');
  const startedAt = addMs(now, isStarting ? Math.ceil(sinceMs + check.startPeriodMs - wallMs) : 0);
  const isStopped = check.runs === 'once' || target.server.role === 'promoted';
  const patienceMs = isStopped ? (sight.patience(true)?.ms ?? 0) : 0;
  const dueAt = latest(latest(found.dueAt, startedAt), addMs(found.since, patienceMs));
  return { node, since: found.since, dueAt };
}

type Found = Omit<ComingOutage, 'node'>;

/** The own check of a node counts only if no other node can overrule it. */
function fromInside({ own, observers, status, target }: Sight): Found | undefined {
  const { passed = [] } = status ?? {};
  const isObserved = observers.length > 0 && passed.includes('others');
  if (isObserved || own?.seen?.kind !== 'failing' || !passed.includes(target.vantage))
    return undefined;
  return { since: own.seen.since, dueAt: own.seen.since };
}

function fromOutside(sight: Sight): Found | undefined {
  const { now, wallMs, check, status, target, sightings, observers, doubtedAt, other } = sight;
  const logged = sightings.filter(
    ({ by, node, run }) =>
      observers.includes(by) && node === target.server.node && run === target.run,
  );
  // The time of a series counts in place of `fall`, because each check of a saturated host takes longer than that.
  const seen = other?.last;
  const reports = seen === undefined ? logged : [{ result: resultOf(seen, false) }];
  // The outage begins when the last observer fails. Its time depends on wall clocks, so it is no earlier than the first report.
  const agoMs = wallMs - Math.max(0, ...logged.filter(isFailing).map(({ sinceMs }) => sinceMs));
  const since = seen?.since ?? (doubtedAt && latest(doubtedAt, addMs(now, -Math.floor(agoMs))));
  if (since === undefined || !status?.passed.includes('others')) return undefined;
  if (reports.some(({ result }) => result === 'passed') || !witnessAmong(reports)) return undefined;
  // The missing observers may get answers, and the standbys may be about to fail alike.
  return { since, dueAt: addMs(since, seriesMs(check)) };
}

/** Whether a move can help: the server starts again elsewhere, or another copy answers. */
function hasRefuge({ self, check, status, placement, target, sightings, own }: Sight): boolean {
  if (check.runs === 'once' || !status?.passed.includes('own')) return true;
  const answers = (node: NodeId): boolean =>
    node === self
      ? own?.last?.kind === 'passing'
      : !sightings.some((it) => it.by === node && it.node === node && isFailing(it));
  return placement.servers.some(
    (it) =>
      it !== target && answers(it.server.node) && !standbyPortOf(status, it.server.node)?.failure,
  );
}
