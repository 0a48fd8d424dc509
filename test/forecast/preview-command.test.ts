import { describe, expect, test } from 'vitest';
import type { Unstamped } from '../../src/forecast/dry-run.ts';
import { previewOf, wouldChange } from '../../src/forecast/preview-command.ts';
import type { Command } from '../../src/model/command.ts';
import { nodeId, resourceId } from '../../src/model/ids.ts';
import { runningState, savedFrom } from './sample.ts';

const text = `cluster: demo
resources:
  web: { agent: process, with: { command: sleep 1 } }
rules:
  - prefer: { resource: web, node: alpha, score: 100 }
`;

function move(to: string): Unstamped<Command> {
  const wish = { kind: 'move', resource: resourceId('web'), to: nodeId(to) } as const;
  return { kind: 'wish', wish, by: 'ann' };
}

describe('a move that is tried out', () => {
  test('is refused with the rule that would take it back', () => {
    const saved = savedFrom(runningState(text, ['alpha', 'bravo', 'charlie']));
    expect(() => wouldChange(saved, move('bravo'))).toThrow(
      /^web cannot move to bravo: .*prefer-web-alpha prefers alpha$/,
    );
  });

  test('is told with its steps where nothing takes it back', () => {
    const free = text.slice(0, text.indexOf('rules:'));
    const saved = savedFrom(runningState(free, ['alpha', 'bravo', 'charlie']));
    const changed = wouldChange(saved, move('bravo'));
    const { steps } = previewOf(saved, { commands: [move('bravo')] });
    expect(changed).toBe(true);
    const done = steps.filter(({ action }) => action !== 'probe');
    expect(done.map(({ action, node }) => `${action} ${node}`)).toEqual([
      'stop alpha',
      'start bravo',
    ]);
  });
});
