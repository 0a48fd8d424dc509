import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { apiError } from '../../../src/api/api-error.ts';
import type { ApiResponse } from '../../../src/api/requests.ts';
import { ClusterError } from '../../../src/client/cluster-error.ts';
import { askNode } from '../../../src/features/files/cli/node-files.ts';
import { askHolder } from '../../../src/features/files/port/ask-holder.ts';
import { nodeId, resourceId } from '../../../src/model/ids.ts';

const lost = apiError('unavailable', 'the connection was lost');
const pieces = { kind: 'files-pieces', pieces: ['one'] } as const;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** The last answer is repeated. */
async function asked(...answers: ApiResponse[]): Promise<unknown> {
  const ask = async (): Promise<ApiResponse> =>
    (answers.length > 1 ? answers.shift() : answers[0]) ?? lost;
  const question = { kind: 'files-pieces', resource: resourceId('web'), pieces: [] } as const;
  const result = askHolder({ ask }, nodeId('alpha'), question).catch(({ message }) => message);
  await vi.advanceTimersByTimeAsync(1000);
  return await result;
}

it('a question that was lost with its stream is asked again, but not for ever', async () => {
  const good = { kind: 'host', answer: pieces } as unknown as ApiResponse;
  expect(await asked(lost, lost, good)).toEqual(pieces);
  expect(await asked(lost)).toBe('the connection was lost');
  expect(await asked(apiError('timeout', 'no answer'), good)).toBe('no answer');
});

it('a command asks a node again whose stream has changed its link', async () => {
  const lost = new ClusterError('unavailable', 'the connection to alpha was lost');
  const answer = { kind: 'files-check', check: { digest: 'd' }, tree: { digest: 'd' } };
  const replies = [() => Promise.reject(lost), () => Promise.resolve({ answer })];
  const client = { ask: () => replies.shift()?.() };
  expect(await askNode(client, 'alpha', 'web')).toMatchObject({ tree: { digest: 'd' } });
});
