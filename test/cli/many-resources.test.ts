import { expect, test } from 'vitest';
import { UpdateWatch } from '../../src/cli/waiting/update-watch.ts';
import { statusScreen } from '../../src/screen/status-screen.ts';
import { calm, configOf, failure, running } from './support/status-fixture.ts';

const numbers = (count) => Array.from({ length: count }, (_, i) => i + 1);

function screenOf(count, hasFailed = (_) => false, all = false) {
  const { resources } = configOf(`cluster: demo
resources: { ${numbers(count).map((n) => `ip${n}: { agent: address, with: { ip: 10.9.0.${n}/16 } }, app${n}: { agent: "systemd:app${n}" }`)} }
groups: { ${numbers(count).map((n) => `site${n}: { members: [ip${n}, app${n}] }`)} }`);
  const instances = numbers(count).flatMap((n) => [
    running(`ip${n}`, 'bravo', 60_000),
    {
      ...running(`app${n}`, 'bravo', 60_000),
      failed: hasFailed(n) ? failure(`app${n}`, 'bravo') : undefined,
    },
  ]);
  const status = calm({ resources, assignments: [], facts: { ...calm().facts, instances } });
  return statusScreen(status, { width: 80, paint: (_, text) => text, all });
}

test('ten healthy groups get one row each', () => {
  expect(screenOf(10).match(/^ *(site|app|ip)\d+(?= +running)/gm)).toEqual(
    numbers(10).map((n) => `site${n}`),
  );
});

test('a hundred groups fit the screen, and each is shown or counted', () => {
  const screen = screenOf(100);
  expect(screen.split('\n').length).toBeLessThan(24);
  expect(screen).toContain(
    `and ${100 - screen.match(/^site\d+ +running/gm).length} more without a problem`,
  );
  expect(screen).toMatch(/^bravo .* 200 resources/m);
});

test('a failed group comes first, with its members', () => {
  expect(screenOf(100, (n) => n === 77)).toMatch(
    /KIND\nsite77 .*\n {2}ip77 .*\n {2}app77 +failed .*\nsite1 /,
  );
});

test('failed groups that do not fit are counted as such', () => {
  expect(screenOf(100, (n) => n > 60)).toContain('and 94 more, of which 34 need attention');
});

test('--all shows every row', () => {
  expect(screenOf(100, undefined, true).match(/^ {2}app\d+ +running/gm)).toHaveLength(100);
});

test('a wait for many actions prints one line for each tenth of them', () => {
  const lines = [];
  const watch = new UpdateWatch({ write: (line) => lines.push(line) });
  const status = calm();
  for (let left = 200; left >= 0; left -= 1)
    watch.see({ ...status, actions: numbers(left).map(() => ({ action: 'start' })) });
  expect(lines).toEqual(numbers(10).map((n) => `${20 * (n - 1)} of 200 actions are done\n`));
});
