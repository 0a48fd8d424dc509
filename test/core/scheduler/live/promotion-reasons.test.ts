import { expect, test } from 'vitest';
import { consider } from '../../../../src/core/scheduler/live/consider.ts';
import { reasonText } from '../../../../src/model/reason-text.ts';
import { Script } from '../script.ts';

test('the policy does not name a promotion score as a reason against a node', () => {
  const script = new Script();
  script.run('nodes alpha bravo\nprimitive db\nclone dbs db promotable');
  script.run('score alpha db 150\nscore bravo db 100\nsettle\nnode alpha standby');
  const { steps } = consider(script.world.snapshot()).answer.decision;
  const texts = steps.flatMap((step) => (step.action === 'demote' ? reasonText(step.reason) : []));
  expect(texts).toEqual([expect.stringContaining('alpha is on standby')]);
  expect(texts.join()).not.toContain('promotion score');
});
