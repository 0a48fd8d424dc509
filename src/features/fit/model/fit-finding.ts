import type { FitConfig } from '../../../model/resources/fitness.ts';
import { type Amount, bytesText, parseAmount } from '../../../model/text/amount.ts';
import { spanText } from '../../../model/text/duration.ts';

/** What a node has measured for one copy. A text in place of a figure says why there is none. */
export interface FitSample {
  readonly lag?: ReplicaLag | string;
  readonly disk?: Space | string;
  readonly memory?: Space | string;
  readonly check?: CheckEnd | string;
}

/** How far a database is behind its primary; a primary is not. */
export interface ReplicaLag {
  /** The distance from the end of the primary's log to what clients see here. */
  readonly bytes: number;
  readonly ms: number;
  /** The part of it that has not arrived: a promotion would lose it. */
  readonly missingBytes: number;
}

export interface Space {
  readonly freeBytes: number;
  readonly totalBytes: number;
}

export interface CheckEnd {
  readonly exitCode: number;
  /** First line of its output. */
  readonly line: string;
}

export type FitFinding =
  | { readonly kind: 'good' }
  /** `unknown`: it could not be found out. */
  | { readonly kind: 'bad' | 'unknown'; readonly reason: string; readonly isBehind: boolean };

/** A busy primary always has some of its log on the way to a replica that is connected. */
export const ON_THE_WAY_BYTES: number = 1 << 20;

/** Exit codes of /bin/sh for a command that cannot be run. */
const notRun: readonly number[] = [126, 127];

/** Compares a sample with the conditions. One that is not met counts more than those that are unknown. */
export function judgeSample(sample: FitSample, fit: FitConfig): FitFinding {
  const all = [
    lagFinding(sample.lag, fit.lag),
    spaceFinding(sample.disk, fit.diskFree, 'of the disk'),
    spaceFinding(sample.memory, fit.memoryFree, 'of the memory'),
    checkFinding(sample.check),
  ];
  for (const kind of ['bad', 'unknown'] as const) {
    const found = all.filter((finding) => finding.kind === kind);
    if (found.length === 0) continue;
    const reason = found.map((finding) => ('reason' in finding ? finding.reason : '')).join('; ');
    return { kind, reason, isBehind: found.some((item) => 'isBehind' in item && item.isBehind) };
  }
  return good;
}

const good: FitFinding = { kind: 'good' };

function bad(reason: string, isBehind = false): FitFinding {
  return { kind: 'bad', reason, isBehind };
}

function unknown(reason: string, isBehind = false): FitFinding {
  return { kind: 'unknown', reason, isBehind };
}

function lagFinding(lag: FitSample['lag'], limit: string | undefined): FitFinding {
  if (limit === undefined || lag === undefined) return good;
  if (typeof lag === 'string') return unknown(lag, true);
  const most = parseAmount(limit);
  const isNear = most.unit === 'time' ? lag.ms <= most.ms : lag.bytes <= bytesOf(most);
  if (isNear) return good;
  const distance = most.unit === 'time' ? spanText(lag.ms) : bytesText(lag.bytes);
  const isBehind = lag.missingBytes > (most.unit === 'time' ? ON_THE_WAY_BYTES : bytesOf(most));
  return bad(`it is ${distance} behind its primary`, isBehind);
}

function bytesOf(amount: Amount): number {
  return amount.unit === 'size' ? amount.bytes : 0;
}

function spaceFinding(
  space: Space | string | undefined,
  limit: string | undefined,
  what: string,
): FitFinding {
  if (limit === undefined || space === undefined) return good;
  if (typeof space === 'string') return unknown(space);
  const { freeBytes, totalBytes } = space;
  const amount = parseAmount(limit);
  if (freeBytes >= leastBytes(amount, totalBytes)) return good;
  const free =
    amount.unit === 'share' ? `${shareText(freeBytes / totalBytes)}` : bytesText(freeBytes);
  return bad(`only ${free} ${what} is free`);
}

function leastBytes(limit: Amount, totalBytes: number): number {
  if (limit.unit === 'share') return limit.share * totalBytes;
  return bytesOf(limit);
}

/** Rounded down, so that `5%` is never called too little for a limit of 5%. */
function shareText(share: number): string {
  return `${Math.floor(share * 1000) / 10} %`;
}

function checkFinding(check: FitSample['check']): FitFinding {
  if (check === undefined) return good;
  if (typeof check === 'string') return bad(check);
  const { exitCode, line } = check;
  if (exitCode === 0) return good;
  const reason = line === '' ? `its check ended with exit code ${exitCode}` : line;
  return notRun.includes(exitCode) ? unknown(reason) : bad(reason);
}
