import { expect, test } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import { instanceId, nodeId } from '../../src/model/ids.ts';
import { seenTimeline } from '../../src/screen/seen-timeline.ts';
import { calm } from './support/status-fixture.ts';

/** The last line for web, which the status has on bravo, if its events end on that node. */
function present(node: string | undefined, status: StatusReport = calm()): unknown {
  const place = node === undefined ? undefined : nodeId(node);
  const span = { fromMs: 1, untilMs: undefined, node: place, why: 'an event' };
  return seenTimeline(status, [{ instance: instanceId('web'), ...span }]).at(-1);
}

test('a timeline that agrees with the status gets no further line', () => {
  expect(present('bravo')).toMatchObject({ node: 'bravo', fromMs: 1 });
});

// For example, the clock of another leader has put the end of a lease behind the start that followed it.
test.each([undefined, 'charlie'])('the status overrules events that end on %s', (node) => {
  expect(present(node)).toMatchObject({ node: 'bravo', fromMs: calm().wallMs });
});

test('the present is unknown if the facts about the node are too old', () => {
  const status = calm({ progress: [{ node: nodeId('bravo'), ageMs: 5000, ageLimitMs: 2000 }] });
  expect(present('bravo', status)).toMatchObject({ node: undefined, isUnknown: true });
});
