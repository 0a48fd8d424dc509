import { expect, test } from 'vitest';
import type { StatusReport } from '../../../src/api/requests.ts';
import { featureStatus, type SharedTicket } from '../../../src/features/sites/problems.ts';

/** The problem of paris with its ticket, while the arbiter answers and oslo does not. */
function problemWith(change: Partial<SharedTicket>): readonly (string | undefined)[] {
  const ticket: SharedTicket = {
    ticket: 'shop',
    failover: 'automatic',
    holder: undefined,
    last: { epoch: 1, site: 'paris', sinceMs: 1, end: {} },
    phase: undefined,
    isGranted: false,
    takeoverMs: 30_000,
    sites: [{ site: 'paris', isManual: false, isRunning: false, unfit: 'db is behind' }],
    ...change,
  };
  const others = [
    { site: 'oslo', isArbiter: false, state: 'silent' },
    { site: 'third', isArbiter: true, state: 'connected' },
  ] as const;
  const otherSites = { self: 'paris', fingerprint: '', others, leftOver: [], tickets: [ticket] };
  const status: Partial<StatusReport> = { otherSites, wallMs: 1 };
  const [first] = featureStatus.problems(status as StatusReport);
  return [first?.text, first?.next];
}

const grant = 'holdfast ticket grant shop';

test('status promises a takeover only if the site will make it without a person', () => {
  expect(problemWith({})[0]).toContain('a site takes it as soon as that is safe');
  expect(problemWith({ isUninformed: true })).toEqual([
    expect.stringContaining('have all been down, and oslo may have taken it meanwhile'),
    grant,
  ]);
  const seized = { epoch: 9, site: 'oslo', sinceMs: 1, basis: 'confirmation' } as const;
  expect(problemWith({ holder: 'oslo', last: seized })).toEqual([
    expect.stringContaining('oslo took it with --is-off, and may still run it'),
    grant,
  ]);
  const forgotten = { epoch: 1, site: 'paris', sinceMs: 1, end: { isForgotten: true } };
  expect(problemWith({ last: forgotten })).toEqual([
    expect.stringContaining('does not take it: db is behind'),
    grant,
  ]);
});
