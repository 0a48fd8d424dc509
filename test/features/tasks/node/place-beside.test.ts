import { expect, test } from 'vitest';
import { placeBeside } from '../../../../src/core/node/leader/place-beside.ts';
import { asResource } from '../../../../src/features/tasks/state/task-place.ts';
import { INFINITY_SCORE, type Rule } from '../../../../src/model/config.ts';
import { resourceId } from '../../../../src/model/ids.ts';
import { Script } from '../../../core/scheduler/script.ts';

const dump = resourceId('dump');
const together: Rule = {
  kind: 'colocation',
  id: 'dump-caches',
  dependent: dump,
  primary: resourceId('caches'),
  score: INFINITY_SCORE,
};

test('a task that is placed with a clone runs with a copy that is in use', () => {
  const script = new Script();
  script.run('nodes alpha bravo\nprimitive cache\nclone caches cache\nsettle');
  const nodeOf = (): string | undefined => {
    const input = script.world.state.schedulerInput(script.world.wallMs);
    if (input === undefined) throw new Error('there is no configuration');
    return placeBeside(input, [asResource({ id: dump })], [together])[0]?.node;
  };
  for (const [copy, unfit, fit] of [
    ['cache:0', 'alpha', 'bravo'],
    ['cache:1', 'bravo', 'alpha'],
  ]) {
    script.run(`unfit ${copy} ${unfit} full`);
    expect(nodeOf()).toBe(fit);
    script.run(`fit ${copy} ${unfit}`);
  }
});

test('a task does not go to a node that is behind, not even to be with a resource', () => {
  const script = new Script();
  script.run('nodes alpha bravo\nprimitive caches\nsettle\nbehind alpha');
  const input = script.world.snapshot();
  const task = [asResource({ id: dump })];
  expect(placeBeside(input, task, [])).toMatchObject([{ node: 'bravo' }]);
  expect(placeBeside(input, task, [together])).toMatchObject([
    { node: undefined, reason: { rule: 'node-behind', node: 'alpha' } },
  ]);
});
