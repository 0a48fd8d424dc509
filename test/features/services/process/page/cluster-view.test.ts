import { beforeEach, expect, test } from 'vitest';
import type { ControlClient } from '../../../../../src/client/control-client.ts';
import { ClusterWatch } from '../../../../../src/features/services/process/page/cluster-view.ts';
import { pagePart } from '../../../../../src/features/services/process/page/page-part.ts';
import { calm, linksOfAll } from '../../../../cli/support/status-fixture.ts';
import { catalogView } from './sample-pages.ts';

let asked = 0;
let nowMs = 0;
let isAway = false;
/** Undefined: nodes that do not answer delay it. */
let links: ReturnType<typeof linksOfAll> | undefined;

const client = {
  status: () => {
    asked += 1;
    return isAway ? Promise.reject(new Error('no agent')) : Promise.resolve(calm());
  },
  events: () => Promise.resolve({ kind: 'events', events: [], last: 0 }),
  ask: () =>
    links === undefined ? new Promise(() => {}) : Promise.resolve({ kind: 'links', nodes: links }),
} as unknown as ControlClient;

beforeEach(() => {
  [asked, nowMs, isAway, links] = [0, 0, false, linksOfAll(calm())];
});

test('the agent is asked once a second, however many look', async () => {
  const watch = new ClusterWatch(
    () => client,
    () => nowMs,
  );
  await Promise.all([watch.look(), watch.look(), watch.look()]);
  nowMs = 999;
  await watch.look();
  expect(asked).toBe(1);
  nowMs = 1000;
  await watch.look();
  expect(asked).toBe(2);
});

test('the last answer stays, with its age and the reason, while the agent is away', async () => {
  const watch = new ClusterWatch(
    () => client,
    () => nowMs,
  );
  await watch.look();
  isAway = true;
  nowMs = 30_000;
  const view = await watch.look();
  expect(view).toMatchObject({ ageMs: 30_000, failure: 'no agent' });
  expect(view.answer?.status.cluster).toBe('demo');
  isAway = false;
  nowMs = 31_000;
  expect(await watch.look()).toMatchObject({ ageMs: 0, failure: undefined });
});

test('nodes that do not report their paths do not delay the page', async () => {
  links = undefined;
  const { answer } = await new ClusterWatch(
    () => client,
    () => nowMs,
  ).look();
  expect(answer?.links).toEqual([{ node: 'alpha', links: calm().links }]);
});

test('the page answers at / alone, and changes nothing', async () => {
  const part = pagePart(() => client, catalogView([]));
  const call = (method: string, path: string): ReturnType<typeof part> =>
    part({
      method,
      path,
      query: new URLSearchParams(),
      headers: {},
      body: Buffer.alloc(0),
      role: 'view',
      signal: new AbortController().signal,
    });
  expect(call('GET', '/v1/kv/x')).toBeUndefined();
  expect(await call('GET', '/')).toMatchObject({
    status: 200,
    body: expect.stringContaining('<h1>demo</h1>'),
  });
  expect(await call('POST', '/')).toMatchObject({ status: 405 });
});
