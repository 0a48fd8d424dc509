import { expect, test } from 'vitest';
import { callsFor } from '../support/growth.ts';

test('ten times the services cost the agents at most twelve times the work', async () => {
  const few = await callsFor(10);
  const many = await callsFor(100);
  const total = (calls) => calls.values().reduce((sum, count) => sum + count, 0);
  for (const event of Object.keys(few)) {
    const busiest = [...many[event]].sort(([, a], [, b]) => b - a).slice(0, 15);
    const factor = total(many[event]) / total(few[event]);
    expect(factor, `${event}\n${busiest.join('\n')}\n`).toBeLessThanOrEqual(12);
    expect(factor).toBeGreaterThan(2);
  }
}, 300_000);
