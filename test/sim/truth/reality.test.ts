import { describe, expect, it } from 'vitest';
import { Reality } from './reality.ts';
import type { Age, Claim } from './statements.ts';

/** web has moved from alpha, which lost its power, to bravo. */
function afterFailover(): Reality {
  const reality = new Reality(['alpha', 'bravo']);
  for (const node of ['alpha', 'bravo']) reality.power(node, true, 0);
  reality.resource('alpha', 'web', true, 0);
  reality.power('alpha', false, 10_000);
  reality.resource('alpha', 'web', false, 10_000);
  reality.resource('bravo', 'web', true, 10_000);
  return reality;
}

function judge(
  reality: Reality,
  claim: Claim,
  atMs: number,
  isQuiet = false,
  ages = new Map<string, Age>(),
): string | undefined {
  return reality.firstFalse([{ said: 'status', claim }], { node: 'bravo', atMs, isQuiet, ages });
}

describe('the comparison of a statement with reality', () => {
  it.each<[Claim, string]>([
    [{ kind: 'runs', resource: 'web', node: 'alpha' }, 'web does not run on alpha'],
    [{ kind: 'absent', resource: 'web', node: 'bravo' }, 'web runs on bravo'],
    [{ kind: 'nowhere', resource: 'web' }, 'web runs on bravo'],
    [{ kind: 'unknown', resource: 'web' }, 'web runs on bravo'],
    [{ kind: 'up', node: 'alpha' }, 'alpha is off'],
    [{ kind: 'nodes-up', count: 2 }, '1 have power'],
  ])('accepts %j for three seconds, and no longer', (claim, truth) => {
    expect(judge(afterFailover(), claim, 13_000)).toBeUndefined();
    expect(judge(afterFailover(), claim, 13_001)).toBe(`bravo says in status, but ${truth}`);
  });

  it('accepts "unknown" about other nodes, unless all is quiet', () => {
    const claim = { kind: 'unknown', resource: 'db' } as const;
    expect(judge(afterFailover(), claim, 20_000)).toBeUndefined();
    expect(judge(afterFailover(), claim, 20_000, true)).toContain('all is quiet');
  });

  it('lets a balancer call a frozen back end down, for as long as its news may take', () => {
    const reality = new Reality(['alpha', 'bravo'], 3500);
    reality.resource('alpha', 'web', true, 0);
    reality.frozen('alpha', 10_000);
    const claim = { kind: 'absent', resource: 'web', node: 'alpha' } as const;
    const ofBalancer = (atMs: number): string | undefined =>
      reality.firstFalse([{ said: 'farm status', claim, via: 'bravo' }], {
        node: 'bravo',
        atMs,
        isQuiet: false,
        ages: new Map(),
      });
    expect(ofBalancer(16_000)).toBeUndefined();
    expect(ofBalancer(16_001)).toContain('web runs on alpha');
    expect(judge(reality, claim, 10_001)).toContain('web runs on alpha');
  });

  it.each([200, 6000])('allows the age that the screen gives, and a second (%i ms)', (factsMs) => {
    const ages = new Map([['alpha', { factsMs, limitMs: 7000 }]]);
    const claim = { kind: 'runs', resource: 'web', node: 'alpha' } as const;
    expect(judge(afterFailover(), claim, 11_000 + factsMs, false, ages)).toBeUndefined();
    expect(judge(afterFailover(), claim, 11_001 + factsMs, false, ages)).toBeDefined();
  });

  it('excuses only the time in transit on a poor network, and only for other nodes', () => {
    const reality = afterFailover();
    reality.delay('bravo', 14_000);
    const claim = { kind: 'runs', resource: 'web', node: 'alpha' } as const;
    expect(judge(reality, claim, 14_200)).toBeUndefined();
    expect(judge(reality, claim, 14_201)).toBeDefined();
    expect(judge(reality, { ...claim, kind: 'absent', node: 'bravo' }, 14_000)).toBeDefined();
  });
});
