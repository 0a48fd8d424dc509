import { describe, expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { SteadyConnection } from '../../../src/core/node/work/connections.ts';

/** The changes of a connection (`+`: it is there, `-`: it is gone) at these times, and each state that is reported. */
function reported(connection: SteadyConnection, changes: Readonly<Record<number, '+' | '-'>>) {
  const states: Record<number, string> = {};
  let last: string = connection.state;
  const until = (endMs: number): void => {
    for (;;) {
      const at = connection.deadline();
      if (at === undefined || at > endMs) return;
      connection.advance(at);
      if (connection.state !== last) states[at] = connection.state;
      last = connection.state;
    }
  };
  for (const [ms, change] of Object.entries(changes)) {
    until(Number(ms));
    connection.see(change === '+', instant(Number(ms)));
  }
  until(100_000);
  return states;
}

const connected = (): SteadyConnection => new SteadyConnection(true, 'up', instant(0));

describe('a connection', () => {
  it('is down after 1.5 s, and reliable 10 s after it came back', () => {
    const changes = { 1000: '-', 5000: '+' } as const;
    const states = { 1500: 'unsteady', 2500: 'down', 5500: 'unsteady', 15000: 'up' };
    expect(reported(connected(), changes)).toEqual(states);
  });

  it('is not reported for a short gap', () => {
    expect(reported(connected(), { 1000: '-', 1400: '+', 1500: '-', 1900: '+' })).toEqual({});
  });

  it('that comes and goes is reported once, and once more when that has ended', () => {
    const flapping = Object.fromEntries(
      Array.from({ length: 20 }, (_, at) => [1000 + at * 1000, at % 2 === 0 ? '-' : '+'] as const),
    );
    expect(reported(connected(), flapping)).toEqual({ 1500: 'unsteady', 30000: 'up' });
  });

  it('continues with the last report after a restart of the agent', () => {
    expect(reported(new SteadyConnection(false, 'down', instant(0)), {})).toEqual({});
    const back = new SteadyConnection(true, 'down', instant(0));
    expect(back.state).toBe('unsteady');
    expect(reported(back, {})).toEqual({ 10000: 'up' });
    const gone = new SteadyConnection(false, 'up', instant(0));
    expect(gone.state).toBe('unsteady');
    expect(reported(gone, {})).toEqual({ 1500: 'down' });
  });
});
