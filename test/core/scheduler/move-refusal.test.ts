import { expect, test } from 'vitest';
import { moveRefusal } from '../../../src/core/scheduler/move-refusal.ts';
import { DryRun } from '../../../src/forecast/dry-run.ts';
import { runningState, wallMs } from '../../forecast/sample.ts';

test('a refused move names the rule that decides, and not a stronger one that holds on both nodes', () => {
  const text = `cluster: demo
nodes: { alpha: { attributes: { check: ok } }, bravo: { attributes: { check: ok } } }
resources: { web: { agent: "systemd:nginx" } }
rules:
  - { prefer: { id: checked, resource: web, when: check = ok, score: 2000 } }
  - { prefer: { id: first, resource: web, node: alpha, score: 1000 } }
`;
  const input = new DryRun(runningState(text, ['alpha', 'bravo']), wallMs).input();
  expect(moveRefusal(input, 'web', 'bravo')).toContain('rule first prefers alpha');
});
