import { expect, test } from 'vitest';
import { importCib } from '../../../src/import/pacemaker/import-cib.ts';
import { readDuration } from '../../../src/import/pacemaker/times.ts';
import { cibText, pairs } from './support.ts';

test.each([
  ['10', 10_000],
  ['10 seconds', 10_000],
  ['500msec', 500],
  ['2minutes', 120_000],
  ['1.5min', 60_000],
  ['3Hours', 10_800_000],
  ['PT1M30S', 90_000],
  ['P1W', 604_800_000],
  ['1d', undefined],
  ['2w', undefined],
  ['10%', undefined],
])('%s is read as Pacemaker reads it', (text, ms) => {
  expect(readDuration(text)).toBe(ms);
});

test.each(['1d', '2w'])('a monitor with interval=%s is left out, with a comment', (interval) => {
  const resources = `<primitive id="db" class="ocf" provider="heartbeat" type="Dummy"><operations>
    <op id="deep" name="monitor" interval="${interval}"/></operations></primitive>`;
  const { text } = importCib(cibText({ resources }), 0);
  expect(text).not.toMatch(/every: \d+s/);
  expect(text).toContain(`interval=${interval} of monitor is not a time`);
});

test.each([
  'fencing-watchdog-timeout',
  'shutdown-lock-limit',
  'fencing-timeout',
  'priority-fencing-delay',
])('%s=1d is named as no time', (name) => {
  const { text } = importCib(cibText({ options: pairs({ [name]: '1d' }) }), 0);
  expect(text).toContain(`${name}=1d is not a time`);
});

test.each(['fencing-reaction', 'fence-remote-without-quorum'])(
  '%s is known as an option of Pacemaker',
  (name) => {
    const { text } = importCib(cibText({ options: pairs({ [name]: 'x' }) }), 0);
    expect(text).toContain(`${name}=x has no counterpart`);
  },
);
