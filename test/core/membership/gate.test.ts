import { describe, expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { Gate, type GateAction } from '../../../src/core/membership/gate.ts';

const longAgo = instant(Number.NEGATIVE_INFINITY);

function open(): Gate {
  const gate = new Gate(0);
  gate.open(7);
  return gate;
}

/** All actions up to a time, asked whenever they are due. */
function play(gate: Gate, untilMs: number): readonly (readonly [number, string])[] {
  const seen: (readonly [number, string])[] = [];
  for (let due = gate.due(); due <= untilMs; due = gate.due()) {
    for (const action of gate.check(due, longAgo, 500)) seen.push([due, label(action)]);
  }
  return seen;
}

function label(action: GateAction): string {
  return action.kind === 'put-down' ? action.signal : action.kind;
}

describe('Gate', () => {
  it('leaves the heart time for other inputs after a long pass, such as the end of a removal', () => {
    const gate = open();
    gate.shut(instant(0), 500, instant(0));
    gate.progress(7, { left: ['address'] }, instant(80));
    expect(gate.check(instant(80), longAgo, 500)).toEqual([]);
    expect(play(gate, 100)).toEqual([[95, 'term']]);
  });

  it('R10: term immediately, kill at half of S, reset at S', () => {
    const gate = open();
    const first = gate.shut(instant(1000), 500, instant(1000));
    expect(first).toEqual({ kind: 'put-down', incarnation: 7, signal: 'term' });
    const seen = play(gate, 1500);
    expect(seen.find(([, what]) => what === 'kill')?.[0]).toBe(1250);
    expect(seen.find(([, what]) => what === 'reset')?.[0]).toBe(1500);
    expect(gate.failed).toBe(true);
  });

  it('R10: noticed late, it kills immediately and has half of S to see it done', () => {
    const gate = open();
    const first = gate.shut(instant(1000), 500, instant(9000));
    expect(first).toMatchObject({ signal: 'kill' });
    expect(play(gate, 9249).map(([, what]) => what)).not.toContain('reset');
    expect(play(gate, 9250).map(([, what]) => what)).toContain('reset');
  });

  it('all is down when the report for this incarnation names nothing any more', () => {
    const gate = open();
    gate.shut(instant(1000), 500, instant(1000));
    expect(gate.progress(7, { left: ['12 nginx'] }, instant(1010))).toBeUndefined();
    expect(gate.progress(6, { left: [] }, instant(1020))).toBeUndefined();
    expect(gate.incarnation).toBe(7);
    expect(gate.progress(7, { left: [] }, instant(1030))).toEqual({
      kind: 'all-down',
      incarnation: 7,
      tookMs: 30,
    });
    expect(gate.incarnation).toBeUndefined();
  });

  it('R11: opens never for a retired incarnation, and not before all is down', () => {
    const gate = open();
    gate.retire(7);
    gate.shut(instant(1000), 500, instant(1000));
    expect(gate.mayOpen(8)).toBe(false);
    gate.progress(7, { left: [] }, instant(1010));
    expect(gate.mayOpen(7)).toBe(false);
    expect(gate.mayOpen(8)).toBe(true);
  });

  it('does not reset the host while the lease stands', () => {
    const gate = open();
    gate.shut(instant(1000), 500, instant(1000));
    const kinds: string[] = [];
    for (let due = gate.due(); due < 3000; due = gate.due()) {
      for (const action of gate.check(due, instant(5000), 500)) kinds.push(action.kind);
    }
    expect(new Set(kinds)).toEqual(new Set(['put-down']));
    expect(gate.failed).toBe(false);
  });

  it('names in the reason of a reset what is left', () => {
    const gate = open();
    gate.shut(instant(0), 500, instant(0));
    gate.progress(7, { left: ['12 nginx'] }, instant(10));
    play(gate, 499);
    const actions = gate.check(instant(500), longAgo, 500);
    expect(actions[0]).toMatchObject({
      kind: 'reset',
      reason: expect.stringContaining('12 nginx'),
    });
  });
});

describe('the reset of a host', () => {
  const at = instant;
  const resets = (gate, untilMs) =>
    play(gate, untilMs).flatMap(([ms, what]) => (what === 'reset' ? ms : []));

  it('comes half of S after the first kill, also if the heart stalls before that', () => {
    const gate = open();
    gate.shut(at(0), 500, at(0));
    expect(gate.check(at(500), longAgo, 500).map(label)).toEqual(['kill']);
    expect(resets(gate, 1000)).toEqual([750]);
  });

  it('needs a look after a stall, and is put off only once', () => {
    const gate = open();
    gate.shut(at(0), 500, at(250));
    expect(gate.check(at(900), longAgo, 500).map(label)).toEqual(['kill']);
    expect(gate.check(at(2000), longAgo, 500).map(label)).toEqual(['reset', 'kill']);
  });

  it('does not come while all that is left is harmless', () => {
    const gate = open();
    gate.shut(at(0), 500, at(250));
    gate.progress(7, { left: ['process 9'], isHarmless: true }, at(260));
    expect([resets(gate, 5000), gate.isQuiet, gate.mayOpen(7)]).toEqual([[], true, false]);
    gate.progress(7, { left: ['process 9'] }, at(5000));
    expect(resets(gate, 5500)).toHaveLength(1);
  });

  it('comes after S for what can be neither frozen nor killed', () => {
    const gate = open();
    gate.pause(at(0), 500, at(0));
    expect(resets(gate, 1000)).toEqual([500]);
  });
});

describe('a paused gate', () => {
  it.each([
    [false, 375],
    [true, undefined],
  ])(
    'H1: with a killed process that is harmless (%s), it is given up before the reset at %s',
    (isHarmless, atMs) => {
      const gate = open();
      gate.pause(instant(0), 500, instant(0));
      const stuck = [];
      for (let due = gate.due(); due < 500; due = gate.due()) {
        if (gate.isPauseStuck(due, 500)) stuck.push(due);
        gate.check(due, longAgo, 500);
        gate.progress(
          7,
          { left: ['writer'], isPause: true, isHarmless: isHarmless && due >= 250 },
          due,
        );
      }
      expect(stuck[0]).toBe(atMs);
    },
  );

  const frozen = { left: [], isPause: true };

  it('opens only when the freeze is confirmed, and only for its incarnation', () => {
    const gate = open();
    expect(gate.pause(instant(0), 500, instant(3000))).toMatchObject({ pause: { kills: false } });
    expect(gate.mayOpen(7)).toBe(false);
    expect(gate.progress(7, frozen, instant(3005))).toMatchObject({ kind: 'paused' });
    expect([gate.mayOpen(7), gate.mayOpen(8)]).toEqual([true, false]);
  });

  it('is killed without SIGTERM, and a late answer about the freeze does not end that', () => {
    const gate = open();
    gate.pause(instant(0), 500, instant(0));
    expect(gate.shut(instant(1), 500, instant(1))).toEqual({
      kind: 'put-down',
      incarnation: 7,
      signal: 'kill',
    });
    expect([gate.progress(7, frozen, instant(2)), gate.isClosing]).toEqual([undefined, true]);
  });
});
