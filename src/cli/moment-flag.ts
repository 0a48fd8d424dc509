import { custom } from '@oclif/core/flags';
import type { OptionFlag } from '@oclif/core/interfaces';
import { parseDuration } from '../model/text/duration.ts';
import { parseUtc } from '../model/text/utc-time.ts';
import { UserError } from './user-error.ts';

/** A moment of the past: `2h` (ago), or a time. The value is in ms since 1970. */
export function sinceFlag(description: string): OptionFlag<number | undefined> {
  return custom<number>({
    description,
    helpValue: 'TIME',
    parse: async (text) => pastMoment(text, Date.now()),
  })();
}

export function pastMoment(text: string, nowMs: number): number {
  // `10m` means minutes here, never months.
  const span = parseDuration(text.replace(/(\d)m$/, '$1min'));
  const moment = span === undefined ? parseUtc(text) : nowMs - span;
  if (moment !== undefined && moment <= nowMs) return moment;
  const what = moment === undefined ? 'is not a time' : 'is in the future';
  throw new UserError(
    'bad-request',
    `--since: '${text}' ${what}`,
    '--since=2h, --since=2026-11-20T14:00:00Z',
  );
}
