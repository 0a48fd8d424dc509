import { expect, test } from 'vitest';
import { type FitSample, judgeSample } from '../../../../src/features/fit/model/fit-finding.ts';
import type { FitConfig } from '../../../../src/model/resources/fitness.ts';

const MB = 2 ** 20;
const times = { everyMs: 1000, forMs: 10_000 };

function judged(sample: FitSample, fit: Partial<FitConfig>): string {
  const finding = judgeSample(sample, { ...times, ...fit });
  if (finding.kind === 'good') return 'good';
  return `${finding.kind}: ${finding.reason}${finding.isBehind ? ' (behind)' : ''}`;
}

test.each([
  [{ lag: { bytes: 16 * MB, ms: 90_000, missingBytes: 0 } }, { lag: '16MB' }, 'good'],
  [
    { lag: { bytes: 24 * MB, ms: 0, missingBytes: 16 * MB } },
    { lag: '16MB' },
    'bad: it is 24 MB behind its primary',
  ],
  [
    { lag: { bytes: 24 * MB, ms: 0, missingBytes: 20 * MB } },
    { lag: '16MB' },
    'bad: it is 24 MB behind its primary (behind)',
  ],
  [
    { lag: { bytes: 9 * MB, ms: 90_000, missingBytes: 100 } },
    { lag: '10s' },
    'bad: it is 90 s behind its primary',
  ],
  [{ lag: 'no server' }, { lag: '10s' }, 'unknown: no server (behind)'],
  [{ disk: { freeBytes: 50, totalBytes: 1000 } }, { diskFree: '5%' }, 'good'],
  [
    { disk: { freeBytes: 49, totalBytes: 1000 } },
    { diskFree: '5%' },
    'bad: only 4.9 % of the disk is free',
  ],
  [
    { memory: { freeBytes: 100 * MB, totalBytes: 8000 * MB } },
    { memoryFree: '0.5GB' },
    'bad: only 100 MB of the memory is free',
  ],
  [{ check: { exitCode: 0, line: 'all is well' } }, {}, 'good'],
  [{ check: { exitCode: 3, line: '' } }, {}, 'bad: its check ended with exit code 3'],
  [
    { check: { exitCode: 127, line: 'sh: no-such: not found' } },
    {},
    'unknown: sh: no-such: not found',
  ],
  [{ check: 'its check did not end within 5 s' }, {}, 'bad: its check did not end within 5 s'],
  [
    { lag: 'no server', check: { exitCode: 1, line: 'read-only' } },
    { lag: '1MB' },
    'bad: read-only',
  ],
] as const)('%j with %j is %s', (sample, fit, expected) => {
  expect(judged(sample, fit)).toBe(expected);
});
