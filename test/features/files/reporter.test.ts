import { expect, it } from 'vitest';
import { Reporter } from '../../../src/features/files/port/reporter.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { filesAttribute } from '../../../src/model/readiness/file-readiness.ts';

it('takes back a verdict that a log without a leader has not got yet', () => {
  const web = resourceId('web');
  const sent = [];
  const reporter = new Reporter({
    self: 'bravo',
    state: () => ({ member: () => ({ attributes: { [filesAttribute(web)]: 'ready' } }) }),
    ask: async ({ value }) => sent.push(value),
  });
  for (const verdict of ['ready', 'fails', 'fails', 'ready', 'ready']) reporter.state(web, verdict);
  expect(sent).toEqual(['fails', 'ready']);
});
