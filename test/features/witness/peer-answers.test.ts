import { describe, expect, it } from 'vitest';
import type { ApiRequest, ApiResponse } from '../../../src/api/requests.ts';
import { PeerAnswers } from '../../../src/features/witness/process/peer-answers.ts';
import { nodeId } from '../../../src/model/ids.ts';

/** Sends a message to a shared witness, and returns its answer and the requests to its state machine. */
async function answerTo(message: { readonly kind: string }): Promise<{
  readonly answer: unknown;
  readonly asked: readonly ApiRequest[];
}> {
  const asked: ApiRequest[] = [];
  const { promise, resolve } = Promise.withResolvers<unknown>();
  const answers = new PeerAnswers({
    self: nodeId('w'),
    send: (_to, answer) => resolve(answer),
    fail: resolve,
    ask: async (request): Promise<ApiResponse> => {
      asked.push(request);
      return { kind: 'done', changed: true, index: 1, plan: undefined };
    },
  });
  expect(answers.receive(nodeId('a'), message)).toBe(true);
  return { answer: await promise, asked };
}

function question(request: ApiRequest): { readonly kind: string } {
  return { kind: 'question', id: 7, request } as { readonly kind: string };
}

const refused = { kind: 'error', code: 'bad-request', message: /w is a shared witness/ };

describe('questions of a cluster to a shared witness', () => {
  it.each(['reboot', 'poweroff'] as const)('do not %s its machine', async (action) => {
    const power = { kind: 'power', action, by: 'root' } as const;
    const { answer, asked } = await answerTo(
      question({ kind: 'ask-host', node: nodeId('w'), question: power }),
    );
    expect(answer).toMatchObject({ id: 7, response: { ...refused, message: expect.any(String) } });
    expect(asked).toEqual([]);
  });

  it('do not read the journal of its machine, which names other clusters', async () => {
    const query = { sinceMs: 0, after: undefined, priority: 7, resource: undefined };
    const journal = { kind: 'journal', query: { ...query, limit: 9, waitMs: 0 } } as const;
    const { answer } = await answerTo(
      question({ kind: 'ask-host', node: nodeId('w'), question: journal }),
    );
    const message = expect.stringMatching(refused.message);
    expect(answer).toMatchObject({ response: { ...refused, message } });
  });

  it('let it leave the cluster', async () => {
    const power = { kind: 'power', action: 'leave', by: 'root' } as const;
    const { answer, asked } = await answerTo(
      question({ kind: 'ask-host', node: nodeId('w'), question: power }),
    );
    expect(asked).toEqual([{ kind: 'leave', by: 'root' }]);
    expect(answer).toMatchObject({ response: { kind: 'host', answer: { kind: 'power' } } });
  });

  it.each([undefined, { kind: 'ask-host' }])(
    'end only the voter of that cluster if the request is %j',
    async (request) => {
      const { answer } = await answerTo(question(request as ApiRequest));
      expect(answer).toBeInstanceOf(TypeError);
    },
    2000,
  );

  it('install no package', async () => {
    const offer = { sha256: 'ab', bytes: 3, file: 'holdfast.deb', by: 'root' };
    const { answer } = await answerTo({ kind: 'package-offer', offer } as {
      readonly kind: string;
    });
    expect(answer).toMatchObject({ kind: 'package-state', sha256: 'ab', state: 'failed' });
  });
});
