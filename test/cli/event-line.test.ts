import { expect, it } from 'vitest';
import { eventLine } from '../../src/cli/screen/event-line.ts';

it.each([
  [12, /should run.* \(decision 12\)$/],
  [0, /should run[^(]*$/],
])('names the decision of an order, unless it is of a local restart (%i)', (decision, line) => {
  const reason = { rule: 'should-run', resource: 'web' };
  const order = { order: 1, action: 'start', instance: 'web', node: 'alpha', reason };
  const event = { number: 1, atMs: 0, what: { kind: 'ordered', decision, ...order } };
  expect(eventLine(event, (_, text) => text)).toMatch(line);
});
