import type { ApiRequest } from '../../../api/requests.ts';
import { addMs, type Instant, msBetween } from '../../../base/instant.ts';

/** Their senders repeat them every second, so a report that was lost need not be awaited for longer. */
export const REPORT_TIMEOUT_MS = 1500;

type Report = ApiRequest & { readonly what: string };

interface Subject {
  readonly newest: Report;
  /** Since then a report has been waiting without a break, … */
  readonly since: Instant;
  /** … and this is when the newest one is given up. */
  readonly until: Instant;
}

export function isReplaceable(request: ApiRequest): request is Report {
  return request.kind === 'change-section' && request.isReplaceable === true;
}

/** The reports of this node's own parts that are on their way to the log. Only the newest one of each subject matters. */
export class ReplaceableReports {
  readonly #waiting = new Map<string, Subject>();

  asked(report: Report, now: Instant): void {
    const before = this.#waiting.get(report.what);
    const since = before !== undefined && now < before.until ? before.since : now;
    this.#waiting.set(report.what, { newest: report, since, until: addMs(now, REPORT_TIMEOUT_MS) });
  }

  made(request: ApiRequest): void {
    if (isReplaceable(request) && !this.isReplaced(request)) this.#waiting.delete(request.what);
  }

  isReplaced(request: ApiRequest): boolean {
    return isReplaceable(request) && this.#waiting.get(request.what)?.newest !== request;
  }

  /** For how long the log has been lacking a report; 0: it lacks none. */
  waitMs(now: Instant): number {
    const open = [...this.#waiting.values()].filter(({ until }) => now < until);
    return Math.max(0, ...open.map(({ since }) => msBetween(since, now)));
  }
}
